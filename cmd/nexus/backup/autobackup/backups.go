package autobackup

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

const (
	// listEvery is how often the backups are listed while none is due.
	listEvery = time.Minute
	// claimLifetime is how long a claim counts. Its node renews it every pollEvery, but slow storage must not make all
	// nodes take the same backup.
	claimLifetime = 30 * time.Second
	// maxRetryPause bounds the pause after a failed backup, which doubles from pollEvery on.
	maxRetryPause = 5 * time.Minute
)

// scheduler takes the backups that fall to its node.
type scheduler struct {
	*Keeper
	log storage.Log

	listedAt  time.Time
	notBefore time.Time // of the next listing for a backup that is due
	standby   standby

	failure error // of this node's last attempt at the backup that is due
	retryAt time.Time
	pause   time.Duration

	keyTag      string
	keyTagKnown bool
}

func (s *scheduler) run(ctx context.Context) {
	for {
		if due := s.due(); time.Since(s.listedAt) >= listEvery || (due || s.view().backupErr != nil) && !time.Now().Before(s.notBefore) {
			err := s.step(ctx)
			if ctx.Err() != nil {
				return
			}
			s.report(func(v *view) *error { return &v.backupErr }, err, "backups are failing: check backup.target", "backups work again")
		}
		pause := tick
		if left := time.Until(s.Status().Due); left > 0 {
			pause = min(pause, left)
		}
		if !sleep(ctx, pause) {
			return
		}
	}
}

// due reports whether the target needs a backup, as far as this node has seen it.
func (s *scheduler) due() bool {
	v := s.view()
	switch {
	case v.newest.Index == 0 || !time.Now().Before(s.config.Schedule(v.newest.Time)) || !v.head.Continues(v.newest.Index):
		return true
	case s.config.Node.Rank() != 0: // while a secret is being changed, the nodes differ
		return false
	}
	// A new secret does not open the last backup, and the old one does not open the log from now on.
	tag, err := s.tag()
	return err != nil || tag != v.newest.KeyTag
}

func (s *scheduler) tag() (_ string, err error) {
	if !s.keyTagKnown && len(s.config.Recipients) > 0 {
		s.keyTag, err = s.config.KeyTag(s.log.ClusterID)
		s.keyTagKnown = err == nil
	}
	return s.keyTag, err
}

// step lists the target, and takes a backup if one is due and it is this node's turn.
func (s *scheduler) step(ctx context.Context) error {
	s.listedAt = time.Now()
	s.notBefore = s.listedAt.Add(pollEvery)
	if err := s.list(ctx); err != nil {
		s.standby.reset()
		return err
	}
	if v := s.view(); !v.rolledBack() && s.config.Node.Applied() < v.lastIndex() {
		_ = s.confirm(ctx, confirmTimeout) // if it fails, the node may only be behind
	}
	if s.view().rolledBack() {
		return errRolledBack
	}
	if !s.due() {
		s.settle()
		return nil
	}
	if !s.standby.over(s.config.Node.Rank()) || time.Now().Before(s.retryAt) {
		return s.failure
	}
	if claimed, err := s.claimedByOther(ctx); claimed || err != nil {
		return err
	}
	if err := s.confirm(ctx, confirmTimeout); err != nil { // old data must not become the newest backup
		return fmt.Errorf("this node cannot confirm that its data is current: %w", err)
	}
	if s.view().rolledBack() {
		return errRolledBack
	}
	taken, err := s.takeUnlessPreceded(ctx)
	s.failure = err
	if err != nil {
		s.pause = min(max(2*s.pause, pollEvery), maxRetryPause)
		s.retryAt = time.Now().Add(s.pause)
	}
	if !taken {
		return err
	}
	s.settle()
	if err := s.prune(ctx); ctx.Err() == nil {
		s.report(func(v *view) *error { return &v.pruneErr }, err, "old backups are not being deleted", "old backups are being deleted again")
	}
	return nil
}

// settle forgets the backup that was due.
func (s *scheduler) settle() {
	s.standby.reset()
	s.failure = nil
	s.retryAt = time.Time{}
	s.pause = 0
	if s.config.Node.Rank() == 0 {
		s.notBefore = time.Time{}
	}
}

func (s *scheduler) list(ctx context.Context) error {
	listing, err := s.config.Store.List(ctx, "", "")
	if err == nil {
		err = s.checkOwner(ctx)
	}
	if err != nil {
		return err
	}
	var newest storage.Backup
	for _, b := range storage.Backups(listing) {
		if b.History == s.log.History && time.Until(b.Time) < maxSkew {
			newest = b
		}
	}
	if !newest.Time.Equal(s.view().newest.Time) { // another node is at work, and has pruned
		s.settle()
		s.update(func(v *view) { v.pruneErr = nil })
	}
	s.update(func(v *view) { v.listed, v.newest = true, newest })
	return nil
}

func (s *scheduler) claimedByOther(ctx context.Context) (bool, error) {
	claim, err := s.log.Claim(ctx)
	return claim.Node != "" && claim.Node != s.config.Node.ID() && recent(claim.Time, claimLifetime), err
}

// takeUnlessPreceded claims the backup and looks again, since another node may have claimed or finished it meanwhile.
func (s *scheduler) takeUnlessPreceded(ctx context.Context) (taken bool, err error) {
	tag, err := s.tag()
	if err != nil {
		return false, err
	}
	if err := s.renewClaim(ctx); err != nil {
		return false, err
	}
	// Nodes that claim at once may each read their own claim back, so a follower waits until the leader would have renewed one.
	if s.config.Node.Rank() != 0 && !sleep(ctx, pollEvery+tick) {
		return false, ctx.Err()
	}
	if claimed, err := s.claimedByOther(ctx); claimed || err != nil {
		return false, err
	}
	defer s.holdClaim(ctx)()
	if err := s.list(ctx); err != nil || !s.due() {
		return false, err
	}
	err = s.take(ctx, tag)
	return err == nil, err
}

func (s *scheduler) take(ctx context.Context, tag string) error {
	began := time.Now()
	s.config.Logger.Info("backup started", "target", s.config.Store.Path(""))
	var made storage.Backup
	err := s.config.Node.Backup(ctx, func(h backup.Header, write func(io.Writer) error) error {
		made = storage.Backup{History: s.log.History, Time: h.Time, Index: h.Index, KeyTag: tag}
		return s.config.Store.Put(ctx, made.Name(), func(out io.Writer) error { return storage.Encrypt(out, s.config.Recipients, write) })
	})
	if err != nil {
		return fmt.Errorf("take a backup: %w", err)
	}
	s.update(func(v *view) { v.newest = made })
	s.config.Logger.Info("backup finished", "file", s.config.Store.Path(made.Name()), "index", made.Index, "took", time.Since(began).Round(time.Millisecond))
	return nil
}

func (s *scheduler) renewClaim(ctx context.Context) error {
	return s.log.SetClaim(ctx, storage.Claim{Node: s.config.Node.ID(), Time: time.Now()})
}

// holdClaim renews this node's claim until release is called.
func (s *scheduler) holdClaim(ctx context.Context) (release func()) {
	held, stop := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for sleep(held, pollEvery) {
			attempt, cancel := context.WithTimeout(held, claimLifetime/3)
			_ = s.renewClaim(attempt) // at worst another node takes a backup too
			cancel()
		}
	})
	return func() {
		stop()
		renewing.Wait()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastCallTimeout/2)
		defer cancel()
		_ = s.log.DropClaim(ctx) // otherwise it expires
	}
}
