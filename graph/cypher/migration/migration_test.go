package migration

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

func mustRead(t *testing.T, name, text string) Script {
	t.Helper()
	s, err := Read(name, strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func lastChecksum(t *testing.T, text string) string {
	s := mustRead(t, "", text)
	return s.Statements[len(s.Statements)-1].checksum
}

// Databases have these checksums, so no change of the lexer may alter them.
func TestChecksum_IsFrozen(t *testing.T) {
	for text, want := range map[string]string{
		"MATCH (p:Product) SET p.price = p.price * 100":                                            "44a6777dd18f88af63ae70dacece3568",
		"CREATE INDEX i FOR (o:`An order`) ON (o.number); RETURN 1":                                "5a70968617c8d919b5483d18022af832",
		`MATCH (a)<-[:R|S*1..2]-(b)-->{1,3}(c:A&!B) WHERE a.x <> 1.5e3 AND b.y >= -0x1F RETURN $p`: "a8edd724d8d92f86697a313c358cce4c",
		`RETURN 'a\'b' || "c", $0, [1][..2], a IS :: INTEGER, x =~ 'é', s'a{1 + 2}b', .5, 1_000`:   "06a20f63154284d9ea89b41eb054c019",
		"MATCH (n) SET n += {a: 1}, n[$k] = 2 % 3 ^ 4 / 5 RETURN n <= 1, n != 2, n {.*}":           "aade6c1cde2d91a6273635b401c7cd85",
	} {
		if got := lastChecksum(t, text); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestChecksum_IgnoresOnlyCommentsAndSpacing(t *testing.T) {
	const text = "MATCH (n) SET n.a = 'x y\nz';\nRETURN 1"
	for other, same := range map[string]bool{
		"// why\r\nMATCH(n)\r\n\tSET n.a='x y\r\nz' /* ; */ ;;\r\nRETURN 1;\r\n// end": true,
		strings.Replace(text, "x y", "x  y", 1):                                        false,
		strings.Replace(text, ";", "", 1):                                              false,
		strings.Replace(text, "n.a", "n.A", 1):                                         false,
		strings.Replace(text, "SET n", "SETn", 1):                                      false,
	} {
		if got := lastChecksum(t, other) == lastChecksum(t, text); got != same {
			t.Errorf("%q: equal is %t", other, got)
		}
	}
}

// listOf reads a list such as "a=1,2 b=3", in which each number stands for a statement.
func listOf(t *testing.T, text string) (list []Script) {
	for script := range strings.FieldsSeq(text) {
		name, numbers, _ := strings.Cut(script, "=")
		list = append(list, mustRead(t, name, "RETURN "+strings.ReplaceAll(numbers, ",", ";RETURN ")))
	}
	return list
}

// send carries out a plan on a version until a statement has the number 0, and says what has happened.
func send(t *testing.T, g *graph.Graph, list string, o Options) (*graph.Graph, string) {
	t.Helper()
	record, err := RecordOf(g)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := record.Plan(listOf(t, list), o)
	if misfit, ok := errors.AsType[*Error](err); ok {
		return g, [...]string{"invalid", "changed", "order", "baseline"}[misfit.Kind]
	}
	var ran []string
	for work := range plan.Writes(func() int64 { return 7 }) {
		if work.Statement != nil {
			if ran = append(ran, strings.TrimPrefix(work.Statement.Text, "RETURN ")); o.Baseline != "" || ran[len(ran)-1] == "0" {
				return g, strings.Join(ran[:len(ran)-1], ",")
			}
		}
		d := graph.NewDraft(g, graph.VersionID{Sequence: g.Stamp().Sequence + 1}, graph.DraftLimits{})
		label, known := g.Label(MarkerLabel)
		for nodes := g.NodesWithLabel(label); known && work.Statement == nil; {
			id, more := nodes.Next()
			known = more && d.DeleteNode(id) == nil
		}
		if err := errors.Join(work.Check(g), work.Write(g, d), CheckMarkers(d.Peek())); err != nil {
			t.Fatalf("%s: %v", list, err)
		}
		if g = d.Graph(); work.Check(g) == nil && o.Baseline == "" {
			t.Fatalf("%s: a step can be repeated", list)
		}
	}
	return g, strings.Join(ran, ",")
}

func TestPlan_RunsWhatIsMissingOrSaysWhyNot(t *testing.T) {
	for name, calls := range map[string][]string{
		"a list grows":                    {"a=1,2 → 1,2", "a=1,2 → ", "a=1,2 b=3 c=4 → 3,4", "a=1,2 b=3 → "},
		"an applied script changes":       {"a=1,2 → 1,2", "a=1,3 → changed", "a=1 → changed", "a=1,2,3 → changed"},
		"a failed statement is corrected": {"a=1,0,3 b=4 → 1", "a=5,2,3 b=4 → changed", "a=1,2,3,6 b=4 → 2,3,6,4"},
		"a failed statement is removed":   {"a=1,0 → 1", "a=1 b=2 → 2", "a=1,3 b=2 → changed"},
		"a script comes late":             {"a=1 c=3 → 1,3", "a=1 b=2 c=3 → order", "a=1 b=2 → order", "c=3 d=4 → order"},
		"scripts change places":           {"a=1 b=2 → 1,2", "b=2 a=1 → order", "b=2 a=1 c=3 → order", "^a b=2 a=1 → ", "b=2 a=1 c=3 → 3"},
		"a baseline keeps unordered ones": {"a=1 → 1", "~x=5 → 5", "~y=6 → 6", "^a a=9 y=6 → ", "~x=5 → ", "a=9 y=6 → 6"},
		"two baselines keep them too":     {"a=1 → 1", "~x=5 → 5", "^x a=1 x=5 → ", "^j j=9 → ", "~x=5 → "},
		"a script begins like another":    {"a=1 → 1", "~x=5 → 5", "a=1 b=5,6 → 5,6"},
		"a baseline keeps progress":       {"a=1 b=2,0 → 1,2", "^a a=9 b=8,3 → baseline", "^a a=9 x=5 b=2,3 → baseline", "^a a=9 b=2,3 → ", "a=9 b=2,3 → 3"},
		"also of an unordered script":     {"a=1 → 1", "~b=2,0 → 2", "^a a=9 b=2,3 → ", "a=9 b=2,3 → 3"},
		"and of one that is not listed":   {"a=1 b=2,0 → 1,2", "^a a=1 → ", "a=1 b=2,3 → 3"},
		"a script is renamed":             {"a=1 → 1", "b=1 → order"},
		"an incomplete script is dropped": {"a=1 b=2,0 → 1,2", "a=1 → ", "a=1 c=3 → order"},
		"a baseline":                      {"a=1 b=2 → 1,2", "^a a=9 b=2 → ", "a=9 b=2 → 2", "^x a=9 → invalid"},
		"an unordered script":             {"a=1 → 1", "~x=5 → 5", "~x=5 → ", "~x=6 → changed", "a=1 b=5 → changed", "a=1 b=2 → 2", "a=1 b=2 x=5 → order", "~y=2 → changed", "a=1 x=5 b=2 c=3 → 3"},
		"it begins an empty database":     {"~x=5 → 5", "~x=5 → ", "a=1 → 1"},
		"an unordered script overtakes":   {"a=1 → 1", "~c=3 → 3", "a=1 b=2 c=3 → order"},
	} {
		sendAll(t, name, graph.Empty(), calls)
	}
}

func TestPlan_AdoptsMarkers(t *testing.T) {
	const list = "a=1,2 b=3,4"
	for markers, want := range map[string]string{
		"a=1,2:2":           "3,4",
		"a=1,2:2 b=3,9:1":   "4",
		"a=1,2:2 b=3,4:2":   "",
		"a=1,2:2 x=5:0":     "3,4",
		"a=1,2:0":           "1,2,3,4",
		"a=1,2:0 data":      "baseline",
		"data":              "baseline",
		"b=3,4:2":           "order",
		"a=1,9:2":           "changed",
		"a=1,2:2 x=5:1":     "baseline",
		"a=1,2:2 a=1,2:2":   "baseline",
		"b=3,4:2 a=1,2:2":   "order",
		"a=1,2:2 b=3,4:bad": "baseline",
	} {
		g, got := send(t, withMarkers(t, markers), list, Options{})
		if got != want {
			t.Errorf("%s: got %q, want %q", markers, got, want)
		}
		if _, got := send(t, g, "joined=8", Options{}); got == "8" {
			t.Errorf("%s: a list without the adopted scripts has run", markers)
		}
		g, _ = send(t, g, list, Options{Baseline: "b"})
		if _, got := send(t, g, list+" c=7", Options{}); got != "7" {
			t.Errorf("%s, after a baseline: got %q", markers, got)
		}
		if _, got := send(t, g, "x=5", Options{Unordered: true}); (got == "") != strings.Contains(markers, "x=5:1") {
			t.Errorf("%s, --once after a baseline: got %q", markers, got)
		}
	}
}

func TestRecord_OfTheLargestListFits(t *testing.T) {
	var list strings.Builder
	for i := range MaxScripts {
		fmt.Fprintf(&list, "%0*d=1 ", MaxNameBytes, i)
	}
	g, _ := send(t, graph.Empty(), list.String(), Options{Baseline: fmt.Sprintf("%0*d", MaxNameBytes, MaxScripts-1)})
	if _, got := send(t, g, "x=2", Options{Unordered: true}); got != "invalid" {
		t.Errorf("one more script: got %q", got)
	}
}

func TestExpect_RefusesASecondImportBesideThePartOfTheFirst(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, graph.DraftLimits{})
	expect := func() error {
		return Expect(d.Graph(), hashOf(nil), func(name, text string) error { return graph.SetState(d, name, text) })
	}
	if err := errors.Join(expect(), expect()); err != nil {
		t.Fatal(err)
	}
	if _, err := d.CreateNode(nil, nil); err != nil || expect() == nil {
		t.Errorf("the second import was accepted (%v)", err)
	}
}

// withMarkers returns a database from words such as "a=1,2:1", a marker with one applied statement. Any other word is a node of data.
func withMarkers(t *testing.T, markers string) *graph.Graph {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, graph.DraftLimits{})
	for text := range strings.FieldsSeq(markers) {
		var labels []string
		var properties value.MapBuilder
		if script, count, isMarker := strings.Cut(text, ":"); isMarker {
			s, applied := listOf(t, script)[0], 0
			if _, err := fmt.Sscan(count, &applied); err == nil {
				properties.Set("applied", value.Int(int64(applied)))
			}
			properties.Set("name", value.String(s.Name))
			properties.Set("statements", value.Int(int64(len(s.Statements))))
			properties.Set("checksum", value.String(s.MarkerChecksum(applied)))
			properties.Set("updated", value.DateTimeOf(value.DateTime{EpochSeconds: int64(1 + strings.Index(markers, text))}))
			labels = []string{MarkerLabel}
		}
		if _, err := d.CreateNode(labels, properties.Map()); err != nil {
			t.Fatal(err)
		}
	}
	return d.Graph()
}

func TestPlan_AnUnorderedScriptBeginsTheRecord(t *testing.T) {
	for markers, calls := range map[string][]string{
		"data":                 {"~x=5 → 5", "~x=5 → ", "~y=6 → 6", "a=1 → baseline", "x=5 y=6 → baseline", "^a a=1 b=2 → ", "a=1 b=2 → 2", "~x=5 → "},
		"data a=1,2:2 b=3,4:1": {"~x=5 → 5", "~a=1,2 → ", "~a=1,9 → changed", "~b=3,4 → 4", "a=1,2 b=3,4 c=7 → baseline"},
		"data a=1,2:2":         {"~a=1,2 → ", "~a=1,2 → "},
		"data c=3:1":           {"^x ~x=5 → ", "~x=5 → ", "~c=3 → ", "^y ~y=6 → ", "~x=5 → ", "~z=7 → 7", "^x ~y=6 → invalid"},
		"a=1,2:0":              {"~a=1,2 → 1,2", "b=3 → 3"},
		"a=1,2:bad":            {"~x=5 → baseline"},
		"a=1,2:2 a=1,2:1":      {"~x=5 → baseline"},
	} {
		sendAll(t, markers, withMarkers(t, markers), calls)
	}
}

// sendAll sends lists in turn, and compares what happens with the text after the arrow. ^ begins a baseline, and ~ an unordered script.
func sendAll(t *testing.T, name string, g *graph.Graph, calls []string) {
	for _, call := range calls {
		list, want, _ := strings.Cut(call, " → ")
		var o Options
		if rest, ok := strings.CutPrefix(list, "^"); ok {
			o.Baseline, list, _ = strings.Cut(rest, " ")
		}
		list, o.Unordered = strings.CutPrefix(list, "~")
		var got string
		if g, got = send(t, g, list, o); got != want {
			t.Errorf("%s, %s: got %q", name, call, got)
		}
	}
}
