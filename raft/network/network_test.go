package network

import (
	"log/slog"
	"testing"

	"github.com/hivellm/nexus/raft/peer"
)

type removedNodes map[string]bool

func (r removedNodes) RemovedMember(nodeID string) bool { return r[nodeID] }

func TestRemoved_ClosesOnlyOnProofOfRemoval(t *testing.T) {
	for name, c := range map[string]struct {
		machine removedNodes
		err     error
		want    bool
	}{
		"another node was removed": {removedNodes{"b": true}, nil, false},
		"another error":            {nil, peer.Refuse(peer.CodeNotMember, "not a member"), false},
		"by the machine":           {removedNodes{"a": true}, nil, true},
		"by a member":              {nil, peer.Refuse(peer.CodeRemoved, "removed"), true},
		"by both":                  {removedNodes{"a": true}, peer.Refuse(peer.CodeRemoved, "removed"), true},
	} {
		n := New(Config{NodeID: "a", Logger: slog.New(slog.DiscardHandler)}, c.machine, nil)
		n.ObserveError(c.err)
		n.CheckRemovals()
		removed := false
		select {
		case <-n.Removed():
			removed = true
		default:
		}
		if removed != c.want {
			t.Errorf("%s: removed = %t, want %t", name, removed, c.want)
		}
	}
}
