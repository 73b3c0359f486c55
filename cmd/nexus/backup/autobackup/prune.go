package autobackup

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

const (
	// minBackups are kept whatever their age, so that one is left if the newest turns out to be damaged.
	minBackups = 2
	// abandonedAfter is the age from which an unfinished file of the archive has no writer any more.
	abandonedAfter = time.Hour
	deletesAtOnce  = 8
)

// prune deletes this cluster's scheduled backups and segments that the retention does not need. Backups go first, so that
// an interruption leaves no backup without its log.
func (s *scheduler) prune(ctx context.Context) error {
	listing, err := s.config.Store.List(ctx, "", "")
	if err != nil {
		return err
	}
	cutoff := s.config.Node.SettledTime().Add(-s.config.Retention)
	kept, expired := splitByRetention(storage.Backups(listing), s.log.History, cutoff)
	bases := possibleBases(listing)
	for i, b := range expired {
		if bases[b.Name()] {
			continue
		}
		if err = s.config.Store.Delete(ctx, b.Name()); errors.Is(err, storage.ErrRetained) { // and so are the later ones
			kept = append(kept, expired[i:]...)
			break
		} else if err != nil {
			return err
		}
	}
	for _, entry := range listing {
		if h, ok := storage.ParseDir(entry.Name); ok && entry.IsDir && precedesOrIs(h, s.log.History) {
			err = errors.Join(err, s.pruneLog(ctx, h, kept, cutoff))
		}
	}
	return errors.Join(err, s.sweep(ctx))
}

func precedesOrIs(h, own storage.History) bool {
	return h.ClusterID == own.ClusterID && h.Epoch <= own.Epoch
}

// splitByRetention sorts the backups of a cluster, which are the oldest first. A restore to the cutoff starts from the last
// backup before it, so that one is kept too.
func splitByRetention(backups []storage.Backup, own storage.History, cutoff time.Time) (kept, expired []storage.Backup) {
	counted, covered := 0, false
	for _, b := range slices.Backward(backups) {
		switch {
		case !precedesOrIs(b.History, own):
		case covered && counted >= minBackups:
			expired = append(expired, b)
		default:
			kept = append(kept, b)
			covered = covered || !b.Time.After(cutoff)
			if b.History == own && time.Until(b.Time) < maxSkew {
				counted++
			}
		}
	}
	slices.Reverse(expired)
	return kept, expired
}

// possibleBases returns the backups that directly precede an incremental one. "backup create --incremental" does not refer to
// scheduled backups, but that of an earlier release takes the newest file, whatever it is.
func possibleBases(listing []storage.Entry) map[string]bool {
	bases := map[string]bool{}
	previous := ""
	for _, entry := range listing {
		if strings.HasSuffix(entry.Name, "-incremental.nxb") {
			bases[previous] = true
		}
		if _, scheduled := storage.ParseBackup(entry.Name); scheduled || strings.HasSuffix(entry.Name, "-full.nxb") {
			previous = entry.Name
		}
	}
	return bases
}

func (s *scheduler) pruneLog(ctx context.Context, h storage.History, kept []storage.Backup, cutoff time.Time) error {
	log := storage.Log{Store: s.config.Store, History: h}
	needed := uint64(math.MaxUint64)
	for _, b := range kept {
		if b.History == h {
			needed = min(needed, b.Index)
		}
	}
	ended := needed == math.MaxUint64 // an earlier epoch, all of whose backups have expired
	if ended {
		if head, err := log.Head(ctx); err != nil || h == s.log.History || head.Time.After(cutoff) {
			return err
		}
	}
	listing, err := log.List(ctx, 0)
	if err != nil {
		return err
	}
	names := log.Expendable(listing, needed, time.Now())
	if ended {
		names = append(names, log.Records()...)
	}
	revisions, err := log.RevisionsBefore(ctx, cutoff)
	for _, old := range revisions {
		if !ended && len(old) > 0 { // the last one may be the newest
			old = old[:len(old)-1]
		}
		err = errors.Join(err, s.deleteAll(ctx, old))
	}
	return errors.Join(err, s.deleteAll(ctx, names))
}

// deleteAll deletes files until the bucket's retention policy protects one. The rest are left to a later prune.
func (s *scheduler) deleteAll(ctx context.Context, names []string) error {
	deleting, ctx := errgroup.WithContext(ctx)
	deleting.SetLimit(deletesAtOnce)
	for _, name := range names {
		if ctx.Err() == nil {
			deleting.Go(func() error { return s.config.Store.Delete(ctx, name) })
		}
	}
	if err := deleting.Wait(); !errors.Is(err, storage.ErrRetained) {
		return err
	}
	return nil
}

// sweep removes what killed nodes have left unfinished. A backup that began before the newest one is not needed any more,
// even if its node is still at work.
func (s *scheduler) sweep(ctx context.Context) error {
	newest := s.view().newest
	return errors.Join(
		s.config.Store.Sweep(ctx, "", func(name string, _ time.Time) bool {
			b, ok := storage.ParseBackup(name)
			return ok && precedesOrIs(b.History, s.log.History) && b.Time.Before(newest.Time)
		}),
		s.config.Store.Sweep(ctx, s.log.Dir(), func(_ string, began time.Time) bool { return time.Since(began) > abandonedAfter }),
	)
}
