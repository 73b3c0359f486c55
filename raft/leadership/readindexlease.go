package leadership

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync/atomic"

	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/round"
)

// promiseMark asks for and grants a lease promise in protocol.MethodTerm. The request is either empty or promiseMark. The response
// is the voter's term in 8 bytes, followed by promiseMark if the voter promises to stay in that term.
const promiseMark = "p"

// CountRequests makes AskTerm count its requests in counter, or stop counting if it is nil. It is for tests.
func (r *Reader) CountRequests(counter *atomic.Int64) { r.askCount.Store(counter) }

// AskTerm asks a voter for its current term, and for a promise to stay in it if the cluster uses leases.
func (r *Reader) AskTerm(ctx context.Context, voter string) (round.Answer, error) {
	if counter := r.askCount.Load(); counter != nil {
		counter.Add(1)
	}
	var request []byte
	if !r.config.NoReadLease {
		request = []byte(promiseMark)
	}
	answer, err := r.peers.Control(ctx, voter, protocol.MethodTerm, request)
	if err != nil {
		return round.Answer{}, err
	}
	if len(answer) < 8 {
		return round.Answer{}, fmt.Errorf("node %s sent a term of %d bytes instead of 8", voter, len(answer))
	}
	return round.Answer{Term: binary.BigEndian.Uint64(answer), Promised: string(answer[8:]) == promiseMark}, nil
}

// ServeTerm handles protocol.MethodTerm, a voter's part in a round.
func (r *Reader) ServeTerm(_ context.Context, _ string, request []byte) ([]byte, error) {
	term := r.engine.Raft().CurrentTerm()
	answer := binary.BigEndian.AppendUint64(nil, term)
	if string(request) == promiseMark && !r.config.NoReadLease && r.promises.Give(term) {
		answer = append(answer, promiseMark...)
	}
	return answer, nil
}
