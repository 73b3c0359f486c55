package network

import (
	"errors"
	"syscall"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/protocol"
)

// pooledConnections is how many idle connections to each node are kept.
const pooledConnections = 3

// RequestVote implements hraft.Transport.
func (t *Transport) RequestVote(id hraft.ServerID, target hraft.ServerAddress, request *hraft.RequestVoteRequest, response *hraft.RequestVoteResponse) error {
	return retryBroken(func() error { return t.RecordingTransport.RequestVote(id, target, request, response) })
}

// RequestPreVote implements hraft.WithPreVote.
func (t *Transport) RequestPreVote(id hraft.ServerID, target hraft.ServerAddress, request *hraft.RequestPreVoteRequest, response *hraft.RequestPreVoteResponse) error {
	return retryBroken(func() error { return t.RecordingTransport.RequestPreVote(id, target, request, response) })
}

// retryBroken repeats an idempotent call that fails at once. A follower's idle connections break unnoticed when other nodes
// restart, and hashicorp/raft asks for a vote only once, so each broken connection would cost an election.
func retryBroken(call func() error) (err error) {
	began := time.Now()
	for range pooledConnections + 1 {
		if err = call(); err == nil || errors.Is(err, syscall.ECONNREFUSED) || time.Since(began) > protocol.HeartbeatTimeout {
			break
		}
	}
	return err
}
