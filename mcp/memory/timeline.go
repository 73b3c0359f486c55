package memory

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// This file derives from statements when facts held. It reads no graph, and its result depends only on the set of statements.

// claim is what can be said: one observation about an entity, or one relation between two. It has one fact for each period in which
// it held.
type claim struct {
	// like is one of its facts, stored or new, and gives the subject, object and text.
	like   *fact
	stored []*fact
	events []*event
	// lanes has the events by the typeKey of their topic. Oslo can be a birthplace and a home, and each ends by itself. A statement without
	// a topic is in the lane of the one that was said first.
	lanes map[string][]*event
}

func (c *claim) divide() {
	first := typeKey(topicOf(c.events))
	c.lanes = map[string][]*event{}
	for _, e := range c.events {
		e.lane = cmp.Or(typeKey(e.topic), first)
		c.lanes[e.lane] = append(c.lanes[e.lane], e)
	}
}

// canSpell reports whether the fact of a period may have a text. The public server's tools find theirs only by their own.
func (c *claim) canSpell(p *period, text string) bool {
	events := c.events
	if p.hasForeign {
		events = p.events
	}
	return slices.ContainsFunc(events, func(e *event) bool { return e.text == text })
}

// sparedBy reports whether a rival's event is about another lane of the claim than e.
func (e *event) sparedBy(rival *event) bool {
	return e.lane != rival.lane && e.claim.lanes[rival.lane] != nil
}

// event is a statement on the time axis.
type event struct {
	*statement
	claim *claim
	// home is the stored fact that has the statement; nil for a new one.
	home *fact
	// movedFrom is the statement about another entity of which it is a copy; nil for none.
	movedFrom *event

	lane     string
	at       time.Time
	rank     rank
	endedAt  *event // the first event of a rival that ends it
	preceded bool   // it ends an event of a rival
}

// rank orders events of one time.
type rank int8

const (
	// rankOverruled is for a statement without a date that newer news has moved back to just before that news began.
	rankOverruled rank = iota
	rankEnd
	rankStart
)

func compareSaid(a, b *event) int {
	return cmp.Or(a.SaidAt.Compare(b.SaidAt), cmp.Compare(a.sequence, b.sequence), cmp.Compare(a.Episode, b.Episode),
		cmp.Compare(a.Speaker, b.Speaker), a.To.Compare(b.To), a.From.Compare(b.From), slices.Compare(a.names[:], b.names[:]))
}

func compareEvents(a, b *event) int {
	return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.rank, b.rank), compareSaid(a, b))
}

// rivalry is a set of claims of which only one can hold at a time, if a statement says so.
type rivalry struct {
	claims []*claim
	// exclusive reports whether a statement ends the rivals before it.
	exclusive func(*event) bool
	// topic is the typeKey of a topic. If it is set, only the events of that lane take part.
	topic string
	// byProperties means that the rivals are the statements of one claim whose properties contradict each other.
	byProperties bool
}

func (r *rivalry) rivals(a, b *event) bool {
	if a.foreign() && b.foreign() {
		return false
	}
	if r.byProperties {
		_, contradicts := a.properties.compare(b.properties)
		return contradicts
	}
	return a.claim != b.claim && !a.sparedBy(b) && !b.sparedBy(a)
}

// members returns the events that take part, in order. One that only ends a fact does so if nothing else is known of its lane.
func (r *rivalry) members(datedOnly bool) (list []*event) {
	for _, c := range r.claims {
		for _, lane := range slices.Sorted(maps.Keys(c.lanes)) {
			if r.topic != "" && lane != r.topic {
				continue
			}
			begins := slices.ContainsFunc(c.lanes[lane], func(e *event) bool { return !e.onlyEnds() })
			for _, e := range c.lanes[lane] {
				if (e.dated() || !datedOnly) && !(e.onlyEnds() && begins) && (!r.byProperties || len(e.properties) > 0) {
					list = append(list, e)
				}
			}
		}
	}
	slices.SortStableFunc(list, compareEvents)
	return list
}

// timeline holds claims together with all their rivals.
type timeline struct {
	claims    []*claim
	rivalries []*rivalry
	// step counts work, and reports whether to go on.
	step func() bool
}

// derive returns the periods of each claim, those of a lane in the order of time. It returns nil if it was stopped.
func (t *timeline) derive() map[*claim][]*period {
	all := func(do func(*event)) {
		for _, c := range t.claims {
			for _, e := range c.events {
				do(e)
			}
		}
	}
	for _, c := range t.claims {
		if !t.step() {
			return nil
		}
		c.divide()
	}
	all(func(e *event) {
		e.at = e.start()
		e.rank = rankStart
		e.endedAt = nil
		e.preceded = false
		if e.onlyEnds() {
			e.rank = rankEnd
		}
	})
	for _, r := range t.rivalries {
		t.findEnds(r, r.members(true))
	}
	for _, r := range t.rivalries {
		t.overrule(r)
	}
	all(func(e *event) { e.endedAt = nil })
	for _, r := range t.rivalries {
		t.findEnds(r, r.members(false))
	}
	all(func(e *event) {
		if e.endedAt != nil {
			e.endedAt.preceded = true
		}
	})
	periods := map[*claim][]*period{}
	for _, c := range t.claims {
		if !t.step() {
			return nil
		}
		for _, lane := range slices.Sorted(maps.Keys(c.lanes)) {
			slices.SortStableFunc(c.lanes[lane], compareEvents)
			periods[c] = append(periods[c], periodsOf(c.lanes[lane])...)
		}
	}
	return periods
}

// findEnds sets endedAt. An exclusive statement ends the rivals that began before it. It is itself also ended by a rival that
// began later and was already known when it was said: history that is told late does not displace the present.
func (t *timeline) findEnds(r *rivalry, members []*event) {
	exclusive := slices.DeleteFunc(slices.Clone(members), func(e *event) bool { return !r.exclusive(e) })
	for i, e := range members {
		later := exclusive
		if r.exclusive(e) {
			later = members[i+1:]
			exclusive = exclusive[1:]
		}
		for _, next := range later {
			if !t.step() {
				return
			}
			if r.rivals(e, next) && (r.exclusive(next) || next.at.After(e.at) && !next.SaidAt.After(e.SaidAt)) {
				e.endedAt = earlier(e.endedAt, next)
				break
			}
		}
	}
}

// earlier returns the earlier of two events, each of which may be nil.
func earlier(a, b *event) *event {
	if a == nil || b != nil && compareEvents(b, a) < 0 {
		return b
	}
	return a
}

// overrule moves back statements without a date. Of those only the time of saying is known, so an exclusive statement that was
// said later, and still held then, comes after them even if it began before they were said.
func (t *timeline) overrule(r *rivalry) {
	news := slices.DeleteFunc(r.members(true), func(e *event) bool {
		return !r.exclusive(e) || e.endedBy(e.SaidAt) || e.endedAt != nil && !e.endedAt.at.After(e.SaidAt)
	})
	for _, e := range r.members(false) {
		for _, n := range news {
			if e.dated() || e.onlyEnds() || n.at.After(e.at) || !t.step() {
				break
			}
			if n.SaidAt.After(e.SaidAt) && r.rivals(e, n) {
				e.at = n.at
				e.rank = rankOverruled
				break
			}
		}
	}
}

// period is a time in which a claim held without interruption. It is stored as one fact.
type period struct {
	Span
	events      []*event
	properties  Properties
	inherited   Properties
	statedUnder causes // for both kinds of properties
	endedAt     *event // the rival's event that ends it, unless ender does so earlier
	ender       *event // the statement whose end counts
	hasForeign  bool
}

func (p *period) add(e *event) {
	p.events = append(p.events, e)
	p.endedAt = earlier(p.endedAt, e.endedAt)
	p.hasForeign = p.hasForeign || e.foreign()
	if len(e.properties) > 0 {
		p.properties, p.statedUnder = p.properties.with(e.properties), maps.Collect(maps.All(p.statedUnder))
		for name := range e.properties {
			p.statedUnder[name] = e.names
		}
		maps.Copy(p.statedUnder, e.kept)
	}
	switch old := p.ender; {
	case e.To.IsZero():
	case old == nil:
		p.ender = e
	case e.dated() && old.dated() && !e.From.Equal(old.From): // two spans that overlap are joined
		if e.To.After(old.To) {
			p.ender = e
		}
	case compareSaid(e, old) > 0: // a correction
		p.ender = e
	}
}

// duplicatedBy reports whether a foreign statement says the same under other names. Such facts are joined only then, by a merge.
func (p *period) duplicatedBy(e *event) bool {
	return !slices.ContainsFunc(p.events, func(o *event) bool {
		return o.foreign() && (o.names == e.names || o.text != e.text || !o.To.Equal(e.To))
	})
}

func (p *period) interruptedBefore(e *event) bool {
	return p.endedAt != nil && compareEvents(p.endedAt, e) <= 0
}

// resumes reports whether a statement says that a fact holds again after the end that another one gave.
func resumes(e, ender *event) bool {
	return ender != nil && !e.at.Before(ender.To) && e.rank != rankOverruled && (e.dated() || e.SaidAt.After(ender.SaidAt))
}

// periodsOf divides the ordered events of a claim into periods.
func periodsOf(events []*event) (periods []*period) {
	var current *period
	begin := func(e *event, from time.Time) *period {
		p := &period{Span: Span{From: from}}
		p.add(e)
		periods = append(periods, p)
		return p
	}
	for i, e := range events {
		if current == nil {
			current = begin(e, e.From)
			if !e.onlyEnds() && (e.preceded || e.bounded) {
				current.From = e.at
			}
			continue
		}
		_, contradicts := current.inherited.with(current.properties).compare(e.properties)
		switch {
		case e.foreign() && current.hasForeign && (contradicts || !current.duplicatedBy(e)):
			current = begin(e, e.From)
		case e.onlyEnds() && contradicts:
			begin(e, time.Time{})
		case e.onlyEnds() && current.interruptedBefore(e) && endsFollowing(e, events[i+1:]):
			current = begin(e, current.endedAt.at)
		case e.onlyEnds():
			current.add(e)
		case resumes(e, current.ender) || current.interruptedBefore(e) && current.endedAt.claim != e.claim:
			current = begin(e, e.at)
		case contradicts || current.interruptedBefore(e):
			before := current
			before.endedAt = earlier(before.endedAt, e)
			current = begin(e, e.at)
			current.inherited = before.inherited.with(before.properties)
			own := current.statedUnder
			current.statedUnder = maps.Collect(maps.All(before.statedUnder))
			maps.Copy(current.statedUnder, own)
			delete(current.inherited, "since")
			delete(current.inherited, "until")
		default:
			current.add(e)
		}
	}
	for _, p := range periods {
		p.close()
	}
	return periods
}

// endsFollowing reports whether a statement that only ends a fact is about the next of the later events.
func endsFollowing(e *event, later []*event) bool {
	return len(later) > 0 && !later[0].onlyEnds() && !resumes(later[0], e)
}

// close sets To. endedAt remains only if it is the cause.
func (p *period) close() {
	if p.ender != nil && (p.endedAt == nil || !p.ender.To.After(p.endedAt.at)) {
		p.To = p.ender.To
		p.endedAt = nil
	} else if p.endedAt != nil {
		p.To = p.endedAt.at
	}
	if p.endedBy(p.From) {
		p.To = p.From
	}
	for name := range p.properties {
		delete(p.inherited, name)
	}
}
