package health

import (
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/raft/survey"
)

// Describe implements prometheus.Collector. It describes nothing, since the members vary.
func (*Monitor) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector. It goes by the node's last survey and asks nobody.
func (m *Monitor) Collect(out chan<- prometheus.Metric) {
	node := m.config.Node
	for _, histogram := range node.Latencies() {
		out <- histogram
	}
	status := node.Surveyed()
	g := gauges{out: out}
	logBytes, _ := node.Compactor().SinceSnapshot()
	g.add("nexus_raft_log_since_snapshot_bytes", "Size of the log after this node's last snapshot.", float64(logBytes))
	retainedBytes, slowing := node.Compactor().Retained()
	g.add("nexus_raft_log_retained_bytes", "Size of the log that is kept only for members and archives that are behind.", float64(retainedBytes))
	g.flag("nexus_raft_writes_slowed", "1 while this leader slows writes, so that a member or an archive can catch up.", slowing)
	g.flag("nexus_stale", "1 while this node's keys are too old to serve tenants.", m.config.Gate.Stale())
	g.flag("nexus_cluster_quorum", "1 while a majority of the voters is healthy, as this node sees it.", status.Quorum)
	g.add("nexus_cluster_voters", "Voters in the configuration.", float64(status.Voters().Voters))
	g.add("nexus_cluster_voters_healthy", "Voters that respond to this node and are replicating the log.", float64(status.Voters().Answering))
	g.add("nexus_cluster_failures_tolerated", "How many more voters may fail.", float64(status.FailuresTolerated))
	g.flag("nexus_digests_differ", "1 if this node leads and found different data at its last comparison.",
		m.config.Digests.Compared() && len(m.config.Digests.Differences()) > 0)
	archiver := m.archiver.Load()
	g.flag("nexus_archive_failing", "1 while backup.archive_dir cannot be written.", archiver != nil && archiver.Check() != nil)
	if archiver != nil {
		g.add("nexus_archive_behind_entries", "Applied log entries that are not in backup.archive_dir yet.", float64(archiver.Behind()))
	}
	g.add("nexus_cluster_time_offset_seconds", "How far the cluster's settled time is ahead of the majority's clocks.", float64(m.timeFacts(node.Clocks()).aheadMs())/1000)
	g.backups(m.backupFacts())
	erasure := m.erasureStatus()
	g.flag("nexus_erasure_overdue", "1 while deleted data is on this node's disk for longer than erasure.deadline.", erasure != nil && erasure.Overdue)
	for _, member := range status.Members {
		if member.ID == node.Self().ID {
			g.own(status, member)
		} else {
			g.with(prometheus.Labels{"peer": member.Title(), "peer_id": member.ID}).peer(member)
		}
	}
	if m.config.Host != nil {
		g.certificate("clients", m.config.Host().ClientCertificate)
	}
}

// gauges sends gauges with the same labels.
type gauges struct {
	out    chan<- prometheus.Metric
	labels prometheus.Labels
}

func (g gauges) own(status survey.Status, m survey.Member) {
	g.with(prometheus.Labels{"version": m.Version, "revision": m.Revision, "goversion": runtime.Version(), "node": m.Name}).
		add("nexus_build_info", "Always 1; the labels name the node and its binary.", 1)
	g.add("nexus_disk_free_bytes", "Free space on the disk of the data directory.", float64(m.DiskFree))
	g.add("nexus_disk_total_bytes", "Size of that disk.", float64(m.DiskTotal))
	g.add("nexus_disk_needed_bytes", "Free space below which writes that add data are refused.", float64(m.DiskNeeded))
	g.add("nexus_disk_stall_seconds", "How long a stalled call to this node's disk has taken so far; 0 if there is none.", m.DiskStall.Seconds())
	g.flag("nexus_disk_short", "1 while this node's disk is below its reserve.", m.Disk.Short())
	g.add("nexus_clock_offset_seconds", "How far this node's clock is ahead of the members' median.", clockOffset(status, m).Seconds())
	g.certificate("node", m.CertificateExpiry)
	g.certificate("authority", m.AuthorityExpiry)
}

func (g gauges) certificate(name string, expiry time.Time) {
	if !expiry.IsZero() {
		g.with(prometheus.Labels{"certificate": name}).add("nexus_certificate_days_left", "Days until a certificate expires.", DaysLeft(expiry))
	}
}

func (g gauges) peer(m survey.Member) {
	g.flag("nexus_peer_voter", "1 if the peer is a voter.", m.Voter)
	g.flag("nexus_peer_healthy", "1 while the peer responds to this node and is replicating the log.", m.Healthy())
	if m.State == survey.StateAlive {
		g.add("nexus_peer_lag_entries", "Committed log entries that the peer has not applied.", float64(m.Behind))
	}
	if m.Progress != nil {
		g.add("nexus_peer_silence_seconds", "Time since the peer last acknowledged log to the leader.", m.Progress.Silence.Seconds())
	}
}

func (g gauges) with(labels prometheus.Labels) gauges { return gauges{g.out, labels} }

func (g gauges) flag(name, help string, holds bool) {
	value := 0.0
	if holds {
		value = 1
	}
	g.add(name, help, value)
}

func (g gauges) add(name, help string, value float64) {
	description := prometheus.NewDesc(name, help, nil, g.labels)
	metric, err := prometheus.NewConstMetric(description, prometheus.GaugeValue, value)
	if err != nil {
		metric = prometheus.NewInvalidMetric(description, err)
	}
	g.out <- metric
}
