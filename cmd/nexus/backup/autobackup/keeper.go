package autobackup

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"time"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
)

const (
	// tick is how often a keeper looks at its node. That costs no request.
	tick = time.Second
	// pollEvery is how often a node reads the target while it waits for another node, or for the storage.
	pollEvery = 5 * time.Second
	// takeOverAfter is how long a follower watches undone work before it does it. Each rank waits pollEvery more.
	takeOverAfter = 10 * time.Second
	// confirmTimeout bounds the wait for a leader.
	confirmTimeout = 3 * time.Second
	// lastCallTimeout bounds what is written to the target after the context has ended.
	lastCallTimeout = 2 * time.Second
	// maxSkew is how far in the future a time in the target is still believed.
	maxSkew = time.Minute
)

// Node is what a Keeper needs of its node.
type Node interface {
	ID() string
	// History has no cluster id until the node belongs to a cluster.
	History() storage.History
	// OperatorKeyTimes returns when the operator keys were created, in order. Those keys are never deleted.
	OperatorKeyTimes() []int64
	// Rank is 0 for the leader. The other nodes have different ranks from 1 on.
	Rank() int
	// SettledTime is the time by which backups expire. A jump of the clocks does not advance it at once.
	SettledTime() time.Time
	// Confirm returns once the node has applied every write that was acknowledged before the call.
	Confirm(ctx context.Context) error
	Applied() uint64
	// FirstIndex and Entries are those of raft.Node.
	FirstIndex() (uint64, error)
	Entries(first, last uint64, visit func(*fsm.Entry) error) error
	// Backup passes a full backup to store, as its header and a function that writes all of it.
	Backup(ctx context.Context, store func(backup.Header, func(io.Writer) error) error) error
}

// Config is what a Keeper needs.
type Config struct {
	Node     Node
	Store    storage.Store
	Schedule Schedule
	// Retention is how far back a restore can go.
	Retention time.Duration
	Archive   bool
	// Recipients are empty for no encryption. KeyTag returns their storage.Backup.KeyTag, and may be slow.
	Recipients []age.Recipient
	KeyTag     func(clusterID string) (string, error)
	Logger     *slog.Logger
}

// Keeper is one node's part in keeping the target current.
type Keeper struct {
	config  Config
	started time.Time

	mu   sync.Mutex // guards seen
	seen view
}

// view is what a node last saw of the target.
type view struct {
	listed                          bool           // newest is known
	newest                          storage.Backup // of this history; zero for none
	head                            storage.Head
	uploaded                        uint64 // the last entry that this node has put into the target
	ahead                           uint64 // an index that the target had before the cluster did; 0 for none
	backupErr, archiveErr, pruneErr error
}

// New returns a keeper that does nothing before Run.
func New(config Config) *Keeper { return &Keeper{config: config, started: time.Now()} }

// Run works until the context ends. Then it abandons a running backup, and archives once more within lastCallTimeout.
func (k *Keeper) Run(ctx context.Context) {
	for k.config.Node.History().ClusterID == "" {
		if !sleep(ctx, tick) {
			return
		}
	}
	log := storage.Log{Store: k.config.Store, History: k.config.Node.History()}
	var loops sync.WaitGroup
	defer loops.Wait()
	if k.config.Archive {
		loops.Go(func() { (&archiver{Keeper: k, log: log}).run(ctx) })
	}
	(&scheduler{Keeper: k, log: log}).run(ctx)
}

func (k *Keeper) view() view {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.seen
}

func (k *Keeper) update(change func(*view)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	newest := k.seen.newest
	change(&k.seen)
	if k.seen.lastIndex() < k.seen.ahead || !k.seen.newest.Time.Equal(newest.Time) { // the target was emptied
		k.seen.ahead = 0
	}
}

// Archived returns the last index that is known to be in the target's log. It is safe for concurrent use.
func (k *Keeper) Archived() uint64 { return k.view().head.Index }

// Uploaded is Archived, but also advances during a long upload, before the head is written.
func (k *Keeper) Uploaded() uint64 {
	v := k.view()
	return max(v.head.Index, v.uploaded)
}

// Status tells what can be restored from the target. It sends no request and is safe for concurrent use.
func (k *Keeper) Status() health.Backups {
	v := k.view()
	status := health.Backups{Target: k.config.Store.Path(""), Archive: k.config.Archive, Due: k.started}
	if v.newest.Index != 0 && !v.rolledBack() {
		status.Last = v.newest.Time
		status.Restorable = v.newest.Time
		status.Due = k.config.Schedule(v.newest.Time)
		if v.head.Continues(v.newest.Index) && v.head.Time.After(v.newest.Time) {
			status.Restorable = v.head.Time
		}
	}
	if v.backupErr != nil {
		status.Error = v.backupErr.Error()
	} else if v.archiveErr != nil {
		status.Error = v.archiveErr.Error()
	}
	if v.pruneErr != nil {
		status.PruneError = v.pruneErr.Error()
	}
	return status
}

// report records the outcome of a step, and logs when failures begin and end.
func (k *Keeper) report(field func(*view) *error, err error, failing, recovered string) {
	var before error
	k.update(func(v *view) { before, *field(v) = *field(v), err })
	switch {
	case err != nil && before == nil:
		k.config.Logger.Error(failing, "error", err)
	case err == nil && before != nil:
		k.config.Logger.Info(recovered)
	}
}

// standby delays a follower. It counts only time in which the follower could read the target, so that all nodes do not
// start at once when the storage returns.
type standby struct{ since time.Time }

func (s *standby) reset() { s.since = time.Time{} }

// over notes that work is undone, and reports whether a node of this rank has waited long enough.
func (s *standby) over(rank int) bool {
	if s.since.IsZero() {
		s.since = time.Now()
	}
	return rank == 0 || time.Since(s.since) >= takeOverAfter+time.Duration(rank-1)*pollEvery
}

// recent reports whether a time in the target lies within an age.
func recent(moment time.Time, age time.Duration) bool {
	return time.Since(moment) < age && time.Until(moment) < maxSkew
}

// sleep reports false if the context ended first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
