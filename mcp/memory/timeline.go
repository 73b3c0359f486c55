package memory

import (
	"cmp"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph/value"
)

func (l *learner) observe(e *entity, o Observation) error {
	f := &fact{form: asNode, subject: e, text: o.Text, topic: o.Topic, embedding: o.Embedding, Source: l.source, Span: o.Span}
	var rivals []*fact
	if o.Replaces != "" {
		text := o.Replaces
		if old := l.byHandle(text); old != nil && old.subject == e {
			text = old.text
		}
		if rivals = l.relyOn(e, slot{by: byText, name: textKey(text)}); len(rivals) == 0 {
			return refusal.New(refusal.NotFound, "%s has no observation %s to replace. Nothing was changed", shorten(e.name, maxLine), missingFact(text, l.facts(e)))
		}
		f.topic = cmp.Or(f.topic, rivals[0].topic)
	}
	if f.topic != "" {
		rivals = slices.Concat(rivals, l.relyOn(e, slot{by: byTopic, name: typeKey(f.topic)}))
	}
	l.place(f, rivals)
	return nil
}

func (l *learner) relate(subject, object *entity, r Relation) {
	f := &fact{form: asRelationship, subject: subject, object: object, text: r.Type, properties: r.Properties, embedding: r.Embedding, Source: l.source, Span: r.Span}
	rivals := slices.Clone(l.relyOn(subject, f.identity())) // with other values of its properties
	for _, old := range rivals {
		if old.has(f.start()) {
			f.text, f.properties = old.text, old.properties.with(f.properties)
		}
	}
	if r.Replaces {
		rivals = append(rivals, l.relyOn(subject, slot{by: byOutgoing, name: typeKey(r.Type)})...)
	}
	if r.TakesOver {
		rivals = append(rivals, l.relyOn(object, slot{by: byIncoming, name: typeKey(r.Type)})...)
	}
	l.place(f, rivals)
}

// start is the earliest time at which a fact is known to hold.
func (f *fact) start() time.Time {
	switch {
	case !f.From.IsZero():
		return f.From
	case f.endedBy(f.SaidAt):
		return f.To.Add(-time.Nanosecond)
	}
	return f.SaidAt
}

// dated reports whether a caller has said when the fact began.
func (f *fact) dated() bool { return !f.From.IsZero() && !f.From.Equal(f.SaidAt) }

// repeats reports whether two facts say the same, at whatever times.
func (f *fact) repeats(other *fact) bool {
	_, contradicts := other.properties.compare(f.properties)
	return f.subject == other.subject && f.identity() == other.identity() && !contradicts
}

// follows reports whether a known fact comes after a new one. Of a fact without a date, only the time of saying is
// known: newer news that still holds overrules it.
func (f *fact) follows(news *fact) bool {
	if !f.dated() && !f.SaidAt.After(news.SaidAt) {
		return news.endedBy(news.SaidAt)
	}
	return f.start().After(news.start())
}

// place puts a fact on its timeline: it ends the rivals that came before it, and is ended by those that come after it.
func (l *learner) place(f *fact, rivals []*fact) {
	start, told := f.start(), f.Span
	var earlier []*fact
	var next *fact
	for _, r := range rivals {
		switch {
		case !l.step() || f.repeats(r):
		case !r.follows(f):
			earlier = append(earlier, r)
		case r.start().After(start) && !f.endedBy(r.start()):
			next, f.To = r, r.start()
		}
	}
	for _, r := range earlier {
		l.end(r, start)
	}
	for _, old := range l.relyOn(f.subject, f.identity()) {
		if f.repeats(old) && (old.overlaps(Span{start, f.To}) || old.To.IsZero() && !old.dated() && told.From.IsZero() && !told.To.IsZero()) {
			l.repeat(old, f, told)
			return
		}
	}
	if len(earlier)+len(l.peek(f.subject, f.identity())) > 0 && !told.endedBy(f.SaidAt) {
		f.From = start // something else held before
	}
	if next != nil {
		if next.From.IsZero() {
			l.change(next)
			next.From = f.To
		}
		l.note("%s holds only until %s, because of the later fact %s", f.line(), timeText(f.To), next.line())
	}
	l.add(f)
	l.report.Added++
}

// end ends a fact that has not ended by then.
func (l *learner) end(f *fact, at time.Time) {
	if at.Before(f.From) {
		at = f.From
	}
	if !f.endedBy(at) {
		l.change(f)
		f.To = at
		l.report.EndedCount++
		l.report.Ended = append(l.report.Ended, f.line()+" (until "+timeText(at)+")")
	}
}

// repeat adds to a known fact what its repetition tells about it.
func (l *learner) repeat(old, f *fact, told Span) {
	updated := false
	update := func(needed bool) bool {
		if needed {
			l.change(old)
			updated = true
		}
		return needed
	}
	if adds, _ := old.properties.compare(f.properties); update(adds) {
		old.properties = old.properties.with(f.properties)
	}
	if update(!told.From.IsZero() && (old.From.IsZero() || told.From.Before(old.From))) {
		old.From = told.From
	}
	if update(!told.To.IsZero() && !f.To.Equal(old.To)) {
		if old.From.After(f.To) { // it was only the time of saying
			old.From = time.Time{}
		}
		l.end(old, f.To)
		old.To = f.To
	}
	if update(old.topic == "" && f.topic != "") {
		old.topic = f.topic
		l.record(old.subject).file(old)
	}
	if update(!f.embedding.IsNull() && !value.Equivalent(f.embedding, l.embeddingOf(old))) {
		old.embedding = f.embedding
	}
	if update(old.SaidAt.IsZero() && (updated || f.Episode+f.Speaker != "")) {
		old.Source = f.Source
	}
	if updated {
		l.report.Updated++
	} else {
		l.report.Known++
	}
}

// noteCompetitors tells where a new relation has joined a single older one of its type, which it may have been meant to end.
func (l *learner) noteCompetitors() {
	for _, f := range l.added {
		if f.object == nil || !f.has(l.now) {
			continue
		}
		var others []*fact
		for _, other := range l.peek(f.subject, slot{by: byOutgoing, name: typeKey(f.text)}) {
			if other != f && other.has(l.now) {
				if others = append(others, other); len(others) > 1 {
					break
				}
			}
		}
		if len(others) == 1 && !others[0].fresh {
			l.note("%s still holds; if %s ends it, send that again with replaces: true", others[0].line(), f.line())
		}
	}
}
