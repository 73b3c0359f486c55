package neo4j

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// signature is a function or procedure as Neo4j declares it.
type signature struct {
	name       string
	parameters []parameter
	// required is how many parameters have no default.
	required int
	// columns are those of a procedure.
	columns                      []string
	procedure, aggregate, writes bool
}

type parameter struct{ name, typ string }

// signatures returns those that both servers have.
func signatures(neo4j, nexus *Server) (both []signature) {
	for _, listing := range []struct{ kind, columns string }{
		{"FUNCTIONS", "[], aggregating, false"}, {"PROCEDURES", "[c IN returnDescription | c.name], false AS aggregating, mode IN ['WRITE', 'SCHEMA']"},
	} {
		ours := map[any]bool{}
		for _, r := range nexus.Records("SHOW "+listing.kind+" YIELD name RETURN toLower(name)", nil) {
			ours[r.Values[0]] = true
		}
		for _, r := range neo4j.Records("SHOW "+listing.kind+" YIELD * RETURN name, argumentDescription, "+listing.columns+" ORDER BY name, signature", nil) {
			s := signature{name: r.Values[0].(string), procedure: listing.kind == "PROCEDURES", aggregate: r.Values[3].(bool), writes: r.Values[4].(bool)}
			for _, p := range r.Values[1].([]any) {
				p := p.(map[string]any)
				if s.parameters = append(s.parameters, parameter{p["name"].(string), p["type"].(string)}); p["default"] == nil {
					s.required++
				}
			}
			for _, column := range r.Values[2].([]any) {
				if !varyingColumns.MatchString(s.name + " " + column.(string)) {
					s.columns = append(s.columns, column.(string))
				}
			}
			if isSyntax := s.name == "trim" && len(s.parameters) > 1; ours[strings.ToLower(s.name)] && !isSyntax {
				both = append(both, s)
			}
		}
	}
	return both
}

var (
	// varying are the functions and procedures that read a clock, chance or the server itself. Only the type of a result is compared.
	varying = regexp.MustCompile(`(?i)rand|uuid(s|Base64)?$|shuffle|timestamp|\.(realtime|statement|transaction)$|^apoc\.(version|help)$|^db\.info$|^dbms\.`)
	// varyingColumns matches the name of a procedure with a column that holds a time or an id.
	varyingColumns = regexp.MustCompile(` (time|timeTaken|runtime|id)$|^apoc\.refactor\.\S+ input$`)
	// entityVariable finds what the pattern of a call binds.
	entityVariable = regexp.MustCompile(`^\[?(a|b|c|r|s|p|q)\b`)
)

// The graph of all calls, and the pattern that binds its parts.
const (
	callGraph = `CREATE (a:A {name: 'a', n: 1, tags: ['x', 'y'], json: '{"a": [1, 2]}', lat: 1.0, lon: 2.0})-[:R {n: 2, name: 'r'}]->` +
		`(b:A:B {name: 'b', n: 2, lat: 1.5, lon: 2.0})-[:S {n: 3}]->(c:C {name: 'c', n: 2.5, lat: 2.0, lon: 3.0}), (a)-[:T {n: 7}]->(c)`
	callPattern = "MATCH p = (a:A {name: 'a'})-[r:R]->(b) MATCH q = (b)-[s:S]->(c) "
)

// schemas has the indexes and constraints without which a procedure of APOC has nothing to do.
var schemas = map[string][]string{
	"apoc.schema.assert": {"CREATE INDEX FOR (n:C) ON (n.n)", "CREATE CONSTRAINT FOR (n:B) REQUIRE n.name IS UNIQUE"},
	"apoc.schema.properties.distinct": {
		"CREATE INDEX FOR (n:A) ON (n.n)", "CREATE INDEX FOR (n:A) ON (n.name)", "CREATE INDEX FOR (n:C) ON (n.n)", "CREATE INDEX FOR (n:C) ON (n.name)",
	},
	"apoc.refactor.categorize": {"CREATE CONSTRAINT FOR (n:Category) REQUIRE n.n IS UNIQUE"},
}

// Calls draws calls of every function and procedure that both servers have: each argument in turn through all its values, and then
// up to most combinations.
func Calls(random *rand.Rand, neo4j, nexus *Server, most int) (cases []Case) {
	for _, s := range signatures(neo4j, nexus) {
		choices := make([][]string, len(s.parameters))
		for i, p := range s.parameters {
			choices[i] = append(slices.Clone(argumentsFor(s.name, p)), "null")
		}
		if isTemporal(s.name) && len(choices) > 1 { // texts that its patterns can match
			choices[0] = append(choices[0], dateTexts...)
		}
		seen := map[string]bool{}
		add := func(arguments []string) {
			if c := s.call(arguments); !seen[c.String()] {
				seen[c.String()], cases = true, append(cases, c)
			}
		}
		ordinary := make([]string, len(choices))
		for i := range choices {
			ordinary[i] = choices[i][0]
		}
		for count := s.required; count <= len(choices); count++ {
			add(ordinary[:count])
		}
		for i := range choices {
			for _, choice := range choices[i] {
				add(slices.Replace(slices.Clone(ordinary[:max(i+1, s.required)]), i, i+1, choice))
			}
		}
		for range s.combinations(most) {
			drawn := make([]string, s.required+random.IntN(len(choices)-s.required+1))
			for i := range drawn {
				drawn[i] = choices[i][random.IntN(len(choices[i]))]
			}
			add(drawn)
		}
	}
	return cases
}

// combinations returns fewer for procedures, which take much longer.
func (s *signature) combinations(most int) int {
	switch {
	case s.writes && commitsAlone.MatchString(s.name): // each needs a new graph
		return most / 100
	case s.procedure:
		return most / 20
	}
	return most
}

// call returns the case with some arguments. Constants are passed in a parameter, so that Neo4j plans one text for them all.
func (s *signature) call(arguments []string) Case {
	c := Case{Kind: s.name, Setup: []string{callGraph}}
	if schema := schemas[strings.TrimSuffix(s.name, "Count")]; schema != nil {
		c.Setup = slices.Concat(c.Setup, schema, []string{"CALL db.awaitIndexes()"})
	}
	written := slices.Clone(arguments)
	for i, argument := range arguments {
		if entityVariable.MatchString(argument) {
			c.Query = callPattern
		} else {
			written[i], c.Arguments = fmt.Sprintf("$a[%d]", len(c.Arguments)), append(c.Arguments, argument)
		}
	}
	if s.aggregate && len(written) > 0 {
		c.Query, written[0] = c.Query+"UNWIND "+written[0]+" AS v ", "v"
	}
	call, columns := s.name+"("+strings.Join(written, ", ")+")", strings.Join(s.columns, ", ")
	varies := varying.MatchString(s.name) || len(arguments) == 0 && isTemporal(s.name) || len(arguments) == 1 && strings.HasSuffix(s.name, "time.truncate")
	switch {
	case strings.HasSuffix(s.name, "randomItem") && strings.Contains(arguments[0], "null, "): // it may choose the null
		c.Query += "RETURN size([" + call + "]) AS x"
	case !s.procedure && varies:
		c.Query += "RETURN " + call + " IS NULL AS x"
	case !s.procedure:
		c.Query += "RETURN " + call + " AS x"
	case columns == "":
		c.Query += "CALL " + call + " RETURN 1 AS x"
	case varies:
		c.Query += "CALL " + call + " YIELD " + columns + " RETURN count(*) >= 0 AS x"
	default:
		c.Query += "CALL " + call + " YIELD " + columns + " RETURN " + columns
	}
	c.Rollback = s.writes && !commitsAlone.MatchString(s.name)
	return c
}

var commitsAlone = regexp.MustCompile(`periodic|refactor\.|nodes\.delete|schema\.assert|createNodeIndex|runMany`)

func isTemporal(name string) bool {
	return slices.Contains([]string{"date", "time", "localtime", "datetime", "localdatetime"}, strings.NewReplacer("zoned_", "", "_", "").Replace(name))
}
