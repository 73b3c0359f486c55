package api

import (
	"slices"

	"github.com/hivellm/nexus/hivehub"
)

// Figure is one metric of a node. Names and labels follow Prometheus.
type Figure struct {
	Name, Help string
	// Counter means that the value only grows while the node runs; otherwise the metric is a gauge.
	Counter bool
	// Label and Of are the name and value of a label; "" for none.
	Label, Of string
	Value     float64
}

// Metrics gathers this node's metrics.
type Metrics struct{ *Service }

// Metrics returns the part that gathers this node's metrics.
func (s *Service) Metrics() Metrics { return Metrics{s} }

// Figures returns this node's metrics. They come from its memory: no other node is asked, no disk is read and nothing is
// loaded.
func (s Metrics) Figures() []Figure {
	return slices.Concat(s.groupFigures(), s.queryFigures(), s.lockFigures(), s.memoryFigures(), expiryFigures(s.expirer), s.auditFigures(), s.controlFigures(), s.oauthFigures(), s.cellFigures(), s.frontendFigures())
}

// AddFigures adds metrics of a frontend. It must be called before the node serves requests.
func (s Metrics) AddFigures(figures func() []Figure) { s.frontends = append(s.frontends, figures) }

func (s Metrics) frontendFigures() (all []Figure) {
	for _, figures := range s.frontends {
		all = append(all, figures()...)
	}
	return all
}

func (s Metrics) groupFigures() []Figure {
	leading := s.leader.Term() != 0
	_, known := s.node.Leader()
	age, measured := s.node.Freshness()
	staleness := -1.0
	if measured {
		staleness = age.Seconds()
	}
	return []Figure{
		{Name: "nexus_raft_term", Help: "Term of the last TermStart that this node applied.", Value: float64(s.machine.AppliedTerm())},
		{Name: "nexus_raft_applied_index", Help: "Index of the last log entry that this node applied.", Value: float64(s.machine.Applied())},
		{Name: "nexus_raft_leading", Help: "1 while this node is the leader and accepts writes.", Value: oneIf(leading)},
		{Name: "nexus_raft_leader_known", Help: "1 while this node knows a leader.", Value: oneIf(known)},
		{Name: "nexus_registry_age_seconds", Help: "Upper bound on the staleness of this node's tenants and keys; -1 until it is measured.", Value: staleness},
		{Name: "nexus_draining", Help: "1 while this node accepts no new requests.", Value: oneIf(s.Draining())},
		{Name: "nexus_requests_under_way", Help: "Requests in progress, from clients and from other nodes.", Value: float64(s.Requests())},
		{Name: "nexus_transactions_open", Help: "Open explicit transactions.", Value: float64(s.openTransactions())},
		{Name: "nexus_settings_differing", Help: "Settings that differ between nodes, if this node leads.", Value: float64(s.DifferingSettings())},
		{Name: "nexus_hub_missing", Help: "1 if the cluster has had a hub and this node has none.", Value: oneIf(s.control == nil && !s.machine.Hub().LastPull().IsZero())},
		{Name: "nexus_tenants", Help: "Tenants in this node's registry.", Value: float64(s.machine.Registry().TenantCount())},
		{Name: "nexus_feature_level", Help: "The cluster's feature level; nexus upgrade finalize raises it.", Value: float64(s.machine.FeatureLevel())},
		{Name: "nexus_unreadable_commands_total", Help: "Malformed commands in the replicated log, which every node skipped.", Counter: true, Value: s.unreadable()},
		{Name: "nexus_admin_chain_records_total", Help: "Administrative commands in the replicated chain.", Counter: true, Value: s.adminSeq()},
	}
}

func (s Metrics) adminSeq() float64 {
	seq, _ := s.machine.AdminChain()
	return float64(seq)
}

func (s Metrics) unreadable() float64 {
	count, _ := s.machine.Unreadable()
	return float64(count)
}

func (s Metrics) queryFigures() []Figure {
	f := s.running.Figures()
	return []Figure{
		{Name: "nexus_queries_running", Help: "Queries in progress, including those sent to the leader.", Value: float64(f.Running)},
		{Name: "nexus_queries_queued", Help: "Queries that wait in their tenant's queue.", Value: float64(f.Queued)},
		{Name: "nexus_queries_long_running", Help: "Long queries that hold a time slice.", Value: float64(f.LongRunning)},
		{Name: "nexus_queries_long_waiting", Help: "Long queries that wait for a time slice.", Value: float64(f.LongWaiting)},
		{Name: "nexus_queries_memory_bytes", Help: "Estimated memory that queries hold.", Value: float64(f.MemoryBytes)},
		{Name: "nexus_queries_started_total", Help: "Queries started.", Counter: true, Value: float64(f.Started)},
		{Name: "nexus_queries_ended_total", Help: "Queries ended early, by reason.", Counter: true, Label: "reason", Of: "killed", Value: float64(f.Killed)},
		{Name: "nexus_queries_ended_total", Help: "Queries ended early, by reason.", Counter: true, Label: "reason", Of: "revoked", Value: float64(f.Revoked)},
		{Name: "nexus_queries_ended_total", Help: "Queries ended early, by reason.", Counter: true, Label: "reason", Of: "node_memory", Value: float64(f.OverMemory)},
		{Name: "nexus_queries_ended_total", Help: "Queries ended early, by reason.", Counter: true, Label: "reason", Of: "limit", Value: float64(s.Limited())},
		{Name: "nexus_queries_refused_total", Help: "Queries refused because their tenant's queue was full.", Counter: true, Value: float64(f.Refused)},
		{Name: "nexus_queries_waited_total", Help: "Queries that waited in their tenant's queue.", Counter: true, Value: float64(f.Waited)},
		{Name: "nexus_queries_slow_total", Help: "Queries that took log.slow_query or longer.", Counter: true, Value: float64(s.running.Slow())},
		{Name: "nexus_plan_cache_entries", Help: "Prepared queries in the plan cache.", Value: float64(s.Plans())},
	}
}

func (s Metrics) lockFigures() []Figure {
	locks := s.writeQueues.LockSettings()
	return []Figure{
		{Name: "nexus_lock_waiting", Help: "Statements that wait for locks.", Value: float64(locks.Waiting.Load())},
		{Name: "nexus_lock_waits_total", Help: "Statements that had to wait for locks.", Counter: true, Value: float64(locks.Waits.Load())},
		{Name: "nexus_lock_waits_expired_total", Help: "Statements that waited for the whole of transactions.lock_wait.", Counter: true, Value: float64(locks.Expired.Load())},
		{Name: "nexus_lock_deadlocks_total", Help: "Transactions aborted to break a deadlock.", Counter: true, Value: float64(locks.Deadlocks.Load())},
		{Name: "nexus_transaction_conflicts_total", Help: "Transactions aborted because data that they had read was changed.", Counter: true, Value: float64(s.Transactions().Conflicts())},
	}
}

func (s Metrics) memoryFigures() []Figure {
	const loads = "Loads of databases that are large enough for the graph cache, by source."
	cache := s.machine.Cache().Figures()
	return []Figure{
		{Name: "nexus_cache_loads_total", Help: loads, Counter: true, Label: "source", Of: "image", Value: float64(cache.Hits)},
		{Name: "nexus_cache_loads_total", Help: loads, Counter: true, Label: "source", Of: "records", Value: float64(cache.Misses)},
		{Name: "nexus_cache_disk_bytes", Help: "Disk space that the graph cache takes.", Value: float64(cache.DiskBytes)},
		{Name: "nexus_views", Help: "Cached views of data roles.", Value: float64(s.views.Len())},
		{Name: "nexus_view_bytes", Help: "Estimated memory that the views of data roles take.", Value: float64(s.machine.Residency().Views().Bytes())},
		{Name: "nexus_resident_bytes", Help: "Estimated memory that databases take.", Value: float64(s.machine.Residency().ResidentBytes())},
	}
}

func (s Metrics) auditFigures() []Figure {
	if s.audit == nil {
		return nil
	}
	return []Figure{
		{Name: "nexus_audit_records_total", Help: "Records written to this node's audit log since it began.", Counter: true, Value: float64(s.audit.Head().Seq)},
		{Name: "nexus_audit_queued", Help: "Audit records that wait to be written.", Value: float64(s.audit.Waiting())},
		{Name: "nexus_audit_failures_total", Help: "Failed writes of audit records.", Counter: true, Value: float64(s.audit.Failures())},
		{Name: "nexus_audit_refusing", Help: "1 while requests are refused because they could not be recorded.", Value: oneIf(s.audit.Check() != nil)},
	}
}

func oneIf(holds bool) float64 {
	if holds {
		return 1
	}
	return 0
}

func (s Metrics) controlFigures() []Figure {
	if s.control == nil {
		return nil
	}
	hub, own := s.control.Counts()
	state := s.control.State()
	list := []Figure{
		{Name: "nexus_hub_reports_refused", Help: "Usage reports that HiveHub refused in this leader's last round.", Value: float64(s.control.ReportFaults().Refused)},
	}
	for _, one := range []hivehub.State{hivehub.StateFresh, hivehub.StateStale, hivehub.StateExpired} {
		list = append(list, Figure{Name: "nexus_hub_state", Help: "1 for the state of this node's data from HiveHub.", Label: "state", Of: string(one), Value: oneIf(one == state)})
	}
	for _, one := range []struct {
		name, help string
		value      uint64
	}{
		{"nexus_hub_pulls_total", "Complete pulls from HiveHub by this node as the leader.", hub.Pulls},
		{"nexus_hub_pull_failures_total", "Failed pulls.", hub.PullFailures},
		{"nexus_hub_users_changed_total", "Users changed by pulls.", hub.Users},
		{"nexus_hub_keys_changed_total", "Keys changed by pulls.", hub.Keys},
		{"nexus_hub_rows_refused_total", "Rows from HiveHub that were rejected.", hub.Refused},
		{"nexus_hub_reports_total", "Usage reports that HiveHub accepted.", hub.Reports},
		{"nexus_hub_report_failures_total", "Usage reports that HiveHub did not accept; they stay in the outbox.", hub.ReportFailures},
		{"nexus_hub_keys_learned_total", "Keys learned by looking them up one by one.", hub.Learned},
		{"nexus_hub_keys_unknown_total", "Lookups of keys that HiveHub does not know either.", hub.Unknown},
		{"nexus_hub_events_total", "Signed events accepted.", own.Events},
		{"nexus_hub_events_refused_total", "Events refused.", own.EventsRefused},
		{"nexus_hub_learn_questions_total", "Lookups that this node sent to the leader for unknown keys.", own.LearnQuestions},
		{"nexus_hub_tenants_dropped_total", "Tenants of deleted users that this node dropped as the leader.", own.Dropped},
		{"nexus_hub_expired_refusals_total", "Requests refused because the last pull is too old.", own.ExpiredRefusals},
	} {
		list = append(list, Figure{Name: one.name, Help: one.help, Counter: true, Value: float64(one.value)})
	}
	return list
}
