//go:build linux && !race

package cypher_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/value"
)

// survivors is what may outlive a request.
type survivors struct {
	cache       *cypher.Cache
	projections fntest.Projections
	draft       *graph.Draft // that of an open transaction, with its read set and its version
}

// survive runs a query in a transaction, and returns what is left.
func survive(t *testing.T, g *graph.Graph, text string, parameters *value.Map) (survivors, error) {
	s := survivors{cache: cypher.NewCache(1 << 20), projections: fntest.Projections(meteredProjections.All())}
	q, err := s.cache.Prepare(text)
	if err != nil {
		return s, err
	}
	s.draft = graph.NewDraft(g, g.Stamp(), graph.DraftLimits{})
	s.draft.Track()
	options := cypher.Options{Parameters: parameters, Now: time.Unix(1e9, 0), Projections: s.projections, Limits: cypher.Limits{MaxMemoryBytes: 256 << 10}}
	saved := s.draft.Savepoint()
	if _, err = cypher.Write(t.Context(), q, s.draft, options, &discard{}); err != nil {
		s.draft.RollbackTo(saved)
	}
	s.draft.Trim()
	return s, err
}

func smallGraph(t *testing.T) *graph.Graph {
	g := write(t, graph.Empty(), nil, "CREATE (:a {a: 1, text: 'a'})-[:a {a: 1}]->(:a {a: 2})", "CREATE INDEX FOR (n:a) ON n.text",
		"CREATE FULLTEXT INDEX a FOR (n:a) ON EACH [n.text]")
	project(t, g, "CALL gds.graph.project('a', 'a', 'a')")
	return g
}

func fromJSON(t *testing.T, text string) value.Value {
	q, out := mustPrepare(t, "RETURN apoc.convert.fromJsonList($text)[0]"), &lastValue{}
	options := cypher.Options{Parameters: named(map[string]value.Value{"text": value.String("[" + text + "]")})}
	if _, err := cypher.Read(t.Context(), q, graph.Empty(), options, out); err != nil {
		t.Fatal(err)
	}
	return out.Value
}

type lastValue struct{ value.Value }

func (*lastValue) Columns([]string) error { return nil }

func (l *lastValue) Row(_ *graph.Graph, row []value.Value) error {
	l.Value = row[0]
	return nil
}

// Every function, procedure and operator gets a text and arguments that are parts of something larger. Nothing that outlives the
// request may keep them.
func TestArguments_AreNotRetained(t *testing.T) {
	const tries = 60
	g := smallGraph(t)
	node, relationship := firstRelationship(t, g)
	samples := value.List(slices.Concat(fromJSON(t, `["a", "new", "*", "Asia/Thimphu", "cosine", "CREATE (:made {made: 1})", 1, 0.5, true, [], ["a"], ["new"], [1, 2],
		{}, {"new": "new"}, {"new": ["new"]}, {"timezone": "Africa/Lome"}, {"jobId": "new"}, [{"new": 1}]]`).List(),
		[]value.Value{value.Node(node), value.Relationship(relationship), value.List([]value.Value{value.Node(node)})}))
	all, accepted := callables(), 0
	for group := range slices.Chunk(all, stride()) {
		source, random := fntest.NewSource(), rand.New(rand.NewPCG(1, 3))
		var left []survivors
		var texts []string
		for _, c := range group {
			text, cut, took := source.Text(c.text), source.Cut(samples).List(), false
			for range min(tries, 1+len(c.params)*len(cut)) {
				var parameters value.MapBuilder
				for i, types := range c.params {
					choices := slices.DeleteFunc(slices.Clone(cut), func(v value.Value) bool { return !types.Has(v.Kind()) })
					if len(choices) == 0 {
						choices = []value.Value{value.Null}
					}
					parameters.Set(fmt.Sprint("p", i), choices[random.IntN(len(choices))])
				}
				s, err := survive(t, g, text, parameters.Map())
				left, took = append(left, s), took || err == nil
			}
			if texts = append(texts, c.text); took {
				accepted++
			}
		}
		if source.Retained(left) {
			t.Errorf("a part of the request is kept after one of %q", texts)
		}
	}
	if t.Logf("%d of %d calls succeeded", accepted, len(all)); accepted < len(all)*3/4 {
		t.Error("too few calls succeeded")
	}
}

// These keep something on purpose, and need arguments that the general test would not guess.
func TestStatements_RetainNoPartOfTheRequest(t *testing.T) {
	g := smallGraph(t)
	parameters := fromJSON(t, `{"a": "a", "new": "new", "list": [1, 2], "none": [], "map": {"new": 1}, "zone": "Indian/Mahe", "analyzer": "english"}`)
	for _, text := range []string{
		"CALL gds.graph.project($new, $a, [$a], {jobId: $new, nodeProperties: [$a], relationshipProperties: $a})",
		"CALL gds.graph.project($new, {n: {label: $a, properties: {p: {property: $new, defaultValue: $list}}}}, {r: {type: $a}})",
		"RETURN gds.graph.project($new, 1, 2, {sourceNodeLabels: $new, sourceNodeProperties: {p: $list}, targetNodeProperties: {p: $none}})",
		"RETURN gds.graph.project($new, 1, 2, {relationshipType: $new, relationshipProperties: $map}, {undirectedRelationshipTypes: [$new]})",
		"CALL gds.degree.mutate($a, {mutateProperty: $new, nodeLabels: [$a]})",
		"CALL gds.fastRP.mutate($a, {mutateProperty: $new, embeddingDimension: 2, iterationWeights: $list})",
		"CALL gds.louvain.mutate($a, {mutateProperty: $new, includeIntermediateCommunities: true})",
		"CALL gds.nodeSimilarity.mutate($a, {mutateProperty: $new, mutateRelationshipType: $new})",
		"RETURN datetime({timezone: $zone}), $a =~ $new",
		"CREATE (n:$($new) $map)-[:$($new) {p: $list}]->(:a {text: $new})",
		"MERGE (n:a {text: $new}) SET n[$new] = $new",
		"MATCH (n:a) OPTIONAL MATCH (n)-[:$($new)]->(:$($new)) RETURN n[$new]",
		"MATCH (n:a) WHERE n.text STARTS WITH $new RETURN n",
		"CREATE INDEX $new FOR (n:b) ON n.b",
		"CREATE CONSTRAINT $new FOR (n:b) REQUIRE n.b IS UNIQUE",
		"CREATE FULLTEXT INDEX $new FOR (n:b) ON EACH [n.b] OPTIONS {indexConfig: {`fulltext.analyzer`: $analyzer}}",
	} {
		source := fntest.NewSource()
		left, err := survive(t, g, source.Text(text), source.Cut(parameters).Map())
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if source.Retained(left) {
			t.Errorf("%s keeps a part of the request", text)
		}
	}
}

// A query is charged for the part that it holds, as in collect(left(text, 5)).
func TestFunctions_CopyASmallPartOfALongString(t *testing.T) {
	for _, part := range []string{
		"left($s, 5)", "right($s, 5)", "substring($s, 1, 5)", "rtrim($s)", "split($s, ',')[1]", "apoc.text.split($s, ',')[1]",
		"apoc.text.regexGroups($s, 'a(.)')", "reduce(s = $s, i IN range(1, 50) | left(s, size(s) * 9 / 10))",
	} {
		source, out := fntest.NewSource(), &lastValue{}
		long := value.String(source.Text("a,b," + strings.Repeat(" ", 60_000)))
		options := cypher.Options{Parameters: named(map[string]value.Value{"s": long})}
		if _, err := cypher.Read(t.Context(), mustPrepare(t, "RETURN "+part), graph.Empty(), options, out); err != nil || source.Retained(out) {
			t.Errorf("%s keeps the whole string (%v)", part, err)
		}
	}
}
