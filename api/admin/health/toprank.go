package health

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// The code in top*.go ranks tenants for operators, by recent load, size, monthly usage or share of their limits.
//
//	top.go         GET /admin/top: collects the recent counters of all nodes and joins them with the registry and the ledger
//	toprank.go     the orders, and the selection of a page
//	topcursor.go   the position after a page
//	metrics.go     GET /metrics/tenants: this node's busiest tenants
//
// To add an order: a row in toprank.go and a line in docs/reference/top.md.
//
// Invariants: a ranking loads no tenant and reads no disk. A cursor holds all state of a listing, so any node serves any page.
//
// It changes nothing, and knows no frontend.

// figures are what is known of one tenant.
type figures struct {
	account *tenancy.Account
	usage   tenancy.Usage
	recent  running.RecentCounts
	window  time.Duration
	// month counts against the monthly limits.
	month          ledger.Units
	monthComputeMs uint64
}

// noLimit is the share of a limit that does not exist. It sorts after all others.
const noLimit = -1

// share returns the used part of a limit. A limit of 0 is always used up.
func share(used float64, limit tenancy.Limit) float64 {
	switch number, limited := limit.Number(); {
	case !limited:
		return noLimit
	case number == 0:
		return max(1, used)
	default:
		return used / float64(number)
	}
}

func (f *figures) storageShare() float64 {
	return share(float64(f.usage.Bytes), f.account.Limits.MaxStorageBytes)
}

func (f *figures) nodeShare() float64 {
	return share(float64(f.usage.Nodes), f.account.Limits.MaxNodes)
}

func (f *figures) relationshipShare() float64 {
	return share(float64(f.usage.Relationships), f.account.Limits.MaxRelationships)
}

func (f *figures) databaseShare() float64 {
	return share(float64(f.usage.Databases), f.account.Limits.MaxDatabases)
}

func (f *figures) rateShare() float64 {
	return share(float64(f.recent.Requests-f.recent.Refused)/f.window.Seconds(), f.account.Limits.RequestsPerSecond)
}

func (f *figures) monthRequestShare() float64 {
	return share(float64(f.month.Requests), f.account.Limits.RequestsPerMonth)
}

func (f *figures) monthWriteShare() float64 {
	return share(float64(f.month.Writes), f.account.Limits.WritesPerMonth)
}

// highestShare leaves out the number of databases, which is at its limit for every tenant of the plan free.
func (f *figures) highestShare() float64 {
	return max(f.storageShare(), f.nodeShare(), f.relationshipShare(), f.rateShare(), f.monthRequestShare(), f.monthWriteShare())
}

func (f *figures) row() types.TopTenant {
	rounded := func(share float64) *float64 {
		if share == noLimit {
			return nil
		}
		return new(math.Floor(share*1e6) / 1e6) // a limit that is not reached never shows as 1
	}
	return types.TopTenant{
		ID: f.account.ID.String(), Name: f.account.Name, Plan: f.account.Plan, Status: string(f.account.Status),
		Requests: f.recent.Requests, Refused: f.recent.Refused, ProcessorMs: float64(f.recent.ProcessorUs) / 1000,
		StorageBytes: f.usage.Bytes, Nodes: f.usage.Nodes, Relationships: f.usage.Relationships, Databases: f.usage.Databases,
		MonthRequests: f.month.Requests, MonthWrites: f.month.Writes, MonthComputeMs: f.monthComputeMs,
		Shares: types.Shares{
			Storage: rounded(f.storageShare()), Nodes: rounded(f.nodeShare()), Relationships: rounded(f.relationshipShare()),
			Databases: rounded(f.databaseShare()), Rate: rounded(f.rateShare()),
			MonthRequests: rounded(f.monthRequestShare()), MonthWrites: rounded(f.monthWriteShare()),
		},
	}
}

// order sorts tenants by a value, the highest first, and equal ones by id.
type order struct {
	name  string
	value func(*figures) float64
	// windowed means that the value depends on the recent counters, so all pages must use the same window.
	windowed bool
}

// orders lists the values of the parameter sort. The first is the default.
var orders = []order{
	{"processor", func(f *figures) float64 { return float64(f.recent.ProcessorUs) }, true},
	{"requests", func(f *figures) float64 { return float64(f.recent.Requests) }, true},
	{"refused", func(f *figures) float64 { return float64(f.recent.Refused) }, true},
	{"storage", func(f *figures) float64 { return float64(f.usage.Bytes) }, false},
	{"nodes", func(f *figures) float64 { return float64(f.usage.Nodes) }, false},
	{"relationships", func(f *figures) float64 { return float64(f.usage.Relationships) }, false},
	{"databases", func(f *figures) float64 { return float64(f.usage.Databases) }, false},
	{"month_requests", func(f *figures) float64 { return float64(f.month.Requests) }, false},
	{"month_writes", func(f *figures) float64 { return float64(f.month.Writes) }, false},
	{"month_compute", func(f *figures) float64 { return float64(f.monthComputeMs) }, false},
	{"share", (*figures).highestShare, true},
	{"share.storage", (*figures).storageShare, false},
	{"share.nodes", (*figures).nodeShare, false},
	{"share.relationships", (*figures).relationshipShare, false},
	{"share.databases", (*figures).databaseShare, false},
	{"share.rate", (*figures).rateShare, true},
	{"share.month_requests", (*figures).monthRequestShare, false},
	{"share.month_writes", (*figures).monthWriteShare, false},
	{"id", func(*figures) float64 { return 0 }, false},
}

func orderNamed(name string) (order, error) {
	name = cmp.Or(name, orders[0].name)
	var names []string
	for _, o := range orders {
		if o.name == name {
			return o, nil
		}
		names = append(names, o.name)
	}
	return order{}, apierror.New(apierror.BadRequest, "Tenants cannot be sorted by %.40q: use %s", name, strings.Join(names, ", "))
}

// position is a tenant's place in an order.
type position struct {
	value  float64
	tenant uint64
}

// beforeAll precedes the position of every tenant.
var beforeAll = position{value: math.Inf(1)}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(other.value, p.value), cmp.Compare(p.tenant, other.tenant))
}

type ranked struct {
	position
	figures
}

// page returns the first tenants after a position, and whether more follow. Its memory is proportional to limit.
func (o order) page(tenants iter.Seq[*figures], after position, limit int) (page []ranked, more bool) {
	trim := func() {
		slices.SortFunc(page, func(a, b ranked) int { return a.compare(b.position) })
		if len(page) > limit {
			page, more = page[:limit], true
		}
	}
	for f := range tenants {
		at := position{o.value(f), f.account.ID.Number()}
		if at.compare(after) <= 0 || more && at.compare(page[limit-1].position) > 0 {
			continue
		}
		page = append(page, ranked{at, *f})
		if len(page) >= 2*limit {
			trim()
		}
	}
	trim()
	return page, more
}
