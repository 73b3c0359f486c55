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
