package health

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

// The number of tenants that each ranking contributes to the metrics.
const (
	DefaultBusiest = 10
	MaxBusiest     = 100
)

// topGauges are the series of one tenant. They are rates instead of counters, because a tenant's series exist only while it is
// among the busiest.
var topGauges = []struct {
	description *prometheus.Desc
	value       func(*figures) float64
}{
	{describe("nexus_tenant_requests_per_second", "Requests that this node answered in the last minute, including refused ones."),
		func(f *figures) float64 { return float64(f.recent.Requests) / f.window.Seconds() }},
	{describe("nexus_tenant_refused_per_second", "Requests that this node refused in the last minute."),
		func(f *figures) float64 { return float64(f.recent.Refused) / f.window.Seconds() }},
	{describe("nexus_tenant_processors", "Processors of this node that the tenant's queries kept busy in the last minute."),
		func(f *figures) float64 { return float64(f.recent.ProcessorUs) / 1e6 / f.window.Seconds() }},
	{describe("nexus_tenant_storage_bytes", "Size of the tenant's databases, as its quota counts it."),
		func(f *figures) float64 { return float64(f.usage.Bytes) }},
}

func describe(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, []string{"tenant"}, nil)
}

// busiestOrders is how many of the first orders select tenants for the metrics: processor, requests and refused.
const busiestOrders = 3

// Busiest returns a collector for the tenants that are among this node's first count by processor time, requests or refusals.
func (v *Top) Busiest(count int) prometheus.Collector {
	return prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		for tenant, f := range v.busiest(count, time.Now()) {
			for _, g := range topGauges {
				out <- prometheus.MustNewConstMetric(g.description, prometheus.GaugeValue, g.value(&f), tenant.String())
			}
		}
	})
}

func (v *Top) busiest(count int, now time.Time) map[tenancy.ID]figures {
	registry := v.machine.Registry()
	entries := v.recent.Window(now)
	active := func(yield func(*figures) bool) {
		f := figures{window: running.RecentWindow(now)}
		for _, e := range entries {
			account, found := registry.Account(tenancy.IDFromNumber(e.Tenant))
			f.account = account
			f.recent = e.Counts
			if found && account.Status != tenancy.StatusDeleted && !yield(&f) {
				return
			}
		}
	}
	chosen := map[tenancy.ID]figures{}
	for _, o := range orders[:busiestOrders] {
		page, _ := o.page(active, beforeAll, count)
		for _, r := range page {
			if r.value > 0 {
				r.usage = registry.Usage(r.account.ID)
				chosen[r.account.ID] = r.figures
			}
		}
	}
	return chosen
}
