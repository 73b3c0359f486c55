package hubpoll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// The hub adds every report that reaches it, and a report has no idempotency key. So a report is never repeated blindly. It is what the
// user's size exceeds the highest figures by that the hub has shown or received, so a reading that is late or stale adds nothing.
//
//   - A report is in the log, with the reading before it, before it is sent. It moves with the tenant.
//   - A report is sent only within one timeout of the moment at which its sender began to log it. That entry also proves that the
//     sender still led.
//   - A round chooses its users, waits one timeout, and only then reads. So whatever this node, a former leader or the user's former
//     cell has sent is over. Elections, moves and restores need no case of their own.
//   - A report without an acknowledgement is lost only if that reading still shows what the hub had. Otherwise it counts as received.
//   - Nothing more is sent for the user until the hub shows the report, which proves that the hub adds reports.
//
// For example, a user has 5 nodes and the hub shows 0. The report of 5 is added, but its response is lost. The next round reads
// 5, and sends nothing. Had the request been lost instead, the round would read 0 and send 5.

const (
	// outboxPage is how many entries are read from the outbox at once.
	outboxPage = 256
	// roundsToShow is how many rounds the hub has to show a report, before all reporting stops.
	roundsToShow = 3
)

// dueUser is a user in a round.
type dueUser struct {
	id string
	// acks remove the user's entries from the outbox.
	acks []hivehub.UsageAck
	// tenant and epoch are those at the beginning of the round.
	tenant tenancy.ID
	epoch  uint64
	// awaited is the report that the hub has yet to show, and rounds the number of rounds that it has not shown in.
	awaited hivehub.Increment
	rounds  int
}

// reportUsage runs round after round until ctx ends.
func (t *term) reportUsage(ctx context.Context) {
	if !t.ReportUsage {
		t.forgetReports(ctx)
		return
	}
	var last map[string]*dueUser
	for t.pause(ctx, func() time.Duration { return t.Schedule.Get().UsageEvery }) {
		if t.storesUpdates() {
			last = t.reportRound(ctx, last)
		}
	}
}

// forgetReports stops waiting for received reports. It is the operator's way out if the hub will never show one.
func (t *term) forgetReports(ctx context.Context) {
	for users := range slices.Chunk(t.hub.Awaiting(), hivehub.MaxChangeRows) {
		var forgotten answers
		for _, id := range users {
			if figures, _ := t.hub.Figures(id); figures.Last.Received {
				forgotten.update.Reports = append(forgotten.update.Reports, hivehub.UserReport{UserID: id})
			}
		}
		if t.propose(ctx, forgotten) != nil {
			return
		}
	}
}

// reportRound reports for all users whose size may be above the hub's figures, and returns them.
func (t *term) reportRound(ctx context.Context, last map[string]*dueUser) map[string]*dueUser {
	due := t.dueUsers()
	var calls []*dueUser
	var acks []hivehub.UsageAck
	for _, id := range slices.Sorted(maps.Keys(due)) {
		user := due[id]
		if before := last[id]; before != nil && before.awaited.To == user.awaited.To {
			user.rounds = before.rounds
		}
		if t.needsCall(id) {
			calls = append(calls, user)
		} else {
			acks = append(acks, user.acks...)
		}
	}
	t.acknowledge(ctx, acks)
	if len(calls) == 0 {
		t.setFaults(func(f *Faults) { f.Reports = hivehub.ReportFaults{} })
	} else if leader.Sleep(ctx, t.Client.Timeout()) {
		slices.SortStableFunc(calls, func(a, b *dueUser) int { return cmp.Compare(b.rounds, a.rounds) }) // an overdue report stops the rest
		t.reportAll(ctx, calls)
	}
	return due
}

// dueUsers returns the users with new usage, those who are ahead of the hub, and those with an awaited report.
func (t *term) dueUsers() map[string]*dueUser {
	due := map[string]*dueUser{}
	registry := t.Machine.Registry()
	add := func(id string) *dueUser {
		if due[id] == nil {
			figures, _ := t.hub.Figures(id)
			tenant := t.hub.Tenant(id)
			residence, _ := registry.Residence(tenant)
			due[id] = &dueUser{id: id, tenant: tenant, epoch: residence.Epoch, awaited: figures.Last}
		}
		return due[id]
	}
	for _, id := range t.hub.Awaiting() {
		add(id)
	}
	for _, id := range t.hub.CheckedLast(math.MaxInt) { // also an operator's import lets a graph grow
		if t.needsCall(id) {
			add(id)
		}
	}
	for place := (hivehub.OutboxPlace{}); ; {
		page := t.hub.Outbox(place, outboxPage)
		for _, entry := range page {
			user := add(entry.UserID)
			user.acks = append(user.acks, hivehub.UsageAck{UserID: entry.UserID, Period: entry.Period, Seq: entry.Seq, Accepted: entry.Seq})
			place = hivehub.OutboxPlace{UserID: entry.UserID, Period: entry.Period}
		}
		if len(page) < outboxPage {
			return due
		}
	}
}

// needsCall is false if the highest figures cover the user's size, and for a user whom another cell reports or the hub no longer
// knows.
func (t *term) needsCall(userID string) bool {
	figures, _ := t.hub.Figures(userID)
	return (figures.Awaiting() || !figures.Highest.Covers(t.sizeOf(userID))) && t.reportsFor(userID)
}

func (p *Poller) reportsFor(userID string) bool {
	row, _ := p.hub.User(userID)
	return row.Status == tenancy.StatusActive && p.hasTenant(userID) && !p.hub.Elsewhere(userID)
}

func (t *term) sizeOf(userID string) hivehub.Size {
	registry := t.Machine.Registry()
	return hivehub.SizeOf(registry.Usage(cmp.Or(t.hub.Tenant(userID), registry.TenantOfUser(userID)))) // a user has no row until it is read
}

// Unshown describes a report that the hub has acknowledged and not shown in time, with both figures; "" if there is none. No usage
// is reported while there is one. It works on every node.
func (p *Poller) Unshown() string {
	for _, id := range p.hub.Awaiting() {
		if figures, _ := p.hub.Figures(id); figures.Last.Overdue && p.reportsFor(id) {
			return fmt.Sprintf("after a report that it acknowledged, the hub should show at least %s for user %s, but it shows %s",
				figures.Last.Expected(), id, figures.Shown)
		}
	}
	return ""
}

// reportAll reports for the users, a few at a time. Those that fail are due again in the next round.
func (t *term) reportAll(ctx context.Context, users []*dueUser) {
	var stopped atomic.Bool
	stopped.Store(t.Unshown() != "")
	var mu sync.Mutex
	var acks []hivehub.UsageAck                                   // guarded by mu
	var faults hivehub.ReportFaults                               // guarded by mu
	_ = forEach(ctx, t.workers(), len(users), func(i int) error { // it fails only when the term ends
		done, err := t.report(ctx, users[i], &stopped)
		mu.Lock()
		defer mu.Unlock()
		if done {
			acks = append(acks, users[i].acks...)
		}
		if err != nil && !errors.Is(err, errNotServed) && !errors.Is(err, errOtherCell) {
			faults.Add(err)
		}
		return nil
	})
	t.setFaults(func(f *Faults) { f.Reports = faults })
	_ = t.recorder.record(true, func(*answers) {}).wait(ctx) // the next round starts from the readings of this one
	t.acknowledge(ctx, acks)
}

// acknowledge removes entries from the outbox. If that fails, their users are due again.
func (t *term) acknowledge(ctx context.Context, acks []hivehub.UsageAck) {
	for some := range slices.Chunk(acks, hivehub.MaxChangeRows) {
		if t.command(ctx, func(h command.Header) command.Command {
			return &command.HubChange{Header: h, Change: hivehub.Change{Acks: some}}
		}) != nil {
			return
		}
	}
}
