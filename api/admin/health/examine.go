package health

import (
	"context"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
)

// methodExamine asks a node for its examination.
const methodExamine = "api.examine"

// recountPatience is how long an examination waits for its recount.
const recountPatience = members.AskPatience / 2

// Host is what a node knows of the system beneath it. Zero means unknown.
type Host struct {
	OpenFiles, MaxFiles      uint64
	MemoryBytes, BudgetBytes uint64
	// BoundBytes is the memory that the process may take with that budget.
	BoundBytes uint64
	// ClientCertificate is when the certificate that clients see expires, if it is not the node's own.
	ClientCertificate time.Time
	// SecretsError says why the node could not start again with the secrets that are in its files now.
	SecretsError string
}

// examination is what only a node itself can tell.
type examination struct {
	Host
	Stale, AuditFails bool

	AccessChecked bool // a node of 0.23.0 asks for it
	Issuer        oauth.IssuerStatus

	SnapshotAge     time.Duration // 0: there is none
	SnapshotError   string
	LogBytes        uint64 // since the snapshot
	SnapshotOverdue bool
	// StoreBytes is the size of a snapshot of this node, and SnapshotRoomBytes that of the largest one that it can receive, if need
	// be without its store. 0 means unknown.
	StoreBytes, SnapshotRoomBytes uint64

	Archives      bool // backup.archive_dir is set
	ArchiveError  string
	ArchiveBehind uint64
	Backups       backupFacts
	Erasure       *types.NodeErasure

	ArchiveBacklog, TargetBacklog retention.Status

	Reports hivehub.ReportFaults // zero unless this node leads
	Hub     control.Faults       // likewise

	Recounting   bool
	RecountError string
	Databases    int
	Bytes        uint64
	StoreDamaged bool
	// Databases that are damaged here, that have no majority, and that differed at this leader's last comparison.
	Damaged, ReadOnly, Differing sample
	Compared                     bool // this node leads and has compared digests
}

// sample counts databases and names the first.
type sample struct {
	Count int
	First string
}

func (s *sample) add(tenant fmt.Stringer, database any) {
	s.Count++
	if s.Count == 1 {
		s.First = fmt.Sprintf("database %v of tenant %s", database, tenant)
	}
}

// String implements fmt.Stringer.
func (s sample) String() string {
	if s.Count > 1 {
		return fmt.Sprintf("%s and %d more", s.First, s.Count-1)
	}
	return s.First
}

// examined is an examination between nodes. It travels by field names, so that releases may add to it.
type examined struct {
	NodeID string
	found  examination
}

// Extension implements peer.Extended.
func (e *examined) Extension() any { return &e.found }

func (m *Monitor) serveExamination(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	own := m.examine(ctx)
	return peer.Marshal(&own)
}

func (m *Monitor) examine(ctx context.Context) examined {
	c := m.config
	e := examination{Stale: c.Gate.Stale(), AuditFails: c.Audit != nil && c.Audit.Check() != nil, Backups: m.backupFacts(), Erasure: m.erasureStatus()}
	e.AccessChecked = true
	if c.Tokens != nil {
		e.Issuer = c.Tokens.IssuerStatus()
	}
	if c.Host != nil {
		e.Host = c.Host()
	}
	if archiver := m.archiver.Load(); archiver != nil {
		e.Archives, e.ArchiveBehind = true, archiver.Behind()
		if err := archiver.Check(); err != nil {
			e.ArchiveError = err.Error()
		}
	}
	if c.Control != nil {
		e.Reports, e.Hub = c.Control.ReportFaults(), c.Control.Faults()
	}
	e.ArchiveBacklog, e.TargetBacklog = c.Node.Compactor().Backlog("backup.archive_dir"), c.Node.Compactor().Backlog("backup.target")
	e.LogBytes, e.SnapshotOverdue = c.Node.Compactor().SinceSnapshot()
	if taken, err := c.Machine.SnapshotTaken(); err != nil {
		e.SnapshotError = err.Error()
	} else if !taken.IsZero() {
		e.SnapshotAge = max(time.Second, time.Since(taken))
	}
	if c.Node.DiskState() == reserve.Full { // the store may be waiting, with its locks
		e.RecountError = "its disk is full"
	} else {
		m.examineData(ctx, &e)
	}
	return examined{c.Node.Self().ID, e}
}

func (m *Monitor) examineData(ctx context.Context, e *examination) {
	ctx, cancel := context.WithTimeout(ctx, recountPatience)
	defer cancel()
	done, err := m.config.Digests.Recount(ctx)
	e.Recounting = !done
	if err != nil {
		e.RecountError = err.Error()
	}
	e.StoreBytes = m.config.Machine.DiskUsage()
	if room, known := m.config.Node.SnapshotRoomBytes(); known {
		e.SnapshotRoomBytes = room + m.config.Machine.Reclaimer().DiscardableBytes()
	}
	e.StoreDamaged = m.config.Machine.Recovery().StoreDamage() != nil
	_, databases := m.config.Machine.Digests()
	for _, d := range databases {
		e.Databases++
		e.Bytes += d.Meta.Bytes
		if d.Damaged {
			e.Damaged.add(d.Tenant, d.Database)
		}
		if d.ReadOnly {
			e.ReadOnly.add(d.Tenant, d.Database)
		}
	}
	if e.Compared = m.config.Digests.Compared(); e.Compared {
		for _, d := range m.config.Digests.Differences() {
			e.Differing.add(d.Place.Tenant, d.Place.Database)
		}
	}
}
