package transaction

import (
	"context"
	"math/rand/v2"
	"sync"

	"github.com/hivellm/nexus/raft/peer"
)

// methodClaims is the peer method with which the leader asks a node which of some claims it has given up.
const methodClaims = "api.tx_claims"

// claim is the number by which a node knows a held transaction that it has sent to the leader. The node chooses it, so that it exists
// before the leader has responded.
type claim uint64

// claims has the claims of this node's connections. It is safe for concurrent use.
type claims struct {
	mu   sync.Mutex // guards all below
	last claim
	live map[claim]struct{} // nil after disown
}

// newClaims begins at a random number, so that a restarted node does not know the claims of its last run.
func newClaims() *claims {
	return &claims{last: claim(rand.Uint64() >> 1), live: map[claim]struct{}{}}
}

// take returns a new claim, which release must follow. The error is errNodeStops.
func (c *claims) take() (claim, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.live == nil {
		return 0, errNodeStops
	}
	c.last++
	c.live[c.last] = struct{}{}
	return c.last, nil
}

func (c *claims) release(given claim) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.live, given)
}

func (c *claims) disown() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.live = nil
}

// released returns the claims among asked that are not live.
func (c *claims) released(asked []claim) (gone []claim) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, one := range asked {
		if _, live := c.live[one]; !live {
			gone = append(gone, one)
		}
	}
	return gone
}

// serve handles methodClaims.
func (c *claims) serve(_ context.Context, _ string, encoded []byte) ([]byte, error) {
	var asked []claim
	if err := peer.Unmarshal(encoded, &asked); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed list of transactions: %v", err)
	}
	return peer.Marshal(c.released(asked))
}
