package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/config"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// rig is the cluster of one group of the suite breadth, and its clients. It keeps the first error, after which its
// methods do nothing, so that a task is a plain sequence of steps. It is not safe for concurrent use.
type rig struct {
	*nexus
	ctx    context.Context
	err    error
	settle func(server) usage
	// drivers has a driver for each role. On one node, both are the leader's.
	drivers map[role]neo4j.Driver
	memo    map[[2]any]any
	// commands is the processor time of all commands so far.
	commands time.Duration
	serial   int
}

func startRig(ctx context.Context, o options, nodes int, settle func(server) usage) (*rig, error) {
	setUp := cluster.Options{Nodes: nodes, Env: []string{"NEXUS_MEMORY_BUDGET=2GiB"}}
	if nodes > 1 {
		setUp.Env = append(setUp.Env, "NEXUS_RAFT_TIMEOUT_FACTOR=4") // so that the leader stays the same
	}
	n, err := startNexus(ctx, o, setUp)
	if err != nil {
		return nil, err
	}
	r := &rig{nexus: n, ctx: ctx, settle: settle, drivers: map[role]neo4j.Driver{}, memo: map[[2]any]any{}}
	electing, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	leads, err := n.cluster.Leader(electing)
	if err != nil {
		return nil, errors.Join(err, r.Close())
	}
	for i, at := range []role{leader, follower} {
		node := n.cluster.Nodes[(slices.Index(n.cluster.Nodes, leads)+i)%nodes]
		driver, err := neo4j.NewDriver("bolt://"+node.Bolt(), neo4j.NoAuth(), func(c *config.Config) { c.TelemetryDisabled = true })
		if err != nil {
			return nil, errors.Join(err, r.Close())
		}
		r.drivers[at] = driver
	}
	return r, nil
}

func (r *rig) Close() (err error) {
	for _, driver := range r.drivers {
		err = errors.Join(err, driver.Close(context.Background()))
	}
	return errors.Join(err, r.nexus.Close())
}

// try runs a step unless an earlier one has failed.
func (r *rig) try(step func() error) {
	if r.err == nil {
		r.err = step()
	}
}

// memoized calls create once for each key and size of a rig, or again if it has failed.
func memoized[T any](r *rig, key any, size int, create func() T) T {
	if known, ok := r.memo[[2]any{key, size}]; ok {
		return known.(T)
	}
	created := create()
	if r.err == nil {
		r.memo[[2]any{key, size}] = created
	}
	return created
}

// spent returns the processor time of work: that of the nodes, with what they put off, and that of its commands.
func (r *rig) spent(work func()) time.Duration {
	if r.err != nil {
		return 0
	}
	before := r.settle(r)
	r.commands = 0
	work()
	return r.settle(r).since(before) + r.commands
}

// mean returns the processor time of one of several calls.
func (r *rig) mean(calls int, call func(i int)) time.Duration {
	return r.spent(func() {
		for i := range calls {
			call(i)
		}
	}) / time.Duration(calls)
}

// unique returns a name that the rig has not given before.
func (r *rig) unique(prefix string) string {
	r.serial++
	return prefix + strconv.Itoa(r.serial)
}

// newTenant returns a tenant that has run some statements. After an error, the tenant has no valid key.
func (r *rig) newTenant(size int, statements ...string) *cluster.Tenant {
	t := &cluster.Tenant{Client: r.cluster.Client("")}
	r.try(func() error {
		created, err := r.cluster.Tenant(r.ctx, r.unique("tenant"), nil)
		t = cmp.Or(created, t)
		return err
	})
	r.run(t, size, statements...)
	return t
}

func (r *rig) admin(method, path string, in, out any) {
	r.try(func() error {
		return r.cluster.Client(r.operatorKey).Call(r.ctx, method, r.cluster.Nodes[0], "/admin/"+path, in, out)
	})
}

// driverPage is how many rows drivers fetch at a time by default.
const driverPage = 1000

func (r *rig) session(t *cluster.Tenant, at role, page int) neo4j.Session {
	auth := neo4j.BearerAuth(t.Key())
	return r.drivers[at].NewSession(r.ctx, neo4j.SessionConfig{Auth: &auth, FetchSize: page})
}

// sized replaces $n by the size, so that a statement has no parameters, which not every interface takes alike.
func sized(text string, size int) string { return strings.ReplaceAll(text, "$n", strconv.Itoa(size)) }

// run sends statements over Bolt. Empty ones are left out.
func (r *rig) run(t *cluster.Tenant, size int, statements ...string) {
	for _, text := range statements {
		if text != "" {
			r.fetch(t, sized(text, size), driverPage)
		}
	}
}

// fetch reads a whole result over Bolt. It reports whether the statement has changed or found anything: a first row
// that begins with null or 0 is that of an aggregate over nothing.
func (r *rig) fetch(t *cluster.Tenant, text string, page int) (hasEffect bool) {
	r.try(func() error {
		session := r.session(t, leader, page)
		defer session.Close(r.ctx)
		result, err := session.Run(r.ctx, text, nil)
		if err != nil {
			return fmt.Errorf("%.80s: %w", text, err)
		}
		for result.Next(r.ctx) {
			first := result.Record().Values[0]
			hasEffect = hasEffect || first != nil && first != int64(0)
		}
		summary, err := result.Consume(r.ctx)
		if err != nil {
			return fmt.Errorf("%.80s: %w", text, err)
		}
		hasEffect = hasEffect || summary.Counters().ContainsUpdates() || summary.Counters().ContainsSystemUpdates()
		return nil
	})
	return hasEffect
}

// expect fails the task unless a statement changes or finds something.
func (r *rig) expect(t *cluster.Tenant, text string, page int) {
	if !r.fetch(t, text, page) {
		r.try(func() error { return fmt.Errorf("%.80s: nothing was changed or found", text) })
	}
}

// post sends JSON over HTTP, and returns the body of a successful response.
func (r *rig) post(t *cluster.Tenant, path, accept string, body any) (answer []byte) {
	r.try(func() error {
		text, encodeErr := json.Marshal(body)
		request, err := http.NewRequestWithContext(r.ctx, http.MethodPost, r.cluster.Nodes[0].URL()+path, bytes.NewReader(text))
		if err := cmp.Or(encodeErr, err); err != nil {
			return err
		}
		request.Header = http.Header{"Authorization": {"Bearer " + t.Key()}, "Content-Type": {plainJSON}, "Accept": {accept}}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if answer, err = io.ReadAll(response.Body); err == nil && response.StatusCode >= http.StatusMultipleChoices {
			return fmt.Errorf("%s: %s: %.300s", path, response.Status, answer)
		}
		return err
	})
	return answer
}

const plainJSON = "application/json"

// object is an object of JSON.
type object = map[string]any

// tool calls a tool of the MCP server.
func (r *rig) tool(t *cluster.Tenant, name string, arguments object) {
	answer := r.post(t, "/mcp", plainJSON, object{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": object{"name": name, "arguments": arguments}})
	r.try(func() error {
		var decoded struct{ Result *struct{ IsError bool } }
		if err := json.Unmarshal(answer, &decoded); err != nil || decoded.Result == nil || decoded.Result.IsError {
			return errors.Join(fmt.Errorf("%s answered %.300s", name, answer), err)
		}
		return nil
	})
}

// cli runs the binary as a client.
func (r *rig) cli(key string, arguments ...string) {
	r.try(func() error { return r.commandAs(key, &r.commands, arguments...) })
}
