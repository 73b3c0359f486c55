package cypher_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// seedStep is the distance between the parts of a feature file that are used, split at its quotes. Parts with an odd
// index are queries.
const seedStep = 10

// seedTexts returns the queries in the golden files and, if it is available, of the openCypher TCK.
func seedTexts(f *testing.F) []string {
	var texts []string
	goldens, _ := filepath.Glob("testdata/*.txt")
	for _, path := range goldens {
		content, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		for text := range strings.SplitSeq(string(content), "\n\n") {
			input, _, _ := strings.Cut(text, "\n----")
			texts = append(texts, strings.Split(input, "\n")...)
		}
	}
	shared := os.Getenv("NEXUS_SHARED")
	if shared == "" {
		shared = "../../../shared"
	}
	features, _ := filepath.Glob(filepath.Join(shared, "tck/features/clauses/*/*.feature"))
	for _, path := range features {
		content, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		for i, text := range strings.Split(string(content), `"""`) {
			if i%seedStep == 1 {
				texts = append(texts, strings.TrimSpace(text))
			}
		}
	}
	return texts
}

// FuzzQuery runs any text on a small graph with tight limits. It must succeed or fail with an error of a known type,
// and the draft must stay consistent.
func FuzzQuery(f *testing.F) {
	for _, text := range seedTexts(f) {
		f.Add(text)
	}
	g := write(f, graph.Empty(), nil,
		`CREATE INDEX FOR (n:A) ON (n.x)`,
		`CREATE (a:A {x: 1, num: 1, name: 'a'})-[:R {y: 2}]->(b:B:A {x: 2}), (b)-[:S]->(:C), (b)-[:R]->(b)`)
	f.Fuzz(func(t *testing.T, text string) {
		q, err := cypher.Prepare(text)
		if err != nil {
			if _, ok := errors.AsType[*cypher.Error](err); !ok {
				t.Fatalf("%q: unexpected error type %T: %v", text, err, err)
			}
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		parameters := map[string]value.Value{}
		for i, name := range q.Parameters() {
			parameters[name] = value.Int(int64(i))
		}
		options := cypher.Options{Limits: cypher.Limits{MaxRows: 1000, MaxMemoryBytes: 1 << 22}, Parameters: named(parameters)}
		d := graph.NewDraft(g, graph.VersionID{Term: 2, Sequence: 1}, graph.DraftLimits{MaxOperations: 1000})
		first := &lines{}
		if _, err := cypher.Write(ctx, q, d, options, first); err != nil {
			checkError(t, text, err)
			return
		}
		if digest, _ := d.Graph().RecomputeDigest(); digest != d.Graph().Meta().Digest {
			t.Fatalf("%q: the digest is %x, recomputed it is %x", text, d.Graph().Meta().Digest, digest)
		}
	})
}

func checkError(t *testing.T, text string, err error) {
	var e *cypher.Error
	var limit *cypher.LimitError
	var draft *graph.LimitError
	if !errors.As(err, &e) && !errors.As(err, &limit) && !errors.As(err, &draft) {
		t.Fatalf("%q: unexpected error type %T: %v", text, err, err)
	}
}
