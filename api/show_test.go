package api_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
)

// aboutTheServer are the commands that ask the server about itself, with what a tenant learns of its own.
var aboutTheServer = []struct{ command, own string }{
	{"SHOW INDEXES YIELD *", "of_NAME"},
	{"SHOW CONSTRAINTS YIELD *", "only_NAME"},
	{"SHOW DATABASES YIELD *", `"db-NAME"`},
	{"SHOW DATABASE `db-NAME`", `"db-NAME"`},
	{"SHOW HOME DATABASE YIELD *", `"neo4j"`},
	{"SHOW TRANSACTIONS YIELD *", "secret of NAME"},
	{"SHOW TRANSACTIONS WHERE database = 'neo4j'", "secret of NAME"},
	{"SHOW SETTINGS YIELD *", "dbms.security.auth_enabled"},
	{"SHOW CURRENT USER YIELD *", "NAME"},
	{"SHOW USER PRIVILEGES", `"write","graph","db-NAME"`},
	{"CALL dbms.info()", `"system"`},
	{"SHOW PROCEDURES YIELD *", "db.labels"},
	{"SHOW FUNCTIONS YIELD *", "toLower"},
	{"CALL dbms.showCurrentUser()", "NAME"},
	{"CALL db.info()", `"neo4j"`},
	{"CALL dbms.listConfig()", "dbms.security.auth_enabled"},
	{"CALL apoc.cypher.run('SHOW DATABASES', {})", "db-NAME"},
	{"CREATE (n:Asked) WITH n CALL dbms.showCurrentUser() YIELD username RETURN username", "NAME"}, // forwarded to the leader
}

// A tenant's key learns nothing of another tenant by any of these commands, whichever node is asked.
func TestShow_TellsATenantOnlyOfItself(t *testing.T) {
	c := apitest.Start(t, 3)
	leader, follower := c.Leader(t), c.Follower(t)
	names := []string{"narwhal", "quokka"} // words that occur in no text of the product
	keys, queries := map[string]string{}, []*running{}
	for _, name := range names {
		_, key := c.Tenant(t, name)
		keys[name] = key
		if _, err := leader.Service.CreateDatabase(t.Context(), apitest.Authenticate(t, leader, key), "db-"+name, nil); err != nil {
			t.Fatal(err)
		}
		must(t, leader, key, "CREATE INDEX of_"+name+" FOR (n:N) ON (n.x)")
		must(t, leader, key, "CREATE CONSTRAINT only_"+name+" FOR (n:N) REQUIRE n.y IS UNIQUE")
		for _, n := range []*apitest.Node{leader, follower} {
			apitest.Authenticate(t, n, key)
			queries = append(queries, run(n, key, "a query of "+name, statement.Request{Query: endless + counted + " // secret of " + name, Consistency: statement.Local}))
		}
	}
	list := listed(t, c, leader, len(queries))
	defer func() {
		for _, name := range names { // each key names all queries, and ends its own two on whichever node
			var ids []string
			for _, q := range list {
				ids = append(ids, "'"+q.ID+"'")
			}
			got := must(t, follower, keys[name], "TERMINATE TRANSACTIONS "+strings.Join(ids, ", ")).text()
			if strings.Count(got, "Transaction terminated.") != 2 || strings.Count(got, "Transaction not found.") != 2 {
				t.Errorf("%s terminates: got %s, want two of the four", name, got)
			}
		}
		for _, q := range queries {
			<-q.err
		}
	}()
	for _, n := range []*apitest.Node{leader, follower} {
		for i, name := range names {
			other := names[1-i]
			foreign := []string{other, apitest.Authenticate(t, n, keys[other]).KeyID()}
			for _, one := range aboutTheServer {
				command := strings.ReplaceAll(one.command, "NAME", name)
				got := must(t, n, keys[name], command).text()
				if own := strings.ReplaceAll(one.own, "NAME", name); !strings.Contains(got, own) {
					t.Errorf("%s for %s on %s: got %s, want %s in it", command, name, n.Name, got, own)
				}
				for _, word := range foreign {
					if strings.Contains(got, word) {
						t.Errorf("%s for %s on %s tells of %q: %s", command, name, n.Name, word, got)
					}
				}
			}
		}
	}
}

// Programs for Neo4j ask about the server on a database named system, which has no data.
func TestShow_AnswersOnTheSystemDatabase(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "ann")
	for text, want := range map[string]string{
		"SHOW DATABASES YIELD name": `["neo4j"]["system"]`, "SHOW INDEXES YIELD name": "", "CALL dbms.showCurrentUser() YIELD username": `["ann"]`,
		"CALL db.info() YIELD name": "",
	} {
		if got, err := ask(n, key, statement.Request{Query: text, Database: "system"}); err != nil || got.text() != want {
			t.Errorf("%s: got %v and %v, want %s", text, got, err, want)
		}
	}
}

// After db.awaitIndexes, the node that answered has built all indexes.
func TestAwaitIndexes_EndsWithTheBuild(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "ann")
	must(t, n, key, "UNWIND range(1, 20000) AS i CREATE (:N {x: i})")
	for range 3 {
		must(t, n, key, "CREATE INDEX numbers FOR (n:N) ON (n.x)")
		must(t, n, key, "CALL db.awaitIndex('numbers', 20)")
		if got := must(t, n, key, "SHOW INDEXES YIELD state").text(); got != `["ONLINE"]` {
			t.Fatalf("got the states %s, want ONLINE", got)
		}
		must(t, n, key, "DROP INDEX numbers")
	}
}
