package client

import (
	"context"
	"net/url"
	"strconv"

	"github.com/hivellm/nexus/api/types"
)

// Top returns a page of the tenants, sorted by their load, their size or the share of a limit that they use.
func (a Admin) Top(ctx context.Context, request types.TopRequest) (types.Top, error) {
	query := url.Values{}
	if request.Sort != "" {
		query.Set("sort", request.Sort)
	}
	if request.After != "" {
		query.Set("after", request.After)
	}
	if request.Search != "" {
		query.Set("search", request.Search)
	}
	if request.Limit != 0 {
		query.Set("limit", strconv.Itoa(request.Limit))
	}
	return get[types.Top](ctx, a.client, "/admin/top?"+query.Encode())
}

// TopQueries returns the query shapes that have taken the most processor time in all tenants. A limit of 0 means 100.
func (a Admin) TopQueries(ctx context.Context, limit int) (types.TopQueries, error) {
	path := "/admin/top/queries"
	if limit != 0 {
		path += "?limit=" + strconv.Itoa(limit)
	}
	return get[types.TopQueries](ctx, a.client, path)
}
