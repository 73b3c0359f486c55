package output

import (
	"bytes"
	"strings"
	"testing"
)

const sample = `{"b":[1,{"x":"y\n","n":null},[]],"a":{"yes":true,"deep":{"f":1.50}},"empty":{}}`

func TestTree_YAMLKeepsOrderAndDigits(t *testing.T) {
	tree, err := ParseTree([]byte(sample))
	if err != nil {
		t.Fatal(err)
	}
	want := `b:
  - 1
  - x: "y\n"
    "n": null
  - []
a:
  "yes": true
  deep:
    f: 1.50
empty: {}
`
	var got strings.Builder
	if err := tree.WriteYAML(&got); err != nil || got.String() != want {
		t.Errorf("got %v and YAML\n%s\nwant\n%s", err, &got, want)
	}
	if got := tree.JSON(); got != sample {
		t.Errorf("got JSON %s, want %s", got, sample)
	}
}

func TestParseTree_Refuses(t *testing.T) {
	for _, text := range []string{"", "{", `{"a":1} x`, "[1,"} {
		if _, err := ParseTree([]byte(text)); err == nil {
			t.Errorf("ParseTree(%q) succeeded, want an error", text)
		}
	}
}

func TestPrinter_Table(t *testing.T) {
	var out bytes.Buffer
	p := &Printer{Out: &out, Format: FormatTable}
	err := p.Table(Table{Columns: []string{"name", "n"}, Rows: [][]string{{"Zoë", "1"}, {"a\x1b[2J\nb", ""}}})
	if err != nil {
		t.Fatal(err)
	}
	if want := "NAME     N\nZoë      1\na·[2J b\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestEntity(t *testing.T) {
	node := `{"id":0,"elementId":"n:0","labels":["A","B"],"properties":{"x":1,"y":"z"}}`
	relationship := `{"id":0,"elementId":"r:0","type":"R","startNodeId":1,"endNodeId":0,"properties":{}}`
	other := `{"id":1,"elementId":"n:1","labels":[],"properties":{}}`
	for text, want := range map[string]string{
		node:         `(:A:B {x: 1, y: "z"})`,
		relationship: `[:R]`,
		`{"nodes":[` + node + `,` + other + `],"relationships":[` + relationship + `]}`: `(:A:B {x: 1, y: "z"})<-[:R]-()`,
		`[1,"a"]`: `[1,"a"]`, `null`: "", `"t"`: "t",
	} {
		tree, err := ParseTree([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := entity(tree); got != want {
			t.Errorf("Entity(%s) = %s, want %s", text, got, want)
		}
	}
}
