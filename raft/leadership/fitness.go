package leadership

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/survey"
)

// CheckFitness transfers leadership if this node leads and there is a reason why it should not (R29). It must be called about once
// a second, from one goroutine.
func (t *Transferer) CheckFitness() {
	if _, elected := t.engine.Elected(); !elected {
		t.clock = clockWatch{}
		return
	}
	if reason := t.unfitReason(); reason != "" {
		t.stepDown("", reason)
	}
}

// unfitReason returns why this node should not lead, or "": the configured reason, or else its clock.
func (t *Transferer) unfitReason() string {
	if t.config.Unfit != nil {
		if reason := t.config.Unfit(); reason != "" {
			return reason
		}
	}
	return t.clock.check(t.monitor.MeasureClockSkew)
}

// CheckDisk transfers leadership to a healthy voter if this node's disk is full, because its state machine may then be blocked.
// status is a survey in which this node leads.
func (t *Transferer) CheckDisk(status survey.Status) {
	if t.config.Disk.State() != reserve.Full {
		return
	}
	i := slices.IndexFunc(status.Members, func(m survey.Member) bool { return m.Role == survey.RoleVoter && m.Healthy() })
	if i >= 0 {
		t.stepDown(status.Members[i].ID, "this node's disk is full")
	}
}

// stepDown makes one attempt to transfer leadership, and logs the reason and any failure.
func (t *Transferer) stepDown(successor, reason string) {
	t.config.Logger.Warn("transferring leadership", "reason", reason)
	ctx, cancel := context.WithTimeout(t.life.Context(), t.config.Factor.Scale(protocol.HeartbeatTimeout)*2)
	defer cancel()
	if err := t.transferTo(ctx, successor); err != nil {
		t.config.Logger.Warn("could not transfer leadership", "error", err.Error())
	}
}

// clockCheckEvery is the number of fitness checks from one comparison of clocks to the next.
const clockCheckEvery = 3

// clockWatch caches the result of comparing this node's clock with the voters' while it leads.
type clockWatch struct {
	rounds int
	reason string // of the last comparison
}

// check returns why this node's clock makes it unfit to lead, or "". It calls measureSkew on every clockCheckEvery-th call.
func (w *clockWatch) check(measureSkew func() time.Duration) string {
	w.rounds++
	if w.rounds%clockCheckEvery != 1 {
		return w.reason
	}
	w.reason = ""
	if off := measureSkew(); off > survey.MaxClockSkew {
		w.reason = fmt.Sprintf("this node's clock is %v off the voters' median", off.Round(time.Millisecond))
	}
	return w.reason
}
