package graph_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// program runs random steps on a draft and on a model. choose returns a number below n.
type program struct {
	choose func(n int) int
	model  *model
	schema bool // also create and drop indexes and constraints
}

var labelWords = []string{"Person", "City", "Ärger", "a", "B"}
var typeWords = []string{"KNOWS", "LIVES_IN", "x"}
var keyWords = []string{"name", "age", "zone", "É", "a"}

func (p *program) word(words []string) string { return words[p.choose(len(words))] }

func (p *program) value() value.Value {
	switch p.choose(8) {
	case 0:
		return value.Int(int64(p.choose(5)))
	case 1:
		return value.Float(float64(p.choose(5)))
	case 2:
		return value.String(fmt.Sprint("text ", p.choose(4)))
	case 3:
		return value.List([]value.Value{value.Int(int64(p.choose(300))), value.String("é")})
	case 4:
		return value.Bool(p.choose(2) == 0)
	case 5:
		return value.Bytes(bytes.Repeat([]byte{byte(p.choose(2))}, []int{0, 700, 1400, 4093, 4094, 4200}[p.choose(6)]))
	case 6:
		return value.List([]value.Value{value.Int(int64(p.choose(5) - 2)), value.Int(int64(p.choose(5) - 2))})
	}
	return value.Int(-1 << uint(p.choose(60)))
}

func (p *program) properties() map[string]value.Value {
	properties := map[string]value.Value{}
	for range p.choose(4) {
		properties[p.word(keyWords)] = p.value()
	}
	return properties
}

func asMap(properties map[string]value.Value) *value.Map {
	var b value.MapBuilder
	for _, key := range sortedKeys(properties) {
		b.Set(key, properties[key])
	}
	return b.Map()
}

func (p *program) node() (graph.NodeID, bool) {
	ids := sortedKeys(p.model.nodes)
	if len(ids) == 0 {
		return 0, false
	}
	if p.choose(3) == 0 {
		return ids[0], true
	}
	return ids[p.choose(len(ids))], true
}

func (p *program) relationship() (graph.RelationshipID, bool) {
	ids := sortedKeys(p.model.relationships)
	if len(ids) == 0 {
		return 0, false
	}
	return ids[p.choose(len(ids))], true
}

// step makes one change. Constraints may refuse it; then the model stays the same.
func (p *program) step(d *graph.Draft) error {
	var err error
	switch p.choose(12) {
	case 0, 1, 2:
		err = p.createNode(d)
	case 3, 4, 5:
		err = p.createRelationship(d)
	case 6:
		err = p.setNode(d)
	case 7:
		err = p.setRelationship(d)
	case 8:
		err = p.labels(d)
	case 9:
		err = p.deleteNode(d)
	case 10:
		if id, ok := p.relationship(); ok {
			err = d.DeleteRelationship(id)
			delete(p.model.relationships, id)
		}
	case 11:
		if p.schema && p.choose(3) == 0 {
			err = p.ddl(d)
		}
	}
	if _, ok := errors.AsType[*graph.UniqueViolation](err); ok {
		return nil
	}
	return err
}

func (p *program) createNode(d *graph.Draft) error {
	labels := map[string]bool{}
	var list []string
	for range p.choose(4) {
		l := p.word(labelWords)
		labels[l] = true
		list = append(list, l)
	}
	properties := p.properties()
	id, err := d.CreateNode(list, asMap(properties))
	if err != nil {
		return err
	}
	p.model.nodes[id] = modelNode{labels, properties}
	return nil
}

func (p *program) createRelationship(d *graph.Draft) error {
	start, ok := p.node()
	end, _ := p.node()
	if !ok {
		return nil
	}
	kind, properties := p.word(typeWords), p.properties()
	id, err := d.CreateRelationship(kind, start, end, asMap(properties))
	if err != nil {
		return err
	}
	p.model.relationships[id] = modelRelationship{kind, start, end, properties}
	return nil
}

func (p *program) change() (string, value.Value) {
	if p.choose(3) == 0 {
		return p.word(keyWords), value.Null
	}
	return p.word(keyWords), p.value()
}

func setModel(properties map[string]value.Value, key string, v value.Value) {
	if v.IsNull() {
		delete(properties, key)
	} else {
		properties[key] = v
	}
}

func (p *program) setSeveral(d *graph.Draft, entity graph.EntityKind, id uint64, properties map[string]value.Value) error {
	writes := make([]graph.PropertyWrite, 2+p.choose(4))
	for i := range writes {
		writes[i].Key, writes[i].Value = p.change()
	}
	count, done, err := d.TrySetProperties(entity, id, writes)
	if !done {
		if err == nil && len(d.Peek().Schema().Constraints()) == 0 {
			err = errors.New("properties were not set, although there is no constraint")
		}
		return err
	}
	want := 0
	for _, w := range writes {
		if !w.Value.IsNull() || !properties[w.Key].IsNull() {
			want++
		}
		setModel(properties, w.Key, w.Value)
	}
	return expect("properties set", count, want)
}

func (p *program) setNode(d *graph.Draft) error {
	id, ok := p.node()
	if !ok {
		return nil
	}
	if p.choose(2) == 0 {
		return p.setSeveral(d, graph.NodeEntity, uint64(id), p.model.nodes[id].properties)
	}
	key, v := p.change()
	if _, err := d.SetNodeProperty(id, key, v); err != nil {
		return err
	}
	setModel(p.model.nodes[id].properties, key, v)
	return nil
}

func (p *program) setRelationship(d *graph.Draft) error {
	id, ok := p.relationship()
	if !ok {
		return nil
	}
	if p.choose(2) == 0 {
		return p.setSeveral(d, graph.RelationshipEntity, uint64(id), p.model.relationships[id].properties)
	}
	key, v := p.change()
	if _, err := d.SetRelationshipProperty(id, key, v); err != nil {
		return err
	}
	setModel(p.model.relationships[id].properties, key, v)
	return nil
}

func (p *program) labels(d *graph.Draft) error {
	id, ok := p.node()
	if !ok {
		return nil
	}
	list := []string{p.word(labelWords), p.word(labelWords)}
	has := p.model.nodes[id].labels
	before := len(has)
	if p.choose(2) == 0 {
		added, err := d.AddLabels(id, list)
		if err != nil {
			return err
		}
		has[list[0]], has[list[1]] = true, true
		return expect("labels added", added, len(has)-before)
	}
	removed, err := d.RemoveLabels(id, list)
	if err != nil {
		return err
	}
	delete(has, list[0])
	delete(has, list[1])
	return expect("labels removed", removed, before-len(has))
}

func expect(what string, got, want int) error {
	if got != want {
		return fmt.Errorf("%s: got %d, want %d", what, got, want)
	}
	return nil
}

// deleteNode deletes a node with its relationships, or expects the deletion to fail.
func (p *program) deleteNode(d *graph.Draft) error {
	id, ok := p.node()
	if !ok {
		return nil
	}
	var connected []graph.RelationshipID
	for _, r := range sortedKeys(p.model.relationships) {
		if x := p.model.relationships[r]; x.start == id || x.end == id {
			connected = append(connected, r)
		}
	}
	if len(connected) > 0 {
		var e *graph.ConnectedError
		if err := d.DeleteNode(id); !errors.As(err, &e) || e.Relationships != uint64(len(connected)) {
			return fmt.Errorf("delete a node with %d relationships: %v", len(connected), err)
		}
		if p.choose(2) == 0 {
			return nil
		}
	}
	for _, r := range connected {
		if err := d.DeleteRelationship(r); err != nil {
			return err
		}
		delete(p.model.relationships, r)
	}
	delete(p.model.nodes, id)
	return d.DeleteNode(id)
}

// ddl creates or drops an index or constraint. It ignores errors about existing and missing ones.
func (p *program) ddl(d *graph.Draft) error {
	keys := []string{p.word(keyWords)}
	if p.choose(3) == 0 {
		if second := p.word(keyWords); second != keys[0] {
			keys = append(keys, second)
		}
	}
	entity, over := graph.NodeEntity, p.word(labelWords)
	if p.choose(3) == 0 {
		entity, over = graph.RelationshipEntity, p.word(typeWords)
	}
	var err error
	switch p.choose(5) {
	case 4:
		labels := []string{over}
		if entity == graph.NodeEntity && over != labelWords[0] {
			labels = append(labels, labelWords[0])
		}
		kind := graph.VectorIndex + graph.IndexKind(p.choose(2))
		_, err = d.CreateIndex(graph.IndexDefinition{Kind: kind, Entity: entity, LabelsOrTypes: labels, Properties: keys})
	case 0:
		_, err = d.CreateIndex(graph.IndexDefinition{Entity: entity, LabelsOrTypes: []string{over}, Properties: keys})
	case 1:
		_, err = d.CreateConstraint(graph.ConstraintDefinition{Entity: entity, LabelOrType: over, Properties: keys})
	case 2:
		if list := d.Graph().Schema().Indexes(); len(list) > 0 {
			err = d.DropIndex(list[p.choose(len(list))].Name)
		}
	case 3:
		if list := d.Graph().Schema().Constraints(); len(list) > 0 {
			err = d.DropConstraint(list[p.choose(len(list))].Name)
		}
	}
	var exists *graph.AlreadyExistsError
	var owned *graph.OwnedIndexError
	if errors.As(err, &exists) || errors.As(err, &owned) {
		return nil
	}
	return err
}

// checkIndexes compares every index of a graph with the model. Incomplete ones are built first.
func checkIndexes(g *graph.Graph, m *model) error {
	g, err := graph.BuildAll(g)
	if err != nil {
		return err
	}
	for _, definition := range g.Schema().Indexes() {
		if err := checkIndex(g, m, definition); err != nil {
			return fmt.Errorf("index %s on %v %v: %w", definition.Name, definition.LabelsOrTypes, definition.Properties, err)
		}
	}
	return nil
}

func checkIndex(g *graph.Graph, m *model, d graph.IndexDefinition) error {
	if d.Kind != graph.RangeIndex {
		return checkSearch(g, m, d)
	}
	x, _ := g.Schema().Index(d.Name)
	entries := map[uint64][]value.Value{}
	put := func(id uint64, properties map[string]value.Value) {
		var values []value.Value
		for _, key := range d.Properties {
			if v, ok := properties[key]; ok {
				values = append(values, v)
			}
		}
		if len(values) == len(d.Properties) {
			entries[id] = values
		}
	}
	m.eachCovered(d, put)
	if err := expect("entries", int(x.Len()), len(entries)); err != nil {
		return err
	}
	groups := map[string][]uint64{}
	for _, id := range sortedKeys(entries) {
		var key []byte
		for _, v := range entries[id] {
			key = value.AppendOrdered(key, v)
		}
		groups[string(key)] = append(groups[string(key)], id)
	}
	if err := expect("distinct values", int(x.DistinctEstimate()), len(groups)); err != nil {
		return err
	}
	for id, values := range entries {
		var key []byte
		for _, v := range values {
			key = value.AppendOrdered(key, v)
		}
		var found []uint64
		c := x.Seek(values)
		for id, ok := c.Next(); ok; id, ok = c.Next() {
			found = append(found, uint64(id))
		}
		if !slices.Equal(found, groups[string(key)]) {
			return fmt.Errorf("seek the values of %d: got %v, want %v", id, found, groups[string(key)])
		}
	}
	return nil
}

// eachCovered calls fn for every entity with one of the index's labels or types.
func (m *model) eachCovered(d graph.IndexDefinition, fn func(id uint64, properties map[string]value.Value)) {
	if d.Entity == graph.RelationshipEntity {
		for id, r := range m.relationships {
			if slices.Contains(d.LabelsOrTypes, r.kind) {
				fn(uint64(id), r.properties)
			}
		}
		return
	}
	for id, n := range m.nodes {
		if slices.ContainsFunc(d.LabelsOrTypes, func(l string) bool { return n.labels[l] }) {
			fn(uint64(id), n.properties)
		}
	}
}
