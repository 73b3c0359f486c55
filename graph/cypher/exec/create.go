package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// maker is the compiled form of a pattern to create.
type maker struct {
	nodes []madeNode
	rels  []madeRelationship
	paths []madePath
	// dynamic holds the dynamic labels and types of all parts.
	dynamic []dynamic
	// ordered creates each part before the properties of the next are computed.
	ordered bool
	// strict rejects null properties, as MERGE does.
	strict bool
}

type madeNode struct {
	path       int
	slot       int
	labels     writtenLabels
	properties eval
	at         ast.Node
}

type madeRelationship struct {
	path           int
	slot, from, to int
	typ            writtenLabels
	properties     eval
	at             ast.Node
}

type madePath struct {
	slot        int
	nodes, rels []int
}

func (c *compiler) maker(create *bind.Create, strict bool) *maker {
	m := &maker{strict: strict, ordered: create.ReadsOwn}
	for _, n := range create.Nodes {
		labels := c.writtenLabels(n.Labels)
		m.dynamic = append(m.dynamic, labels.dynamic...)
		m.nodes = append(m.nodes, madeNode{n.Path, n.Out.Slot, labels, c.optionalExpr(n.Properties), n.Properties})
	}
	for _, r := range create.Relationships {
		typ := c.writtenLabels(r.Type)
		m.dynamic = append(m.dynamic, typ.dynamic...)
		m.rels = append(m.rels, madeRelationship{
			r.Path, r.Out.Slot, r.From.Slot, r.To.Slot, typ, c.optionalExpr(r.Properties), r.At,
		})
	}
	for _, p := range create.Paths {
		if p.Symbol != nil {
			m.paths = append(m.paths, madePath{p.Symbol.Slot, slots(p.Nodes), slots(p.Created)})
		}
	}
	return m
}

// made holds the evaluated properties of one row.
type made []*value.Map

// evaluate computes all properties and dynamic labels before anything is created.
func (m *maker) evaluate(r *run, into made) (made, error) {
	into = into[:0]
	if err := r.name(m.dynamic); err != nil {
		return into, err
	}
	for i := range m.nodes {
		p, err := m.properties(r, m.nodes[i].properties, m.nodes[i].at)
		if err != nil {
			return into, err
		}
		into = append(into, p)
	}
	for i := range m.rels {
		p, err := m.properties(r, m.rels[i].properties, m.rels[i].at)
		if err != nil {
			return into, err
		}
		into = append(into, p)
	}
	return into, nil
}

func (m *maker) properties(r *run, e eval, at ast.Node) (*value.Map, error) {
	if e == nil {
		return nil, nil
	}
	v, err := e(r)
	if err != nil {
		return nil, err
	}
	if v.Kind() != value.KindMap {
		return nil, fail(at, ast.TypeError, "InvalidArgumentType", "properties must be a map, found %s", v.Kind())
	}
	if !m.strict {
		return v.Map(), nil
	}
	for i := range v.Map().Len() {
		switch key, property := v.Map().At(i); {
		case property.IsNull():
			return nil, fail(at, ast.SemanticError, "MergeReadOwnWrites", "MERGE cannot use a property that is null: `%s`", key)
		case hasNaN(property):
			return nil, fail(at, ast.SemanticError, "MergeReadOwnWrites", "MERGE cannot use a property with NaN, which equals nothing: `%s`", key)
		}
	}
	return v.Map(), nil
}

// make creates the pattern and sets its slots.
func (m *maker) make(r *run, properties made) error {
	for i := range m.nodes {
		if err := m.node(r, &m.nodes[i], properties[i]); err != nil {
			return err
		}
	}
	for i := range m.rels {
		if err := m.relationship(r, &m.rels[i], properties[len(m.nodes)+i]); err != nil {
			return err
		}
	}
	for i := range m.paths {
		r.row[m.paths[i].slot] = m.paths[i].value(r)
	}
	return nil
}

// makeInOrder computes and creates one part after another: path by path, first its nodes and then its relationships.
func (m *maker) makeInOrder(r *run) error {
	if err := r.name(m.dynamic); err != nil {
		return err
	}
	began := r.graph()
	defer r.setGraph(began)
	node, rel := 0, 0
	for node < len(m.nodes) || rel < len(m.rels) {
		nodeNext := rel == len(m.rels) || node < len(m.nodes) && m.nodes[node].path <= m.rels[rel].path
		r.setGraph(r.draft.Graph())
		var err error
		if nodeNext {
			err = m.nodeNow(r, &m.nodes[node])
			node++
		} else {
			err = m.relationshipNow(r, &m.rels[rel])
			rel++
		}
		if err != nil {
			return err
		}
	}
	for i := range m.paths {
		r.row[m.paths[i].slot] = m.paths[i].value(r)
	}
	return nil
}

func (m *maker) nodeNow(r *run, n *madeNode) error {
	p, err := m.properties(r, n.properties, n.at)
	if err != nil {
		return err
	}
	return m.node(r, n, p)
}

func (m *maker) relationshipNow(r *run, n *madeRelationship) error {
	p, err := m.properties(r, n.properties, n.at)
	if err != nil {
		return err
	}
	return m.relationship(r, n, p)
}

func (m *maker) node(r *run, n *madeNode, properties *value.Map) error {
	labels := n.labels.all(r)
	id, err := r.draft.CreateNode(labels, properties)
	if err != nil {
		return convertError(n.at, err)
	}
	r.noteWritten(value.Node(id))
	r.stats.NodesCreated++
	r.stats.LabelsAdded += uint64(distinctCount(labels))
	r.stats.PropertiesSet += uint64(present(properties))
	r.row[n.slot] = value.Node(id)
	r.warner().noteAllStored(properties)
	return nil
}

func (m *maker) relationship(r *run, made *madeRelationship, properties *value.Map) error {
	from, err := endOf(r, made.from, made.at)
	if err != nil {
		return err
	}
	to, err := endOf(r, made.to, made.at)
	if err != nil {
		return err
	}
	types := made.typ.all(r)
	if len(types) != 1 {
		return fail(made.at, ast.SyntaxError, "NoSingleRelationshipType", "a relationship needs exactly one type, found %d", len(types))
	}
	id, err := r.draft.CreateRelationship(types[0], from, to, properties)
	if err != nil {
		return convertError(made.at, err)
	}
	r.stats.RelationshipsCreated++
	r.stats.PropertiesSet += uint64(present(properties))
	r.row[made.slot] = value.Relationship(id)
	r.warner().noteAllStored(properties)
	return nil
}

func endOf(r *run, slot int, at ast.Node) (graph.NodeID, error) {
	v := r.row[slot]
	if v.Kind() != value.KindNode {
		return 0, wrongArgument(fail(at, ast.SemanticError, "InvalidArgumentValue", "a relationship must connect two nodes, found %s", v.Kind()))
	}
	return v.NodeID(), nil
}

// value returns the created path as written, whatever the direction of its relationships.
func (p *madePath) value(r *run) value.Value {
	path := &value.Path{}
	for _, slot := range p.nodes {
		path.Nodes = append(path.Nodes, r.row[slot].NodeID())
	}
	for _, slot := range p.rels {
		path.Relationships = append(path.Relationships, r.row[slot].RelationshipID())
	}
	return value.PathOf(path)
}

// present counts the entries that are not null.
func present(m *value.Map) int {
	n := 0
	for i := range m.Len() {
		if _, v := m.At(i); !v.IsNull() {
			n++
		}
	}
	return n
}

func distinctCount(labels []string) int {
	if len(labels) < 2 {
		return len(labels)
	}
	var few [8]string
	sorted := append(few[:0], labels...)
	slices.Sort(sorted)
	return len(slices.Compact(sorted))
}

type create struct {
	barrier
	maker *maker
	buf   made
}

func (c *compiler) create(o *plan.Create) stage {
	m := c.maker(o.Clause, false)
	w := c.waiting(o, o.Clause.Live, o.Last)
	return func(next operator, p *pipe) operator {
		return &create{barrier: newBarrier(next, p, w), maker: m}
	}
}

func (o *create) push(r *run) error {
	if o.maker.ordered {
		if err := o.maker.makeInOrder(r); err != nil {
			return err
		}
		return o.keep(r)
	}
	properties, err := o.maker.evaluate(r, o.buf)
	if err != nil {
		return err
	}
	o.buf = properties
	if err := o.maker.make(r, properties); err != nil {
		return err
	}
	return o.keep(r)
}

func (o *create) finish(r *run) error { return o.open(r) }

// hasNaN reports whether a value is NaN, or a point or a list with one.
func hasNaN(v value.Value) bool {
	return (fn.Float | fn.Point | fn.List).Has(v.Kind()) && value.Equal(v, v) == value.False
}
