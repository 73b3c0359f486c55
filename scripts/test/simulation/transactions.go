package simulation

import (
	"net/http"
	"regexp"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// openTransaction is a transaction whose statements have run.
type openTransaction struct {
	path, database string
	changes        []func(model.Database)
	began          time.Time
}

// mayAbort reports whether something has happened that ends transactions.
func mayAbort(w *world, t *tenant) bool { return w.disturbed() || t.movingTo != nil }

// mayReadCommitted reports whether that may be a tenant's isolation level.
func (w *world) mayReadCommitted(t *tenant) bool { return w.neo4j || t.readCommitted }

// noteIfLeftOpen notes that a transaction over HTTP, which belongs to no node, may keep its locks until its idle limit. holdsNone says
// that it has ended, or has sent no statement.
func noteIfLeftOpen(w *world, t *tenant, holdsNone bool) {
	if w.allow(idleLocks, !holdsNone && w.disturbed() && w.mayReadCommitted(t)) {
		w.lockedUntil = time.Now().Add(time.Minute + spreadTime) // the limit of the Query API is the longest
	}
}

// noteIfNodeLost notes that a transaction over Bolt that has failed may keep its locks until the leader misses its node.
func noteIfNodeLost(w *world, t *tenant) {
	if until := time.Now().Add(releaseTime); w.allow(locksOfLostNode, w.disturbed() && w.mayReadCommitted(t)) && until.After(w.lockedUntil) {
		w.lockedUntil = until
	}
}

// runStatements begins a transaction, with each request at another node. It returns nil if that has failed with an excuse.
func runStatements(w *world, t *tenant, database string, statements ...model.Statement) *openTransaction {
	tx := &openTransaction{database: database, began: time.Now()}
	o := w.send(t, request{route: "POST /tx", body: object{"database": database}})
	if o.OK() {
		tx.path = "/tx/" + decode[types.Transaction](w, o.Body).ID
	}
	for i := 0; i < len(statements) && o.OK(); i++ {
		r := statement(database, statements[i])
		r.route, tx.changes = "POST "+tx.path, append(tx.changes, statements[i].Apply)
		o = w.send(t, r)
	}
	if o.OK() {
		return tx
	}
	if noteIfLeftOpen(w, t, tx.path == ""); !o.excused(w) && !(mayAbort(w, t) && o.is(types.CodeConflict, types.CodeNotFound)) {
		conclude(w, t, o, t.Content.With(database, tx.changes...))
	}
	return nil
}

// commit commits. If mayHaveEnded, the transaction need not exist any more.
func (tx *openTransaction) commit(w *world, t *tenant, mayHaveEnded bool) {
	o := w.send(t, request{route: "POST " + tx.path + "/commit", repeatable: true})
	noteIfLeftOpen(w, t, o.OK())
	forgotten := o.is(types.CodeUnknownOutcome) && w.allow(forgottenCommit, time.Since(tx.began) > 10*time.Minute)
	if forgotten || mayHaveEnded && o.is(types.CodeConflict, types.CodeNotFound) {
		return
	}
	o.unknown = o.unknown || o.Status == http.StatusServiceUnavailable
	conclude(w, t, o, t.Content.With(tx.database, tx.changes...))
}

// transaction runs two statements through one of the interfaces, and commits them or rolls them back.
func transaction(s step) {
	t, database := inDatabase(s)
	first, second, commits := model.Update(2), chooseStatement(s), choose(s, "commits", true, true, false)
	if api, ok := neo4jAPIs[choose(s, "via", "native", "native", "tx", "query")]; ok {
		s.need(t.movingTo == nil)
		api.transaction(s.world, t, database, first, second, commits)
		return
	}
	switch tx := runStatements(s.world, t, database, first, second); {
	case tx == nil:
	case commits:
		tx.commit(s.world, t, mayAbort(s.world, t))
	default:
		o := s.send(t, request{route: "DELETE " + tx.path})
		if noteIfLeftOpen(s.world, t, o.OK()); !o.OK() && !mayAbort(s.world, t) {
			s.fail("progress", "a rollback of %s fails: %s", t, o)
		}
	}
}

// begin leaves a transaction open for later steps. It only creates, so its effect does not depend on when it commits.
func begin(s step) {
	t, database := inDatabase(s, func(t *tenant) bool { return t.open == nil })
	t.open = runStatements(s.world, t, database, model.Create(s.firstKey(), 3, model.Text(s.Number, 8)))
}

func commit(s step) {
	t := s.working(func(t *tenant) bool { return t.open != nil })
	t.open.commit(s.world, t, true)
	t.open = nil
}

// neo4jAPI is one of Neo4j's HTTP interfaces, by its paths below a database.
type neo4jAPI struct {
	single, begin string
	lists         bool // a request has a list of statements
}

var neo4jAPIs = map[string]neo4jAPI{"tx": {"/tx/commit", "/tx", true}, "query": {"/query/v2", "/query/v2/tx", false}}

var neo4jTransactionID = regexp.MustCompile(`(?:/tx/|"id":")([^/"]+)`)

// send sends a request with a statement, unless that is zero.
func (api neo4jAPI) send(w *world, t *tenant, route string, st model.Statement) outcome {
	r := request{route: route}
	if st.Query != "" {
		if r.body, r.cost = (object{"statement": st.Query, "parameters": st.Parameters}), oneWrite; api.lists {
			r.body = object{"statements": []any{r.body}}
		}
	}
	return sendEnveloped(w, t, r, `"errors":[{`)
}

func (api neo4jAPI) transaction(w *world, t *tenant, database string, first, second model.Statement, commits bool) {
	path, next := "/db/"+database+api.begin, t.Content.With(database, first.Apply, second.Apply)
	o := api.send(w, t, "POST "+path, first)
	if o.OK() {
		path += "/" + string(neo4jTransactionID.FindSubmatch(o.Body)[1])
		o = api.send(w, t, "POST "+path, second)
	}
	switch {
	case o.OK() && commits:
		o = api.send(w, t, "POST "+path+"/commit", model.Statement{})
		conclude(w, t, o, next)
	case o.OK():
		o = api.send(w, t, "DELETE "+path, model.Statement{})
		conclude(w, t, o, t.Content)
	case !o.excused(w):
		conclude(w, t, o, next)
	}
	noteIfLeftOpen(w, t, o.OK())
}

// killQuery has the operator end a write that waits for the lock of a transaction.
func killQuery(s step) {
	t := s.working(func(t *tenant) bool { return len(t.Content[model.DefaultDatabase].Items) > 0 })
	s.repair()
	r, h := statement(model.DefaultDatabase, model.Update(1)), s.next(t.cell.hosts)
	var paths [2]string
	for i := range paths {
		paths[i] = "/tx/" + decode[types.Transaction](s.world, s.send(t, request{route: "POST /tx", body: object{"locks": true}}).Body).ID
	}
	r.route = "POST " + paths[0]
	conclude(s.world, t, s.send(t, r), t.Content)
	time.Sleep(time.Second)
	ended := make(chan site.Response, 1)
	go func() { ended <- s.site.Call(h.Address(), t.Keys[0].Text, "POST "+paths[1], r.body) }()
	time.Sleep(time.Second)
	for _, q := range decode[types.QueryList](s.world, s.call(h, s.operator, "GET /admin/queries", nil).Body).Queries {
		s.call(s.next(t.cell.hosts), s.operator, "DELETE /admin/queries/"+q.ID, nil)
	}
	if o := (outcome{Response: <-ended}); !o.is(types.CodeQueryKilled) {
		s.fail("command", "a query of %s that the operator has ended gets %s", t, o)
	}
	t.meter.Count(oneWrite, true)
	for _, path := range paths {
		s.send(t, request{route: "DELETE " + path})
	}
}
