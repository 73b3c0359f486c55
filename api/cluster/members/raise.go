package members

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/survey"
)

// A cluster whose data is below command.MinServedLevel is raised to that level before it serves. Killed nodes have different log
// tails, so the raise goes through the log: every node applies the entries before it at their own level. It waits for all members,
// because one with an earlier release would stop at that entry.

// raiseEvery is how often the leader asks the members whether the level can be raised.
const raiseEvery = 250 * time.Millisecond

// Raise returns nil once the cluster has been raised, and otherwise the error of ctx, which must end with this node's term.
func (g *Group) Raise(ctx context.Context) error {
	var logged string
	for !g.config.Machine.Raised() {
		if err := g.tryRaise(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, leader.ErrNotTaken) && err.Error() != logged {
			logged = err.Error()
			g.config.Logger.Warn("the cluster does not serve until its feature level is raised", "reason", err)
		}
		attempt, cancel := context.WithTimeout(ctx, raiseEvery)
		_ = g.config.Machine.WaitRaised(attempt) // the loop asks again
		cancel()
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

func (g *Group) tryRaise(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, steerTimeout)
	defer cancel()
	from := g.config.Machine.FeatureLevel()
	if from == 0 { // a new cluster, whose first entry has not been applied
		return nil
	}
	if obstacles := raiseObstacles(g.config.Node.Status(ctx).Members); obstacles != "" {
		return errors.New(obstacles)
	}
	if _, err := g.proposeLevel(ctx, command.MinServedLevel); err != nil {
		return err
	}
	g.config.Logger.Info("the feature level was raised", "from", from, "to", command.MinServedLevel)
	// Data without cluster time begins it with the next entry. If this one is lost, that is the first of the next term.
	_, err := g.config.Leader.Command(ctx, func(h command.Header) command.Command { return &command.DigestMark{Header: h} })
	return err
}

// raiseObstacles names the members that prevent the raise, with what to do about each; "" if there is none.
func raiseObstacles(members []survey.Member) string {
	var obstacles []string
	for _, m := range members {
		switch {
		case m.Level == 0:
			obstacles = append(obstacles, fmt.Sprintf(`%s does not answer: start it with this release, or run "nexus cluster remove %[1]s"`, m.Title()))
		case m.Level < command.MinServedLevel:
			obstacles = append(obstacles, fmt.Sprintf("%s runs release %s: start it with this release", m.Title(), m.Version))
		}
	}
	return strings.Join(obstacles, "; ")
}

// awaitedRaise says why a node whose cluster has not been raised is not ready. It asks no other node.
func (g *Group) awaitedRaise() string {
	reason := fmt.Sprintf("the cluster is at feature level %d, and serves once it is raised to %d", g.config.Machine.FeatureLevel(), command.MinServedLevel)
	if obstacles := raiseObstacles(g.config.Node.Surveyed().Members); obstacles != "" {
		return reason + "; " + obstacles
	}
	return reason
}
