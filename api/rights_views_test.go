package api_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/query/views"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

const listRoles = "SHOW ROLES YIELD role, paused RETURN role, paused"

// TestRights_GoingBackPausesChangedRoles: a denial is added, and the database goes back to before it.
func TestRights_GoingBackPausesChangedRoles(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"restore", "replacement", "cold restore"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			c := apitest.Start(t, 3)
			r := newRestricted(t, c, 1)
			operator := restorer{t, c, r.node, r.tenant, r.owner}
			r.run("CREATE ROLE guest; CREATE ROLE gone; CREATE DATABASE old AS COPY OF neo4j")
			guest, backup := r.derive(`"data_role": "guest"`), operator.version()
			r.run("DENY TRAVERSE ON GRAPH * NODES Doc TO member; DROP ROLE gone")
			r.want(r.ann, documents, "")
			var set restores.ID
			if way != "replacement" {
				set = operator.mustPrepare(backup, "default")
			}
			if follower := c.Follower(t); way == "cold restore" {
				follower.Stop(t)
				follower.Restart(t)
			}
			if way == "replacement" {
				r.run("CREATE OR REPLACE DATABASE neo4j AS COPY OF old")
			} else {
				set = operator.swap(set)
			}
			equalDigests(t, c)
			for _, r.node = range c.Nodes {
				r.want(guest, documents, "")
				r.wantRefusal(r.ann, documents, "paused")
				r.want(r.owner, listRoles, `["gone",true]["guest",false]["member",true]`)
			}
			r.node.Stop(t)
			r.node.Restart(t)
			r.want(r.owner, listRoles, `["gone",true]["guest",false]["member",true]`)
			r.run("CALL db.roles.resume('member')")
			r.want(r.ann, documents, `["ann"]`)
			if way != "replacement" {
				operator.swap(set) // the undo
				r.want(r.owner, listRoles, `["guest",false]["member",true]`)
			}
			equalDigests(t, c)
		})
	}
}

// TestRights_ADatabaseThatComesBackIsPaused: keys are bound to a name, so a drop in between must not avoid the pause.
func TestRights_ADatabaseThatComesBackIsPaused(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestricted(t, c, 1)
	key, file := r.derive(`"data_role": "member", "attributes": {"user": "ann"}, "databases": ["app"]`), r.node.Do("GET", "/export?format=jsonl", r.owner, "").Body.String()
	for _, r.node = range c.Nodes {
		apitest.Authenticate(t, r.node, key)
		for _, create := range []string{"CREATE DATABASE app AS COPY OF neo4j", "CREATE OR REPLACE DATABASE app AS COPY OF neo4j", "CREATE DATABASE app"} {
			got, warning := overHTTP(r.node, r.owner, create), "ROLES_PAUSED"
			if !strings.Contains(create, "COPY") {
				got, warning = r.node.Do("POST", "/ingest?format=jsonl&database=app", r.owner, file).Body.String(), "db.roles.resume"
			}
			if !strings.Contains(got, warning) {
				t.Errorf("%s on %s does not warn: %s", create, r.node.Name, got)
			}
			r.wantRefusal(key, "USE app "+documents, "paused")
			r.run("USE app CALL db.roles.resume('member')")
			r.want(key, "USE app "+documents, `["ann"]`)
			r.run("DROP DATABASE app")
		}
	}
}

func TestRights_AChunkBringsNoActiveRole(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestricted(t, c, 1)
	target, key := c.Tenant(t, "target")
	source := restorer{t, c, r.node, r.tenant, r.owner}.version()
	var err error
	for pieces := graph.NewCopy(source, graph.DraftLimits{}, nil); err == nil && pieces.Made().Digest != source.Meta().Digest; {
		piece := restores.ImportPiece{Before: pieces.Made().Digest}
		piece.Changes = succeeded(pieces.Next())
		piece.After = pieces.Made().Digest
		_, err = r.node.Service.Components().Restores.Import(t.Context(), c.Operator(t, r.node), restores.Import{Tenant: target.ID.String(), Piece: &piece})
	}
	if wantCode(t, "a copy with an active role", err, apierror.BadRequest); !strings.Contains(fmt.Sprint(err), "must be paused") {
		t.Errorf("got %v", err)
	}
	r.want(key, listRoles, "")
}

// TestRights_NoTransactionStaysOnAReplacedDatabase: no denial could reach it there.
func TestRights_NoTransactionStaysOnAReplacedDatabase(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestricted(t, c, 1)
	if got := said(r.node, "PATCH", "/admin/tenants/"+r.tenant.String(), c.OperatorKey, `{"isolation": "read-committed"}`); !strings.HasPrefix(got, "200") {
		t.Fatal(got)
	}
	r.run("CREATE DATABASE old AS COPY OF neo4j")
	s := mustBegin(t, c, r.ann, transaction.TxSpec{})
	s.mustRun(t, documents, `["ann"]`)
	r.run("CREATE OR REPLACE DATABASE neo4j AS COPY OF old; DROP ROLE member")
	_, err := s.run(documents)
	wantCode(t, "a read after the replacement", err, apierror.Conflict)
}

func TestRights_ARepeatedDenialConflictsWithItsRevocation(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestricted(t, c, 1)
	if got := said(r.node, "PATCH", "/admin/tenants/"+r.tenant.String(), c.OperatorKey, `{"isolation": "read-committed"}`); !strings.HasPrefix(got, "200") {
		t.Fatal(got)
	}
	const denial = "DENY READ {hushPay} ON GRAPH * NODES Person"
	s := mustBegin(t, c, r.owner, transaction.TxSpec{})
	s.mustRun(t, denial+" TO member", "")
	r.run("REVOKE " + denial + " FROM member")
	_, err := s.run("GRANT MATCH {*} ON GRAPH * NODES * TO member")
	if err == nil {
		_, err = s.commit()
	}
	wantCode(t, "a grant without the denial before it", err, apierror.Conflict)
}

func TestRights_ExportsAndMigrationsCarryRoles(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestricted(t, c, 1)
	r.run("CREATE ROLE idle; CALL db.roles.pause('idle')")
	const privileges = "SHOW ROLE member PRIVILEGES AS COMMANDS"
	want := must(t, r.node, r.owner, privileges).text()
	for _, format := range []string{"jsonl", "csv", "cypher", "graphml"} {
		file := r.node.Do("GET", "/export?format="+format, r.owner, "").Body.String()
		_, fresh := c.Tenant(t, "fresh "+format)
		if got := r.node.Do("POST", "/ingest?format="+format, fresh, file); got.Code != 200 {
			t.Fatalf("%s: got %s", format, got.Body)
		}
		r.want(fresh, privileges, want)
		r.want(fresh, listRoles, `["idle",true]["member",true]`)

		_, taken := c.Tenant(t, "taken "+format)
		must(t, r.node, taken, "CREATE ROLE member")
		must(t, r.node, taken, "GRANT MATCH {*} ON GRAPH * NODES * TO member")
		if got := r.node.Do("POST", "/ingest?format="+format, taken, file); got.Code < 400 {
			t.Errorf("%s: an import has joined two roles: %s", format, got.Body)
		}
		r.want(taken, countAll, "[0]")
		r.node.Do("POST", "/ingest?on_error=skip&format="+format, taken, file)
		r.want(taken, privileges, `["GRANT MATCH {*} ON GRAPH * NODES * TO member"]`)
	}
	_, migrated := c.Tenant(t, "migrated")
	if got := said(r.node, "POST", "/migrations", migrated, fmt.Sprintf(`{"scripts": [{"name": "1", "text": %q}]}`, memberRole)); !strings.HasPrefix(got, "200") {
		t.Fatal(got)
	}
	r.want(migrated, privileges, want)

	_, early := c.Tenant(t, "early")
	must(t, r.node, early, "CREATE ROLE member")
	for _, step := range [][2]string{{``, "MIGRATION_BASELINE"}, {`, "baseline": "1"`, "200 "}} {
		if got := said(r.node, "POST", "/migrations", early, `{"scripts": [{"name": "1", "text": "CREATE ()"}]`+step[0]+`}`); !strings.Contains(got, step[1]) {
			t.Errorf("a database with only a role: got %s, want %s", got, step[1])
		}
	}
}

// TestRights_ViewsFollowConcurrentWrites: each strong read has the write before it, although others update the same views.
func TestRights_ViewsFollowConcurrentWrites(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestricted(t, c, 1)
	var clients sync.WaitGroup
	for client := range 6 {
		key, n := r.derive(fmt.Sprintf(`"data_role": "member", "attributes": {"user": %d}`, client%3)), c.Nodes[client%2]
		apitest.Authenticate(t, n, key)
		clients.Go(func() {
			for i := 1; i <= 30; i++ {
				_, err := ask(n, r.owner, statement.Request{Query: fmt.Sprintf("CREATE (:Doc {owner: %d, client: %d})", client%3, client)})
				if err != nil {
					t.Error(err)
					return
				}
				got, err := ask(n, key, statement.Request{Query: fmt.Sprintf("MATCH (d:Doc) RETURN count(CASE d.client WHEN %d THEN 1 END), collect(DISTINCT d.owner)", client)})
				if want := fmt.Sprintf("[%d,[%d]]", i, client%3); err != nil || got.text() != want {
					t.Errorf("client %d: got %v and error %v, want %s", client, got, err, want)
					return
				}
			}
		})
	}
	clients.Wait()
}

func TestRights_ViewsTakeMemoryLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		r, n := newRestricted(t, c, 1), c.Nodes[0]
		_, neighbor := c.Tenant(t, "neighbor")
		write(t, n, r.owner, 4)
		write(t, n, neighbor, 4)
		r.run("GRANT MATCH {*} ON GRAPH * NODES Text TO member")
		const countTexts = "MATCH (t:Text) RETURN count(t)"
		both := n.Machine.Residency().ResidentBytes()

		again(t, n, both*5/4)
		r.want(r.ann, countTexts, "[2000]")
		if got := n.Figure("nexus_view_bytes"); got < float64(both/4) {
			t.Errorf("the view of %d bytes is accounted with %v", both/2, got)
		}
		r.want(neighbor, countTexts, "[2000]")
		if got := n.Figure("nexus_views"); got != 0 || !n.Machine.Residency().Resident(r.tenant, tenancy.DefaultDatabaseID) {
			t.Errorf("a database was loaded, and %v views were not evicted before their source", got)
		}

		r.want(r.ann, countTexts, "[2000]")
		time.Sleep(views.MaxIdle + 2*views.SweepEvery)
		if count, bytes := n.Figure("nexus_views"), n.Figure("nexus_view_bytes"); count != 0 || bytes != 0 {
			t.Errorf("%v idle views with %v bytes are left", count, bytes)
		}

		again(t, n, both*2/3)
		r.want(r.owner, countTexts, "[2000]")
		_, err := ask(n, r.ann, statement.Request{Query: countTexts})
		wantCode(t, "a view without room", err, apierror.Overloaded)
		if got := n.Figure("nexus_view_bytes"); got != 0 {
			t.Errorf("the failed build has left %v bytes", got)
		}
	})
}
