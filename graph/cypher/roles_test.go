package cypher_test

import (
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/viewtest"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// runOnDraft runs one statement, and undoes it if it fails.
func runOnDraft(t *testing.T, d *graph.Draft, text string, options cypher.Options) (string, error) {
	var out lines
	q, err := cypher.Prepare(text)
	if err != nil {
		return "", err
	}
	before := d.Savepoint()
	if _, err = cypher.Write(t.Context(), q, d, options, &out); err != nil {
		d.RollbackTo(before)
	}
	return out.String(), err
}

func emptyDraft() *graph.Draft {
	return graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, graph.DraftLimits{})
}

// Each line of a case is a statement. Rows and errors are listed.
func TestRoles_Statements(t *testing.T) {
	golden(t, "roles.txt", func(t *testing.T, input string) (answer string) {
		d := emptyDraft()
		for text := range strings.SplitSeq(input, "\n") {
			rows, err := runOnDraft(t, d, text, cypher.Options{})
			if failed, ok := errors.AsType[*cypher.Error](err); ok {
				rows = strings.TrimSuffix(failed.Detail+": "+failed.Message+"; "+failed.Hint, "; ")
			} else if err != nil {
				t.Fatal(err)
			}
			if rows = strings.TrimSpace(rows); rows != "" {
				answer += rows + "\n"
			}
		}
		return answer
	})
}

func TestRoleScript_MakesTheSameRoles(t *testing.T) {
	seed.Check(t, func(drawn *rapid.T) {
		role, source, target := viewtest.DrawRole(drawn), emptyDraft(), emptyDraft()
		role.Paused = true // as any imported role is
		if err := graph.SetRole(source, role); err != nil {
			drawn.Fatal(err)
		}
		script, err := cypher.RoleScript(source.Graph())
		if err != nil {
			drawn.Fatal(err)
		}
		if len(script) != 1 {
			drawn.Fatalf("an import could stop between %q", script)
		}
		for range 2 { // an import into a database that has the roles changes nothing
			for _, text := range script {
				if _, err := runOnDraft(t, target, text, cypher.Options{}); err != nil {
					drawn.Fatalf("%s: %v", text, err)
				}
			}
			if target.Graph().Meta().Digest != source.Graph().Meta().Digest {
				drawn.Fatalf("%q make another role than %v", script, role)
			}
		}
	})
}

func TestRoles_AreSchemaCommandsOfLevel24(t *testing.T) {
	for _, text := range []string{"CREATE ROLE r", "DROP ROLE IF IF EXISTS", "DENY TRAVERSE ON GRAPH * NODES * TO r", "REVOKE MATCH {*} ON GRAPH * NODES * FROM r",
		"CALL db.roles.import('r', [])", "CALL db.roles.pause('r')", "CALL db.roles.resume('r')"} {
		if kind := mustPrepare(t, text).Kind(); kind != cypher.KindSchemaWrite {
			t.Errorf("%s is of kind %d", text, kind)
		}
		if _, err := runOnDraft(t, emptyDraft(), text, cypher.Options{FormerSchema: true}); err == nil || !strings.Contains(err.Error(), "feature level 24") {
			t.Errorf("%s below level 24: %v", text, err)
		}
	}
}

var errCallRefused = errors.New("refused")

// onlyInnerQueries is a server that allows one procedure.
type onlyInnerQueries struct{ fn.Server }

func (onlyInnerQueries) CheckCall(name string) error {
	if name != "apoc.cypher.run" {
		return errCallRefused
	}
	return nil
}

func TestCallGuard_DecidesBeforeAnyRow(t *testing.T) {
	for _, text := range []string{
		"MATCH (n:None) CALL db.labels() YIELD label RETURN label", "EXPLAIN CALL db.labels()", "SHOW ROLES", "MATCH (n:None) RETURN gds.graph.exists('g')",
		"MATCH (n:None) RETURN gds.graph.project('g', n, n)", "CALL apoc.cypher.run('MATCH (n:None) CALL db.labels() YIELD label RETURN label', {})",
		"RETURN apoc.cypher.runFirstColumnMany('CALL db.labels()', {})", "MATCH (n {a: 1}) WHERE EXISTS { CALL db.labels() YIELD label RETURN label } RETURN n",
	} {
		if _, err := readWith(t.Context(), t, graph.Empty(), text, cypher.Options{Server: onlyInnerQueries{}}); !errors.Is(err, errCallRefused) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestRoleImport_TakesOnlyPrivilegesOfItsRole(t *testing.T) {
	for _, item := range []string{
		"null", "1", "'CREATE ()'", "'GRANT'", "'GRANT MATCH {*} ON GRAPH * NODES * TO other'", "'REVOKE MATCH {*} ON GRAPH * NODES * FROM r'",
	} {
		d := emptyDraft()
		_, err := runOnDraft(t, d, "CALL db.roles.import('r', ["+item+"])", cypher.Options{})
		if err == nil || !strings.Contains(err.Error(), "item 1") || graph.HasRoles(graph.StateOf(d.Graph())) {
			t.Errorf("%s: got the error %v, want a refusal without an effect", item, err)
		}
	}
}
