package autobackup

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
)

const (
	// headLifetime is the age from which a head shows that nobody archives.
	headLifetime = storage.ArchiveInterval + pollEvery
	// auditEvery is how often the segments since the last backup are listed, to find those that were deleted.
	auditEvery = 10 * time.Minute
)

// archiver uploads the log while its node is the cluster's one uploader, and otherwise follows the head. A target cannot
// append, so each backup.Batch becomes an object; backup.Archiver appends the same batches to files, on every node.
type archiver struct {
	*Keeper
	log storage.Log

	standby   standby
	active    bool // this node archives
	leading   bool // at the last tick
	failing   bool
	nextRound time.Time

	// The target has the entries from from to stored, and batch has those that follow. They are valid unless audited is zero.
	from, stored uint64
	batch        backup.Batch
	key          storage.Key
	audited      time.Time
	auditedFor   time.Time // the newest backup's time then
}

func (a *archiver) run(ctx context.Context) {
	for sleep(ctx, tick) {
		leading := a.config.Node.Rank() == 0
		elected := leading && !a.leading
		a.leading = leading
		var err error
		switch {
		case elected || !time.Now().Before(a.nextRound):
			began := time.Now()
			err = a.round(ctx)
			a.nextRound = began.Add(pollEvery - tick/2) // half a tick early, so that no tick is just missed
			if err == nil && !a.audited.IsZero() {
				a.nextRound = began.Add(storage.ArchiveInterval - tick/2)
			}
		case !a.audited.IsZero() && !a.failing: // so that a busy log need not be kept for a whole interval
			err = a.collect(ctx)
		default:
			continue
		}
		if ctx.Err() != nil {
			break
		}
		a.failing = err != nil
		a.report(func(v *view) *error { return &v.archiveErr }, err,
			"the log is not being archived: check backup.target", "the log is being archived in backup.target again")
	}
	if !a.audited.IsZero() && !a.failing {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastCallTimeout)
		defer cancel()
		if err := a.publish(ctx, lastCallTimeout/4); err != nil {
			a.config.Logger.Warn("the last entries were not archived in backup.target", "error", err)
		}
	}
}

// round reads the head, and brings the archive up to date if this node is the uploader.
func (a *archiver) round(ctx context.Context) error {
	head, err := a.log.Head(ctx)
	if err != nil {
		a.standby.reset()
		return err
	}
	a.update(func(v *view) { v.head = head })
	switch own := head.Node == a.config.Node.ID(); {
	case a.leading || a.active && own:
		a.active = true
		a.standby.reset()
	case recent(head.Time, headLifetime):
		a.active = false
		a.standby.reset()
	default:
		a.active = a.standby.over(a.config.Node.Rank())
	}
	v := a.view()
	if !a.active || !v.listed {
		a.audited = time.Time{}
		a.batch = backup.Batch{}
		return nil
	}
	if time.Since(a.audited) >= auditEvery || !v.newest.Time.Equal(a.auditedFor) || head.Index == 0 {
		if err := a.audit(ctx, v); err != nil || a.audited.IsZero() {
			return err
		}
	}
	return a.publish(ctx, confirmTimeout)
}

// audit finds in the target where to continue: at the first missing entry that this node's log still has.
func (a *archiver) audit(ctx context.Context, v view) error {
	oldest, err := a.config.Node.FirstIndex()
	if err != nil {
		return err
	}
	start := v.newest.Index
	if v.head.Index != 0 && v.head.Index < start && oldest <= v.head.Index+1 { // older backups need the entries up to the newest
		start = v.head.Index
	}
	listing, err := a.log.List(ctx, start)
	if err != nil {
		return err
	}
	from := start + 1
	if v.head.From != 0 && v.head.Index >= start {
		from = min(from, v.head.From)
	}
	stored, resumes := listing.Reach(start)
	for resumes != 0 && oldest > stored+1 {
		from = resumes
		stored, resumes = listing.Reach(from - 1)
	}
	if oldest == 0 && stored < a.config.Node.Applied() { // the log cannot be read yet
		a.audited = time.Time{}
		return nil
	}
	if a.batch.First != stored+1 {
		a.batch = backup.Batch{}
	}
	if !listing.Keys[a.key.ID] {
		a.key = storage.Key{}
	}
	a.from = from
	a.stored = stored
	a.audited = time.Now()
	a.auditedFor = v.newest.Time
	return nil
}

// publish uploads all that the node has applied, and then the head.
func (a *archiver) publish(ctx context.Context, patience time.Duration) error {
	before := a.view().head
	now := time.Now()
	confirmed := a.confirm(ctx, patience) == nil
	if a.view().rolledBack() {
		a.audited = time.Time{}
		return errRolledBack
	}
	applied := a.config.Node.Applied()
	if err := a.collect(ctx); err != nil {
		return err
	}
	if err := a.upload(ctx); err != nil {
		return err
	}
	head := storage.Head{Node: a.config.Node.ID(), From: a.from, Index: a.stored, Time: now.UTC().Truncate(time.Millisecond), Written: time.Now().UTC()}
	if !confirmed || a.stored < applied { // there may be later writes than these, so the time must not advance
		if a.stored <= before.Index {
			return nil
		}
		head.Time = before.Time
	}
	if err := a.log.SetHead(ctx, head); err != nil {
		return err
	}
	a.update(func(v *view) { v.head = head })
	return nil
}

var errBatchFull = errors.New("the batch is full")

// collect adds the entries that are applied now to the batch, and uploads it whenever it is full.
func (a *archiver) collect(ctx context.Context) error {
	for last := a.config.Node.Applied(); ; {
		next := max(a.stored, a.batch.Last) + 1
		oldest, err := a.config.Node.FirstIndex()
		if err != nil || oldest == 0 || next > last {
			return err
		}
		if oldest > next || a.batch.Size() >= storage.SegmentBytes {
			if err := a.upload(ctx); err != nil {
				return err
			}
		}
		if oldest > next {
			if newest := a.view().newest.Index; newest != 0 && oldest > newest+1 {
				a.config.Logger.Warn("the archive in backup.target has a gap: a new backup follows", "from", next, "to", oldest-1)
			}
			a.from = oldest
			a.stored = oldest - 1
			continue
		}
		err = a.config.Node.Entries(next, last, func(entry *fsm.Entry) error {
			a.batch.Add(entry)
			if a.batch.Size() >= storage.SegmentBytes {
				return errBatchFull
			}
			return ctx.Err()
		})
		if err != nil && !errors.Is(err, errBatchFull) {
			return err
		}
	}
}

func (a *archiver) upload(ctx context.Context) (err error) {
	if a.batch.First == 0 {
		return nil
	}
	if len(a.config.Recipients) > 0 && !a.key.Usable() {
		if a.key, err = a.log.NewKey(ctx, a.config.Recipients); err != nil {
			return err
		}
	}
	if err := a.log.Append(ctx, &a.batch, a.key); err != nil {
		return err
	}
	a.stored = a.batch.Last
	a.batch = backup.Batch{}
	a.update(func(v *view) { v.uploaded = a.stored })
	return nil
}
