package neo4jhttp

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest/openapi"
)

// Describe describes a route in /openapi.json.
func (p Protocol) Describe(step Step, id, summary string) openapi.Operation {
	if p == Query {
		o := openapi.Describe(id, summary+" (Neo4j's Query API)").FailsWith(neo4jErrors{}, http.StatusNotAcceptable)
		if step == Rollback {
			return o.Returns(http.StatusOK, nil)
		}
		return o.Takes(neo4jQueryRequest{}).TakesMedia(typedMedia...).Returns(http.StatusAccepted, neo4jQueryResult{}).ReturnsMedia(http.StatusAccepted, typedMedia...)
	}
	o := openapi.Describe(id, summary+" (Neo4j's transactional HTTP API)").FailsWith(neo4jResults{}, http.StatusNotAcceptable).Returns(http.StatusOK, neo4jResults{})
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
	Statements []neo4jStatement `json:"statements,omitempty"`
}

type neo4jStatement struct {
	Statement          string         `json:"statement"`
	Parameters         map[string]any `json:"parameters,omitempty"`
	IncludeStats       bool           `json:"includeStats,omitempty"`
	ResultDataContents []string       `json:"resultDataContents,omitempty" doc:"Any of row, graph and rest; by default row."`
}

type neo4jResults struct {
	Results []neo4jResult `json:"results,omitempty"`
	resultsEnd
}

type neo4jResult struct {
	Columns []string         `json:"columns"`
	Data    []map[string]any `json:"data"`
	resultSummary
}

type resultSummary struct {
	Stats *neo4jStats    `json:"stats,omitempty"`
	Plan  map[string]any `json:"plan,omitempty"`
}

type resultsEnd struct {
	Notifications []neo4jNotification `json:"notifications,omitempty"`
	Errors        []neo4jError        `json:"errors"`
	Commit        string              `json:"commit,omitempty"`
	Transaction   *neo4jTransaction   `json:"transaction,omitempty" doc:"Present while the transaction is open."`
	LastBookmarks []string            `json:"lastBookmarks,omitzero"`
}

type neo4jStats struct {
	ContainsUpdates       bool   `json:"contains_updates"`
	NodesCreated          uint64 `json:"nodes_created"`
	NodesDeleted          uint64 `json:"nodes_deleted"`
	PropertiesSet         uint64 `json:"properties_set"`
	RelationshipsCreated  uint64 `json:"relationships_created"`
	RelationshipsDeleted  uint64 `json:"relationship_deleted"` // so Neo4j spells it
	LabelsAdded           uint64 `json:"labels_added"`
	LabelsRemoved         uint64 `json:"labels_removed"`
	IndexesAdded          uint64 `json:"indexes_added"`
	IndexesRemoved        uint64 `json:"indexes_removed"`
	ConstraintsAdded      uint64 `json:"constraints_added"`
	ConstraintsRemoved    uint64 `json:"constraints_removed"`
	ContainsSystemUpdates bool   `json:"contains_system_updates"`
	SystemUpdates         int    `json:"system_updates"`
}

// The bodies of the Query API.

type neo4jQueryRequest struct {
	Statement           string         `json:"statement,omitempty"`
	Parameters          map[string]any `json:"parameters,omitempty"`
	IncludeCounters     bool           `json:"includeCounters,omitempty"`
	AccessMode          string         `json:"accessMode,omitempty" doc:"WRITE or READ."`
	Bookmarks           []string       `json:"bookmarks,omitempty"`
	MaxExecutionTime    int            `json:"maxExecutionTime,omitempty" doc:"Seconds for the whole transaction."`
	TxMetadata          map[string]any `json:"txMetadata,omitempty"`
	NotificationsFilter struct {
		MinimumSeverityLevel string   `json:"minimumSeverityLevel,omitempty" enum:"INFORMATION,WARNING,OFF"`
		DisabledCategories   []string `json:"disabledCategories,omitempty"`
	} `json:"notificationsFilter,omitzero"`
}

type neo4jQueryResult struct {
	Data struct {
		Fields []string `json:"fields"`
		Values [][]any  `json:"values"`
	} `json:"data,omitzero"`
	queryEnd
}

type queryEnd struct {
	Notifications []neo4jNotification `json:"notifications,omitempty"`
	Counters      *neo4jCounters      `json:"counters,omitempty"`
	Profile       map[string]any      `json:"profiledQueryPlan,omitempty"`
	Plan          map[string]any      `json:"queryPlan,omitempty"`
	QueryType     string              `json:"queryType,omitempty" enum:"r,w,rw,s"`
	Bookmarks     []string            `json:"bookmarks,omitzero"`
	Transaction   *neo4jTransaction   `json:"transaction,omitempty" doc:"Present while the transaction is open."`
	Errors        []neo4jError        `json:"errors,omitempty" doc:"An error after rows were sent."`
}

type neo4jCounters struct {
	ContainsUpdates       bool   `json:"containsUpdates"`
	NodesCreated          uint64 `json:"nodesCreated"`
	NodesDeleted          uint64 `json:"nodesDeleted"`
	PropertiesSet         uint64 `json:"propertiesSet"`
	RelationshipsCreated  uint64 `json:"relationshipsCreated"`
	RelationshipsDeleted  uint64 `json:"relationshipsDeleted"`
	LabelsAdded           uint64 `json:"labelsAdded"`
	LabelsRemoved         uint64 `json:"labelsRemoved"`
	IndexesAdded          uint64 `json:"indexesAdded"`
	IndexesRemoved        uint64 `json:"indexesRemoved"`
	ConstraintsAdded      uint64 `json:"constraintsAdded"`
	ConstraintsRemoved    uint64 `json:"constraintsRemoved"`
	ContainsSystemUpdates bool   `json:"containsSystemUpdates"`
	SystemUpdates         int    `json:"systemUpdates"`
}

// What both have.

type neo4jErrors struct {
	Errors []neo4jError `json:"errors"`
}

type neo4jError struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

type neo4jTransaction struct {
	ID      string `json:"id,omitempty"`
	Expires string `json:"expires"`
}

type neo4jNotification struct {
	Code        string         `json:"code"`
	Severity    string         `json:"severity"`
	Category    string         `json:"category"`
	Title       string         `json:"title"`
	Description string         `json:"description"`
	Position    *neo4jPosition `json:"position,omitempty"`
}

type neo4jPosition struct {
	Line   int `json:"line"`
	Column int `json:"column"`
	Offset int `json:"offset"`
}
