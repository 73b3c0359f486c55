package members

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/leader"
)

const (
	// steerEvery is the interval at which the leader moves members that are leaving.
	steerEvery = 200 * time.Millisecond
	// steerTimeout bounds one step.
	steerTimeout = 5 * time.Second
	// transactionPatience is how long a leader that is being drained waits for open transactions before it transfers
	// leadership, which ends them. It is shorter than requests wait to begin a transaction (leader.Patience).
	transactionPatience = 3 * time.Second
	// partingPatience is how long a removed node gets to learn of its removal before it leaves the configuration.
	partingPatience = 3 * time.Second
)

// memberSteering is what a leader remembers about members that are leaving. The log and the configuration hold everything
// that the next leader needs.
type memberSteering struct {
	g *Group
	// since is when this leader began to wait for a node, by node id. The number of members bounds it.
	since map[string]time.Time
}

// Steer takes members that are drained or removed out of the cluster, step by step, while this node's term lasts:
// marked → leadership transferred → no work left → learner → removed in the log → out of the configuration.
func (g *Group) Steer(ctx context.Context, term uint64) {
	every := time.NewTicker(steerEvery)
	defer every.Stop()
	leaving := memberSteering{g, map[string]time.Time{}}
	for g.config.Leader.Term() == term {
		select {
		case <-ctx.Done():
			return
		case <-every.C:
		}
		leaving.step(ctx)
	}
}

// step moves each member that is leaving by one step.
func (m *memberSteering) step(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, steerTimeout)
	defer cancel()
	for _, id := range m.g.config.Machine.Members().DrainingMembers() {
		m.logFailure("drain", id, m.drain(ctx, id))
	}
	for _, id := range m.g.config.Machine.Members().RemovedMembers() {
		if member, _ := m.g.config.Node.Membership().Suffrage(id); member {
			m.logFailure("remove", id, m.expelRemoved(ctx, id))
		}
	}
}

// logFailure logs a step that failed. It is tried again.
func (m *memberSteering) logFailure(doing, id string, err error) {
	if err != nil && !errors.Is(err, leader.ErrNotTaken) && !errors.Is(err, context.Canceled) {
		m.g.config.Logger.Warn("removing a member is delayed", "doing", doing, "node", id, "error", err)
	}
}

// drain moves a marked member by one step. One that does not answer stays as it is, because its remaining work is unknown.
func (m *memberSteering) drain(ctx context.Context, id string) error {
	g := m.g
	if id == g.config.Node.Self().ID {
		return m.transferLeadership(ctx, id)
	}
	member, voter := g.config.Node.Membership().Suffrage(id)
	if member {
		work, err := g.workOf(ctx, id)
		if err != nil || !work.idle() {
			return nil
		}
	}
	if voter {
		return m.demote(ctx, id)
	}
	_, err := g.proposeRemoval(ctx, id)
	return err
}

// transferLeadership transfers leadership, because this node itself is being drained.
func (m *memberSteering) transferLeadership(ctx context.Context, id string) error {
	if m.g.config.Transactions() > 0 && m.waited(id) < transactionPatience {
		return nil
	}
	return m.g.config.Node.TransferLeadership(ctx, "")
}

// demote turns a voter into a learner, unless the quorum no longer allows it.
func (m *memberSteering) demote(ctx context.Context, id string) error {
	if !m.g.config.Node.Status(ctx).Without(m.g.leaving).Bearable() {
		return nil
	}
	return m.g.config.Node.Membership().Demote(ctx, id)
}

// expelRemoved removes a node from the configuration once it knows of its removal, or had time to learn of it.
func (m *memberSteering) expelRemoved(ctx context.Context, id string) error {
	work, err := m.g.workOf(ctx, id)
	if err == nil && !work.Removed && m.waited(id) < partingPatience {
		return nil
	}
	return m.g.config.Node.Membership().Expel(ctx, id)
}

// waited returns how long this leader has been waiting for a node.
func (m *memberSteering) waited(id string) time.Duration {
	if _, known := m.since[id]; !known {
		m.since[id] = time.Now()
	}
	return time.Since(m.since[id])
}
