package apoc

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// subgraphProcedures change several nodes and the relationships between them.
func subgraphProcedures() []*fn.Procedure {
	text := func(name string) fn.Param { return fn.Param{Name: name, Types: fn.Text} }
	nodes := fn.Param{Name: "nodes", Types: fn.List}
	config := fn.Param{Name: "config", Types: fn.Map}
	cloned := []string{"input", "output", "error"}
	return []*fn.Procedure{{
		Name: "apoc.refactor.cloneSubgraph", Writes: true, Params: []fn.Param{nodes, {Name: "rels", Types: fn.List}, config}, Optional: 2, Columns: cloned, Call: cloneSubgraph,
		Description: "copies nodes, and the given or else all relationships between them. `config` can have `skipProperties`, and `standinNodes`: pairs of a node and " +
			"the one to use instead of a copy. It is one transaction, also with `createNodesInNewTransactions`",
	}, {
		Name: "apoc.refactor.cloneSubgraphFromPaths", Description: "copies the nodes and relationships of paths, with the `config` of `apoc.refactor.cloneSubgraph`", Writes: true,
		Params: []fn.Param{{Name: "paths", Types: fn.List}, config}, Optional: 1, Columns: cloned,
		Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
			s := &entitySet{context: c}
			if err := s.add(args[0]); err != nil {
				return err
			}
			return cloneSubgraph(c, []value.Value{value.List(s.nodes), value.List(s.relationships), args[1]}, yield)
		},
	}, {
		Name: "apoc.refactor.deleteAndReconnect", Writes: true, Params: []fn.Param{{Name: "path", Types: fn.Path}, nodes, config}, Optional: 1,
		Columns: []string{"nodes", "relationships"}, Call: deleteAndReconnect,
		Description: "deletes nodes of a path, and connects the ones around each. `relationshipSelectionStrategy` is `'incoming'`, `'outgoing'`, or `'merge'` with `properties`",
	}, {
		Name: "apoc.refactor.categorize", Writes: true, Call: categorize,
		Params: []fn.Param{
			text("sourceKey"), text("type"), {Name: "outgoing", Types: fn.Boolean}, text("label"), text("targetKey"), {Name: "copiedKeys", Types: fn.List},
			{Name: "batchSize", Types: fn.Integer},
		},
		Description: "replaces a property of all nodes by a relationship to a node with that value, to which the `copiedKeys` move. It is one transaction, and needs no constraint",
	}}
}

func cloneSubgraph(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s := settings{m: mapOrEmpty(args[2])}
	skipped := s.get("skipProperties", fn.List)
	standins := s.get("standinNodes", fn.List)
	nodes, err := distinctEntities(c, args[0], value.KindNode)
	err = cmp.Or(err, s.err)
	if err != nil || len(nodes) == 0 {
		return err
	}
	relationships, err := distinctEntities(c, args[1], value.KindRelationship)
	if err == nil && len(relationships) == 0 {
		relationships, err = relationshipsAmong(c, nodes)
	}
	if err != nil {
		return err
	}
	counterpart := map[graph.NodeID]value.Value{}
	for _, pair := range when(standins.IsNull(), empty, standins).List() {
		if pair.Kind() != value.KindList || len(pair.List()) != 2 || pair.List()[0].Kind() != value.KindNode || pair.List()[1].Kind() != value.KindNode {
			return invalid("standinNodes must be a list of pairs of nodes")
		}
		if err := c.Charge(entryBytes); err != nil {
			return err
		}
		counterpart[pair.List()[0].NodeID()] = pair.List()[1]
	}
	var rows [][]value.Value
	for _, node := range nodes {
		if _, replaced := counterpart[node.NodeID()]; replaced {
			continue
		}
		clone, err := cloneNode(c, node, false, skipped)
		if err = cmp.Or(err, c.Charge(2*entryBytes)); err != nil {
			return err
		}
		counterpart[node.NodeID()], rows = clone, append(rows, []value.Value{value.Int(int64(node.NodeID())), clone, value.Null})
	}
	const cloneRelationship = `CREATE (a)-[new:$(type(r))]->(b) SET new = apoc.map.removeKeys(properties(r), coalesce(skipped, []))`
	for i := 0; i < len(relationships) && err == nil; i++ {
		r, ok := c.Graph.Relationship(relationships[i].RelationshipID())
		if a, b := counterpart[r.Start], counterpart[r.End]; ok && !a.IsNull() && !b.IsNull() {
			err = do(c, cloneRelationship, record("r", relationships[i], "a", a, "b", b, "skipped", skipped))
		}
	}
	for i := 0; i < len(rows) && err == nil; i++ {
		err = yield(rows[i])
	}
	return err
}

// relationshipsAmong returns the relationships that have both ends in a list of nodes.
func relationshipsAmong(c *fn.Context, nodes []value.Value) ([]value.Value, error) {
	s := &entitySet{context: c}
	err := s.add(value.List(nodes))
	if err == nil {
		err = s.addBetween()
	}
	return s.relationships, err
}

func deleteAndReconnect(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s := settings{m: mapOrEmpty(args[2])}
	if given, has := s.m.Lookup("relationshipSelectionStrategy"); has && given.IsNull() {
		return invalid("relationshipSelectionStrategy cannot be null")
	}
	strategy := s.choice("relationshipSelectionStrategy", "incoming", "outgoing", "merge")
	how, err := newMerging(c, args[2], value.KindRelationship)
	err = cmp.Or(err, s.err)
	if err != nil {
		return err
	}
	doomed, err := distinctEntities(c, args[1], value.KindNode)
	if err != nil {
		return err
	}
	path := &entitySet{context: c}
	if err := path.add(args[0]); err != nil || args[0].IsNull() || slices.ContainsFunc(doomed, func(n value.Value) bool { return !path.hasNode(n.NodeID()) }) {
		return err
	}
	for _, node := range doomed {
		if err := bridge(path, node, strategy, how); err != nil {
			return err
		}
		if err := do(c, `DETACH DELETE node`, record("node", node)); err != nil {
			return err
		}
	}
	gone := func(v value.Value) bool { return !exists(c, v) }
	return yield([]value.Value{value.List(slices.DeleteFunc(path.nodes, gone)), value.List(slices.DeleteFunc(path.relationships, gone))})
}

// bridge adds a relationship to a path that leads past a node, if one of the path reaches it and one leaves it.
func bridge(path *entitySet, node value.Value, strategy string, how merging) error {
	c := path.context
	var around [2]value.Value
	for i, direction := range []graph.Direction{graph.Incoming, graph.Outgoing} {
		err := eachRelationship(c, node.NodeID(), []follow{{direction: direction}}, func(e *graph.Expansion) error {
			if around[i].IsNull() && path.seen[[2]uint64{uint64(value.KindRelationship), uint64(e.Relationship())}] {
				around[i] = value.Relationship(e.Relationship())
			}
			return nil
		})
		if err != nil || around[i].IsNull() {
			return err
		}
	}
	models := map[string][]value.Value{"incoming": around[:1], "outgoing": around[1:], "merge": around[:]}[strategy]
	kept, err := mergedProperties(c, models, how)
	if err != nil {
		return err
	}
	const create = `WITH *, startNode(before) AS a, endNode(after) AS b CREATE (a)-[new:$(apoc.text.join([r IN models | type(r)], '_'))]->(b) SET new = kept RETURN new`
	created, err := one(c, create, record("before", around[0], "after", around[1], "models", value.List(models), "kept", kept))
	if err != nil {
		return err
	}
	return path.add(created)
}

func categorize(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
	if slices.ContainsFunc(args[:5], value.Value.IsNull) {
		return invalid("sourceKey, type, outgoing, label and targetKey cannot be null")
	}
	if !args[5].IsNull() && slices.ContainsFunc(args[5].List(), value.Value.IsNull) {
		return invalid(nullKey)
	}
	link := "-[:" + quoted(args[1].Str()) + "]-"
	return do(c, `MATCH (n) WHERE n[sourceKey] IS NOT NULL
		CALL (*) {
			MERGE (category:`+quoted(args[3].Str())+` {`+quoted(args[4].Str())+`: n[sourceKey]})
			MERGE (n)`+when(args[2].Bool(), link+">", "<"+link)+`(category)
			FOREACH (key IN [key IN copiedKeys WHERE key <> targetKey AND n[key] = coalesce(category[key], n[key])] | SET category[key] = n[key] REMOVE n[key])
			REMOVE n[sourceKey]
		}`, record("sourceKey", args[0], "targetKey", args[4], "copiedKeys", args[5]))
}
