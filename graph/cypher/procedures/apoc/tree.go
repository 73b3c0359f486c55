package apoc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func treeProcedures() []*fn.Procedure {
	params := []fn.Param{{Name: "paths", Types: fn.List | fn.Path}, {Name: "lowerCaseRels", Types: fn.Boolean}, {Name: "config", Types: fn.Map}}
	return []*fn.Procedure{{
		Name: "apoc.convert.toTree", Params: params, Columns: []string{"value"}, Optional: 2, Call: toTree(false),
		Description: "the nodes of paths as nested maps: each node has a list of the next ones for each type. " +
			"`{nodes: {Label: ['name']}, rels: {TYPE: ['-since']}}` chooses properties. Longer paths come first, unless `sortPaths` is false",
	}, {
		Name: "apoc.paths.toJsonTree", Params: params, Columns: []string{"value"}, Optional: 2, Call: toTree(true),
		Description: "the same as `apoc.convert.toTree`, but in the direction of the relationships. Each of them occurs once",
	}}
}

// leaf is a node in one place of a tree, with the relationships that lead to the next ones.
type leaf struct {
	node graph.NodeID
	next []link
}

type link struct {
	relationship graph.RelationshipID
	to           *leaf
}

// branching is a relationship that leaves a leaf.
type branching struct {
	from         *leaf
	relationship graph.RelationshipID
}

// tree merges paths. Each relationship that is new at a leaf leads to a new leaf, so that cycles end, and a tree is no larger
// than its paths.
type tree struct {
	context *fn.Context
	roots   *bag
	// newest is the leaf at which paths go on from a node.
	newest map[graph.NodeID]*leaf
	linked map[branching]bool
	lower  bool
	depth  int
	// nodes and rels are the properties to write, for labels and types.
	nodes, rels *value.Map
}

// toTree returns the code of a procedure that follows the paths, or with directed their relationships.
func toTree(directed bool) func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		return yieldTrees(c, args, directed, yield)
	}
}

func yieldTrees(c *fn.Context, args []value.Value, directed bool, yield func([]value.Value) error) error {
	s := settings{m: mapOrEmpty(args[2])}
	t := &tree{
		context: c, newest: map[graph.NodeID]*leaf{}, linked: map[branching]bool{}, lower: args[1].IsNull() || args[1].Bool(),
		nodes: mapOrEmpty(s.get("nodes", fn.Map)), rels: mapOrEmpty(s.get("rels", fn.Map)),
	}
	longestFirst := s.flag("sortPaths", true)
	if s.err != nil {
		return s.err
	}
	paths, _ := toList(c, args)
	if paths.IsNull() || len(paths.List()) == 0 {
		return yield([]value.Value{noEntries})
	}
	t.roots, _ = bagOf(c, nil)
	for _, v := range paths.List() {
		if v.Kind() != value.KindPath {
			return invalid("expected a list of paths, found %s", v.Kind())
		}
		if directed {
			continue
		}
		if _, err := t.roots.add(value.Node(v.Path().Nodes[0])); err != nil {
			return err
		}
	}
	if err := t.addAll(paths, longestFirst, when(directed, t.addDirected, t.add)); err != nil {
		return err
	}
	for _, root := range t.roots.entries {
		written, err := t.write(t.newest[root.item.NodeID()], nil)
		if err == nil {
			err = yield([]value.Value{written})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *tree) addAll(paths value.Value, longestFirst bool, add func(*value.Path) error) (err error) {
	if longestFirst {
		if paths, err = sortedBy(t.context, paths.List(), func(a, b value.Value) int { return len(b.Path().Nodes) - len(a.Path().Nodes) }); err != nil {
			return err
		}
	}
	for _, v := range paths.List() {
		if err := add(v.Path()); err != nil {
			return err
		}
	}
	return nil
}

// leafBytes is the size of a leaf with its link and its places in the maps.
const leafBytes = 192

func (t *tree) add(p *value.Path) error {
	for i, id := range p.Nodes {
		var from branching
		if i > 0 {
			from = branching{t.newest[p.Nodes[i-1]], p.Relationships[i-1]}
		}
		if i == 0 && t.newest[id] != nil || t.linked[from] {
			if err := t.context.Charge(0); err != nil {
				return err
			}
			continue
		}
		if err := t.context.Charge(leafBytes); err != nil {
			return err
		}
		t.newest[id] = &leaf{node: id}
		if i > 0 {
			t.linked[from] = true
			from.from.next = append(from.from.next, link{from.relationship, t.newest[id]})
		}
	}
	return nil
}

// addDirected adds each relationship below the first leaf of its start. A start that has none yet is a root.
func (t *tree) addDirected(p *value.Path) error {
	if len(p.Relationships) == 0 {
		return t.addRoot(p.Nodes[0])
	}
	for _, id := range p.Relationships {
		r, ok := t.context.Graph.Relationship(id)
		if !ok {
			return fn.Deleted(value.Relationship(id))
		}
		if err := t.addRoot(r.Start); err != nil {
			return err
		}
		from := branching{t.newest[r.Start], id}
		if t.linked[from] {
			continue
		}
		if err := t.context.Charge(leafBytes); err != nil {
			return err
		}
		to := &leaf{node: r.End}
		t.linked[from] = true
		from.from.next = append(from.from.next, link{id, to})
		t.newest[r.End] = cmp.Or(t.newest[r.End], to)
	}
	return nil
}

func (t *tree) addRoot(id graph.NodeID) error {
	if t.newest[id] != nil {
		return t.context.Charge(0)
	}
	t.newest[id] = &leaf{node: id}
	_, err := t.roots.add(value.Node(id))
	return cmp.Or(err, t.context.Charge(leafBytes))
}

// maxTreeDepth is the maximum length of a path in a tree. Each level nests a list and a map.
const maxTreeDepth = 400

// write returns a node as a map, with the properties of the relationship that leads to it.
func (t *tree) write(l *leaf, via *value.MapBuilder) (value.Value, error) {
	g := t.context.Graph
	if err := t.context.Charge(6 * mapEntryBytes); err != nil { // for the entries that every node has
		return value.Null, err
	}
	properties, err := fn.PropertiesOf(t.context, value.Node(l.node))
	if err != nil {
		return value.Null, err
	}
	if via == nil {
		via = &value.MapBuilder{}
	}
	labels := g.LabelStrings(l.node)
	id, _ := elementID.Eval(t.context, []value.Value{value.Node(l.node)})
	via.Set("_id", value.Int(int64(l.node)))
	via.Set("_elementId", id)
	via.Set("_type", value.String(strings.Join(labels, ":")))
	if err := t.choose(via, "", properties, t.nodes, labels); err != nil {
		return value.MapOf(via.Map()), err
	}
	if t.depth >= maxTreeDepth {
		return value.Null, invalid("a tree can have at most %d levels", maxTreeDepth)
	}
	t.depth++
	defer func() { t.depth-- }()
	children := map[string]*items{}
	for _, one := range l.next {
		known, exists := g.Relationship(one.relationship)
		if !exists {
			return value.Null, fn.Deleted(value.Relationship(one.relationship))
		}
		typ := g.TypeName(known.Type)
		name := typ
		if t.lower {
			name = strings.ToLower(typ)
		}
		b := &value.MapBuilder{}
		id, _ := elementID.Eval(t.context, []value.Value{value.Relationship(one.relationship)})
		b.Set(name+"._id", value.Int(int64(one.relationship)))
		b.Set(name+"._elementId", id)
		if err := t.choose(b, name+".", g.RelationshipProperties(one.relationship), t.rels, []string{name, typ}); err != nil {
			return value.Null, err
		}
		written, err := t.write(one.to, b)
		if err != nil {
			return value.Null, err
		}
		if children[name] == nil {
			children[name] = &items{context: t.context}
		}
		if err := children[name].add(written); err != nil {
			return value.Null, err
		}
	}
	for name, list := range children {
		via.Set(name, list.value())
	}
	made := value.MapOf(via.Map())
	return made, value.CheckShape(made)
}

// choose adds the properties that the configuration wants for the first label or type that it names. A list of names with "-" leaves them out.
func (t *tree) choose(b *value.MapBuilder, prefix string, properties, chosen *value.Map, names []string) error {
	var filter []string
	for _, name := range names {
		list, _ := chosen.Lookup(name)
		if list.Kind() != value.KindList || filter != nil {
			continue
		}
		for _, key := range list.List() {
			if key.Kind() == value.KindString {
				filter = append(filter, key.Str())
			}
		}
	}
	without := len(filter) > 0 && strings.HasPrefix(filter[0], "-")
	if slices.ContainsFunc(filter, func(key string) bool { return strings.HasPrefix(key, "-") != without }) {
		return rejected("Only include or exclude attribute are possible!")
	}
	for i := range properties.Len() {
		key, v := properties.At(i)
		wanted := len(filter) == 0 || !without && slices.Contains(filter, key) || without && !slices.Contains(filter, "-"+key)
		if !wanted {
			continue
		}
		b.Set(prefix+key, v)
		if err := t.context.Charge(mapEntryBytes + len(prefix)); err != nil {
			return err
		}
	}
	return nil
}

var elementID, _ = fn.Lookup("elementId")
