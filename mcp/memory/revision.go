package memory

import (
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// revision adds and removes statements, and changes the plan so that the stored facts match the timeline that follows.
type revision struct {
	*plan
	timeline     timeline
	byKey        map[place]*claim
	examined     map[place]bool // the slots in which rivals were looked for
	news         []*event
	removed      map[*statement]bool
	owner        reassignment                // nil unless statements are moved
	fingerprints map[*entity]map[string]slot // see slotWith
	// embeddings are those that came with the new statements.
	embeddings map[*event]value.Value
}

// place is a slot of an entity.
type place struct {
	entity *entity
	slot
}

func newRevision(p *plan) *revision {
	return &revision{
		plan: p, timeline: timeline{step: p.step}, byKey: map[place]*claim{}, examined: map[place]bool{},
		removed: map[*statement]bool{}, embeddings: map[*event]value.Value{}, fingerprints: map[*entity]map[string]slot{},
	}
}

// claimOf returns the claim of a fact, and loads it the first time.
func (r *revision) claimOf(f *fact) *claim {
	key := place{f.subject, f.identity()}
	c := r.byKey[key]
	if c != nil {
		return c
	}
	c = &claim{like: f, stored: slices.Clone(r.relyOn(f.subject, f.identity()))}
	r.hold(claimBytes + factBytes)
	for _, stored := range c.stored {
		bytes := stored.bytes()   // its outcome has a copy
		if stored.object != nil { // plan.file has charged the statements of an observation
			bytes += stored.statedBytes()
		}
		if !r.hold(bytes) {
			break
		}
		c.like = stored
		r.guardStatements(stored)
		for _, s := range stored.statements() {
			c.events = append(c.events, &event{statement: s, claim: c, home: stored})
		}
	}
	r.byKey[key] = c
	r.timeline.claims = append(r.timeline.claims, c)
	return c
}

// say adds a statement of the claim that a fact stands for.
func (r *revision) say(like *fact, s *statement, embedding value.Value) {
	r.hold(statementBytes + s.properties.bytes())
	e := &event{statement: s, claim: r.claimOf(like)}
	r.news = append(r.news, e)
	r.embeddings[e] = embedding
}

// retract removes a statement of a stored fact, which must come from the plan's slots.
func (r *revision) retract(f *fact, s *statement) {
	r.claimOf(f)
	r.removed[s] = true
}

// retractsFrom reports whether a stored fact loses a statement.
func (r *revision) retractsFrom(f *fact) bool {
	return slices.ContainsFunc(f.statements(), func(s *statement) bool { return r.removed[s] })
}

// outcome tells what a revision did to one fact.
type outcome struct {
	*fact
	period *period
	// before is the stored fact as it was; nil for a new one.
	before *fact
}

// apply derives the timeline, and returns the facts that it has.
func (r *revision) apply() (outcomes []outcome) {
	r.findRivals()
	if r.err != nil {
		return nil
	}
	if r.keepEdits(r.timeline.derive()) { // a time that was kept may no longer explain another
		r.keepEdits(r.timeline.derive())
	}
	r.editStatements()
	periods := r.timeline.derive()
	for _, c := range r.timeline.claims {
		if !r.step() {
			return nil
		}
		outcomes = append(outcomes, r.store(c, periods[c])...)
	}
	return outcomes
}

// findRivals loads the rivals of all claims, and theirs in turn.
func (r *revision) findRivals() {
	said := map[*claim][]*event{}
	declared := map[place][]*claim{}
	for _, e := range r.news {
		if !r.step() {
			return
		}
		said[e.claim] = append(said[e.claim], e)
		for _, at := range declaredIn(e.claim.like, e.statement) {
			declared[at] = append(declared[at], e.claim)
		}
	}
	fresh := map[place][]*claim{} // claims that are not in the plan's slots yet
	for _, c := range r.timeline.claims {
		if !r.step() {
			return
		}
		for _, at := range exposedIn(c.like) {
			fresh[at] = append(fresh[at], c)
		}
	}
	for i := 0; i < len(r.timeline.claims) && r.step(); i++ {
		c := r.timeline.claims[i]
		places := exposedIn(c.like)
		withProperties := 0
		for _, e := range slices.Concat(c.events, said[c]) {
			places = append(places, declaredIn(c.like, e.statement)...)
			withProperties += min(1, len(e.properties))
		}
		if withProperties > 1 {
			r.timeline.rivalries = append(r.timeline.rivalries, &rivalry{claims: []*claim{c}, byProperties: true, exclusive: func(*event) bool { return true }})
		}
		for _, at := range places {
			if !r.examined[at] {
				r.examined[at] = true
				if len(declared[at]) > 0 || r.isDeclared(at) {
					r.addRivalry(at, slices.Concat(declared[at], fresh[at]))
				}
			}
		}
	}
}

// declaredIn returns the slots in which a statement ends other claims.
func declaredIn(f *fact, s *statement) (places []place) {
	add := func(applies bool, e *entity, by grouping, name string) {
		if applies {
			places = append(places, place{e, slot{by: by, name: name}})
		}
	}
	add(s.topic != "", f.subject, byTopic, typeKey(s.topic))
	add(s.replaced != "", f.subject, byReplaced, s.replaced)
	add(s.replaces, f.subject, byOutgoing, typeKey(f.text))
	add(s.takesOver && f.object != nil, f.object, byIncoming, typeKey(f.text))
	return places
}

// exposedIn returns the slots in which another claim's statement can end a fact that has no topic.
func exposedIn(f *fact) []place {
	if f.object == nil {
		return []place{
			{f.subject, slot{by: byReplaced, name: f.identity().fingerprint()}}, {f.subject, slot{by: byReplaced, name: wording(f.text).fingerprint()}},
		}
	}
	name := typeKey(f.text)
	return []place{{f.subject, slot{by: byOutgoing, name: name}}, {f.object, slot{by: byIncoming, name: name}}}
}

// isDeclared reports whether a stored statement ends other claims in a slot.
func (r *revision) isDeclared(at place) bool {
	if at.by == byIncoming { // an entity can have very many of those, so they are not loaded for this
		key, known := r.g.PropertyKey(propertyStatements)
		if !known {
			return false
		}
		for x := range r.links(at.entity, graph.Incoming) {
			if strings.Contains(TextOf(r.g.RelationshipProperty(x.Relationship(), key)), takesOverMark) && typeKey(r.g.TypeName(x.Type())) == at.name {
				return true
			}
		}
		return false
	}
	return slices.ContainsFunc(r.peek(at.entity, at.slot), func(f *fact) bool {
		return at.by != byOutgoing || slices.ContainsFunc(f.statements(), func(s *statement) bool { return s.replaces })
	})
}

func (r *revision) addRivalry(at place, fresh []*claim) {
	facts := r.relyOn(at.entity, at.slot)
	if at.by == byReplaced {
		if replaced, stored := r.slotWith(at.entity, at.name); stored {
			facts = slices.Concat(facts, r.relyOn(at.entity, replaced))
		}
	}
	rivals := &rivalry{}
	seen := map[*claim]bool{}
	for _, c := range slices.Concat(each(facts, r.claimOf), fresh) {
		if !seen[c] {
			rivals.claims = append(rivals.claims, c)
			seen[c] = true
		}
	}
	rivals.exclusive = func(e *event) bool {
		return at.by == byReplaced && e.replaced == at.name || at.by == byOutgoing && e.replaces || at.by == byIncoming && e.takesOver
	}
	if at.by == byTopic { // a topic applies to all statements of its lane
		rivals.exclusive = func(*event) bool { return true }
		rivals.topic = at.name
	}
	r.timeline.rivalries = append(r.timeline.rivalries, rivals)
}

// slotWith returns the slot of the loaded entity's observations that have a fingerprint.
func (r *revision) slotWith(e *entity, wanted string) (slot, bool) {
	if r.fingerprints[e] == nil {
		r.fingerprints[e] = map[string]slot{}
		for s := range r.record(e).slots {
			if (s.by == byText || s.by == byTurn || s.by == byWording) && r.step() {
				r.fingerprints[e][s.fingerprint()] = s
			}
		}
	}
	s, found := r.fingerprints[e][wanted]
	if !found && len(r.record(e).turns) > 0 && r.err == nil {
		r.loadTurns(e)
		delete(r.fingerprints, e)
		return r.slotWith(e, wanted)
	}
	return s, found
}

// editStatements removes and adds the events of the revision.
func (r *revision) editStatements() {
	sequence := 0
	contested := map[*claim]bool{}
	for _, rivals := range r.timeline.rivalries {
		for _, c := range rivals.claims {
			contested[c] = true
		}
	}
	type occasion struct {
		claim *claim
		Source
		Span
	}
	known := map[occasion][]*event{}
	for _, c := range r.timeline.claims {
		if !r.step() {
			return
		}
		for _, e := range c.events {
			if r.owner != nil {
				r.reassignKept(e.home, e.statement)
			}
		}
		c.events = slices.DeleteFunc(c.events, func(e *event) bool { return r.removed[e.statement] })
		for _, e := range c.events {
			at := occasion{c, e.Source, e.Span}
			sequence = max(sequence, e.sequence)
			known[at] = append(known[at], e)
		}
	}
	for i, e := range r.news {
		if !r.step() {
			return
		}
		if e.movedFrom != nil { // keepEdits may have changed it
			names := e.names
			*e.statement = *e.movedFrom.statement
			e.names = names
		}
		at := occasion{e.claim, e.Source, e.Span}
		if same := slices.IndexFunc(known[at], func(o *event) bool { return !e.foreign() && o.repeats(e.statement) }); same >= 0 {
			r.news[i] = known[at][same]
			if given := r.embeddings[e]; !given.IsNull() {
				r.embeddings[r.news[i]] = given
			}
		} else {
			e.claim.events = append(e.claim.events, e)
			known[at] = append(known[at], e)
		}
		if contested[e.claim] && e.movedFrom == nil { // a moved statement keeps its place among its rivals
			sequence++
			r.news[i].sequence = sequence
		}
	}
}

// store makes the facts of a claim match its periods. A period keeps the id of a fact that had one of its statements.
func (r *revision) store(c *claim, periods []*period) (outcomes []outcome) {
	taken := map[*fact]bool{}
	topics := map[string]string{}
	for lane, events := range c.lanes {
		topics[lane] = topicOf(events)
	}
	for _, p := range periods {
		var home *fact
		embedding := value.Null
		for _, e := range p.events {
			if e.home != nil && !taken[e.home] && c.canSpell(p, e.home.text) && (home == nil || e.foreign()) {
				home = e.home
			}
			if given := r.embeddings[e]; !given.IsNull() {
				embedding = given
			}
		}
		for _, e := range p.events {
			if e.home != nil && e.home != home && embedding.IsNull() && (home == nil || r.embeddingOf(home).IsNull()) {
				embedding = r.embeddingOf(e.home)
			}
		}
		o := outcome{fact: home, period: p}
		if home == nil {
			o.fact = &fact{form: asNode, subject: c.like.subject, object: c.like.object, text: p.events[0].text, turn: c.like.turn, message: c.like.message}
			if !p.hasForeign && c.canSpell(p, c.like.text) {
				o.text = c.like.text
			}
			if o.object != nil {
				o.form = asRelationship
			}
		} else {
			o.before = new(*home)
			taken[home] = true
		}
		o.take(p, topics[p.events[0].lane])
		if !embedding.IsNull() && (home == nil || !value.Equivalent(embedding, r.embeddingOf(home))) {
			o.embedding = embedding
		}
		if home == nil {
			if o.isBare() {
				o.form = asItem
			}
			r.add(o.fact)
		} else if o.updated() || o.Source != o.before.Source || o.encodeStatements() != o.listed || !maps.EqualFunc(o.properties, o.before.properties, value.Equivalent) {
			r.change(home)
		}
		outcomes = append(outcomes, o)
	}
	for _, f := range c.stored {
		if !taken[f] {
			f.joined = slices.ContainsFunc(f.statements(), func(s *statement) bool { return !r.removed[s] })
			r.erase(f)
		}
	}
	return outcomes
}

// isBare reports whether a fact is an observation of which only the text is known.
func (f *fact) isBare() bool {
	return f.object == nil && f.turn == "" && f.embedding.IsNull() && f.Span == Span{} && f.topic == "" && len(f.said) == 1 && f.said[0].repeats(&statement{})
}

// topicOf returns the topic that was said first.
func topicOf(events []*event) string {
	var first *event
	for _, e := range events {
		if e.topic != "" && (first == nil || compareSaid(e, first) < 0) {
			first = e
		}
	}
	if first == nil {
		return ""
	}
	return first.topic
}

// take sets what a fact derives from its period. Its source is that of the first statement.
func (f *fact) take(p *period, topic string) {
	f.said = thin(each(p.events, func(e *event) *statement { return e.statement }))
	f.Span = p.Span
	f.topic = topic
	f.inherited = slices.Sorted(maps.Keys(p.inherited))
	f.causes = causesOf(p)
	f.properties = p.inherited.with(p.properties)
	f.Source = Source{}
	for _, s := range f.said {
		if !s.foreign() && (f.SaidAt.IsZero() || s.SaidAt.Before(f.SaidAt)) {
			f.Source = s.Source
		}
	}
	if f.SaidAt.IsZero() {
		f.Source = f.said[0].Source
	}
}

// updated reports whether a stored fact says something else than before.
func (o outcome) updated() bool {
	adds, contradicts := o.before.properties.compare(o.properties)
	return o.Span != o.before.Span || o.topic != o.before.topic || !o.embedding.IsNull() ||
		adds || contradicts || len(o.properties) != len(o.before.properties)
}

// endedEarlier reports whether a stored fact has got an end, or an earlier one.
func (o outcome) endedEarlier() bool {
	return !o.To.IsZero() && (o.before.To.IsZero() || o.To.Before(o.before.To))
}
