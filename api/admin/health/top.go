package health

import (
	"cmp"
	"context"
	"iter"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// methodRecent asks a node for its counters in the window that ends at a time in Unix milliseconds.
const methodRecent = "api.recent"

// The number of tenants on a page.
const (
	defaultLimit = 100
	maxLimit     = 10_000
)

// Top ranks the tenants. It is safe for concurrent use.
type Top struct {
	machine *fsm.StateMachine
	node    *raft.Node
	gate    *admission.Gate
	recent  *running.Recent
}

// NewTop returns a Top, and registers its peer method.
func NewTop(machine *fsm.StateMachine, node *raft.Node, gate *admission.Gate, recorder *running.Recent) *Top {
	v := &Top{machine: machine, node: node, gate: gate, recent: recorder}
	node.HandleCall(methodRecent, tenancy.PermissionPeerStatus, v.serveRecent)
	return v
}

func (v *Top) serveRecent(_ context.Context, _ string, request []byte) ([]byte, error) {
	var endMs int64
	if err := peer.Unmarshal(request, &endMs); err != nil {
		return nil, err
	}
	return peer.Marshal(v.recent.Window(time.UnixMilli(endMs)))
}

// Page returns one page of a ranking. Errors are *apierror.Error.
func (v *Top) Page(ctx context.Context, p tenancy.Principal, request types.TopRequest) (types.Top, error) {
	registry, err := v.gate.Registry(ctx, p, tenancy.PermissionTenantRead)
	if err != nil {
		return types.Top{}, err
	}
	limit := cmp.Or(request.Limit, defaultLimit)
	if limit < 1 || limit > maxLimit {
		return types.Top{}, apierror.New(apierror.BadRequest, `"limit" must be an integer from 1 to %d`, maxLimit)
	}
	o, err := orderNamed(request.Sort)
	if err != nil {
		return types.Top{}, err
	}
	at, err := parseCursor(request.After, o, time.Now())
	if err != nil {
		return types.Top{}, err
	}
	counts, missing, err := v.collect(ctx, at.end)
	if err != nil {
		return types.Top{}, v.gate.Explain(err)
	}
	window := running.RecentWindow(at.end)
	matches := matcher(request.Search)
	total := 0
	wanted := func(account *tenancy.Account) bool {
		if !matches(account) {
			return false
		}
		total++
		return true
	}
	page, more := o.page(allFigures(registry, wanted, v.machine.Ledger(), counts, window), at.after, limit)
	top := types.Top{
		Tenants: make([]types.TopTenant, len(page)), Total: total, WindowMs: window.Milliseconds(),
		Missing: append([]string{}, missing...),
	}
	for i := range page {
		top.Tenants[i] = page[i].row()
	}
	if more {
		top.Next = new(cursor{page[len(page)-1].position, at.end}.encode(o))
	}
	return top, nil
}

// InUse returns the numbers of the tenants that any member has served in the last minute. It leaves out members that do not answer.
func (v *Top) InUse(ctx context.Context) map[uint64]bool {
	sums, _, _ := v.collect(ctx, time.Now()) // only the encoding of a number could fail
	used := make(map[uint64]bool, len(sums))
	for tenant := range sums {
		used[tenant] = true
	}
	return used
}

// collect sums the counters of all members by tenant number. missing names the members that did not answer.
func (v *Top) collect(ctx context.Context, end time.Time) (sums map[uint64]running.RecentCounts, missing []string, err error) {
	request, err := peer.Marshal(end.UnixMilli())
	if err != nil {
		return nil, nil, err
	}
	answers, missing := members.Everyone(ctx, v.node, methodRecent, request, func(context.Context) ([]running.RecentEntry, error) {
		return v.recent.Window(end), nil
	})
	sums = map[uint64]running.RecentCounts{}
	for _, entries := range answers {
		for _, e := range entries {
			sums[e.Tenant] = sums[e.Tenant].Plus(e.Counts)
		}
	}
	return sums, missing, nil
}

// matcher returns the test of types.TopRequest.Search.
func matcher(search string) func(*tenancy.Account) bool {
	search = strings.ToLower(search)
	id, err := tenancy.ParseID(search)
	return func(a *tenancy.Account) bool {
		return search == "" || err == nil && a.ID == id || strings.EqualFold(a.Plan, search) || string(a.Status) == search ||
			strings.Contains(strings.ToLower(a.Name), search)
	}
}

// allFigures yields the figures of each wanted tenant. It reuses one value for all of them.
func allFigures(registry *fsm.Registry, wanted func(*tenancy.Account) bool, books *fsm.Ledger, counts map[uint64]running.RecentCounts, window time.Duration) iter.Seq[*figures] {
	return func(yield func(*figures) bool) {
		var f figures
		for account, usage := range registry.AllTenants() {
			if !wanted(account) {
				continue
			}
			f = figures{account: account, usage: usage, recent: counts[account.ID.Number()], window: window}
			if book := books.Book(account.ID); book != nil {
				month, _ := book.Month(book.CurrentPeriod(books.Cluster(), account)) // absent until something is spent in it
				f.month = ledger.Units{Requests: month.Totals.Requests + month.Lost.Requests, Writes: month.Totals.Writes + month.Lost.Writes}
				f.monthComputeMs = month.Totals.ComputeMs
			}
			if !yield(&f) {
				return
			}
		}
	}
}
