package mcp

import (
	"errors"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/memory"
)

// database is the database of a call, with the call's permission and limits.
type database struct {
	work      *work
	arguments arguments
}

// View implements memory.Database.
func (d database) View(view query.Viewer) error {
	return withMemoryHint(d.work.service.View(d.work.context, d.work.request(d.arguments), view))
}

// withMemoryHint replaces the advice about Cypher in the error of a call that has reached the limit on a query's memory.
func withMemoryHint(err error) error {
	refused, ok := errors.AsType[*apierror.Error](err)
	if !ok || refused.Quota != apierror.LimitMemory {
		return err
	}
	hinted := *refused
	hinted.Hint = "a call loads all facts of the entities that it changes: name fewer entities or facts in one call, or have the limit raised"
	return &hinted
}

// Run implements memory.Database.
func (d database) Run(statement string, parameters *value.Map) error {
	if more := value.MapOf(parameters).Spread() - d.work.parameterBytes; more > 0 {
		if err := d.work.Load.Grow(more); err != nil {
			return d.work.service.Explain(err)
		}
		d.work.parameterBytes += more
	}
	_, err := d.work.execute(d.arguments, statement, parameters, 0)
	if err == nil {
		return nil
	}
	refused := *asRefusal(err)
	refused.Position = nil // in a statement that the caller has never seen
	return &refused
}

func (w *work) memory(a arguments) memory.Memory {
	return memory.Memory{
		Database: database{w, a}, Scope: w.scope, Unmarked: memory.Writer(a.text(fieldUnmarked.name)), Size: sizeOf,
		Marks: w.service.FeatureLevel() >= command.LevelMemoryMarks, Preview: a.flag("preview"), Offset: int(a.integer("offset", 0)),
	}
}

func (a arguments) limit(otherwise int64) int { return int(a.integer("limit", otherwise)) }

// answered turns the outcome of a call into that of a tool.
func answered[T any](answer T, err error) (*result, error) {
	if err != nil {
		return nil, err
	}
	return resultOf(answer)
}

func remember(w *work, a arguments) (*result, error) {
	r := reader{work: w}
	lesson := r.lesson(a)
	if r.err != nil {
		return nil, r.err
	}
	if err := w.embed(a, lesson.Embeddings); err != nil {
		return nil, err
	}
	return answered(w.memory(a).Remember(w.context, lesson, a.limit(reportLines)))
}

func recall(w *work, a arguments) (*result, error) {
	var r reader
	q := memory.Question{
		Text: strings.TrimSpace(a.text("query")), AsOf: r.span(a, "as_of"), History: a.flag("history"),
		Limit: a.limit(recallFacts), Budget: int(a.integer("max_characters", recallCharacters)),
	}
	q.Filter = memory.Filter{
		Episode: a.text("episode"), Speaker: a.text("speaker"), Said: r.ordered(memory.Span{From: r.span(a, "from").From, To: r.span(a, "to").To}),
	}
	if q.History && a.has("as_of") {
		r.refuse("history is for all times and as_of for one: pass only one of them")
	}
	if r.err == nil {
		q.Embedding, r.err = w.queryEmbedding(a)
	}
	if r.err != nil {
		return nil, r.err
	}
	answer, err := w.memory(a).Recall(q)
	w.Report.Rows = int64(len(answer.Facts))
	return answered(answer, err)
}

func forget(w *work, a arguments) (*result, error) {
	var r reader
	s := memory.Selection{Entities: a.texts("entities"), Facts: a.texts("facts"), Episode: a.text("episode"), Limit: a.limit(reportLines)}
	s.Mentions = memory.Choice{Made: a.has("mentions") || len(a.texts("mention_ids")) > 0, All: a.text("mentions") == "all", IDs: a.texts("mention_ids")}
	switch {
	case s.Mentions.Made && len(s.Entities) == 0:
		r.refuse("mentions and mention_ids decide about the names in entities: pass entities, or leave them out")
	case a.has("mentions") && len(s.Mentions.IDs) > 0:
		r.refuse("pass either mentions or mention_ids")
	case a.integer("offset", 0) > 0 && !a.flag("preview"):
		r.refuse("offset pages through the lists of a preview, and selects nothing: pass preview: true, or leave it out")
	}
	span := r.ordered(memory.Span{From: r.span(a, "from").From, To: r.span(a, "to").To})
	if a.text("by") == "valid_from" {
		s.Began = span
	} else {
		s.Said = span
	}
	if r.err != nil {
		return nil, r.err
	}
	w.reads = a.flag("preview")
	if a.flag("everything") {
		if len(s.Entities)+len(s.Facts) > 0 || s.Episode != "" || span != (memory.Span{}) {
			return nil, apierror.New(apierror.BadRequest, "everything cannot be combined with other conditions. Nothing was changed")
		}
		return answered(w.memory(a).EraseScope(w.context, s.Limit))
	}
	return answered(w.memory(a).Forget(w.context, s))
}

func mergeEntities(w *work, a arguments) (*result, error) {
	if a.flag("undo") {
		return answered(w.memory(a).Unmerge(w.context, a.text("into"), a.texts("names"), a.limit(reportLines)))
	}
	return answered(w.memory(a).Merge(w.context, a.text("into"), a.texts("names"), a.limit(reportLines)))
}

func connect(w *work, a arguments) (*result, error) {
	var r reader
	route := memory.Route{A: a.text("a"), B: a.text("b"), AsOf: r.span(a, "as_of"), MaxHops: int(a.integer("max_hops", connectHops)), Limit: a.limit(connectPaths)}
	if r.err != nil {
		return nil, r.err
	}
	return answered(w.memory(a).Connect(route))
}
