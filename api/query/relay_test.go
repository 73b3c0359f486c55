package query_test

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/raft/peer"
)

// TestGuardedSink_BlocksAnAbandonedResponse: the leader responds after this node has reported the outcome itself.
func TestGuardedSink_BlocksAnAbandonedResponse(t *testing.T) {
	late := &forward.GuardedSink{} // without a sink, so that anything sent would panic
	if !late.Abandon() {
		t.Fatal("an answer that has not started cannot be abandoned")
	}
	if err := late.Columns([]string{"n"}); !errors.Is(err, forward.ErrAbandoned) || late.Started() {
		t.Errorf("a late answer: got %v, want ErrAbandoned and nothing sent", err)
	}
}

// TestDecoding_RejectsMalformedMessages: a malformed response or request is an error, never an empty value.
func TestDecoding_RejectsMalformedMessages(t *testing.T) {
	garbage := []byte{0xc1}
	var refused *apierror.Error
	if err := forward.RemoteError(&forward.Failure{Encoded: garbage}); err == nil || errors.As(err, &refused) {
		t.Errorf("a malformed refusal: got %v, want a decoding error", err)
	}
	if err := forward.RemoteError(fmt.Errorf("call: %w", peer.ErrNotTaken)); !errors.Is(err, leader.ErrNotTaken) {
		t.Errorf("a request that was not taken: got %v, want leader.ErrNotTaken", err)
	}
	if err := forward.RemoteError(io.ErrUnexpectedEOF); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a broken connection: got %v, want ErrUnexpectedEOF", err)
	}
	if _, err := forward.DecodeParameters(garbage, nil); err == nil {
		t.Error("malformed parameters were accepted")
	}
}
