package export

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// decodeAsNeo4j replaces the Unicode escapes of a query as Neo4j does before it splits it into tokens: once, everywhere, and not
// after a backslash that is itself escaped.
func decodeAsNeo4j(t rapid.TB, text string) string {
	var out strings.Builder
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] != '\\':
			out.WriteByte(text[i])
		case text[i+1] != 'u':
			out.WriteString(text[i : i+2])
			i++
		default:
			code, err := strconv.ParseUint(text[i+2:min(i+6, len(text))], 16, 16)
			if err != nil {
				t.Fatalf("Neo4j would refuse %s: %v", text, err)
			}
			out.WriteRune(rune(code))
			i += 5
		}
	}
	return out.String()
}

type noRows struct{}

func (noRows) Columns([]string) error                { return nil }
func (noRows) Row(*graph.Graph, []value.Value) error { return nil }

func scriptOf(label, key string, v value.Value) string {
	s := &script{mark: "m", nodes: 1}
	node := &item{kind: record.Node, id: 1, names: []string{label}, properties: value.NewMap([]string{key}, []value.Value{v})}
	return string(s.flush(s.add(nil, node)))
}

func TestScript_NamesAndStringsAreTheSameInNeo4jAndNexus(t *testing.T) {
	piece := rapid.SampledFrom([]string{`\`, `\\`, "u", "u0060", `\u0060`, `\u005C`, `\u005c`, `\u0022`, "`", `"`, "C:", ")"})
	seed.Check(t, func(t *rapid.T) {
		name := " " + strings.Join(rapid.SliceOfN(piece, 1, 6).Draw(t, "name"), "")
		text := scriptOf(name, name, value.String(name))
		plain := "`" + strings.ReplaceAll(name, "`", "``") + "`"
		if got, want := decodeAsNeo4j(t, text), "(:"+plain+":m {m: 1, "+plain+": "+strconv.Quote(name)+"})"; !strings.Contains(got, want) {
			t.Fatalf("Neo4j would read %s, want %s", got, want)
		}
		query, err := cypher.Prepare(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
		if _, err := cypher.Write(t.Context(), query, draft, cypher.Options{}, noRows{}); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if g := draft.Graph(); !slices.Contains(g.LabelNames(), name) || !slices.Contains(g.PropertyKeyNames(), name) {
			t.Fatalf("Nexus reads %q and %q from %s", g.LabelNames(), g.PropertyKeyNames(), text)
		}
	})
}

func TestScript_AParameterCannotEndItsComment(t *testing.T) {
	long := "*/ DETACH DELETE n **/" + strings.Repeat("x", literalBytes)
	text := scriptOf("A", "k", value.String(long))
	if n := strings.Count(decodeAsNeo4j(t, text), "*/"); n != 1 {
		t.Errorf("in Neo4j the comment has %d ends", n)
	}
	comment, _, _ := strings.Cut(strings.TrimPrefix(text, "CREATE "+record.Directive), "*/")
	directive, err := value.FromJSON([]byte(comment))
	if err != nil || record.Field(record.Field(directive, "parameters"), "p0").Str() != long {
		t.Errorf("an import would not find the value: %v", err)
	}
}
