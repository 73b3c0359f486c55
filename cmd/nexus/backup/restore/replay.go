package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
)

// replayArchive applies the archive up to the source's moment or index, and the rest to a copy, for what was withdrawn since.
func (i *Image) replayArchive(ctx context.Context, source Source, archive archivedLog) (err error) {
	switch {
	case i.Tenant != "":
		return errors.New("the archive continues a backup of the cluster, not the export of a tenant")
	case source.Index != 0 && source.Index < i.Applied():
		return fmt.Errorf("the backup has the entries up to %d, after %d: name an earlier one, or their directory", i.Applied(), source.Index)
	}
	if err := i.checkContinuedBy(archive); err != nil {
		return err
	}
	end, err := i.findEnding(ctx, source, archive)
	if err != nil {
		return err
	}
	last := end.last
	clock := wallClock{}
	later := laterState{image: i}
	defer func() { err = errors.Join(err, later.close()) }()
	err = archive.Entries(i.Applied(), func(entry *fsm.Entry) error {
		at := clock.read(entry, fsm.CommandsOf(entry)).time
		if entry.Index > end.judged && at.After(source.Moment) { // the archive has grown meanwhile
			last = min(last, i.Applied())
		}
		if entry.Index <= last {
			return i.replay(ctx, entry, at)
		}
		return cmp.Or(context.Cause(ctx), later.apply(entry))
	})
	reached := i.Applied() >= last
	if target, ok := archive.(*storage.ArchiveReader); ok && err == nil && !reached {
		i.advanceTo(target.Head)
		reached = !source.Moment.IsZero() && !source.Moment.After(i.Time)
	}
	switch {
	case incomplete(err) && reached:
		i.warn("%v: keys revoked and tenants deleted after it are not known", err)
	case incomplete(err):
		return fmt.Errorf("%w\n  it is intact until %s: restore --to a moment before that, from a later backup, or from one backup's file alone", err, Format(i.Time))
	case err != nil:
		return err
	case !reached && !source.Moment.IsZero():
		return fmt.Errorf("the archive ends at %s, before %s: leave out --to to restore all of it", Format(i.Time), Format(source.Moment))
	case !reached && source.Index != 0:
		return fmt.Errorf("the archive ends with entry %d, before %d: leave out --to-index to restore all of it", i.Applied(), source.Index)
	}
	if !source.Moment.IsZero() {
		i.Time = source.Moment
	}
	i.Withdrawn, err = later.withdrawals()
	return err
}

func (i *Image) warn(format string, args ...any) {
	if i.Warning != "" {
		i.Warning += "; "
	}
	i.Warning += fmt.Sprintf(format, args...)
}

// findEnding returns the entry up to which the archive is applied.
func (i *Image) findEnding(ctx context.Context, source Source, archive archivedLog) (end ending, err error) {
	switch {
	case source.Moment.IsZero():
		return ending{last: cmp.Or(source.Index, math.MaxUint64), judged: math.MaxUint64}, nil
	case i.ending != nil:
		end = *i.ending
	default:
		end, err = findEnding(ctx, source, i.origin(), archive, false)
	}
	if errors.Is(err, errTooEarly) || err == nil && end.last < i.Applied() {
		return end, fmt.Errorf("the backup was made at %s, after %s: name an earlier one, or their directory", Format(i.Time), Format(source.Moment))
	}
	if end.warning != "" {
		i.warn("%s", end.warning)
	}
	return end, err
}

// advanceTo moves the time of an image that has all of a target's archive to that of the head: nothing happened in between.
func (i *Image) advanceTo(head storage.Head) {
	switch {
	case i.Applied() < head.Index:
		i.warn("the archive ends with entry %d, but it reached entry %d at %s: files are missing", i.Applied(), head.Index, Format(head.Time))
	case head.Time.After(i.Time):
		i.Time = head.Time
		fallthrough
	case i.Time.Sub(head.Time) < storage.ArchiveInterval:
		i.Unarchived = storage.ArchiveInterval
	}
}

// checkContinuedBy returns an error if the archive has another entry in the place of the image's last one.
func (i *Image) checkContinuedBy(archive archivedLog) error {
	departs := false
	err := archive.Entries(i.Applied()-1, func(entry *fsm.Entry) error {
		departs = !i.EndsWith(entry)
		return io.EOF
	})
	switch {
	case departs:
		return fmt.Errorf("the source and the archive differ in entry %d: one of them, usually the directory of a stopped node, has entries "+
			"that the cluster did not commit: use another backup with this archive", i.Applied())
	case errors.As(err, new(*backup.ConflictError)):
		return err
	}
	return nil // the archive may begin after it
}

func (i *Image) replay(ctx context.Context, entry *fsm.Entry, at time.Time) error {
	if !at.IsZero() {
		i.EntryTime = at
		if at.After(i.Time) || i.Time.Sub(at) > clockTolerance {
			i.Time = at
		}
	}
	return cmp.Or(context.Cause(ctx), i.Replay(entry))
}
