package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// statement times a text over Bolt. The statements before and after it are not timed, and may be empty.
func statement(on fixture, before, text, after string) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := on(r, size)
		r.run(t, size, before)
		took := r.spent(func() { r.expect(t, sized(text, size), driverPage) })
		r.run(t, size, after)
		return took
	}}
}

func query(on fixture, text string) *task { return statement(on, "", text, "") }

// inOnePull times reads whose rows are each fetched at once.
func inOnePull(texts ...string) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := sharedPeople(r, size)
		return r.spent(func() {
			for _, text := range texts {
				r.expect(t, text, neo4j.FetchAll)
			}
		})
	}}
}

func overHTTP(path, accept string, body object) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := sharedPeople(r, size)
		return r.spent(func() { r.post(t, path, accept, body) })
	}}
}

// firstRows times a read of one row for every 200 people, which stays below the limit of a tool's answer.
func firstRows(text string, send func(r *rig, t *cluster.Tenant, text string)) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := sharedPeople(r, size)
		return r.mean(20, func(int) { send(r, t, fmt.Sprint(text, " LIMIT ", max(1, size/200))) })
	}}
}

// requests is small statements that concurrent clients send by Neo4j's driver. Their $i is another person each time.
type requests struct {
	on     fixture
	at     role
	text   string
	writes bool
	// together is the number of statements in a managed transaction; 0 for auto-commit.
	together int
	// clients each send so many statements.
	clients, each int
}

// task times one statement. A shorter run comes first, which opens the connections.
func (q requests) task() *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := q.on(r, size)
		send := func(each int) error {
			var clients errgroup.Group
			for client := range q.clients {
				clients.Go(func() error { return q.send(r.ctx, r.session(t, q.at, driverPage), client, each, size) })
			}
			return clients.Wait()
		}
		r.try(func() error { return send(q.each / 8) })
		return r.spent(func() { r.err = send(q.each) }) / time.Duration(q.clients*q.each)
	}}
}

// send sends count statements as one client, and closes the session. The clients take the people in turn, so that
// they seldom wait for each other's locks.
func (q requests) send(ctx context.Context, session neo4j.Session, client, count, people int) (err error) {
	defer session.Close(ctx)
	consume := func(result neo4j.Result, err error) error {
		if err == nil {
			_, err = result.Collect(ctx)
		}
		return err
	}
	execute := session.ExecuteRead
	if q.writes {
		execute = session.ExecuteWrite
	}
	step := max(1, q.together)
	for next := client * step; next < count*q.clients && err == nil; next += q.clients * step {
		if q.together == 0 {
			err = consume(session.Run(ctx, q.text, object{"i": next % people}))
			continue
		}
		_, err = execute(ctx, func(tx neo4j.ManagedTransaction) (_ any, err error) {
			for i := 0; i < q.together && err == nil; i++ {
				err = consume(tx.Run(ctx, q.text, object{"i": (next + i) % people}))
			}
			return nil, err
		})
	}
	return err
}

// hasPeople finds a row if a tenant has the whole graph of fillPeople.
const hasPeople = "RETURN CASE WHEN COUNT { (:P) } = $n AND COUNT { ()-[:K]->() } = 5 * $n THEN 1 END"

// filling times what fills a new tenant with the graph. prepare is not timed, and returns that work.
func filling(prepare func(r *rig, t *cluster.Tenant, size int) func()) *task {
	return &task{isSingle: true, run: func(r *rig, size int) time.Duration {
		t := r.newTenant(size)
		took := r.spent(prepare(r, t, size))
		r.expect(t, sized(hasPeople, size), driverPage)
		return took
	}}
}

func fillByUnwind() *task {
	return filling(func(r *rig, t *cluster.Tenant, size int) func() { return func() { r.fillPeople(t, size) } })
}

func importTables(format string) *task {
	return filling(func(r *rig, t *cluster.Tenant, size int) func() {
		p, k := r.peopleFiles(size, format)
		return func() {
			r.cli(t.Key(), "import", p, k, "--label="+p+"=P", "--id="+p+"=id", "--type="+k+"=K", "--from="+k+"=a:P.id", "--to="+k+"=b:P.id")
		}
	})
}

func importExported(format string) *task {
	return filling(func(r *rig, t *cluster.Tenant, size int) func() {
		file := r.export(sharedPeople(r, size), format)
		return func() { r.cli(t.Key(), "import", file) }
	})
}

// export writes a tenant's graph to a new file, and returns its name. The format "nxb" is a backup of the tenant.
func (r *rig) export(t *cluster.Tenant, format string) string {
	file := r.unique("export") + "." + format
	if format == "nxb" {
		r.cli(r.operatorKey, "tenant", "export", t.Name, file)
	} else {
		r.cli(t.Key(), "export", file, "--format", format)
	}
	return file
}

func exporting(format string) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := sharedPeople(r, size)
		return r.spent(func() { r.export(t, format) })
	}}
}

func restoreTenant(r *rig, size int) time.Duration {
	file := r.export(sharedPeople(r, size), "nxb")
	return r.spent(func() { r.cli(r.operatorKey, "tenant", "import", file, "--name", r.unique("restored")) })
}

// loadCSV times a clause for each row of a file of people.
func loadCSV(clause string) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := noPeople(r, size)
		file, _ := r.peopleFiles(size, "csv")
		took := r.spent(func() { r.cli(t.Key(), "query", "LOAD CSV WITH HEADERS FROM 'file:///"+file+"' AS r "+clause) })
		r.expect(t, sized("MATCH (p:P {id: $n - 1}) RETURN p", size), driverPage)
		return took
	}}
}

func printChanges(r *rig, size int) time.Duration {
	t := capturedPeople(r, size)
	return r.spent(func() { r.cli(t.Key(), "changes", "--after", "earliest") })
}

// expire times the deletion of overdue nodes by a rule. Deletion may begin a minute later, so the time counts from the
// last look that found all nodes.
func expire(r *rig, size int) time.Duration {
	const pause, looks = 500 * time.Millisecond, 240
	t := overdueNodes(r, size)
	r.run(t, size, "CREATE INDEX e FOR (s:S) ON (s.seen) OPTIONS {indexConfig: {`expiry.after`: duration('PT1H'), `expiry.deleteOverdue`: true}}")
	before := serverUsage(r)
	for look := 0; r.fetch(t, "MATCH (s:S) RETURN 1 LIMIT 1", driverPage); look++ {
		if look == looks {
			r.err = fmt.Errorf("overdue nodes are left after %s", pause*looks)
		}
		now := serverUsage(r)
		if r.fetch(t, sized("MATCH (s:S) WITH count(s) AS left WHERE left = $n RETURN 1", size), driverPage) {
			before = now
		}
		time.Sleep(pause)
	}
	return r.settle(r).since(before)
}

// addTenants times the creation of one tenant with a key, among size of them.
func addTenants(r *rig, size int) time.Duration {
	return r.mean(size, func(int) {
		var created struct{ ID string }
		r.admin(http.MethodPost, "tenants", object{"name": r.unique("small"), "plan": "unlimited"}, &created)
		r.admin(http.MethodPost, "keys", object{"tenant_id": created.ID, "role": "tenant", "name": "key"}, nil)
	})
}

// memoryTool times one call of a tool on an agent's memory. arguments gets the name of a known person and a new one.
func memoryTool(name string, arguments func(known, unknown string, random *rand.Rand) object) *task {
	return &task{run: func(r *rig, size int) time.Duration {
		t := knownFacts(r, size)
		call := func(i int) {
			r.serial++
			random := rand.New(rand.NewPCG(uint64(r.serial), 2))
			r.tool(t, name, arguments(personName(i%max(1, size/factsEach)), personName(size+r.serial), random))
		}
		call(0) // builds what the tool keeps in memory
		return r.mean(30, call)
	}}
}
