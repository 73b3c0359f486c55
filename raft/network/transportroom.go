package network

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// A node accepts a snapshot only if its disk has room for it. The leader asks first, because a rejection does not reach a sender
// that is still writing the stream.

const (
	// askRoomTimeout bounds that question. The member may first have to delete its store.
	askRoomTimeout = 5 * time.Second
	// recheckBytes is how much of a snapshot arrives between two checks of the room.
	recheckBytes = 1 << 20
)

// ClaimRoom is reserve.Reserve.Claim.
type ClaimRoom func(sizeBytes uint64) (missingBytes uint64)

// Serve handles protocol.MethodRoom. Request and response are numbers of bytes.
func (claim ClaimRoom) Serve(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) != 8 || binary.BigEndian.Uint64(request) > math.MaxInt64/2 {
		return nil, peer.Refuse(protocol.CodeBadRequest, "the request is not the size of a snapshot")
	}
	return binary.BigEndian.AppendUint64(nil, claim(binary.BigEndian.Uint64(request))), nil
}

func roomError(missingBytes uint64) error {
	if missingBytes == 0 {
		return nil
	}
	return fmt.Errorf("the receiver's disk lacks %d bytes for the snapshot", missingBytes)
}

// askRoom returns how much room a member lacks for a snapshot. That is 0 if it does not answer.
func (t *Transport) askRoom(nodeID string, sizeBytes int64) (missingBytes uint64) {
	ctx, cancel := context.WithTimeout(t.streams.ctx, askRoomTimeout)
	defer cancel()
	answer, err := t.streams.client.Call(ctx, nodeID, peer.Control, protocol.MethodRoom, binary.BigEndian.AppendUint64(nil, uint64(sizeBytes)))
	if err != nil || len(answer) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(answer)
}

// admit passes a request on, unless it is a snapshot for which there is no room.
func (t *Transport) admit(request hraft.RPC) {
	if install, is := request.Command.(*hraft.InstallSnapshotRequest); is {
		if err := roomError(t.claim(uint64(install.Size))); err != nil {
			t.logger.Error("rejecting a snapshot", "error", err)
			reject(request, err)
			return
		}
		request.Reader = &claimingReader{source: request.Reader, claim: t.claim, leftBytes: uint64(install.Size)}
	}
	t.pass(request)
}

// claimingReader renews the claim for the rest of a snapshot, and fails if the room has gone. It fails only once: the library must
// then be able to drain the stream, or it would read the rest as requests.
type claimingReader struct {
	source               io.Reader
	claim                ClaimRoom
	leftBytes, unchecked uint64
	failed               bool
}

// Read implements io.Reader.
func (r *claimingReader) Read(into []byte) (int, error) {
	n, err := r.source.Read(into)
	r.leftBytes -= uint64(n)
	r.unchecked += uint64(n)
	if err == nil && !r.failed && (r.unchecked >= recheckBytes || r.leftBytes == 0) {
		err = roomError(r.claim(r.leftBytes))
		r.unchecked = 0
		r.failed = err != nil
	}
	return n, err
}
