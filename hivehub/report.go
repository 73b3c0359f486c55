package hivehub

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// MaxAcks is the maximum number of reports in a batch, which becomes one log entry.
	MaxAcks = 1_000
	// reporters is how many reports are sent concurrently.
	reporters = 4
	// A report is one call for each user. Sent at once, those of many users would slow down their requests, and the hub. So
	// reportsTogether are sent every reportsEvery: 250 a second.
	reportsTogether = 25
	reportsEvery    = 100 * time.Millisecond
)

// ReportFaults describes the usage reports that the hub did not accept in the last round.
type ReportFaults struct {
	// Refused counts those that it answered with a refusal, Failed those that did not reach it or met a server error.
	Refused, Failed int
	// Cause is the error of the first refusal, or else of the first failure.
	Cause string
}

// Add counts a report that failed with err.
func (f *ReportFaults) Add(err error) {
	refused := !Unavailable(err) || errors.Is(err, ErrAuthentication)
	if f.Refused == 0 && (refused || f.Failed == 0) {
		f.Cause = err.Error()
	}
	if refused {
		f.Refused++
	} else {
		f.Failed++
	}
}

// ReportFaults returns the faults of the last round of usage reports; none while the reconciler does not run.
func (r *Reconciler) ReportFaults() ReportFaults {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults
}

// report sends the outbox to the hub in batches. A failed report stays in the outbox; sending cumulative totals again
// is harmless.
func (r *Reconciler) report(ctx context.Context) {
	var place OutboxPlace
	var faults ReportFaults
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.faults = faults
	}()
	for ctx.Err() == nil {
		batch := r.machine.Outbox(place, MaxAcks)
		if len(batch) == 0 {
			return
		}
		acks, reachable := r.send(ctx, batch, &faults)
		if len(acks) > 0 {
			if err := r.propose(ctx, Change{Acks: acks}); err != nil {
				r.logger.Warn("accepted usage reports were not recorded: they will be sent again", "reports", len(acks), "error", err)
				return
			}
		}
		if !reachable {
			return
		}
		last := batch[len(batch)-1]
		place = OutboxPlace{UserID: last.UserID, Period: last.Period}
	}
}

// send sends a batch. If the hub does not respond, reachable is false and the rest of the outbox waits.
func (r *Reconciler) send(ctx context.Context, batch []UsageReport, faults *ReportFaults) (acks []UsageAck, reachable bool) {
	var mu sync.Mutex
	reachable = true
	next := make(chan UsageReport)
	var work sync.WaitGroup
	for range min(reporters, len(batch)) {
		work.Go(func() {
			for report := range next {
				ack, err := r.sendOne(ctx, report)
				mu.Lock()
				if err == nil {
					acks = append(acks, ack)
				} else {
					faults.Add(err)
					reachable = reachable && !Unavailable(err)
				}
				mu.Unlock()
			}
		})
	}
	every := time.NewTicker(reportsEvery)
	defer every.Stop()
	for i, report := range batch {
		if i > 0 && i%reportsTogether == 0 {
			select {
			case <-every.C:
			case <-ctx.Done():
			}
		}
		mu.Lock()
		stop := !reachable
		mu.Unlock()
		if stop || ctx.Err() != nil {
			break
		}
		next <- report
	}
	close(next)
	work.Wait()
	return acks, reachable
}

func (r *Reconciler) sendOne(ctx context.Context, report UsageReport) (UsageAck, error) {
	accepted, err := r.client.ReportUsage(ctx, report)
	if report.Final && contradicted(err) { // it can never change, and would hold up the month's later usage
		r.logger.Warn("the hub keeps other totals from before the restore or recovery", "user", report.UserID, "period", report.Period, "error", err)
		return UsageAck{UserID: report.UserID, Period: report.Period, Seq: report.Seq, Accepted: report.Seq}, nil
	}
	if err != nil {
		r.counts.reportFailures.Add(1)
		if ctx.Err() == nil {
			r.logger.Warn("usage report failed: it stays in the outbox", "user", report.UserID, "period", report.Period, "seq", report.Seq, "error", err)
		}
		return UsageAck{}, err
	}
	r.counts.reports.Add(1)
	if accepted > report.Seq && !report.Final {
		r.logger.Warn("the hub has newer usage reports than this cluster, and ignores this one", "user", report.UserID,
			"period", report.Period, "seq", report.Seq, "accepted", accepted)
	}
	return UsageAck{UserID: report.UserID, Period: report.Period, Seq: report.Seq, Accepted: accepted}, nil
}

// Unavailable reports whether an error means that no call will succeed now.
func Unavailable(err error) bool {
	return isTransient(err) || errors.Is(err, ErrServiceUnavailable) || errors.Is(err, ErrHTTP) || errors.Is(err, ErrAuthentication)
}

// contradicted reports whether the hub refused a report because it conflicts with one that the hub holds.
func contradicted(err error) bool {
	var call *CallError
	return errors.As(err, &call) && call.Status != 0 && errors.Is(err, ErrValidation)
}
