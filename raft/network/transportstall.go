package network

import (
	"errors"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/protocol"
)

// TransportEngine reports the effects of a stalled disk on this node (R28).
type TransportEngine interface {
	Resigned(term uint64) bool
	DiskStall() time.Duration
}

var (
	errResigned = errors.New("this node has given up leadership, because its disk stalled")
	errStalled  = errors.New("the node's disk is stalled")
)

// stallPoll is how often a request that waits for the main goroutine checks the disk.
const stallPoll = time.Second

// AppendEntries implements hraft.Transport. A leader that has resigned sends nothing, not even heartbeats.
func (t *Transport) AppendEntries(id hraft.ServerID, target hraft.ServerAddress, request *hraft.AppendEntriesRequest, response *hraft.AppendEntriesResponse) error {
	if t.engine.Resigned(request.Term) {
		return errResigned
	}
	return t.RecordingTransport.AppendEntries(id, target, request, response)
}

// pass hands a request to the main goroutine. During a long stall it rejects the request instead: the sender repeats it after each
// timeout, and all copies would stay in memory.
func (t *Transport) pass(request hraft.RPC) {
	select {
	case t.requests <- request:
		return
	default:
	}
	for {
		select {
		case t.requests <- request:
			return
		case <-t.stopped:
			return
		case <-time.After(stallPoll):
		}
		if t.engine.DiskStall() >= protocol.TransportTimeout {
			reject(request, errStalled)
			return
		}
	}
}

// reject answers a request that Raft has not seen. The stream of a snapshot stays unread: its first byte is not the type of an
// RPC, so the library closes the connection.
func reject(request hraft.RPC, why error) { request.Respond(nil, why) }
