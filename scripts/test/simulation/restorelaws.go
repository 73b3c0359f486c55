package simulation

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// What must hold after the restore of a tenant: no acknowledged write is beyond undo, and no key reaches two tenants.

// maxWritesBeside bounds the writes beside one command. It is within the burst of every plan.
const maxWritesBeside = 8

// writer creates items one by one while a command runs. It begins at one of the command's requests, which waits for the first write.
type writer struct {
	*tenantRestore
	// tenant is the target or, for a copy, the original. It is nil if that is deleted.
	tenant   *tenant
	database string
	// from is the number of that request among those other than GET, or the last word of its path.
	from string

	mu       sync.Mutex
	requests int  // guarded by mu
	begun    bool // guarded by mu

	stopped chan struct{}
	running sync.WaitGroup
	// responses has one for each write. It may be read, and acknowledged is set, after stop.
	responses    []site.Response
	acknowledged []model.Statement
}

func newWriter(r *tenantRestore, from string) *writer {
	w := &writer{tenantRestore: r, database: model.DefaultDatabase, from: from, stopped: make(chan struct{})}
	if t := cmp.Or(r.target, r.source); t.works() {
		w.tenant = t
		if _, exists := t.Content[r.flags["database"]]; exists {
			w.database = r.flags["database"]
		}
	}
	return w
}

func (w *writer) statement(i int) model.Statement {
	return model.Create(w.firstKey()+i, 1, model.Text(w.Number, 8))
}

// beforeRequest is the command's site.Command.Before.
func (w *writer) beforeRequest(route string) {
	w.mu.Lock()
	w.requests++
	begins := w.tenant != nil && !w.begun && (w.from == strconv.Itoa(w.requests) || strings.HasSuffix(route, "/"+w.from))
	w.begun = w.begun || begins
	w.mu.Unlock()
	if !begins {
		return
	}
	w.write()
	w.running.Go(func() {
		for len(w.responses) < maxWritesBeside {
			select {
			case <-w.stopped:
				return
			case <-time.After(time.Duration(len(w.responses)) * w.latency):
				w.write()
			}
		}
	})
}

// write changes nothing of the world, which belongs to the step's goroutine.
func (w *writer) write() {
	i, hosts := len(w.responses), w.hosts()
	r := statement(w.database, w.statement(i))
	w.responses = append(w.responses, w.site.Call(hosts[(w.Number+i)%len(hosts)].Address(), w.tenant.Keys[0].Text, r.route, r.body))
}

// stop ends the writes and judges their responses. The command must have ended.
func (w *writer) stop() {
	close(w.stopped)
	w.running.Wait()
	for i, response := range w.responses {
		w.logf("write %d of %s beside the command → %s", i, w.tenant, response)
		w.tenant.meter.Count(oneWrite, response.OK())
		if response.OK() {
			w.acknowledged = append(w.acknowledged, w.statement(i))
		} else if !(outcome{Response: response}).is(types.CodeStorageQuotaExceeded, types.CodeRateLimitExceeded) {
			w.fail("progress", "a write of %s beside a restore fails: %s", w.tenant, response)
		}
	}
}

// applied returns some content after a range of the acknowledged writes.
func (w *writer) applied(content model.Content, from, to int) model.Content {
	for _, st := range w.acknowledged[from:to] {
		content = content.With(w.database, st.Apply)
	}
	return content
}

// checkWrites finds each acknowledged write in the live data or in what an undo brings back, and then compares both with the model.
func (r *tenantRestore) checkWrites(writes *writer) {
	t, all := writes.tenant, len(writes.acknowledged)
	if t == nil {
		return
	}
	live, undone, swapped := r.readBothStates(t)
	for _, line := range writes.applied(model.Content{}, 0, all).Lines() {
		if strings.Contains(line, ": item ") && !slices.Contains(live, line) && !slices.Contains(undone, line) {
			r.fail("undo", "%q of %s was acknowledged, and is beyond undo after %s", line, t, r.result)
		}
	}
	before := t.Content
	switch succeeded := r.result.Exit == 0 && t == r.target; {
	case succeeded && r.flags.has("replace"):
		r.checkSwap(writes, live, undone)
	case succeeded:
		t.Content = writes.applied(r.restored(before).Replacing(before), 0, all)
	case swapped:
		r.fail("undo", "data of %s was replaced by a command that ends with %s", t, r.result)
	default:
		t.Content = writes.applied(before, 0, all)
	}
	compare(r.world, "backup", t, r.hosts()...)
}

// readBothStates reads a tenant's data. If the command has replaced any, it also reads what an undo brings back, and undoes that undo.
// It discards what a refused command has prepared.
func (r *tenantRestore) readBothStates(t *tenant) (live, undone []string, swapped bool) {
	read := func() []string {
		lines, o := readLines(r.world, t, r.next(r.hosts()))
		if !o.OK() {
			r.fail("data", "%s cannot read: %s", t, o)
		}
		return lines
	}
	live = read()
	for _, listed := range r.restoresOf(t) {
		switch id := strconv.Itoa(int(listed.ID)); {
		case listed.State == "prepared":
			r.must("tenant", "restores", "discard", t.argument(), id, "--yes")
		case !slices.ContainsFunc(r.earlier, func(other types.Restore) bool { return other.ID == listed.ID }):
			r.must("tenant", "restores", "undo", t.argument(), id, "--ignore-limits")
			undone, swapped = append(undone, read()...), true
			r.must("tenant", "restores", "undo", t.argument(), "--ignore-limits")
			t.restores, t.undo, t.importing = t.restores+1, nil, nil
		}
	}
	return live, undone, swapped
}

func (w *world) restoresOf(t *tenant) []types.Restore {
	return decode[types.RestoreList](w, w.must("tenant", "restores", "ls", t.argument())).Restores
}

// checkSwap looks for the place of the swap among the writes: those before it are in the replaced data, the others in the live data.
func (r *tenantRestore) checkSwap(writes *writer, live, undone []string) {
	t, all, database := r.target, len(writes.acknowledged), r.flags["database"]
	for at := range all + 1 {
		replaced := writes.applied(t.Content, 0, at)
		next, back := writes.applied(r.restored(replaced).Replacing(replaced), at, all), replaced
		if d, existed := replaced[database]; existed {
			back = maps.Clone(next)
			back[database] = d
		} else if database != "" {
			back = next.Without(database)
		}
		if back = back.Replacing(next); slices.Equal(next.Lines(), live) && slices.Equal(back.Lines(), undone) {
			if t.Content = next.Replacing(back); database == "" {
				t.undo, t.undoSince = back, time.Now()
			}
			return
		}
	}
	r.fail("undo", "no order of the swap and %d writes gives the data of %s: live %s; after an undo %s",
		all, t, r.restored(t.Content).Difference(live), t.Content.Difference(undone))
}

// checkIssuedKeys checks that the keys which the command has printed are new and reach the restored tenant, until they are revoked.
func (r *tenantRestore) checkIssuedKeys() {
	t := r.temporary
	if r.result.Exit != 0 || r.target != nil {
		return
	}
	time.Sleep(spreadTime)
	for _, key := range decode[types.KeyList](r.world, r.result.Out).Keys {
		if key.Key == "" {
			r.fail("credential", "%s has got the key %s of %s", t, key.KeyID, r.source)
		}
		checkKeyOwner(r.world, t, model.Key{Name: key.KeyID, Text: key.Key})
		r.must("key", "revoke", key.KeyID)
	}
}

// checkKeyOwners checks that every key reaches no tenant but its own, at any node. There must be no faults.
func checkKeyOwners(w *world) {
	for _, t := range w.tenants {
		for _, key := range t.Keys {
			checkKeyOwner(w, t, key)
		}
	}
}

// checkKeyOwner leaves it to checkKeys whether the key works at all.
func checkKeyOwner(w *world, t *tenant, key model.Key) {
	for _, h := range w.hosts() {
		if o := w.send(t, request{route: "GET /cluster/stats/self", key: key.Text, at: h, repeatable: true}); o.OK() {
			if decode[object](w, o.Body)["tenant_id"] != t.ID {
				w.fail("credential", "key %s of %s (%s) reaches another tenant at %s: %.100s", key, t, t.ID, h, o)
			}
		}
	}
}

// checkKeyListings checks that the cells list no key for two tenants. That includes the keys whose secrets the model lacks.
func checkKeyListings(w *world) {
	owners := map[string]string{}
	for _, c := range w.cells {
		r := w.call(w.next(c.hosts), w.operator, "GET /admin/keys", nil)
		if !r.OK() {
			w.fail("credential", "%s lists no keys: %s", c, r)
		}
		for _, key := range filter(decode[types.KeyList](w, r.Body).Keys, func(k types.Key) bool { return k.TenantID != nil }) {
			if other, seen := owners[key.KeyID]; seen && other != *key.TenantID {
				w.fail("credential", "key %s belongs to %s, and to %s in %s", key.KeyID, other, *key.TenantID, c)
			}
			owners[key.KeyID] = *key.TenantID
		}
	}
}
