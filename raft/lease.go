package raft

import (
	"context"
	"encoding/binary"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/disk"
	"github.com/hivellm/nexus/raft/round"
)

// A round's request is empty, or promiseMark to ask for a promise. The answer is the voter's term in 8 bytes, followed by
// promiseMark if it gives one.
const promiseMark = "p"

// askTerm asks a voter for its current term, and for a promise to stay in it if the cluster uses leases.
func (n *Node) askTerm(ctx context.Context, voter string) (round.Answer, error) {
	if counter := n.askCount.Load(); counter != nil {
		counter.Add(1)
	}
	var request []byte
	if !n.config.NoReadLease && n.machine.AllowsLeases() {
		request = []byte(promiseMark)
	}
	answer, err := n.control(ctx, voter, methodTerm, request)
	if err != nil {
		return round.Answer{}, err
	}
	if len(answer) < 8 {
		return round.Answer{}, fmt.Errorf("node %s sent a term of %d bytes instead of 8", voter, len(answer))
	}
	return round.Answer{Term: binary.BigEndian.Uint64(answer), Promised: string(answer[8:]) == promiseMark}, nil
}

// serveTerm answers a round of the leader.
func (n *Node) serveTerm(_ context.Context, _ string, request []byte) ([]byte, error) {
	term := n.raft().CurrentTerm()
	answer := binary.BigEndian.AppendUint64(nil, term)
	if string(request) == promiseMark && !n.config.NoReadLease && n.promises.Give(term) {
		answer = append(answer, promiseMark...)
	}
	return answer, nil
}

// promisedStore is the library's stable store. The library stores a new term before it acts on it in any way, so this is
// where promises are kept.
type promisedStore struct {
	hraft.StableStore
	promises *round.Promises
}

// SetUint64 implements hraft.StableStore.
func (s promisedStore) SetUint64(key []byte, value uint64) error {
	if string(key) == disk.TermKey {
		s.promises.Enter(value)
	}
	return s.StableStore.SetUint64(key, value)
}
