package mcp

import (
	"bytes"
	"context"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// hasProgressToken reports whether a request asks for progress notifications, which need an event stream. Quotes within
// strings are escaped, so only a member name matches. A false positive does no harm: every client can read a stream.
func hasProgressToken(body []byte) bool { return bytes.Contains(body, []byte(`"progressToken"`)) }

// progressEvery is the interval of progress notifications. Many clients give up on a call after 60 s of silence.
const progressEvery = 5 * time.Second

// reportProgress sends progress notifications, if the client asked for them, until end is called.
func (d *Handler) reportProgress(ctx context.Context, request *mcp.CallToolRequest) (end func()) {
	token := request.Params.GetProgressToken()
	if token == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	var reporting sync.WaitGroup
	reporting.Go(func() {
		started := time.Now()
		next := time.NewTicker(d.progressEvery)
		defer next.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-next.C:
			}
			// An error means that the client has disconnected, which also ends the call.
			_ = request.Session.NotifyProgress(ctx, &mcp.ProgressNotificationParams{
				ProgressToken: token, Progress: time.Since(started).Round(time.Second).Seconds(), Message: "still running; progress counts seconds",
			})
		}
	})
	return func() { cancel(); reporting.Wait() }
}
