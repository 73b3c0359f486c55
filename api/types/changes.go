package types

import "encoding/json"

// HeaderCursor comes with the export of a database that captures its changes. It is the cursor of the exported version.
const HeaderCursor = "X-Nexus-Cursor"

// The values of ChangesRequest.After that are no cursors.
const (
	AfterEarliest = "earliest"
	AfterNow      = "now"
)

// ChangesRequest is the body of POST /changes.
type ChangesRequest struct {
	Database  string           `json:"database,omitempty" doc:"By default that of the key."`
	After     string           `json:"after" doc:"A cursor, earliest or now."`
	Selectors []map[string]any `json:"selectors,omitempty" doc:"As in db.cdc.query: a change must match any of them. Without any, all match."`
	Limit     int64            `json:"limit,omitempty" range:"1,10000" doc:"The most events of the answer; 1000 by default. It also ends after about 4 MiB."`
	WaitMs    int64            `json:"wait_ms,omitempty" range:"0,300000" doc:"How long to wait if there is no event yet. The answer may come earlier without any."`
}

// ChangePage is the answer of POST /changes.
type ChangePage struct {
	Events []Change `json:"events" doc:"In the order of their commits."`
	Next   string   `json:"next" doc:"The cursor for the next request. It also passes the events that were not selected."`
	More   bool     `json:"more" doc:"The database has further events after next, which may not be selected."`
}

// Change is a row of db.cdc.query.
type Change struct {
	ID       string          `json:"id" doc:"The cursor after this event."`
	TxID     int64           `json:"txId" doc:"Equal for the events of one write, and higher for a later one."`
	Seq      int64           `json:"seq" doc:"The place of the event in its write, from 0."`
	Metadata json.RawMessage `json:"metadata" doc:"Who has written, when, and in which mode."`
	Event    json.RawMessage `json:"event" doc:"The node or relationship, the operation, and the states before and after it."`
}

// ChangedDatabases is the answer of GET /admin/changes.
type ChangedDatabases struct {
	Databases  []ChangedDatabase `json:"databases" doc:"Those of this cell that have changed after the position, at most 1000."`
	Next       string            `json:"next" doc:"The position for the next request."`
	OtherCells []string          `json:"other_cells,omitempty" doc:"The cells whose databases the list lacks. The header X-Nexus-Cell asks one."`
}

// ChangedDatabase is a database whose change stream has moved on, ended or been replaced.
type ChangedDatabase struct {
	TenantID string  `json:"tenant_id" doc:"The tenant's id."`
	Tenant   string  `json:"tenant" doc:"The tenant's name."`
	Database string  `json:"database" doc:"The database's name."`
	Cursor   *string `json:"cursor" doc:"Its current cursor; null if it has stopped capturing."`
}
