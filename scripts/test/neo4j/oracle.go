package neo4j

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// The environment variables of a comparison with a running Neo4j.
const (
	// AddressEnv has the Bolt address of a Neo4j whose database may be emptied.
	AddressEnv = "NEXUS_NEO4J"
	// DirectoryEnv names a directory, or is not set. Neo4j's answers are cached there, and the differences are written there.
	DirectoryEnv = "NEXUS_NEO4J_DIR"
)

// Running connects to the Neo4j that the environment names.
func Running(t testing.TB) *Server {
	t.Helper()
	address := os.Getenv(AddressEnv)
	if address == "" {
		t.Skip("it needs Neo4j: run .ci/long neo4j")
	}
	return Connect(t, address, "")
}

// CompareAll gives the cases Neo4j's answers, and checks Nexus against them. The name is that of the files in DirectoryEnv.
func CompareAll(t testing.TB, name string, neo4j, nexus *Server, cases []Case) {
	t.Helper()
	directory, cached := os.Getenv(DirectoryEnv), map[string][]Answer{}
	key := func(c *Case) string {
		return string(ValueOf([]any{c.String(), plainList(c.Setup), plainList(c.After), c.Ordered, c.Rollback}))
	}
	if directory != "" {
		known, err := ReadCases(filepath.Join(directory, name+".jsonl"))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		for i := range known {
			cached[key(&known[i])] = known[i].Neo4j
		}
	}
	for i := range cases {
		if cases[i].Neo4j = cached[key(&cases[i])]; cases[i].Neo4j == nil {
			cases[i].Neo4j = neo4j.Play(&cases[i])
		}
	}
	save := func(file string, cases []Case) {
		if directory == "" {
			return
		}
		if err := WriteCases(filepath.Join(directory, file), cases); err != nil {
			t.Error(err)
		}
	}
	save(name+".jsonl", cases)
	var differences []Case // each with Neo4j's answers, and then with ours
	comparison := NewComparison(t, nexus)
	comparison.Report = func(c *Case, how Difference, got []Answer) {
		differences = append(differences, *c, Case{Kind: string(how), Neo4j: got})
	}
	for i := range cases {
		comparison.Check(&cases[i])
	}
	save(name+".differences.jsonl", differences)
}
