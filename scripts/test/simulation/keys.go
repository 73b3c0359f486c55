package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
	"github.com/hivellm/nexus/tenancy"
)

const (
	maxKeys = 5
	// maxStaleness is auth.max_staleness.
	maxStaleness = 10 * time.Second
)

// issuedKey reads the output of a command that creates a key.
func issuedKey(w *world, name string, output []byte) model.Key {
	made := decode[types.Key](w, output)
	return model.Key{Name: name, ID: made.KeyID, Text: made.Key, HubID: made.HubKeyID}
}

// lasting returns the keys that have no end within the next minutes.
func lasting(keys model.Keys) []model.Key {
	return filter(keys, func(k model.Key) bool { return k.Works(time.Now().Add(10 * time.Minute)) })
}

func fewKeys(t *tenant) bool { return len(t.Keys) < maxKeys }

func createKey(s step) {
	t, name := s.working(fewKeys), s.name("k")
	if t.user != "" && s.hub.published {
		t.Keys = t.Keys.With(generatedKey(s.world, t, name, s.flag("read_only")))
		time.Sleep(spreadTime)
		return
	}
	if t.user != "" {
		t.Keys = t.Keys.With(s.hub.createKey(s.hub.login(t), name))
		time.Sleep(hubPoll + spreadTime)
		return
	}
	arguments, readOnly := []string{"key", "create", "--name", name, "--tenant", t.argument()}, s.flag("read_only")
	if readOnly {
		arguments = append(arguments, "--allow", "cypher.read")
	}
	var expires time.Time
	if s.flag("expires") {
		expires = time.Now().Add(time.Hour).Truncate(time.Second)
		arguments = append(arguments, "--expires", expires.Format(time.RFC3339))
	}
	key := issuedKey(s.world, name, s.must(arguments...))
	key.ReadOnly, key.Earliest, key.Latest = readOnly, expires, expires
	t.Keys = t.Keys.With(key)
	time.Sleep(spreadTime)
}

// useTemporaryKey creates and revokes a key as "nexus tenant each" does. It stays among the tenant's keys, to be tried later.
func useTemporaryKey(s step) {
	t := s.working(func(t *tenant) bool { return fewKeys(t) && t.user == "" })
	s.repair()
	expires := time.Now().Add(15 * time.Minute).Truncate(time.Second)
	key := issuedKey(s.world, s.name("k"), s.must("key", "create", "--name", tenancy.TemporaryKeyName, "--tenant", t.argument(), "--expires", expires.Format(time.RFC3339)))
	key.Earliest, key.Latest = expires, expires
	key.Temporary = true
	if t.Keys = t.Keys.With(key); !s.flag("killed") {
		began := time.Now()
		s.must("key", "revoke", key.ID)
		t.Keys = t.Keys.Ending(key.Name, began, time.Now().Add(spreadTime))
		if strings.Contains(string(s.must("key", "ls")), key.ID) {
			s.fail("credential", "the revoked key %s of %s is listed", key, t)
		}
	}
	time.Sleep(spreadTime)
}

func deriveKey(s step) {
	t := s.working(fewKeys)
	parent := choose(s, "parent", filter(lasting(t.Keys), func(k model.Key) bool {
		return k.Parent == "" && !k.ReadOnly
	})...)
	s.repair()
	lifetime, began := choose(s, "lifetime", 10*time.Second, 2*time.Hour), time.Now()
	time.Sleep(time.Second) // the command does not wait for the rate
	key := issuedKey(s.world, s.name("k"), s.at().as(parent.Text).must("key", "derive", "--name", s.name("k"), "--lifetime", lifetime.String()))
	key.Parent, key.Earliest, key.Latest = parent.Name, parent.Earliest, parent.Latest
	t.meter.Count(oneWrite, true)
	latest := time.Now().Add(lifetime)
	if s.allow(settledInSteps, s.wrongClock) {
		latest = latest.Add(10 * time.Second)
	}
	t.Keys = t.Keys.With(key).Ending(key.Name, began.Add(lifetime), latest)
	time.Sleep(spreadTime)
}

// endKey revokes or rotates a tenant's key, in the way of its issuer.
func endKey(s step) {
	t := s.working(func(t *tenant) bool { return len(lasting(t.Keys)) > 1 })
	key, began, delay := choose(s, "key", lasting(t.Keys)[1:]...), time.Now(), spreadTime
	switch {
	case key.FromHub:
		s.repair()
		s.hub.call(s.hub.login(t).Token, "DELETE /v1/access-keys/"+key.ID, nil)
		time.Sleep(2 * hubPoll)
	case key.HubID != "" && s.flag("at_hub"):
		s.repair()
		if r := s.site.Call(hubAddress, "", "DELETE /api/internal/access-keys/"+key.HubID, nil, hivehub.HeaderServiceKey, serviceKey); !r.OK() {
			s.fail("host", "the hub answers a revocation with %s", r)
		}
		t.Keys = slices.Clone(t.Keys)
		t.Keys[slices.Index(t.Keys, key)].EndedAtHub = true
		delay = hubPoll + time.Second // one poll, and the time for its call and its log entry
	case key.Parent != "":
		time.Sleep(time.Second)
		parent := t.Keys[slices.IndexFunc(t.Keys, func(k model.Key) bool { return k.Name == key.Parent })]
		s.at().as(parent.Text).doneIf(apierror.ExitNotFound).must("key", "revoke", "--derived", key.ID)
	case s.flag("rotate"):
		t.Keys = rotate(s, s.at(), t.Keys, key)
		return
	case key.Temporary: // the first attempt may have deleted it
		s.at().doneIf(apierror.ExitNotFound).must("key", "revoke", key.ID)
	default:
		s.must("key", "revoke", key.ID)
	}
	if s.disturbed() {
		delay += maxStaleness
	}
	t.Keys = t.Keys.Ending(key.Name, began, time.Now().Add(delay))
	time.Sleep(spreadTime)
}

func rotate(s step, operator terminal, keys model.Keys, old model.Key) model.Keys {
	s.repair()
	grace, began := choose(s, "grace", 0, 20*time.Second), time.Now()
	next := issuedKey(s.world, s.name("k"), operator.must("key", "rotate", old.ID, "--grace-seconds", fmt.Sprint(grace.Seconds())))
	next.ReadOnly, next.Earliest, next.Latest = old.ReadOnly, old.Earliest, old.Latest
	next.Temporary = old.Temporary
	time.Sleep(spreadTime)
	return keys.With(next).Ending(old.Name, began.Add(grace), time.Now().Add(grace))
}

func createOperatorKey(s step) {
	s.need(len(s.operatorKeys) < maxKeys)
	s.operatorKeys = s.operatorKeys.With(issuedKey(s.world, s.name("k"), s.at(s.cells[0].hosts...).must("key", "create", "--operator", "--name", s.name("k"))))
	time.Sleep(spreadTime)
}

func endOperatorKey(s step) {
	key, c, began := choose(s, "key", lasting(s.operatorKeys)...), choose(s, "cell", s.cells...), time.Now()
	if s.flag("rotate") {
		s.operatorKeys = rotate(s, s.at(c.hosts...), s.operatorKeys, key)
	} else {
		s.at(c.hosts...).must("key", "revoke", key.ID)
		time.Sleep(spreadTime)
		s.operatorKeys = s.operatorKeys.Ending(key.Name, began, time.Now())
	}
	if !s.disturbed() {
		checkOperatorKeys(s.world)
	}
}

// probeEndedKey tries a key that has ended at every node, also under faults.
func probeEndedKey(s step) {
	ended := func(k model.Key) bool { return k.Ended(time.Now()) }
	t := s.working(func(t *tenant) bool { return slices.ContainsFunc(t.Keys, ended) })
	key, r := choose(s, "key", filter(t.Keys, ended)...), query(model.DefaultDatabase, "RETURN 1")
	for _, h := range filter(s.hosts(), (*site.Host).Responds) {
		if s.call(h, key.Text, r.route, r.body).OK() {
			s.fail("credential", "key %s of %s has ended, and works at %s", key, t, h)
		}
	}
}

func checkOperatorKeys(w *world) {
	for _, h := range w.hosts() {
		for _, key := range w.operatorKeys {
			judgeKey(w, fmt.Sprintf("operator key %s at %s", key, h), key, []types.Code{""}, func() outcome {
				return outcome{Response: w.call(h, key.Text, "GET /admin/tenants", nil)}
			})
		}
	}
}

// checkKeys tries every credential at every node. There must be no faults.
func checkKeys(w *world) {
	checkOperatorKeys(w)
	checkCellKeys(w)
	for _, h := range w.hosts() {
		for _, t := range w.tenants {
			for _, key := range t.Keys {
				r, want := query(model.DefaultDatabase, "RETURN 1"), refusals(w, t)
				if key.ReadOnly && t.Status == model.Active {
					r, want = statement(model.DefaultDatabase, model.Update(1)), []types.Code{types.CodeFunctionNotAllowed}
				}
				r.key, r.at = key.Text, h
				judgeKey(w, fmt.Sprintf("key %s of %s at %s", key, t, h), key, want, func() outcome { return sendWithKey(w, t, r, key) })
			}
		}
	}
}

// sendWithKey sends a request whose key may end while the request waits for the tenant's rate. It has been admitted by then.
func sendWithKey(w *world, t *tenant, r request, key model.Key) outcome {
	began := time.Now()
	o := w.send(t, r)
	if o.is(types.CodeInvalidToken) && !key.Ended(began) && !key.Works(time.Now()) {
		t.meter.Count(r.cost, false)
	}
	return o
}

// judgeKey checks the outcome of a request. valid has the codes that it may get while the key works.
func judgeKey(w *world, what string, key model.Key, valid []types.Code, send func() outcome) {
	if key.Ended(time.Now()) {
		valid = nil
	}
	o := send()
	if !key.Works(time.Now()) || w.endsEarly(key, o) {
		valid = append(valid, types.CodeInvalidToken)
	}
	if !o.is(valid...) {
		w.fail("credential", "%s gets %.200s, want one of %q", what, o, valid)
	}
}
