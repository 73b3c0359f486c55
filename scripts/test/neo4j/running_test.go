//go:build system

package neo4j_test

import (
	"flag"
	"slices"
	"testing"

	"github.com/hivellm/nexus/scripts/test/neo4j"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

var rewrite = flag.Bool("rewrite", false, "record a new sample")

// sampleEvery is which of the drawn cases the sample has.
const sampleEvery = 67

func TestNeo4j_GivesTheSameAnswers(t *testing.T) {
	running, nexus := neo4j.Running(t), neo4j.StartNexus(t, tenancy.CypherNeo4j)
	var sample []neo4j.Case
	for _, suite := range []struct {
		name string
		draw func() []neo4j.Case
	}{
		{"calls", func() []neo4j.Case { return neo4j.Calls(seed.Rand(t), running, nexus, 600) }},
		{"operators", neo4j.Operators},
		{"patterns", func() []neo4j.Case { return neo4j.Patterns(seed.Rand(t), 8000) }},
		{"words", func() []neo4j.Case { return neo4j.Words(running) }},
		{"loaders", func() []neo4j.Case { return neo4j.Loaders(seed.Rand(t), 500) }},
		{"keywords", neo4j.Keywords},
	} {
		t.Run(suite.name, func(t *testing.T) {
			cases := suite.draw()
			neo4j.CompareAll(t, suite.name, running, nexus, cases)
			for some := range slices.Chunk(cases, sampleEvery) {
				c := some[len(some)/2]
				for i := range c.Neo4j {
					c.Neo4j[i].Message = "" // it is not compared
				}
				sample = append(sample, c)
			}
		})
	}
	if *rewrite {
		if err := neo4j.WriteCases("testdata/sample.jsonl", sample); err != nil {
			t.Fatal(err)
		}
	}
}
