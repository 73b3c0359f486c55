package memory

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
)

// meant returns an observation like the one that has an id or a text, and fails the view if several may be meant. Ids count only if allowed.
func (l *learner) meant(e *entity, text string, byID bool) *fact {
	found := slices.DeleteFunc(slices.Clone(l.peek(e, wording(text))), func(f *fact) bool { return f.text != text })
	named := l.byHandle(text)
	if byID && named != nil && named.subject == e && named.object == nil {
		found = append(found, named)
	}
	if len(found) == 0 || !byID && slices.ContainsFunc(found, func(f *fact) bool { return f.turn == "" }) {
		return &fact{subject: e, text: text}
	}
	old := &fact{subject: e, text: found[0].text, turn: found[0].turn}
	if slices.ContainsFunc(found, func(f *fact) bool { return f.identity() != old.identity() }) {
		l.fail(apierror.New(apierror.BadRequest, "%q can mean %q. Pass the id of one as replaces. Nothing was changed", shorten(text, maxLine), each(first(found, maxCandidates), (*fact).cited)))
	}
	if found[0] == named {
		old.topic = named.topic
		for _, f := range l.peek(e, old.identity()) {
			if named.endedBy(l.now) && !f.endedBy(l.now) && typeKey(f.topic) == typeKey(named.topic) {
				l.fail(apierror.New(apierror.BadRequest, "%s has ended, and holds again as %s. To end that one, pass its id as replaces. Nothing was changed", named.cited(), f.handle()))
			}
		}
	}
	return old
}

// topicFor returns the topic of a statement that repeats or replaces a claim. If the claim has several, the caller must name one of them.
func (l *learner) topicFor(c *claim, given string, replaces bool) string {
	topics := map[string]string{}
	for _, topic := range append(each(c.stored, func(f *fact) string { return f.topic }), l.topics[c]...) {
		topics[typeKey(topic)] = topic
	}
	delete(topics, "")
	list := slices.Sorted(maps.Values(topics))
	if len(list) > 1 && (given == "" || replaces && topics[typeKey(given)] == "") {
		l.fail(apierror.New(apierror.BadRequest, "%s has the topics %q. Pass the one that you mean as topic. Nothing was changed", c.like.line(), list))
	}
	return cmp.Or(given, cmp.Or(list...))
}

// observe adds the statement of an observation, which was made under one of the entity's names.
func (l *learner) observe(e *entity, name string, o Observation) error {
	s := &statement{Source: l.source, Span: o.Span, topic: o.Topic, names: [2]string{e.otherName(name)}}
	if o.Replaces != "" {
		old := l.meant(e, o.Replaces, true)
		replaced := l.claimOf(old)
		if len(replaced.stored)+len(l.topics[replaced]) == 0 {
			return apierror.New(apierror.NotFound, "%s has no observation %s to replace. Nothing was changed", shorten(e.name, maxLine), missingFact(old.text, l.facts(e)))
		}
		s.replaced, s.topic = old.identity().fingerprint(), l.topicFor(replaced, cmp.Or(s.topic, old.topic), true)
		if old.topic != "" && typeKey(old.topic) != typeKey(s.topic) && slices.ContainsFunc(replaced.stored, func(f *fact) bool { return typeKey(f.topic) == typeKey(s.topic) }) {
			return apierror.New(apierror.BadRequest, "replaces names an observation with the topic %q, and topic names another. Leave one of them out. Nothing was changed", shorten(old.topic, maxLine))
		}
	}
	like := &fact{subject: e, text: o.Text}
	if s.onlyEnds() {
		like = l.meant(e, o.Text, false)
	}
	c := l.claimOf(like)
	l.topicFor(c, s.topic, false)
	l.topics[c] = union(l.topics[c], []string{s.topic})
	if c.like.form == asItem && o.Embedding.IsNull() && s.repeats(&statement{Source: Source{SaidAt: l.now}}) {
		l.report.Known++ // the item stays in its entity's list, since nothing new is known of it
		return nil
	}
	if like.turn != "" && len(c.events) > 0 { // a turn stays with its speaker
		s.names = c.events[0].names
	}
	s.text = l.spelling(like, s.names)
	l.say(like, s, o.Embedding)
	return nil
}

// spelling returns the text for a new statement: the stored one, unless that may belong to another entity that was merged.
func (l *learner) spelling(like *fact, names [2]string) string {
	c := l.claimOf(like)
	if i := slices.IndexFunc(c.events, func(e *event) bool { return e.names == names }); i >= 0 {
		return c.events[i].text
	}
	if all(like.ends(), func(e *entity) bool { return l.planned(e, propertyMerged).IsNull() }) {
		return c.like.text
	}
	return like.text
}

// relate adds the statement of a relation.
func (l *learner) relate(subject, object *entity, r Relation) {
	like := &fact{subject: subject, object: object, text: r.Type}
	s := &statement{Source: l.source, Span: r.Span, properties: l.withoutNulls(r.Properties, l.heldProperties(like)...), replaces: r.Replaces, takesOver: r.TakesOver}
	s.names = [2]string{subject.otherName(r.Subject), object.otherName(r.Object)}
	s.text = l.spelling(like, s.names)
	l.say(like, s, r.Embedding)
}

// tell fills the report: each statement counts once, and the first new one of a fact stands for what happened to that.
func (l *learner) tell(outcomes []outcome) {
	said := map[*event]bool{}
	for _, e := range l.news {
		said[e] = true
	}
	l.report.Known += len(l.news)
	for _, o := range outcomes {
		touched := false
		for _, e := range o.period.events {
			touched = touched || said[e]
		}
		switch {
		case touched && o.before == nil:
			l.report.Added++
			l.report.Known--
		case touched && o.updated():
			l.report.Updated++
			l.report.Known--
		}
		switch by := o.period.endedAt; {
		case o.before != nil && o.endedEarlier(), o.before == nil && said[by]:
			l.report.EndedCount++
			l.report.Ended = append(l.report.Ended, o.line()+" (until "+timeText(o.To)+")")
		case touched && o.before == nil && by != nil:
			l.note("%s holds only until %s, because of the later fact %s", o.line(), timeText(o.To), by.home.line())
		}
		if touched && o.before == nil {
			l.noteCompetitor(o.fact)
		}
	}
}

// noteCompetitor tells if a new relation has joined a single older one of its type, which it may have been meant to end.
func (l *learner) noteCompetitor(f *fact) {
	if f.object == nil || !f.has(l.now) {
		return
	}
	var others []*fact
	for _, other := range l.peek(f.subject, slot{by: byOutgoing, name: typeKey(f.text)}) {
		if other != f && other.has(l.now) && !other.joined {
			others = append(others, other)
			if len(others) > 1 {
				return
			}
		}
	}
	if len(others) == 1 && !others[0].fresh {
		l.note("%s still holds; if %s ends it, send that again with replaces: true", others[0].line(), f.line())
	}
}
