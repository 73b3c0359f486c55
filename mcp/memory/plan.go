package memory

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// plan is the changes that one call wants to make to a version. What it reads through a record includes them.
type plan struct {
	*view
	records    map[*entity]*record
	touched    []*record // in order
	created    int
	newNames   map[string][]*entity // by their new names and aliases
	claimed    []string             // names to which no further entity may answer
	unknown    []string             // names that no entity has
	aliased    []string             // which must not become the name of an entity
	meantKinds map[string][]string  // the types with which each alias was looked up
	turnsAfter position             // after which its conversation must get no other turns
	erases     bool                 // it is there to erase, which no limit prevents
	tombstones tombstoneChanges

	added   []*fact
	changed []*fact
	noted   map[*fact]bool // those in changed
	erased  []*fact
	copied  []*fact // an application's relationships that were copied to another entity, and go
	renamed []*fact // and those that only get another propertyNames
	gone    map[factKey]bool
	known   map[factKey]*fact // so that a relation is the same from both ends
}

// record is an entity that a plan relies on, with its changes.
type record struct {
	*entity
	set                         Properties
	newAliases, newLabels       []string
	newItems, erasedItems       []string
	newEpisodes, erasedEpisodes []string // of propertyEpisodes
	newFields, erasedFields     []string // of propertyFields
	typed                       bool     // it gets its first type
	confirmed, erased, loaded   bool     // confirmed: it loses labelMentioned
	slots                       map[slot][]*fact
	turns                       []graph.NodeID // that are not in slots yet
	// The plan is outdated if the entity gets another fact in one of these slots, or with whole any change at all.
	read  map[slot]bool
	whole bool
	// statements holds the stored propertyStatements of facts that must not change meanwhile, by handle.
	statements Properties
}

// slot names facts of an entity that have to be compared with each other.
type slot struct {
	by    grouping
	name  string
	other *entity
}

type grouping uint8

const (
	byText     grouping = iota // the same observation
	byTurn                     // the same turn
	byWording                  // observations and turns that differ at most in letter case
	byTopic                    // observations of a topic
	byReplaced                 // observations that replace one
	byEnds                     // the same relation
	byOutgoing                 // relations of a type from the entity
	byIncoming                 // and to it
)

func wording(text string) slot {
	return slot{by: byWording, name: strings.ToLower(strings.Trim(text, " "))}
}

// fingerprint returns how a statement names the observations of a slot that it replaces. Earlier releases named them byWording.
func (s slot) fingerprint() string {
	if s.by == byWording {
		return fingerprint(s.name)
	}
	return fingerprint("EXACT " + s.name)
}

// TopicKey is equal for names that mean one topic.
func TopicKey(name string) string { return typeKey(name) }

// typeKey is equal for WORKS_AT, worksAt and "works at". The checks of an update compute it too.
func typeKey(name string) string { return withoutSeparators.Replace(strings.ToLower(name)) }

var withoutSeparators = strings.NewReplacer(" ", "", "_", "")

// identity is the slot of its subject in which a fact is with its repetitions. A turn has none.
func (f *fact) identity() slot {
	if f.turn != "" {
		return slot{by: byTurn, name: " " + string(f.turn)} // stored fingerprints include the space
	}
	if f.object == nil {
		return slot{by: byText, name: f.text}
	}
	return slot{byEnds, typeKey(f.text), f.object}
}

func newPlan(v *view) *plan {
	return &plan{
		view: v, records: map[*entity]*record{}, newNames: map[string][]*entity{}, meantKinds: map[string][]string{},
		noted: map[*fact]bool{}, gone: map[factKey]bool{}, known: map[factKey]*fact{},
	}
}

func (p *plan) record(e *entity) *record {
	r := p.records[e]
	if r == nil {
		r = &record{entity: e, set: Properties{}, slots: map[slot][]*fact{}, read: map[slot]bool{}}
		p.records[e] = r
		p.touched = append(p.touched, r)
		p.hold(plannedEntityBytes)
	}
	return r
}

// file puts a fact into its slots.
func (r *record) file(f *fact) {
	put := func(belongs bool, s slot) {
		if belongs {
			r.slots[s] = append(r.slots[s], f)
		}
	}
	own := f.identity()
	put(f.subject == r.entity, own)
	if f.object == nil {
		put(true, wording(f.text))
		filed := map[slot]bool{}
		for _, s := range f.statements() {
			for _, at := range declaredIn(f, s) {
				put(!filed[at.slot], at.slot)
				filed[at.slot] = true
			}
		}
	}
	put(f.subject == r.entity && f.object != nil, slot{by: byOutgoing, name: own.name})
	put(f.object == r.entity, slot{by: byIncoming, name: own.name})
}

// peek returns the facts in a slot of an entity.
func (p *plan) peek(e *entity, s slot) []*fact {
	r := p.load(e)
	if s.by == byWording || s.by == byTurn {
		p.loadTurns(e)
	}
	return r.slots[s]
}

// load files the facts of an entity, except turns of which nothing further was said. Those can be very many, and are in no slot but that of
// their wording and their own.
func (p *plan) load(e *entity) *record {
	r := p.record(e)
	if r.loaded {
		return r
	}
	r.loaded = true
	for _, f := range p.items(e) {
		if !p.file(r, f) {
			return r
		}
	}
	turn, hasTurns := p.g.PropertyKey(propertyTurn)
	statements, hasStatements := p.g.PropertyKey(propertyStatements)
	for x := range p.links(e, graph.Both) {
		if id := x.Other(); hasTurns && !p.g.NodeProperty(id, turn).IsNull() && (!hasStatements || p.g.NodeProperty(id, statements).IsNull()) && p.isAbout(x, labelFact) {
			r.turns = append(r.turns, id)
			p.bytes += 8
		} else if f := p.linked(e, x); f != nil && !f.added.external {
			p.file(r, f)
		}
	}
	return r
}

// loadTurns files all facts of an entity.
func (p *plan) loadTurns(e *entity) {
	for r := p.load(e); len(r.turns) > 0 && p.step(); r.turns = r.turns[1:] {
		p.file(r, p.observation(e, r.turns[0]))
	}
}

// file puts a stored fact into the slots of an entity, and reports whether to go on.
func (p *plan) file(r *record, f *fact) bool {
	bytes := f.bytes() + slotBytes
	if f.form == asRelationship && p.known[f.key()] != nil {
		f = p.known[f.key()]
		bytes = slotBytes
	} else if f.object == nil { // its statements decide about its slots
		bytes += f.statedBytes()
	}
	if !p.hold(bytes) {
		return false
	}
	p.known[f.key()] = f
	r.file(f)
	return true
}

// relyOn is peek for a decision that another fact in the slot would make wrong.
func (p *plan) relyOn(e *entity, s slot) []*fact {
	p.record(e).read[s] = true
	return p.peek(e, s)
}

// guardStatements makes the plan outdated if a stored fact is erased or gets other statements.
func (p *plan) guardStatements(f *fact) {
	if r := p.record(f.subject); f.form != asItem && !f.fresh {
		if r.statements == nil {
			r.statements = Properties{}
		}
		r.statements[f.handle()] = value.String(f.listed)
	}
}

// create adds an entity.
func (p *plan) create(name string) *entity {
	e := &entity{id: graph.NodeID(p.created), fresh: true, name: name}
	p.created++
	p.record(e).set["name"] = value.String(name)
	p.register(e, name)
	return e
}

func (p *plan) register(e *entity, name string) {
	if !slices.Contains(p.newNames[name], e) {
		p.newNames[name] = append(p.newNames[name], e)
	}
}

// answering is view.called for stored and new entities.
func (p *plan) answering(name string) (found []*entity) {
	p.namesOnly = true
	for _, e := range slices.Concat(p.called(name), p.newNames[name]) {
		if !slices.Contains(found, e) {
			found = append(found, e)
		}
	}
	if named := slices.DeleteFunc(slices.Clone(found), func(e *entity) bool { return e.name != name }); len(named) > 0 {
		return named
	}
	return found
}

// lookUp returns the entity that a name means, or nil. Among several, only one that has the type kind is meant. It fails the view if that
// leaves a doubt, or if the only one has another type. So a name never becomes that of one entity and the alias of another, which a repeated
// call would erase after the first.
func (p *plan) lookUp(name, kind string) *entity {
	all := p.answering(name)
	typed := slices.DeleteFunc(slices.Clone(all), func(e *entity) bool { return kind == "" || typeKey(kind) != typeKey(e.kind) })
	if len(all) > 0 && all[0].name != name { // a separation may make it the name of an entity
		p.aliased = append(p.aliased, name)
		p.meantKinds[name] = union(p.meantKinds[name], []string{kind})
	}
	switch {
	case len(all) == 0:
		p.unknown = append(p.unknown, name)
	case len(typed) == 1:
		return typed[0]
	case len(all) > 1:
		p.fail(ambiguous(name, all))
	case len(all) == 1 && kind != "" && all[0].kind != "":
		name = shorten(name, maxLine)
		p.fail(apierror.New(apierror.BadRequest, "%q means the entity %q of the type %q. If you mean that one, pass that entityType. If you mean another, "+
			"give it a name of its own, such as %q. Nothing was changed", name, shorten(all[0].name, maxLine), shorten(all[0].kind, maxLine), name+" ("+shorten(kind, maxLine)+")"))
	}
	return cmp.Or(all...)
}

// claimAlias is alias for one that a caller gives. It fails the view if that is another entity's name, or if an earlier part of the
// call has used the alias, and may have meant this entity.
func (p *plan) claimAlias(e *entity, name string) bool {
	if others := p.answering(name); !e.answersTo(name) && len(others) > 0 && others[0].name == name {
		p.fail(apierror.New(apierror.BadRequest, "The alias %q of %q is the name of another entity. Leave it out. If the two are the same, call merge_entities "+
			"afterwards, which makes it an alias. Nothing was changed", shorten(name, maxLine), shorten(e.name, maxLine)))
	}
	if !e.answersTo(name) {
		p.aliased = append(p.aliased, name)
	}
	isNew := p.alias(e, name)
	for _, kind := range p.meantKinds[name] {
		p.lookUp(name, kind)
	}
	return isNew
}

// checkNull fails the view if a caller has passed null for a property that has a value, which may mean that it is unknown or gone.
func checkNull(v *view, name string, hasValue bool) {
	if hasValue {
		v.fail(apierror.New(apierror.BadRequest, "The property %q is null, but has a value. To keep that, leave the property out. Otherwise pass a new value, "+
			"end its fact with valid_to, or remove a field of create_entities, and its name in memory_fields, with Cypher. Nothing was changed", shorten(name, maxLine)))
	}
}

// hasTopic reports whether an observation with a topic holds.
func (r *revision) hasTopic(e *entity, topic string) bool {
	return slices.ContainsFunc(r.peek(e, slot{by: byTopic, name: typeKey(topic)}), func(f *fact) bool { return !f.endedBy(r.now) })
}

// withoutNulls checks the nulls among given properties, and returns the others.
func (p *plan) withoutNulls(given Properties, stored ...Properties) Properties {
	given = maps.Clone(given)
	for name, v := range given {
		if v.IsNull() {
			checkNull(p.view, name, slices.ContainsFunc(stored, func(has Properties) bool { return !has[name].IsNull() }))
			delete(given, name)
		}
	}
	return given
}

// heldProperties returns the properties of the relations like one that have not ended.
func (p *plan) heldProperties(like *fact) (list []Properties) {
	for _, f := range p.peek(like.subject, like.identity()) {
		if !f.endedBy(p.now) {
			list = append(list, f.properties)
		}
	}
	return list
}

// confirm makes an entity of one that was only mentioned.
func (p *plan) confirm(e *entity) {
	if e.mentioned {
		e.mentioned, p.record(e).confirmed = false, true
	}
}

func (p *plan) setKind(e *entity, kind string) {
	r := p.record(e)
	e.kind = kind
	r.set["entityType"] = value.String(kind)
	r.typed = true
}

// alias gives an entity another name, and reports whether that is new.
func (p *plan) alias(e *entity, name string) bool {
	if !p.step() || name == e.name || slices.Contains(e.aliases, name) {
		return false
	}
	p.hold(itemBytes)
	r := p.record(e)
	e.aliases = append(e.aliases, name)
	r.newAliases = append(r.newAliases, name)
	p.register(e, name)
	return true
}

// add adds a fact.
func (p *plan) add(f *fact) {
	f.fresh = true
	p.hold(f.bytes() + statementBytes)
	for _, e := range f.ends() {
		p.hold(slotBytes)
		p.record(e).file(f)
	}
	if r := p.record(f.subject); f.form == asItem {
		r.newItems = append(r.newItems, f.text)
	} else {
		p.added = append(p.added, f)
	}
}

// change is called before a fact is changed. An item of a list becomes a node, which has room for times.
func (p *plan) change(f *fact) {
	if f.form == asItem {
		if r := p.record(f.subject); f.fresh {
			r.newItems = slices.DeleteFunc(r.newItems, func(text string) bool { return text == f.text })
		} else {
			p.erase(itemOf(f.subject, f.text))
		}
		f.form, f.fresh = asNode, true
		p.added = append(p.added, f)
	}
	if !p.noted[f] && !f.fresh {
		p.record(f.subject)
		p.noted[f] = true
		p.changed = append(p.changed, f)
	}
}

// erase deletes a stored fact.
func (p *plan) erase(f *fact) {
	if p.gone[f.key()] || !p.hold(f.bytes()+textBytes) {
		return
	}
	p.gone[f.key()] = true
	p.erased = append(p.erased, f)
	if f.form == asItem {
		r := p.record(f.subject)
		r.erasedItems = append(r.erasedItems, f.text)
	}
}

// eraseEntity deletes a stored entity with its facts.
func (p *plan) eraseEntity(e *entity) {
	if r := p.record(e); !r.erased {
		r.erased = true
		for f := range p.eachFact(e) {
			p.erase(f)
		}
	}
}
