package bench

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// The code in tenants*.go is the workload of many small tenants, for `nexus bench --tenants` and scripts/bench.
//
// Overview:
//
//	Population        creates tenants with keys, through /admin (tenantsadmin.go) or a development hub (tenantshub.go), and removes them
//	Group             tenants of one plan that get requests: stores their data, and warms them up on every node
//	Driver            connections that send one workload, each request with the key of the tenant that an Access chooses
//	tenantsquota.go   the client's own account of a tenant's limits, which tells expected refusals from unexpected ones
//	RunTenants        measures a group beside one tenant without limits, in alternating rounds
//
// Invariants: it changes and deletes only tenants that it has created; a refusal is counted and never ends a
// measurement, while a broken connection does; a request that succeeds allocates nothing, since the client may share its
// processors with the nodes.
//
// It relies only on what docs/HTTP.md and docs/HIVEHUB_INTEGRATION.md describe.

const (
	// callers is how many calls create, change or delete tenants at once.
	callers = 64
	// callTimeout bounds the calls for one tenant or batch, which an interrupt does not end.
	callTimeout = time.Minute
)

// account is a new tenant with its key.
type account struct {
	tenantID   string // "" for the user of a hub
	keyID, key string
}

// provider creates and removes tenants. It remembers all that it has or may have created.
type provider interface {
	// create returns an account for each name.
	create(ctx context.Context, names []string, plan string) ([]account, error)
	// remove removes them all. Their names begin with prefix.
	remove(ctx context.Context, prefix string) error
}

// Population is the tenants that one run has created. It is not safe for concurrent use.
type Population struct {
	operator *client.Client
	provider provider
	prefix   string
	named    int // how many names were given out
}

// newPopulation returns a population without tenants. operator has an operator's key. hub has the service key of the
// cluster's development hub; if it is nil, tenants are created through /admin.
func newPopulation(operator, hub *client.Client) *Population {
	const randomLetters = 10
	p := &Population{operator: operator, provider: &adminProvider{operator: operator}}
	p.prefix = "bench-" + strings.ToLower(rand.Text()[:randomLetters]) + "-"
	if hub != nil {
		p.provider = &hubProvider{hub: hub}
	}
	return p
}

// Prefix returns how the names of the tenants begin, or at a hub the email addresses of the users.
func (p *Population) Prefix() string { return p.prefix }

// GroupSpec describes the tenants that Add creates.
type GroupSpec struct {
	Plan string
	// Tenants are created; Active of them, at least one and evenly spread, form the group. The others stay empty and idle.
	Tenants, Active int
	// Local makes the group's reads local ones.
	Local bool
}

// Add creates tenants with a key each, and returns when every node knows them. After an error some may exist.
func (p *Population) Add(ctx context.Context, spec GroupSpec) (*Group, error) {
	endpoints, err := p.operator.Endpoints()
	if err != nil {
		return nil, err
	}
	for i := range endpoints {
		endpoints[i].Local = spec.Local
	}
	names := make([]string, spec.Tenants)
	for i := range names {
		names[i] = fmt.Sprint(p.prefix, p.named+i)
	}
	p.named += len(names)
	accounts, err := p.provider.create(ctx, names, spec.Plan)
	if err != nil {
		return nil, fmt.Errorf("create tenants: %w", err)
	}
	g := &Group{plan: spec.Plan, tenants: make([]tenant, spec.Active), endpoints: endpoints}
	for i := range g.tenants {
		g.tenants[i].account = accounts[i*spec.Tenants/spec.Active]
		if len(g.tenants[i].key) != len(accounts[0].key) {
			return nil, errors.New("create tenants: their keys differ in length")
		}
	}
	if err := p.awaitKeys(ctx, accounts); err != nil {
		return nil, err
	}
	return g, p.readLimits(ctx, g)
}

// awaitKeys waits until every node knows the keys. It asks as the operator, since a node slows down a client that sends
// unknown keys. Keys arrive in the order of their creation, so the last of each batch is enough.
func (p *Population) awaitKeys(ctx context.Context, accounts []account) error {
	unknown := func(err error) bool { return hasCode(err, apierror.NotFound) }
	for _, node := range p.operator.Each() {
		for from := 0; from < len(accounts); from += hubBatch {
			last := accounts[min(from+hubBatch, len(accounts))-1]
			err := retry(ctx, unknown, func() error {
				_, err := node.Do(ctx, http.MethodGet, "/admin/keys/"+last.keyID, nil)
				return err
			})
			if unknown(err) {
				return fmt.Errorf("the cluster does not know a new key after %s; check that it uses this hub: %w", patience, err)
			} else if err != nil {
				return fmt.Errorf("wait for the new keys: %w", err)
			}
		}
	}
	return nil
}

// readLimits asks the cluster for the limits of a group, since its plans may differ from this program's.
func (p *Population) readLimits(ctx context.Context, g *Group) error {
	var key types.Key
	var first types.Tenant
	err := p.operator.Into(ctx, http.MethodGet, "/admin/keys/"+g.tenants[0].keyID, nil, &key)
	if err == nil && key.TenantID == nil {
		err = errors.New("the key belongs to no tenant")
	}
	if err == nil {
		err = p.operator.Into(ctx, http.MethodGet, "/admin/tenants/"+*key.TenantID, nil, &first)
	}
	if err == nil {
		g.limits, err = client.TenancyLimits(first.Limits)
	}
	if err != nil {
		return fmt.Errorf("read the limits of the plan %s: %w", g.plan, err)
	}
	return nil
}

// Remove removes all tenants that Add has created, also if the context has ended.
func (p *Population) Remove(ctx context.Context) error {
	if err := p.provider.remove(context.WithoutCancel(ctx), p.prefix); err != nil {
		return fmt.Errorf("tenants named %s… may be left behind, delete them: %w", p.prefix, err)
	}
	return nil
}

// forEach calls call for each index below count, concurrently. After an error or the end of the context no further call
// begins, but those that have begun complete, so that their outcome is known.
func forEach(ctx context.Context, count int, call func(ctx context.Context, index int) error) error {
	group, running := errgroup.WithContext(ctx)
	var next atomic.Int64
	for range min(callers, count) {
		group.Go(func() error {
			for running.Err() == nil {
				index := int(next.Add(1) - 1)
				if index >= count {
					break
				}
				if err := complete(ctx, func(ctx context.Context) error { return call(ctx, index) }); err != nil {
					return err
				}
			}
			return nil
		})
	}
	err := group.Wait()
	return cmp.Or(context.Cause(ctx), err)
}

// complete runs call with a context that only callTimeout ends.
func complete(ctx context.Context, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
	defer cancel()
	return call(ctx)
}

// outcomeUnknown reports whether a call that has failed may have taken effect.
func outcomeUnknown(err error) bool {
	var interrupted *client.Interrupted
	return errors.As(err, &interrupted) || errors.Is(err, context.DeadlineExceeded) || hasCode(err, apierror.UnknownOutcome)
}
