package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/raft/protocol"
)

// joinTimeout bounds one request for membership.
const joinTimeout = 5 * time.Second

// askToJoin requests membership through each configured address, and follows one redirect to the leader.
func (a *Discovery) askToJoin() error {
	var failed error
	for _, address := range a.config.Join {
		answer, err := a.requestJoin(address)
		if err == nil && !answer.Accepted && answer.Leader != "" {
			answer, err = a.requestJoin(answer.Leader)
		}
		a.peers.ObserveError(err)
		switch {
		case err != nil:
			failed = errors.Join(failed, fmt.Errorf("join via %s: %w", address, err))
		case answer.Accepted:
			return nil
		default:
			failed = errors.Join(failed, fmt.Errorf("join via %s: %w", address, protocol.ErrNoLeader))
		}
	}
	return failed
}

// repeatJoin asks again for a node that has entries, but neither a vote nor a leader: a new leader may have discarded the entry
// that added it. A learner that merely waits for an election is refused, so a refusal is no obstacle.
func (a *Discovery) repeatJoin() {
	if a.engine.LeaderID() != "" || slices.Contains(a.engine.Voters(), a.config.NodeID) {
		return
	}
	if err := a.askToJoin(); err != nil {
		a.config.Logger.Debug("could not join again", "error", err.Error())
	}
}

func (a *Discovery) requestJoin(address string) (protocol.JoinResponse, error) {
	ctx, cancel := context.WithTimeout(a.life.Context(), joinTimeout)
	defer cancel()
	var answer protocol.JoinResponse
	_, encoded, err := a.peers.Client().CallAddress(ctx, address, protocol.MethodJoin, []byte(a.peers.Advertise()))
	if err != nil {
		return answer, err
	}
	return answer, msgpack.Unmarshal(encoded, &answer)
}
