package client

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/hivellm/nexus/api/types"
)

const (
	// followWaitMs is how long a request of FollowChanges waits, unless its caller says otherwise. Proxies often end one after a minute.
	followWaitMs = 25_000
	// waitGrace is how long after its wait a node may take to answer. One that hangs is then left for the next.
	waitGrace = 35 * time.Second
)

// Changes returns one page of a database's changes (docs/CHANGES.md). After an [*Error] with [types.CodeCursorInvalid], the changes
// are not known any more: load the data again.
func (c *Client) Changes(ctx context.Context, request types.ChangesRequest) (types.ChangePage, error) {
	request.Database = cmp.Or(request.Database, c.database)
	if request.After == types.AfterNow && request.WaitMs > 0 { // a retry would begin at a later moment
		page, err := c.Changes(ctx, types.ChangesRequest{Database: request.Database, After: types.AfterNow})
		if err != nil {
			return page, err
		}
		request.After = page.Next
	}
	return doJSON[types.ChangePage](ctx, c, waiting(http.MethodPost, "/changes", request.WaitMs), request)
}

// FollowChanges passes the changes of a database to handle, page by page, until ctx ends or handle fails. It also passes a page
// without events if its Next is new. handle should store that cursor after its work. A call that fails for longer than
// [Config.MaxRetryTime] ends the loop with its error.
func (c *Client) FollowChanges(ctx context.Context, request types.ChangesRequest, handle func(types.ChangePage) error) error {
	waitMs := cmp.Or(request.WaitMs, followWaitMs)
	for request.WaitMs = 0; ; request.WaitMs = waitMs { // the first answer gives a cursor at once
		page, err := c.Changes(ctx, request)
		if err == nil && page.Next != request.After {
			err = handle(page)
		}
		if err != nil {
			return err
		}
		request.After = page.Next
	}
}

// ChangedDatabases returns the databases of a cell that have changed after a position, and waits up to wait for the first. The empty
// position lists all that capture their changes. cell is "" for the one that the client is connected to.
func (a Admin) ChangedDatabases(ctx context.Context, cell, after string, wait time.Duration) (types.ChangedDatabases, error) {
	request := waiting(http.MethodGet, fmt.Sprintf("/admin/changes?after=%s&wait_ms=%d", url.QueryEscape(after), wait.Milliseconds()), wait.Milliseconds())
	if cell != "" {
		request.Header = http.Header{types.HeaderCell: {cell}}
	}
	return doJSON[types.ChangedDatabases](ctx, a.client, request, nil)
}

func waiting(method, path string, waitMs int64) Request {
	return Request{Method: method, Path: path, Safe: true, AttemptTimeout: time.Duration(waitMs)*time.Millisecond + waitGrace}
}
