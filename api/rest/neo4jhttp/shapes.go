package neo4jhttp

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest/openapi"
)

// Describe describes a route in /openapi.json.
func (p Protocol) Describe(step Step, id, summary string) openapi.Operation {
	if p == Query {
		o := openapi.Describe(id, summary+" (Neo4j's Query API)").Query("database").FailsWith(neo4jErrors{}, http.StatusNotAcceptable)
		if step == Rollback {
			return o.Returns(http.StatusOK, nil)
		}
		return o.Takes(neo4jQueryRequest{}).TakesMedia(typedMedia...).Returns(http.StatusAccepted, neo4jQueryResult{}).ReturnsMedia(http.StatusAccepted, typedMedia...)
	}
	o := openapi.Describe(id, summary+" (Neo4j's transactional HTTP API)").Query("database").FailsWith(neo4jResults{}, http.StatusNotAcceptable).Returns(http.StatusOK, neo4jResults{})
	if step != Rollback {
		o = o.Takes(neo4jStatements{})
	}
	if step == AutoCommit || step == Begin {
		o = o.Header(headerAccessMode, headerBookmarks, headerTimeout)
	}
	if step == Begin {
		o = o.Returns(http.StatusCreated, neo4jResults{})
	}
	return o
}

// The bodies of the transactional API. Requests are read with package body, and rows are written as they come, so only the
// other parts pass through these types.

type neo4jStatements struct {
	Statements []neo4jStatement `json:"statements,omitempty" doc:"The statements, which run in their order."`
	AccessMode string           `json:"accessMode,omitempty" doc:"With READ, the statements may not write."`
}

type neo4jStatement struct {
	Statement          string         `json:"statement" doc:"One Cypher query."`
	Parameters         map[string]any `json:"parameters,omitempty" doc:"Values for $name."`
	IncludeStats       bool           `json:"includeStats,omitempty" doc:"Whether the result says what the query changed."`
	ResultDataContents []string       `json:"resultDataContents,omitempty" doc:"Any of row, graph and rest; by default row."`
}

type neo4jResults struct {
	Results []neo4jResult `json:"results,omitempty" doc:"A result for each statement that has run."`
	resultsEnd
}

type neo4jResult struct {
	Columns []string         `json:"columns" doc:"The names of the result's columns."`
	Data    []map[string]any `json:"data" doc:"An object for each row, in the forms that resultDataContents names."`
	resultSummary
}

type resultSummary struct {
	Stats *neo4jStats    `json:"stats,omitempty" doc:"With includeStats, what the statement changed."`
	Plan  map[string]any `json:"plan,omitempty" doc:"Only for EXPLAIN and PROFILE."`
}

type resultsEnd struct {
	Notifications []neo4jNotification `json:"notifications,omitempty" doc:"Warnings and remarks about the query."`
	Errors        []neo4jError        `json:"errors" doc:"What went wrong. Check it whatever the HTTP status is."`
	Commit        string              `json:"commit,omitempty" doc:"The URL that commits the transaction."`
	Transaction   *neo4jTransaction   `json:"transaction,omitempty" doc:"Present while the transaction is open."`
	LastBookmarks []string            `json:"lastBookmarks,omitzero" doc:"After a commit, the bookmark of its state."`
}

type neo4jStats struct {
	ContainsUpdates       bool   `json:"contains_updates" doc:"Whether data or schema have changed."`
	NodesCreated          uint64 `json:"nodes_created" doc:"The number of nodes created."`
	NodesDeleted          uint64 `json:"nodes_deleted" doc:"The number of nodes deleted."`
	PropertiesSet         uint64 `json:"properties_set" doc:"The number of properties set or removed."`
	RelationshipsCreated  uint64 `json:"relationships_created" doc:"The number of relationships created."`
	RelationshipsDeleted  uint64 `json:"relationship_deleted" doc:"The number of relationships deleted. Neo4j spells the name without an s."`
	LabelsAdded           uint64 `json:"labels_added" doc:"How often a label was added to a node."`
	LabelsRemoved         uint64 `json:"labels_removed" doc:"How often a label was removed from a node."`
	IndexesAdded          uint64 `json:"indexes_added" doc:"The number of indexes created."`
	IndexesRemoved        uint64 `json:"indexes_removed" doc:"The number of indexes dropped."`
	ConstraintsAdded      uint64 `json:"constraints_added" doc:"The number of constraints created."`
	ConstraintsRemoved    uint64 `json:"constraints_removed" doc:"The number of constraints dropped."`
	ContainsSystemUpdates bool   `json:"contains_system_updates" doc:"Whether a database was created or dropped."`
	SystemUpdates         int    `json:"system_updates" doc:"The number of databases created or dropped."`
}

// The bodies of the Query API.

type neo4jQueryRequest struct {
	Statement           string         `json:"statement,omitempty" doc:"One Cypher query."`
	Parameters          map[string]any `json:"parameters,omitempty" doc:"Values for $name."`
	IncludeCounters     bool           `json:"includeCounters,omitempty" doc:"Whether the result says what the query changed."`
	AccessMode          string         `json:"accessMode,omitempty" doc:"WRITE or READ."`
	Bookmarks           []string       `json:"bookmarks,omitempty" doc:"Bookmarks of earlier results, whose writes the query must see."`
	MaxExecutionTime    int            `json:"maxExecutionTime,omitempty" doc:"Seconds for the whole transaction."`
	TxMetadata          map[string]any `json:"txMetadata,omitempty" doc:"The client's own data about the transaction."`
	NotificationsFilter struct {
		MinimumSeverityLevel string   `json:"minimumSeverityLevel,omitempty" enum:"INFORMATION,WARNING,OFF" doc:"The lowest severity to report."`
		DisabledCategories   []string `json:"disabledCategories,omitempty" doc:"The categories to leave out, such as PERFORMANCE."`
	} `json:"notificationsFilter,omitzero" doc:"Which notifications the result has."`
}

type neo4jQueryResult struct {
	Data struct {
		Fields []string `json:"fields" doc:"The names of the columns."`
		Values [][]any  `json:"values" doc:"The rows, each with a value for each column."`
	} `json:"data,omitzero" doc:"The result's columns and rows."`
	queryEnd
}

type queryEnd struct {
	Notifications []neo4jNotification `json:"notifications,omitempty" doc:"Warnings and remarks about the query."`
	Counters      *neo4jCounters      `json:"counters,omitempty" doc:"With includeCounters, what the query changed."`
	Profile       map[string]any      `json:"profiledQueryPlan,omitempty" doc:"Only for PROFILE."`
	Plan          map[string]any      `json:"queryPlan,omitempty" doc:"Only for EXPLAIN."`
	QueryType     string              `json:"queryType,omitempty" enum:"r,w,rw,s" doc:"Whether the query reads, writes, does both, or changes the schema."`
	Bookmarks     []string            `json:"bookmarks,omitzero" doc:"After a commit, the bookmark of its state."`
	Transaction   *neo4jTransaction   `json:"transaction,omitempty" doc:"Present while the transaction is open."`
	Errors        []neo4jError        `json:"errors,omitempty" doc:"An error after rows were sent."`
}

type neo4jCounters struct {
	ContainsUpdates       bool   `json:"containsUpdates" doc:"Whether data or schema have changed."`
	NodesCreated          uint64 `json:"nodesCreated" doc:"The number of nodes created."`
	NodesDeleted          uint64 `json:"nodesDeleted" doc:"The number of nodes deleted."`
	PropertiesSet         uint64 `json:"propertiesSet" doc:"The number of properties set or removed."`
	RelationshipsCreated  uint64 `json:"relationshipsCreated" doc:"The number of relationships created."`
	RelationshipsDeleted  uint64 `json:"relationshipsDeleted" doc:"The number of relationships deleted."`
	LabelsAdded           uint64 `json:"labelsAdded" doc:"How often a label was added to a node."`
	LabelsRemoved         uint64 `json:"labelsRemoved" doc:"How often a label was removed from a node."`
	IndexesAdded          uint64 `json:"indexesAdded" doc:"The number of indexes created."`
	IndexesRemoved        uint64 `json:"indexesRemoved" doc:"The number of indexes dropped."`
	ConstraintsAdded      uint64 `json:"constraintsAdded" doc:"The number of constraints created."`
	ConstraintsRemoved    uint64 `json:"constraintsRemoved" doc:"The number of constraints dropped."`
	ContainsSystemUpdates bool   `json:"containsSystemUpdates" doc:"Whether a database was created or dropped."`
	SystemUpdates         int    `json:"systemUpdates" doc:"The number of databases created or dropped."`
}

// What both have.

type neo4jErrors struct {
	Errors []neo4jError `json:"errors" doc:"What went wrong. Check it whatever the HTTP status is."`
}

type neo4jError struct {
	Code    string `json:"code" doc:"Neo4j's status code, such as Neo.ClientError.Statement.SyntaxError."`
	Message string `json:"message" doc:"What went wrong."`
}

type neo4jTransaction struct {
	ID      string `json:"id,omitempty" doc:"In the Query API, the id for further requests."`
	Expires string `json:"expires" doc:"When the transaction is rolled back unless it gets another request."`
}

type neo4jNotification struct {
	Code        string         `json:"code" doc:"Neo4j's status code for it."`
	Severity    string         `json:"severity" doc:"Whether it is a warning or only information."`
	Category    string         `json:"category" doc:"Such as PERFORMANCE or UNRECOGNIZED."`
	Title       string         `json:"title" doc:"A short text for the code."`
	Description string         `json:"description" doc:"What was noticed in this query."`
	Position    *neo4jPosition `json:"position,omitempty" doc:"Where in the query it applies."`
}

type neo4jPosition struct {
	Line   int `json:"line" doc:"The line, from 1."`
	Column int `json:"column" doc:"The column, from 1."`
	Offset int `json:"offset" doc:"The position in the whole text, from 0."`
}
