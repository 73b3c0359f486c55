package mcp

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/memory"
)

// reader turns arguments into what the memory takes. It keeps the first error.
type reader struct {
	err error
	// work is charged for lists. unpaced counts their items since the last checkpoint.
	work    *work
	unpaced int
}

const (
	// convertedBytes is the memory of an observation, a relation, a message or a field as the memory takes it, beside its text.
	convertedBytes = 256
	// itemsPerPace is how many items are converted between two checkpoints.
	itemsPerPace = 256
)

// reserve charges some items before they are converted, and reports whether to go on.
func (r *reader) reserve(items int) bool {
	if r.err != nil {
		return false
	}
	err := r.work.Load.Grow(convertedBytes * int64(items))
	r.unpaced += items
	if err == nil && r.unpaced >= itemsPerPace {
		r.unpaced, err = 0, r.work.Load.Pace()
	}
	if err != nil {
		r.err = r.work.service.Explain(err)
	}
	return err == nil
}

// objects returns the items of a list of objects, until there is an error. It reserves each with its fields, and with the items of those.
func (r *reader) objects(a arguments, name string) iter.Seq[arguments] {
	return func(yield func(arguments) bool) {
		for _, object := range a.objects(name) {
			items := object.members.Len()
			for i := range object.members.Len() {
				switch name, v := object.members.At(i); {
				case v.Kind() == value.KindMap:
					items += v.Map().Len()
				case v.Kind() == value.KindList && name != "embedding":
					items += len(v.List())
				}
			}
			if !r.reserve(items) || !yield(object) {
				return
			}
		}
	}
}

func (r *reader) refuse(format string, arguments ...any) {
	if r.err == nil {
		r.err = apierror.New(apierror.BadRequest, format, arguments...)
	}
}

func (r *reader) span(a arguments, name string) memory.Span {
	s, valid := memory.ParseSpan(a.text(name))
	if a.has(name) && !valid {
		r.refuse("%s must be written like 2026, 2026-01, 2026-01-31 or 2026-01-31T12:30:00Z, not %q", name, clip(a.text(name)))
	}
	return s
}

func (r *reader) ordered(s memory.Span) memory.Span {
	if !s.To.IsZero() && !s.To.After(s.From) {
		r.refuse("the time that begins on %s ends before it begins", s.From.Format(time.DateOnly))
	}
	return s
}

// validity reads when a fact held. The properties since and until stand in for absent arguments.
func (r *reader) validity(a arguments, p memory.Properties) memory.Span {
	since, _ := memory.ParseSpan(memory.TextOf(p["since"]))
	until, _ := memory.ParseSpan(memory.TextOf(p["until"]))
	from := cmp.Or(r.span(a, "valid_from"), since)
	to := cmp.Or(r.span(a, "valid_to"), until)
	if !to.From.After(from.From) { // from a day to the same day
		return r.ordered(memory.Span{From: from.From, To: to.To})
	}
	return memory.Span{From: from.From, To: to.From}
}

func (r *reader) embedding(a arguments) value.Value {
	var numbers []float32
	for _, item := range a.list("embedding") {
		x, isNumber := item.Number()
		numbers = append(numbers, float32(x))
		if !isNumber {
			r.refuse("an embedding must be a list of numbers")
		}
	}
	v, err := vectorOf(numbers)
	if err != nil && numbers != nil {
		r.refuse("%s", err)
	}
	return v
}

// exact returns a name or a text as it is, and refuses a blank one.
func (r *reader) exact(text string) string {
	r.words(text)
	return text
}

// words returns a text without the space around it, and refuses one that has nothing else.
func (r *reader) words(text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		r.refuse("a name, type, observation or message is blank")
	}
	return text
}

func (r *reader) lesson(a arguments) memory.Lesson {
	l := memory.Lesson{Source: memory.Source{Episode: a.text("episode"), Speaker: a.text("speaker"), SaidAt: r.span(a, "said_at").From}}
	for e := range r.objects(a, "entities") {
		l.Entities = append(l.Entities, r.entity(e))
	}
	for link := range r.objects(a, "relations") {
		l.Relations = append(l.Relations, r.relation(link))
	}
	for m := range r.objects(a, "messages") {
		l.Messages = append(l.Messages, memory.Message{
			Speaker: r.exact(m.text("speaker")), Text: r.exact(m.text("text")), SaidAt: r.span(m, "said_at").From, Embedding: r.embedding(m),
			ID: m.text("id"),
		})
	}
	if a.has("position") {
		l.Position = new(int(a.integer("position", 0)))
		if l.Episode == "" || len(l.Messages) == 0 {
			r.refuse("position is the place of messages in an episode: pass both of those, or leave it out")
		}
	}
	if len(l.Entities)+len(l.Relations)+len(l.Messages) == 0 {
		r.refuse("pass entities or relations, or messages")
	}
	return l
}

func (r *reader) entity(a arguments) memory.Entity {
	e := memory.Entity{Name: r.exact(a.text("name")), Type: a.text("entityType"), Embedding: r.embedding(a), Extras: memory.Properties{}}
	for _, alias := range a.texts("aliases") {
		e.Aliases = append(e.Aliases, r.exact(alias))
	}
	e.Observations = make([]memory.Observation, 0, len(a.list("observations"))+a.object("properties").Len())
	for _, item := range a.list("observations") {
		if item.Kind() == value.KindString {
			item = value.MapOf(parameters("text", item))
		}
		o := arguments{item.Map()}
		e.Observations = append(e.Observations, memory.Observation{
			Text: r.exact(o.text("text")), Topic: o.text("topic"), Replaces: o.text("replaces"), Span: r.validity(o, nil), Embedding: r.embedding(o),
		})
	}
	names := map[string]string{} // by topic
	for i := range a.object("properties").Len() {
		name, v := a.object("properties").At(i)
		if other, taken := names[memory.TopicKey(name)]; taken {
			r.refuse("the properties %.60q and %.60q are one topic, so one would end the other: give them names that differ in more than letter case, spaces and _", other, name)
		}
		names[memory.TopicKey(name)] = name
		if v.IsNull() {
			e.Extras[name] = v
		} else {
			e.Observations = append(e.Observations, memory.Observation{Text: name + ": " + memory.TextOf(v), Topic: r.words(name)})
		}
	}
	return e
}

func (r *reader) relation(a arguments) memory.Relation {
	p := a.further(lessonRelation.fields)
	for _, name := range []string{"episode", "speaker", "said_at", "valid_from", "valid_to", "memory_entry", "memory_statements", "memory_fields"} {
		if !p[name].IsNull() {
			r.refuse("%s cannot be a property: valid_from and valid_to are fields of a relation; episode, speaker and said_at are arguments of the call", name)
		}
	}
	return memory.Relation{
		Subject: r.exact(a.text("from")), Type: r.words(a.text("relationType")), Object: r.exact(a.text("to")), Properties: p,
		Replaces: a.flag("replaces"), TakesOver: a.flag("takes_over"), Span: r.validity(a, p), Embedding: r.embedding(a),
	}
}

// further returns the members of an object that are not among its fields, together with those of its member properties.
// What a property cannot hold becomes its JSON text.
func (a arguments) further(fields []field) memory.Properties {
	p := memory.Properties{}
	keep := func(name string, v value.Value) {
		if !v.IsNull() && value.Storable(v) != nil {
			v = value.String(string(value.AppendJSON(nil, v)))
		}
		p[name] = v
	}
	var inner *value.Map
	for i := range a.members.Len() {
		switch name, v := a.members.At(i); {
		case name == "properties" && v.Kind() == value.KindMap:
			inner = v.Map()
		case name == "type" && slices.Contains([]string{"entity", "relation"}, memory.TextOf(v)): // a line of the public server's file
		case !slices.ContainsFunc(fields, func(f field) bool { return f.name == name }):
			keep(name, v)
		}
	}
	for i := range inner.Len() {
		name, v := inner.At(i)
		if !p[name].IsNull() && !value.Equivalent(p[name], v) { // a field has another value under this name
			name = "properties." + name
		}
		keep(name, v)
	}
	return p
}
