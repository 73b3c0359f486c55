package membership

import (
	"context"
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
)

// A learner becomes a voter after it has stayed within promotionLag entries of the leader for PromotionDelay.
const (
	promotionLag   = 1000
	PromotionDelay = 5 * time.Second
)

// Machine is the part of the replicated state that rules out a promotion.
type Machine interface {
	DrainingMember(nodeID string) bool
	RemovedMember(nodeID string) bool
}

// Promoter turns learners into voters. It is not safe for concurrent use.
type Promoter struct {
	roster     *Roster
	machine    Machine
	monitor    *survey.Monitor
	delay      time.Duration
	closeSince map[string]time.Time // by node id: since when the learner has been within promotionLag
}

// NewPromoter returns a promoter that requires a learner to keep up for delay.
func NewPromoter(roster *Roster, machine Machine, monitor *survey.Monitor, delay time.Duration) *Promoter {
	return &Promoter{roster: roster, machine: machine, monitor: monitor, delay: delay, closeSince: map[string]time.Time{}}
}

// Check promotes the learners that have kept up for long enough. It must be called periodically, and does nothing on a follower.
func (p *Promoter) Check() {
	if _, leading := p.roster.leadership.Leadership(); !leading {
		p.closeSince = map[string]time.Time{}
		return
	}
	for _, server := range p.roster.engine.Servers() {
		id := string(server.ID)
		if server.Suffrage == hraft.Voter || p.machine.DrainingMember(id) || p.machine.RemovedMember(id) {
			delete(p.closeSince, id)
			continue
		}
		if p.ready(id) {
			p.roster.promote(server)
		}
	}
}

func (p *Promoter) ready(nodeID string) bool {
	ctx, cancel := context.WithTimeout(p.roster.life.Context(), survey.Timeout)
	defer cancel()
	status := p.monitor.Ask(ctx, nodeID)
	if status == nil || status.Applied+promotionLag < p.roster.engine.Raft().CommitIndex() || p.replays(nodeID) {
		delete(p.closeSince, nodeID)
		return false
	}
	since, known := p.closeSince[nodeID]
	if !known {
		p.closeSince[nodeID] = time.Now()
		return false
	}
	return time.Since(since) >= p.delay
}

// replays reports whether a learner still reads log that was kept for it. Its promotionLag entries may then be gigabytes, for which
// commits would wait.
func (p *Promoter) replays(nodeID string) bool {
	return slices.ContainsFunc(p.monitor.Last().Members, func(m survey.Member) bool {
		return m.ID == nodeID && m.Progress != nil && m.Progress.Backlog.Replaying
	})
}

// promote makes a learner a voter. A failure is only logged, since the next check tries again.
func (r *Roster) promote(server hraft.Server) {
	if err := r.life.Await(r.engine.Raft().AddVoter(server.ID, server.Address, 0, protocol.EnqueueTimeout)); err != nil {
		r.config.Logger.Warn("could not promote learner", "node", string(server.ID), "error", err.Error())
		return
	}
	r.config.Logger.Info("learner promoted to voter", "node", string(server.ID))
}
