package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/internal/catalog"
	"github.com/hivellm/nexus/fsm"
)

// replayArchive applies the archive up to the source's moment, and reads the rest for what was withdrawn since.
func (i *Image) replayArchive(ctx context.Context, source Source, archive archivedLog) error {
	switch {
	case i.Tenant != "":
		return errors.New("the archive continues a backup of the cluster, not the export of a tenant")
	case !source.Moment.IsZero() && source.Moment.Before(i.Time):
		return fmt.Errorf("the backup was made at %s, after %s: name an earlier one, or their directory", Format(i.Time), Format(source.Moment))
	}
	if err := i.checkContinuedBy(archive); err != nil {
		return err
	}
	reached := false
	err := archive.Entries(i.Applied(), func(entry *fsm.Entry) error {
		commands := fsm.CommandsOf(entry)
		if reached = reached || !source.Moment.IsZero() && timeOf(commands).After(source.Moment); !reached {
			return i.replay(ctx, entry, commands)
		}
		for _, c := range commands {
			i.Withdrawn.Note(c)
		}
		return context.Cause(ctx)
	})
	if target, ok := archive.(*catalog.Reader); ok && err == nil && !reached {
		i.advanceTo(target.Head)
		reached = !source.Moment.IsZero() && !source.Moment.After(i.Time)
	}
	switch incomplete := errors.As(err, new(*backup.GapError)) || errors.As(err, new(*backup.ConflictError)); {
	case incomplete && reached:
		i.Warning = fmt.Sprintf("%v: keys revoked and tenants deleted after it are not known", err)
	case incomplete:
		return fmt.Errorf("%w\n  it is intact until %s: restore --to a moment before that, from a later backup, or from one backup's file alone", err, Format(i.Time))
	case err != nil:
		return err
	case !reached && !source.Moment.IsZero():
		return fmt.Errorf("the archive ends at %s, before %s: leave out --to to restore all of it", Format(i.Time), Format(source.Moment))
	}
	if reached {
		i.Time = source.Moment
	}
	return nil
}

// advanceTo moves the time of an image that has all of a target's archive to that of the head: nothing happened in between.
func (i *Image) advanceTo(head catalog.Head) {
	switch {
	case i.Applied() < head.Index:
		i.Warning = fmt.Sprintf("the archive ends with entry %d, but it reached entry %d at %s: files are missing", i.Applied(), head.Index, Format(head.Time))
	case head.Time.After(i.Time):
		i.Time = head.Time
		fallthrough
	case i.Time.Sub(head.Time) < catalog.ArchiveInterval:
		i.Unarchived = catalog.ArchiveInterval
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

func (i *Image) replay(ctx context.Context, entry *fsm.Entry, commands []fsm.Command) error {
	if at := timeOf(commands); at.After(i.Time) {
		i.Time = at
	}
	return cmp.Or(context.Cause(ctx), i.Replay(entry))
}

// timeOf returns when the leader made the last of some commands, zero for none.
func timeOf(commands []fsm.Command) (latest time.Time) {
	for _, c := range commands {
		if at := time.UnixMilli(c.Head().TimeMs); at.After(latest) {
			latest = at
		}
	}
	return latest
}
