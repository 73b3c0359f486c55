package mcp

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// route identifies this endpoint in the service's requests.
const route = "POST /mcp"

// Arguments of several tools.
var (
	fieldDatabase = field{name: "database", kind: name, description: "Only for another than the default one."}
	fieldBookmark = field{name: "bookmark", kind: text, description: "A bookmark from an earlier result: the read sees at least that state."}
	fieldLimit    = field{name: "limit", kind: integer(1, maxRows), description: "Maximum number of rows to return: 1 to 1000, by default 100."}
	fieldQuery    = field{name: "query", kind: text, required: true, description: "One Cypher query. Pass values as parameters, written $name."}
	fieldValues   = field{name: "parameters", kind: anyObject, description: "The query's parameters by name."}
	fieldTimeout  = field{name: "timeout_ms", kind: integer(1, 3_600_000), description: "Time limit in milliseconds; by default the tenant's limit."}
)

// database returns the database that the call or its URL names, and notes that for the audit record.
func (w *work) database(a arguments) string {
	name := cmp.Or(a.text("database"), w.connected)
	w.Report.Database = w.Principal.Binding().Resolve(name)
	return name
}

// checkDatabase refuses a call that would use another database than its URL names. A copy may have it as its source or its target.
func (c caller) checkDatabase(t *tool, a arguments) error {
	named := []string{a.text(fieldDatabase.name)}
	if t.permission == tenancy.PermissionDatabaseWrite {
		named = []string{strings.ToLower(a.text("name")), strings.ToLower(a.text("copy_of"))}
	}
	if c.database == "" || slices.ContainsFunc(named, func(name string) bool {
		return name == "" || tenancy.CanonicalDatabase(name) == tenancy.CanonicalDatabase(c.database)
	}) {
		return nil
	}
	return apierror.New(apierror.BadRequest, "The URL of this connection names the database %q, but the call names another one", clip(c.database))
}

// request returns the next request of a call, with the tool's permission. Only the first one is charged.
func (w *work) request(a arguments) statement.Request {
	w.requests++
	return statement.Request{
		Principal: w.Principal, Permission: w.permission, ReadOnly: w.reads,
		Database: w.database(a), DatabaseIsFixed: w.connected != "", Target: &w.Report.Database, Bookmark: a.text("bookmark"),
		Timeout: time.Duration(a.integer("timeout_ms", 0)) * time.Millisecond,
		Route:   route, ArrivedMs: w.ArrivedMs, Charge: w.Report.Charge, Paid: w.requests > 1, RequestID: w.RequestID, TraceID: w.TraceID,
		Load: w.Load,
	}
}

// execute runs a query and keeps at most limit rows.
func (w *work) execute(a arguments, text string, parameters *value.Map, limit int) (*queryResult, error) {
	return w.executeOnce(a, "", text, parameters, limit)
}

// executeOnce is execute under an idempotency key, which may be "".
func (w *work) executeOnce(a arguments, key, text string, parameters *value.Map, limit int) (*queryResult, error) {
	out := &queryResult{rowSink: rowSink{limit: limit, stopsEarly: w.reads, embeddings: a.flag(fieldEmbeddings.name)}, notes: w.notes}
	w.Report.Rows = 0 // none yet
	request := w.request(a)
	request.Query = text
	request.Parameters = parameters
	request.IdempotencyKey = key
	request.CancelID = w.cancelID(text)
	summary, err := w.service.Cypher(w.context, request, &out.rowSink)
	if err != nil {
		return nil, err
	}
	out.summary = summary
	if out.omitted {
		out.notes = append(out.notes, embeddingsOmitted)
	}
	w.Report.Rows = int64(summary.Rows)
	return out, nil
}

// query is execute for a query whose rows the caller gets.
func (w *work) query(a arguments, text string, parameters *value.Map, limit int) (*queryResult, error) {
	out, err := w.executeOnce(a, w.idempotencyKey, text, parameters, limit)
	if err != nil {
		return nil, err
	}
	w.bookmark = out.summary.Bookmark
	w.explainEmpty(a, out, text, parameters)
	if out.bytes >= largeBody {
		_ = w.Load.Pace() // for making the result; the query has had its effect, so the call does not stop here
	}
	return out, nil
}

// runCypher is read_cypher, write_cypher and execute_cypher. They differ only in what the query may do.
func runCypher(w *work, a arguments) (*result, error) {
	// A stop may refuse the one statement. It does not cancel other tools, which may have written by then.
	var release func()
	w.context, release = w.service.Pipeline().Stopping().WithGrace(w.context)
	defer release()
	out, err := w.query(a, a.text("query"), a.object("parameters"), int(a.integer("limit", defaultRows)))
	if err != nil {
		return nil, advised(err, a.text("query"))
	}
	notes := out.notes
	for _, n := range out.summary.Notifications {
		notes = append(notes, n.Description)
	}
	return resultOf(struct {
		Columns  []string `json:"columns"`
		Rows     any      `json:"rows"`
		RowCount int      `json:"row_count"`
		queryEnd
		Notes []string `json:"notes,omitempty"`
	}{orEmpty(out.columns), orEmpty(out.rows), len(out.rows), out.summaryFields(), notes})
}

// explainCypher returns a query's plan. Nothing runs, so it also accepts queries that write.
func explainCypher(w *work, a arguments) (*result, error) {
	text := a.text("query")
	if explains(text) {
		return nil, apierror.New(apierror.BadRequest, "send the query without EXPLAIN or PROFILE: this tool only shows its plan")
	}
	out, err := w.execute(a, "EXPLAIN\n"+text, a.object("parameters"), maxRows)
	if err != nil {
		return nil, advised(removeFirstLine(err), text)
	}
	if out.truncated {
		return nil, apierror.New(apierror.QueryLimitExceeded, "the plan is too large to return: pass long lists and texts as parameters, or explain a part of the query")
	}
	lines, err := out.first()
	if err != nil {
		return nil, err
	}
	var tree any
	if out.summary.Plan != nil {
		tree = rawJSON(answer.AppendPlan(nil, out.summary.Plan))
	}
	return resultOf(struct {
		Plan any `json:"plan"`
		Tree any `json:"tree"`
	}{lines, tree})
}

// explains reports whether a query begins with EXPLAIN or PROFILE. After our own EXPLAIN that would be a confusing
// syntax error.
func explains(text string) bool {
	word, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	return strings.EqualFold(word, "EXPLAIN") || strings.EqualFold(word, "PROFILE")
}

// removeFirstLine corrects the position of an error for the line that we put before the caller's query.
func removeFirstLine(err error) error {
	var e *apierror.Error
	if !errors.As(err, &e) || e.Position == nil || e.Position.Line < 2 {
		return err
	}
	moved, place := *e, *e.Position
	place.Line--
	moved.Position = &place
	return &moved
}

// quote returns a name as a Cypher identifier.
func quote(name string) string { return ast.Backtick(name) }

// labelPattern returns labels as they follow a variable in a pattern.
func labelPattern(labels []string) string {
	var b strings.Builder
	for _, l := range labels {
		b.WriteString(":" + quote(l))
	}
	return b.String()
}

// typePattern returns relationship types as they follow a variable in a pattern, "" for any type.
func typePattern(types []string) string {
	quoted := make([]string, len(types))
	for i, t := range types {
		quoted[i] = quote(t)
	}
	if len(quoted) == 0 {
		return ""
	}
	return ":" + strings.Join(quoted, "|")
}
