package memory

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// outdated is the error of an update whose plan no longer fits the graph.
const outdated = "the memory has changed since this write was planned"

// matchRelationship finds a relationship from one of its ends. By its id alone, the whole graph would be read.
const matchRelationship = "MATCH (n) WHERE id(n) = row.near MATCH (n)-[f]-() WHERE id(f) = row.id "

// sameProperties compares the properties of f with those in the row. A value with NaN is not equal to itself, and counts as unchanged.
const sameProperties = "(size(keys(f)) = size(keys(row.properties)) AND all(key IN keys(f) WHERE " +
	"coalesce(f[key] = row.properties[key] OR f[key] <> f[key] AND row.properties[key] <> row.properties[key], false)))"

// check is a query that finds something if a plan is outdated. Like a step, it runs for each of its rows.
type check string

const (
	nameTaken    check = "MATCH (:Entity {name: row})"
	nameClaimed  check = "CALL db.index.fulltext.queryNodes('" + wordIndex + "', row.query, row.options) YIELD node WITH row, node WHERE NOT id(node) IN row.seen"
	scopeGrew    check = "MATCH (n:Entity {" + propertyScope + ": row.scope}) WHERE id(n) > row.newest OR any(alias IN [] + n.aliases WHERE alias IN row.unknown)"
	scopeWritten check = "WITH row WHERE NOT EXISTS { MATCH (n) WHERE id(n) = row.id AND coalesce(n." + propertyWrites + ", '') = coalesce(row.was, '') }"
	entityGone   check = "WITH row WHERE NOT EXISTS { MATCH (n) WHERE id(n) = row }"
	slotFilled   check = "MATCH (n) WHERE id(n) = row.id MATCH (n)-[r]-(o) WHERE id(r) > row.newest AND (row.whole OR id(o) IN row.others OR " +
		"toStringOrNull(o.text) IN row.names OR " +
		"replace(replace(toLower(CASE WHEN o:MemoryFact THEN toStringOrNull(o.topic) ELSE type(r) END), ' ', ''), '_', '') IN row.names)"
	statementsChanged check = "WITH row WHERE size(keys(row.facts)) <> COUNT { MATCH (n) WHERE id(n) = row.id MATCH (n)-[r]-(o) " +
		"WITH row, CASE WHEN o:MemoryFact THEN ['f' + id(o), o." + propertyStatements + "] ELSE ['r' + id(r), r." + propertyStatements + "] END AS f " +
		"WHERE row.facts[f[0]] = CASE WHEN f[1] IS :: STRING NOT NULL THEN f[1] ELSE '' END RETURN DISTINCT f[0] }"
	turnsChanged      check = "WITH row WHERE row.count <> COUNT { MATCH (f:MemoryFact) WHERE f." + propertyTurn + " > row.low AND f." + propertyTurn + " < row.high }"
	tombstonesChanged check = "WITH row WHERE row.count <> COUNT { MATCH (f:" + labelTombstone + ") WHERE f." + propertyTurn + " > row.low AND f." + propertyTurn + " < row.high }"
	messageTaken      check = "MATCH (:MemoryFact {" + propertyMessage + ": row})"
	entityChanged     check = "MATCH (f) WHERE id(f) = row.id AND NOT " + sameProperties
	nodeGrew          check = "UNWIND row.nodes AS was MATCH (n) WHERE id(n) = was[0] WITH row, was, n WHERE size(labels(n)) + size(keys(n)) + COUNT { (n)<--() } + " +
		"reduce(sum = 0, own IN [(n)-[r]->() | 1 + size(keys(r))] | sum + own) <> was[1] " +
		"OR any(name IN labels(n) WHERE NOT name IN row.labels) OR any(key IN keys(n) WHERE NOT key IN row.keys) OR EXISTS { (n)-[r]-() WHERE id(r) > was[2] } " +
		"OR EXISTS { (n)-[r]->() WHERE any(key IN keys(r) WHERE NOT key IN row.linkKeys + [x IN [] + coalesce(r." + propertyFields + ", []) | toStringOrNull(x)]) }"
	typeSet             check = "MATCH (n) WHERE id(n) = row AND n.entityType <> ''"
	nodeChanged         check = "WITH row WHERE NOT EXISTS { MATCH (f) WHERE id(f) = row.id AND " + sameProperties + " }"
	relationshipChanged check = "WITH row WHERE NOT EXISTS { " + matchRelationship + "AND " + sameProperties + " }"
)

// step is a part of an update that writes. Rows name a new entity by -1 - its place in made.
type step string

const (
	matchFrom = "WITH row, made, CASE WHEN row.from < 0 THEN made[-1 - row.from] ELSE row.from END AS i MATCH (n) WHERE id(n) = i "
	matchTo   = "WITH row, n, CASE WHEN row.to < 0 THEN made[-1 - row.to] ELSE row.to END AS j MATCH (o) WHERE id(o) = j "

	// createEntity defines made, the ids of the new entities. Labels come last, so that a node is indexed once.
	createEntity step = "CREATE (n) SET n = row.set SET n:$(row.labels) RETURN collect(id(n)) AS made"
	setNode      step = "MATCH (n) WHERE id(n) = row.id SET n += row.set"
	relabel      step = "MATCH (n) WHERE id(n) = row.id SET n:$(row.labels) REMOVE n:MentionedOnly"
	// editList works on the list as it is then, so that writers of different items do not meet.
	editList step = "MATCH (n) WHERE id(n) = row.id WITH row, n, [x IN [] + coalesce(n[row.key], []) WHERE NOT toString(x) IN row.erase | toString(x)] AS kept " +
		"SET n[row.key] = kept + [x IN row.add WHERE NOT x IN kept]"
	createNode         step = matchFrom + "CREATE (f)-[:" + typeAbout + "]->(n) SET f = row.set SET f:$(row.label)"
	createTombstone    step = "CREATE (f:" + labelTombstone + ")-[:" + typeAbout + "]->(f) SET f = row" // no orphan, which clean-ups delete
	createRelationship step = matchFrom + matchTo + "CREATE (n)-[f:$(row.type)]->(o) SET f = row.set"
	setRelationship    step = matchRelationship + "SET f += row.set"
	deleteRelationship step = matchRelationship + "DELETE f"
	releaseNode        step = "MATCH (f)-[r:" + typeAbout + "]->(:Entity) WHERE id(f) = row.id AND id(r) = row.about DELETE r SET f += row.set REMOVE f:MemoryFact:MemoryRelation"
	deleteNode         step = "MATCH (f) WHERE id(f) = row DETACH DELETE f"
	deleteEntity       step = "MATCH (n) WHERE id(n) = row OPTIONAL MATCH (n)<-[:" + typeAbout + "]-(f:MemoryFact|MemoryRelation) DETACH DELETE f, n"
	deleteUnmentioned  step = "MATCH (n:MentionedOnly) WHERE id(n) = row AND NOT (n)--() AND size(labels(n)) = 2 " +
		"AND all(key IN keys(n) WHERE key IN ['name', '" + propertyScope + "', '" + propertyFields + "']) DELETE n"
)

// The order in an update.
var (
	allChecks = []check{
		nameTaken, nameClaimed, scopeGrew, scopeWritten, entityGone, slotFilled, statementsChanged, turnsChanged, tombstonesChanged, messageTaken,
		entityChanged, typeSet, nodeGrew, nodeChanged, relationshipChanged,
	}
	// Values are removed before new entities get them, since a constraint may allow each only once.
	allSteps = []step{
		deleteRelationship, releaseNode, deleteNode, deleteEntity, setNode, createEntity, relabel, editList, createNode, createTombstone, createRelationship, setRelationship, deleteUnmentioned,
	}
)

// update is a plan as the rows of checks and steps.
type update struct {
	checks map[check][]value.Value
	steps  map[step][]value.Value
	shapes map[string]*shape      // for nodeGrew, by their names
	hold   func(bytes int64) bool // see pacer.hold
}

func (s update) check(c check, row value.Value) {
	if s.hold(rowBytes + row.Spread()) {
		s.checks[c] = append(s.checks[c], row)
	}
}

func (s update) do(t step, row value.Value) {
	if s.hold(rowBytes + row.Spread()) {
		s.steps[t] = append(s.steps[t], row)
	}
}

// query returns the update in Cypher, without the parts that have no rows.
func (s update) query(scoped bool) (string, *value.Map) {
	var parameters value.MapBuilder
	unwind := func(rows []value.Value) string {
		name := fmt.Sprintf("p%d", parameters.Len())
		parameters.Set(name, value.List(rows))
		return "UNWIND $" + name + " AS row "
	}
	var b strings.Builder
	b.WriteString("WITH false")
	for _, c := range allChecks {
		if rows := s.checks[c]; len(rows) > 0 {
			fmt.Fprintf(&b, "\nOR EXISTS { %s%s RETURN 1 }", unwind(rows), c)
		}
	}
	fmt.Fprintf(&b, " AS stale\nCALL apoc.util.validate(stale, '%s', [])", outdated)
	for _, t := range allSteps {
		if rows := s.steps[t]; len(rows) > 0 || t == createEntity || t == relabel { // a query cannot end with createEntity
			fmt.Fprintf(&b, "\nCALL (*) { %s%s }", unwind(rows), t)
		}
	}
	text := b.String()
	if scoped {
		for label, replacement := range scopedLabel {
			text = strings.NewReplacer(":"+label, ":"+replacement, "|"+label, "|"+replacement).Replace(text)
		}
	}
	return text, parameters.Map()
}

func idValue[T ~uint64](id T) value.Value { return value.Int(int64(id)) }

func (e *entity) reference() value.Value {
	if e.fresh {
		return value.Int(-1 - int64(e.id))
	}
	return idValue(e.id)
}

func (p *plan) update() update {
	s := update{map[check][]value.Value{}, map[step][]value.Value{}, map[string]*shape{}, p.hold}
	p.guardNames(s)
	p.guardTurns(s)
	for _, r := range p.touched {
		if !p.step() {
			return s
		}
		if r.fresh {
			p.writeEntity(s, r)
		} else {
			p.guard(s, r)
			p.edit(s, r)
		}
	}
	write := func(facts []*fact, one func(update, *fact)) {
		for i := 0; i < len(facts) && p.step(); i++ {
			one(s, facts[i])
		}
	}
	write(p.added, p.writeNew)
	write(p.changed, p.writeChanged)
	write(p.erased, p.writeErased)
	write(p.copied, func(s update, f *fact) {
		p.guardFact(s, f)
		s.do(deleteRelationship, p.locate(f).value())
	})
	write(p.renamed, func(s update, f *fact) {
		s.do(setRelationship, p.locate(f).with(Properties{"set": Properties{propertyNames: f.properties[propertyNames]}.value()}).value())
	})
	p.writeTombstones(s)
	s.checkShapes()
	return s
}

// guardNames adds the checks that nobody else has taken the names of the new entities, or the new aliases. Cypher cannot search the index of a scope, so there any
// new entity makes the plan outdated, and aliases are compared one by one.
func (p *plan) guardNames(s update) {
	if p.scope != "" {
		if newest := int64(-1); p.created+len(p.aliased) > 0 {
			if ids := p.scopeNodes(labelEntity); len(ids) > 0 {
				newest = int64(ids[len(ids)-1])
			}
			s.check(scopeGrew, Properties{"scope": value.String(p.scope), "newest": value.Int(newest), "unknown": listOf(p.unknown)}.value())
		}
		return
	}
	options := Properties{"limit": value.Int(maxAliased), "analyzer": value.String(verbatim)}.value()
	for _, name := range p.claimed {
		if query := aliasQuery(name); query != "" {
			seen := value.List(each(p.find(query, maxAliased), idValue))
			s.check(nameClaimed, Properties{"query": value.String(query), "options": options, "seen": seen}.value())
		}
	}
	for _, alias := range union(p.aliased, nil) {
		s.check(nameTaken, value.String(alias))
	}
	for _, r := range p.touched {
		if !p.step() {
			return
		}
		if r.fresh {
			s.check(nameTaken, value.String(r.name))
		}
	}
}

func (p *plan) writeEntity(s update, r *record) {
	labels := append([]string{p.label(labelEntity)}, r.newLabels...)
	if r.mentioned {
		labels = append(labels, labelMentioned)
	} else {
		r.set["observations"] = listOf(r.newItems)
	}
	if len(r.aliases) > 0 {
		r.set["aliases"] = listOf(r.aliases)
	}
	if p.marks {
		r.set[propertyFields] = listOf(r.newFields)
	}
	s.do(createEntity, Properties{"labels": listOf(labels), "set": p.marked(r.set)}.value())
}

func (p *plan) edit(s update, r *record) {
	id := idValue(r.id)
	if r.erased {
		p.guardShape(s, r.id)
		s.do(deleteEntity, id)
		return
	}
	if len(r.set) > 0 {
		s.do(setNode, Properties{"id": id, "set": r.set.value()}.value())
	}
	if r.confirmed || len(r.newLabels) > 0 {
		s.do(relabel, Properties{"id": id, "labels": listOf(r.newLabels)}.value())
	}
	edit := func(key string, add, erase []string) {
		s.do(editList, Properties{"id": id, "key": value.String(key), "add": listOf(add), "erase": listOf(erase)}.value())
	}
	if r.confirmed || len(r.newItems)+len(r.erasedItems) > 0 {
		edit("observations", r.newItems, r.erasedItems)
	}
	if len(r.newAliases) > 0 {
		edit("aliases", r.newAliases, nil)
	}
	if len(r.newFields)+len(r.erasedFields) > 0 && p.isMarked(r.entity) {
		edit(propertyFields, r.newFields, r.erasedFields)
	}
	if _, cleared := r.set[propertyAdded]; p.marks && !cleared {
		if add, erase := p.finder().changesOfAdded(r); len(add)+len(erase) > 0 {
			edit(propertyAdded, add, erase)
		}
	}
	if len(r.newEpisodes)+len(r.erasedEpisodes) > 0 {
		edit(propertyEpisodes, r.newEpisodes, r.erasedEpisodes)
	}
}

// guard adds the checks for what the plan has read of a stored entity.
func (p *plan) guard(s update, r *record) {
	id := idValue(r.id)
	s.check(entityGone, id)
	if r.typed && p.text(r.id, "entityType") == "" {
		s.check(typeSet, id)
	}
	if len(r.statements) > 0 {
		s.check(statementsChanged, Properties{"id": id, "facts": r.statements.value()}.value())
	}
	if r.whole {
		s.check(entityChanged, Properties{"id": id, "properties": value.MapOf(p.g.NodeProperties(r.id))}.value())
	} else if len(r.read) == 0 {
		return
	}
	var names, others []value.Value
	for read := range r.read {
		if read.other == nil {
			names = append(names, value.String(read.name))
		} else {
			others = append(others, read.other.reference())
		}
	}
	newest := int64(-1)
	for x := range p.links(r.entity, graph.Both) {
		newest = max(newest, int64(x.Relationship()))
	}
	s.check(slotFilled, Properties{
		"id": id, "newest": value.Int(newest), "whole": value.Bool(r.whole), "names": value.List(names), "others": value.List(others),
	}.value())
}

// locate returns the row that finds a stored fact: a relation from the end that has fewer.
func (p *plan) locate(f *fact) Properties {
	near := slices.MinFunc(f.ends(), func(a, b *entity) int {
		return cmp.Compare(p.g.Degree(a.id, graph.Both, nil), p.g.Degree(b.id, graph.Both, nil))
	})
	return Properties{"id": idValue(f.id), "near": idValue(near.id)}
}

// guardFact adds the check that a stored fact is as it was.
func (p *plan) guardFact(s update, f *fact) {
	row := p.locate(f)
	switch f.form {
	case asNode:
		row["properties"] = value.MapOf(p.g.NodeProperties(graph.NodeID(f.id)))
		s.check(nodeChanged, row.value())
	case asRelationship:
		row["properties"] = value.MapOf(p.g.RelationshipProperties(graph.RelationshipID(f.id)))
		s.check(relationshipChanged, row.value())
	}
}

func (p *plan) writeNew(s update, f *fact) {
	row := Properties{"from": f.subject.reference()}
	if f.form == asNode {
		row["label"], row["set"] = value.String(p.label(labelFact)), p.marked(f.stored())
		s.do(createNode, row.value())
		return
	}
	p.writeEntry(s, f)
	row["to"] = f.object.reference()
	row["type"] = value.String(f.text)
	row["set"] = f.withMark(p.view).value()
	s.do(createRelationship, row.value())
}

func (p *plan) writeChanged(s update, f *fact) {
	p.guardFact(s, f)
	set := setNode
	dropped := Properties{}
	if f.form == asRelationship {
		set = setRelationship
		dropped = p.cleared(f)
		p.writeEntry(s, f)
	}
	s.do(set, p.locate(f).with(Properties{"set": dropped.with(f.withMark(p.view)).value()}).value())
}

// cleared returns null for each property that the memory has written to a stored relation.
func (p *plan) cleared(f *fact) Properties {
	nulls := Properties{}
	p.g.VisitRelationshipProperties(graph.RelationshipID(f.id), func(key graph.PropertyKey, _ value.Value) bool {
		if name := p.g.PropertyKeyName(key); f.added.properties[name].IsNull() {
			nulls[name] = value.Null
		}
		return true
	})
	return nulls
}

// writeEntry puts a remembered relation into the indexes, if it says more than its type and ends.
func (p *plan) writeEntry(s update, f *fact) {
	set := Properties{"text": value.String(f.properties.String()), "about": value.String(f.subject.name + " " + f.object.name), "embedding": p.embeddingOf(f)}
	if id, found := p.indexed(f); found {
		s.do(setNode, Properties{"id": idValue(id), "set": set.value()}.value())
	} else if !f.embedding.IsNull() || len(f.properties) > 0 && !f.SaidAt.IsZero() {
		f.entry = rand.Text()
		set["memory_entry"] = value.String(f.entry)
		s.do(createNode, Properties{"from": f.subject.reference(), "label": value.String(p.label(labelEntry)), "set": p.marked(set)}.value())
	}
}

func (p *plan) writeErased(s update, f *fact) {
	if f.form == asRelationship || slices.ContainsFunc(f.ends(), func(e *entity) bool { return p.records[e] != nil && p.records[e].whole }) {
		p.guardFact(s, f)
	}
	if id, found := p.indexed(f); found {
		p.deleteFactNode(s, id)
	}
	if f.form != asRelationship {
		return
	}
	if f.added.properties != nil { // it stays as the application's, and must not seem to hold again
		nulls := p.cleared(f)
		delete(nulls, "valid_to")
		if f.From.After(p.now) {
			delete(nulls, "valid_from")
		}
		if !slices.ContainsFunc(f.ends(), p.isMarked) { // nothing else shows whose its properties are
			nulls[propertyFields] = listOf(nil)
		}
		s.do(setRelationship, p.locate(f).with(Properties{"set": nulls.value()}).value())
		return
	}
	if !slices.ContainsFunc(f.ends(), func(e *entity) bool { return p.records[e] != nil && p.records[e].erased }) { // or it goes with that node
		s.do(deleteRelationship, p.locate(f).value())
	}
	for _, e := range f.ends() {
		if e.mentioned && !f.joined {
			s.do(deleteUnmentioned, idValue(e.id))
		}
	}
}
