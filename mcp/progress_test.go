package mcp_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/mcp"
)

// A client gets progress notifications until its call ends, in both protocol versions.
func TestProgress_NotificationsWhileACallRuns(t *testing.T) {
	w := newWorldWith(t, apitest.Options{MCP: func(d *mcp.Handler) { d.SetProgressEvery(10 * time.Millisecond) }})
	const endless = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH a, b WHERE a + b < 0 RETURN count(*) AS n"
	for _, version := range []string{"2025-11-25", "2026-07-28"} {
		var received atomic.Int32
		ctx, enough := context.WithCancel(t.Context())
		s := w.sessionWith(w.keyA, version, &sdk.ClientOptions{ProgressNotificationHandler: func(_ context.Context, n *sdk.ProgressNotificationClientRequest) {
			if n.Params.ProgressToken == "mine" && received.Add(1) == 3 {
				enough()
			}
		}})
		call := &sdk.CallToolParams{Name: "read_cypher", Arguments: map[string]any{"query": endless}}
		call.SetProgressToken("mine")
		if answer, err := s.CallTool(ctx, call); err == nil || received.Load() < 3 {
			t.Errorf("%s: got %d notifications, then %v, %v, want 3 and a cancelled call", version, received.Load(), answer, err)
		}
		enough()
		call.Arguments = map[string]any{"query": "RETURN 1"}
		if answer, err := s.CallTool(t.Context(), call); err != nil || answer.IsError {
			t.Errorf("%s: a short call: got %v, %v, want its result", version, answer, err)
		}
	}
}
