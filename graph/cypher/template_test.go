package cypher_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

type printedRows struct{ strings.Builder }

func (p *printedRows) Columns(names []string) error {
	_, err := fmt.Fprintln(p, names)
	return err
}

func (p *printedRows) Row(_ *graph.Graph, row []value.Value) error {
	_, err := p.Write(value.AppendJSON(nil, value.List(row)))
	return err
}

// Each # stands for values of every kind and length. A cached query must answer as the text does when it is prepared alone.
func TestCache_SharesPlansAmongLiterals(t *testing.T) {
	values := []string{"1", "-20", "0x1F", "2.5e3", "-(7)", "'a'", `"é\n\u00e9😀"`, "'two\nlines'", "''", "9223372036854775807"}
	parameters := value.NewMap([]string{"p", " literal 0"}, []value.Value{value.Int(3), value.String("given")})
	for text, shared := range map[string]bool{
		"CREATE (n:A {x: #, y: $p})-[r:R {z: #}]->() RETURN n.x, n.y, r.z":             true,
		"CREATE (n) SET n.x = #, n += {y: #} RETURN n.x, n.y":                          true,
		"MERGE (n:A {x:#}) ON CREATE SET n.y = # RETURN n.x, 1 / 0":                    true,
		"CREATE (n {x: #})\nSET n.y = #, n.z = n.x.y RETURN n":                         true,
		"CREATE (n {x: #}) RETURN $missing":                                            true,
		"UNWIND [{x: 1}, {x: 'a'}] AS m MATCH (n) WHERE m.x STARTS WITH # RETURN m":    true,
		"MATCH (n {x: #})-[:NOWHERE]->(:Nothing) WHERE n.y > # RETURN n.z":             true,
		"UNWIND [{x: 1}, 5] AS m CALL (m) { CREATE (n {y: m.x < #}) } RETURN count(*)": true,
		"CREATE (n {x: #}) RETURN n.x, $` literal 0`":                                  false,
		"CREATE (n {x: #}) RETURN undefined":                                           false,
		"UNWIND [{x: 1}] AS m RETURN m.x = #, count(*) ORDER BY m.x = #":               false,
		"EXPLAIN MATCH (n {x: #}) RETURN n":                                            false,
	} {
		cache := cypher.NewCache(1 << 30)
		for _, v := range values {
			text := strings.ReplaceAll(text, "#", v)
			answer := func(q *cypher.Query, err error) []any {
				var rows printedRows
				var summary cypher.Summary
				if err == nil {
					draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
					summary, err = cypher.Write(t.Context(), q, draft, cypher.Options{Parameters: parameters, WarnOfUnknownNames: true}, &rows)
				}
				return []any{rows.String(), summary, err}
			}
			if got, want := answer(cache.Prepare(text)), answer(cypher.Prepare(text)); !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %v, want %v", text, got, want)
			}
		}
		if (cache.Len() == len(values)+1) != shared || cache.Len() > len(values)+1 {
			t.Errorf("%s: %d queries are cached for %d texts; want a template: %v", text, cache.Len(), len(values), shared)
		}
	}
}
