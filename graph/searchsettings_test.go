package graph_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// vectorIndexWith creates a vector index with settings in JSON, whose names lack "vector.".
func vectorIndexWith(t *testing.T, settings string) (*graph.Draft, graph.IndexDefinition, error) {
	t.Helper()
	given, err := value.FromJSON([]byte(strings.NewReplacer(`{"`, `{"vector.`, `,"`, `,"vector.`).Replace(settings)))
	if err != nil {
		t.Fatal(err)
	}
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	x, err := d.CreateIndex(graph.IndexDefinition{Kind: graph.VectorIndex, LabelsOrTypes: []string{"D"}, Properties: []string{"v"}, Settings: given.Map()})
	return d, x, err
}

func TestVectorIndex_ChecksItsTuning(t *testing.T) {
	for settings, want := range map[string]string{
		`{"quantization.type":"none"}`:                                `enabled":false,"vector.quantization.type":"NONE"`,
		`{"quantization.type":"Scalar"}`:                              `enabled":true,"vector.quantization.type":"SCALAR"`,
		`{"quantization.type":"binary","quantization.enabled":true}`:  `"BINARY"`,
		`{"quantization.type":"binary","quantization.enabled":false}`: "must be left out, or true",
		`{"quantization.type":"none","quantization.enabled":true}`:    "must be left out, or false",
		`{"quantization.type":"x"}`:                                   "one of NONE, SCALAR, BINARY",
		`{"default_search_expansion_factor":2}`:                       `factor":2.0`,
		`{"default_search_expansion_factor":0.5}`:                     "a number from 1 to 10000",
		`{"default_search_expansion_factor":"2"}`:                     "a number from 1 to 10000",
	} {
		_, x, err := vectorIndexWith(t, settings)
		got := string(value.AppendJSON(nil, value.MapOf(x.Settings)))
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", settings, got, want)
		}
	}
}

func TestVectorIndex_KeepsItsTuning(t *testing.T) {
	for _, settings := range []string{`{"quantization.type":"none"}`, `{"default_search_expansion_factor":2}`} {
		d, _, err := vectorIndexWith(t, settings)
		if err != nil {
			t.Fatal(err)
		}
		everyWay(t, openDisk(t).database(), graph.Empty(), d)
		if copied, err := copyOf(t, d.Graph()); err != nil || copied.Meta().Digest != d.Graph().Meta().Digest {
			t.Errorf("a copy with %s differs; error %v", settings, err)
		}
	}
}
