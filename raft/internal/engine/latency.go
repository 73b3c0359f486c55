package engine

import (
	"time"

	hraft "github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/raft/logstore"
)

// latencies holds the histograms of the two waits of a write: the commit, and within it the sync of the local log.
type latencies struct{ commit, sync prometheus.Histogram }

func newLatencies() latencies {
	histogram := func(name, help string) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: prometheus.ExponentialBuckets(0.000125, 2, 17)})
	}
	return latencies{
		commit: histogram("nexus_raft_commit_seconds", "Time from proposing a log entry until a majority has it and this leader has applied it."),
		sync:   histogram("nexus_raft_sync_seconds", "Time to append entries to this node's log and sync them."),
	}
}

// Latencies returns the histograms of commits and of the log's syncs.
func (e *Engine) Latencies() []prometheus.Metric {
	return []prometheus.Metric{e.latencies.commit, e.latencies.sync}
}

// timedLog measures appends.
type timedLog struct {
	*logstore.Cache
	seconds prometheus.Observer
}

// StoreLogs implements hraft.LogStore.
func (l timedLog) StoreLogs(entries []*hraft.Log) error {
	began := time.Now()
	err := l.Cache.StoreLogs(entries)
	l.seconds.Observe(time.Since(began).Seconds())
	return err
}
