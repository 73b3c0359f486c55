package reclaim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/survey"
)

// pass erases what the entries up to an index have deleted.
type pass struct {
	debt
	eraser    *Eraser
	reclaimer *fsm.Reclaimer
	began     time.Time
	// index is the last entry that it covers, and cut the last that it removes from the log. No deletion lies between them.
	index, cut uint64
	stages     []stage // those that are left
}

// stage is repeated until it returns neither an error nor something that it waits for.
type stage func(context.Context) (obstacle string, err error)

func newPass(e *Eraser, owed debt, applied uint64) *pass {
	p := &pass{
		debt: owed, eraser: e, reclaimer: e.config.Machine.Reclaimer(), began: time.Now(),
		index: max(applied, owed.last), cut: max(max(applied, 1)-1, owed.last),
	}
	// A checkpoint from before the purge may yet become the snapshot, and the renewed snapshot may still be streamed.
	p.stages = []stage{p.purgeStore, p.dropImages, p.awaitCheckpoints(), p.renewSnapshot, p.awaitCheckpoints(), p.eraseLog}
	return p
}

func (p *pass) advance(ctx context.Context) (obstacle string, err error) {
	for ; len(p.stages) > 0; p.stages = p.stages[1:] {
		if obstacle, err = p.stages[0](ctx); obstacle != "" || err != nil {
			break
		}
	}
	return obstacle, err
}

func (p *pass) purgeStore(ctx context.Context) (string, error) {
	if p.reclaimer.Layered() {
		return "the merge of a large write", nil
	}
	return "", p.reclaimer.PurgeStore(ctx, p.hurry)
}

// hurryWithin is how near the deadline compactions run at full speed, however short it is.
const hurryWithin = time.Minute

func (p *pass) hurry() bool {
	e := p.eraser
	return e.late(p.debt) || e.config.Deadline-time.Since(p.since) < hurryWithin || e.node.DiskState().Short()
}

func (p *pass) dropImages(context.Context) (string, error) {
	if done, err := p.reclaimer.DropStaleImages(); done {
		return "", err
	}
	return "an image that is being written", nil
}

func (p *pass) renewSnapshot(context.Context) (string, error) { return "", p.reclaimer.RenewSnapshot() }

// awaitCheckpoints returns a stage that waits for the checkpoints that are in use when it begins.
func (p *pass) awaitCheckpoints() stage {
	var held []string
	return func(context.Context) (string, error) {
		now, err := p.reclaimer.CheckpointsInUse()
		if err != nil {
			return "", err
		}
		if held == nil {
			held = now
		}
		if slices.ContainsFunc(held, func(name string) bool { return slices.Contains(now, name) }) {
			return "a backup or a snapshot that is being transferred", nil
		}
		return "", nil
	}
}

func (p *pass) eraseLog(context.Context) (string, error) {
	e := p.eraser
	if first, err := e.node.FirstIndex(); err != nil || first == 0 || e.config.Machine.Applied() <= p.cut {
		return "the leader's next log entry", err
	}
	if setting := e.config.Unarchived(p.cut); setting != "" {
		return "the log to be archived in " + setting, nil
	}
	// A member that misses the entries needs a whole snapshot. One that is down is given as long as the deadline allows.
	patient := !e.isRequested() && (!e.late(p.debt) || !e.settled())
	members := e.node.Surveyed().Members
	if len(members) == 0 {
		return "the first survey of the members", nil
	}
	for _, m := range members {
		joining := m.Progress != nil && m.Progress.BytesPerSecond > 0 // it answers only once it has its snapshot
		if m.ID != e.node.Self().ID && m.AppliedIndex <= p.cut && (patient || joining || m.State != survey.StateDead) {
			return fmt.Sprintf("node %s to catch up", m.Title()), nil
		}
	}
	return "", e.node.Compactor().Erase(p.cut)
}
