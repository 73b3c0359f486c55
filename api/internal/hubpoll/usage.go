package hubpoll

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// reportsTogether is how many reports are read from the outbox, and acknowledged in the log, at once. The last one waits for
// the calls of all others, and its figures age meanwhile.
const reportsTogether = 50

// reportUsage sends the totals that have changed, round after round, if the operator has turned that on.
func (t *term) reportUsage(ctx context.Context) {
	for t.UsageFields != nil && t.pause(ctx, func() time.Duration { return t.Schedule.Get().UsageEvery }) {
		var faults hivehub.ReportFaults
		for place, more := (hivehub.OutboxPlace{}), true; more; {
			place, more = t.reportBatch(ctx, place, &faults)
			if !more || faults.Refused+faults.Failed > 0 {
				t.setFaults(func(f *Faults) { f.Reports = faults })
			}
		}
	}
}

// reportBatch sends one report after another, so that a user's old month never overtakes the new one.
func (t *term) reportBatch(ctx context.Context, after hivehub.OutboxPlace, faults *hivehub.ReportFaults) (last hivehub.OutboxPlace, more bool) {
	batch := t.hub.Totals(after, reportsTogether)
	more = len(batch) == reportsTogether
	var acks []hivehub.UsageAck
	for _, report := range batch {
		last = hivehub.OutboxPlace{UserID: report.UserID, Period: report.Period}
		err := t.report(ctx, report)
		if err == nil {
			acks = append(acks, hivehub.UsageAck{UserID: report.UserID, Period: report.Period, Seq: report.Seq, Accepted: report.Seq})
			continue
		}
		faults.Add(err)
		if notSent(ctx, err) || errors.Is(err, hivehub.ErrAuthentication) {
			more = false
			break
		}
	}
	if len(acks) == 0 {
		return last, more
	}
	proposing, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := t.Command(proposing, func(h command.Header) command.Command {
		return &command.HubChange{Header: h, Change: hivehub.Change{Acks: acks}}
	})
	if err != nil && ctx.Err() == nil {
		t.Logger.Warn("accepted usage reports were not recorded: they will be sent again", "reports", len(acks), "error", err)
	}
	return last, more && err == nil
}

// report returns nil if a report need not be sent again.
func (t *term) report(ctx context.Context, report hivehub.UsageReport) error {
	if t.hub.Elsewhere(report.UserID) { // the hub has one total for a user, which the owner reports
		return nil
	}
	send := func() error { return t.Client.ReportTotals(t.pacer.paced(ctx, usageReport), report, t.UsageFields) }
	err := send()
	user, known := t.hub.User(report.UserID)
	ended := known && user.Status != tenancy.StatusActive
	if ended && errors.Is(err, hivehub.ErrNotFound) {
		err = t.confirmAbsence(ctx, usageReport, send)
	}
	switch {
	case err == nil:
		t.count(func(c *hivehub.Counts) { c.Reports++ })
	case errors.Is(err, hivehub.ErrNotFound) && ended:
		t.Logger.Warn("the hub no longer knows a suspended user: the last usage report is dropped", "user", report.UserID, "period", report.Period)
		return nil
	case !notSent(ctx, err):
		t.count(func(c *hivehub.Counts) { c.ReportFailures++ })
		t.Logger.Warn("usage report failed: it stays in the outbox", "user", report.UserID, "period", report.Period, "error", err)
	}
	return err
}
