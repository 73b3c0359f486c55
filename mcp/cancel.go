package mcp

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// A client that gives up on a call may keep its connection, and send notifications/cancelled over another one, even to another node.
// Other calls may run on then, as the protocol allows. But a replacement would discard what the agent writes next, so it is terminated.
//
// The server has no sessions, so two clients of one key may use the same id. The wrong replacement then fails, without effect.

// maxIDBytes bounds what is kept of a request's id.
const maxIDBytes = 128

// message is the part of a JSON-RPC message that relates a cancellation to its request.
type message struct {
	ID     json.RawMessage
	Method string
	Params struct{ RequestID json.RawMessage }
}

func readMessage(body []byte) (m message) {
	_ = json.Unmarshal(body, &m) // the SDK refuses a malformed one
	return m
}

func idText(id json.RawMessage) string {
	return strings.ToValidUTF8(string(id[:min(len(id), maxIDBytes)]), "")
}

// cancelID returns the id of a call's request if its statement may be a replacement, and otherwise "".
func (w *work) cancelID(statement string) string {
	if w.reads || !strings.Contains(strings.ToUpper(statement), "REPLACE") {
		return ""
	}
	return idText(readMessage(w.body).ID)
}

// Cancel terminates the replacement that a message cancels, if it is such a message. It goes on if its own client leaves. Serve calls it;
// a server calls it for a message that it refuses.
func (d *Handler) Cancel(ctx context.Context, p tenancy.Principal, body []byte) error {
	if len(body) >= largeBody || !bytes.Contains(body, []byte("cancelled")) {
		return nil
	}
	m := readMessage(body)
	if m.Method != "notifications/cancelled" || len(m.Params.RequestID) == 0 {
		return nil
	}
	return d.service.Activity().CancelReplacement(context.WithoutCancel(ctx), p, idText(m.Params.RequestID))
}
