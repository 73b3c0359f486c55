package neo4j

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The environment variables of a comparison with a running Neo4j.
const (
	// AddressEnv has the Bolt address of a Neo4j whose database may be emptied.
	AddressEnv = "NEXUS_NEO4J"
	// DirectoryEnv names a directory, or is not set. Neo4j's answers are cached there, and the differences are written there.
	DirectoryEnv = "NEXUS_NEO4J_DIR"
	// KindsEnv has a regular expression, or is not set. Only the cases whose kind it matches are run.
	KindsEnv = "NEXUS_NEO4J_KINDS"
)

// Running connects to the Neo4j that the environment names. Queries are in Cypher 25 for a release after 5.26.
func Running(t testing.TB) *Server {
	t.Helper()
	address := os.Getenv(AddressEnv)
	if address == "" {
		t.Skip("it needs Neo4j: run .ci/long neo4j")
	}
	s := Connect(t, address, "")
	if version := s.Records("CALL dbms.components() YIELD name, versions WHERE name = 'Neo4j Kernel' RETURN versions[0]", nil); !strings.HasPrefix(version[0].Values[0].(string), "5.") {
		s.prefix = Cypher25
	}
	return s
}

// runnable returns the cases that are chosen, and that a Neo4j can run: there is no APOC for the one that speaks Cypher 25.
func runnable(neo4j *Server, cases []Case) []Case {
	kinds := regexp.MustCompile(os.Getenv(KindsEnv))
	return slices.DeleteFunc(cases, func(c Case) bool {
		return !kinds.MatchString(c.Kind) || neo4j.SpeaksCypher25() && strings.Contains(c.String(), "apoc.")
	})
}

// CompareAll checks Nexus against Neo4j, both in the language of that Neo4j. It returns the cases that it has run, with Neo4j's
// answers. The name is that of the files in DirectoryEnv.
func CompareAll(t testing.TB, name string, neo4j, nexus *Server, cases []Case) []Case {
	t.Helper()
	if cases, nexus = runnable(neo4j, cases), nexus.SpeakLike(neo4j); neo4j.SpeaksCypher25() {
		name += "25"
	}
	directory, cached := os.Getenv(DirectoryEnv), map[string][]Answer{}
	key := func(c *Case) string {
		return string(ValueOf([]any{c.String(), plainList(c.Setup), plainList(c.After), c.Ordered, plainList(c.SortedBy), c.Rollback}))
	}
	var known []Case
	if directory != "" {
		var err error
		known, err = ReadCases(filepath.Join(directory, name+".jsonl"))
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
			known = append(known, cases[i])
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
	save(name+".jsonl", known)
	var differences []Case // each with Neo4j's answers, and then with ours
	comparison := NewComparison(t, nexus)
	comparison.Report = func(c *Case, how Difference, got []Answer) {
		differences = append(differences, *c, Case{Kind: string(how), Neo4j: got})
	}
	for i := range cases {
		comparison.Check(&cases[i])
	}
	save(name+".differences.jsonl", differences)
	return cases
}
