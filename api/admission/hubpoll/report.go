package hubpoll

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/hivehub"
)

// errNotServed says that a user's tenant began to move during a round, or that this node no longer leads.
var errNotServed = errors.New("the tenant is not served here")

// report reads what the hub shows of a user, and sends the difference. It reports whether the hub now has all that it can get.
func (t *term) report(ctx context.Context, user *dueUser, stopped *atomic.Bool) (done bool, err error) {
	if stopped.Load() && user.awaited == (hivehub.Increment{}) {
		return false, nil
	}
	database, _, err := t.poll(ctx, usageReport, user.id)
	if err != nil || database == nil {
		return err == nil, err
	}
	if !t.serves(user) {
		return false, errNotServed
	}
	if !t.settle(ctx, user, database.Shown, stopped) {
		return false, nil
	}
	figures, _ := t.hub.Figures(user.id)
	size := t.sizeOf(user.id)
	next := hivehub.NextIncrement(database.Shown, figures.Highest, size)
	if next.To == next.From || stopped.Load() {
		return next.To == next.From, nil
	}
	recorded, ok := t.DelayMove(user.tenant) // the next cell must learn of an acknowledgement
	if !ok {
		return false, errNotServed
	}
	defer recorded()
	err = t.send(ctx, user, next)
	switch {
	case err == nil:
		t.count(func(c *hivehub.Counts) { c.Reports++ })
		next.Received = true
		t.recordReport(ctx, user.id, hivehub.Reported{Highest: next.To, Last: next})
	case withoutEffect(err):
		t.recordReport(ctx, user.id, hivehub.Reported{})
	}
	if err != nil && ctx.Err() == nil && !errors.Is(err, errNotServed) {
		t.count(func(c *hivehub.Counts) { c.ReportFailures++ })
		t.Logger.Warn("a usage report failed: the next round reads what the hub has", "user", user.id, "error", err)
	}
	return err == nil && next.To.Covers(size), err
}

// settle decides by a reading what has become of a user's last report. It returns false while that report is still awaited.
func (t *term) settle(ctx context.Context, user *dueUser, shown hivehub.Size, stopped *atomic.Bool) bool {
	figures, _ := t.hub.Figures(user.id)
	last := figures.Last
	user.rounds++
	switch {
	case !figures.Awaiting():
	case !last.Received && last.MissingFrom(shown):
		t.recordReport(ctx, user.id, hivehub.Reported{})
	case last.ShowsIn(shown):
		t.recordReport(ctx, user.id, hivehub.Reported{Highest: last.To})
	case user.rounds < roundsToShow:
		return false
	case last.NotAddedIn(shown) && last.Received:
		if !last.Overdue {
			t.Logger.Error("the hub does not show a usage report that it acknowledged: reporting stops until it does",
				"user", user.id, "expected", last.Expected().String(), "shown", shown.String())
			stopped.Store(true)
			last.Overdue = true
			t.recordReport(ctx, user.id, hivehub.Reported{Last: last})
		}
		return false
	default:
		t.Logger.Warn("the hub has lowered its figures since a usage report, which therefore counts as received",
			"user", user.id, "expected", last.Expected().String(), "shown", shown.String())
		t.recordReport(ctx, user.id, hivehub.Reported{Highest: last.To})
	}
	user.rounds = 0
	return true
}

// serves reports whether a user's tenant has been served here since the round began.
func (t *term) serves(user *dueUser) bool {
	registry := t.Machine.Registry()
	residence, _ := registry.Residence(user.tenant)
	return t.hub.Tenant(user.id) == user.tenant && residence.Epoch == user.epoch && registry.CheckServed(user.tenant) == nil
}

// send logs one report and sends it, both within one timeout.
func (t *term) send(ctx context.Context, user *dueUser, report hivehub.Increment) error {
	ctx, cancel := context.WithTimeout(ctx, t.Client.Timeout())
	defer cancel()
	if err := t.logReport(user.id, hivehub.Reported{Last: report}).wait(ctx); err != nil {
		return fmt.Errorf("%w: %w", errNotServed, err)
	}
	if !t.serves(user) {
		return errNotServed
	}
	return t.Client.AddUsage(t.pacer.paced(ctx, usageReport), user.id, report.From, report.To)
}

// withoutEffect reports whether a report was not sent, or was refused. A server error proves neither, since it may be a proxy's.
func withoutEffect(err error) bool {
	failed, called := errors.AsType[*hivehub.CallError](err)
	return !called || failed.Tries == 0 || failed.Status/100 == 4
}

func (t *term) logReport(userID string, reported hivehub.Reported) *outcome {
	return t.recorder.record(true, func(a *answers) {
		a.update.Reports = append(a.update.Reports, hivehub.UserReport{UserID: userID, Reported: reported})
	})
}

// recordReport returns when the change is in the log, or the term has ended.
func (t *term) recordReport(ctx context.Context, userID string, reported hivehub.Reported) {
	for t.logReport(userID, reported).wait(ctx) != nil && leader.Sleep(ctx, t.recordEvery()) {
	}
}
