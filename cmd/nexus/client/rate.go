package client

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

// ratePatience is how long a paced client repeats one request.
const ratePatience = 2 * time.Minute

// Paced returns a client whose Do waits while the tenant's rate is used up, for up to two minutes, and then sends the request again.
func (c *Client) Paced() *Client {
	paced := *c
	paced.paced = true
	return &paced
}

// awaitRate waits for as long as an error asks, and reports whether the request that was first sent at began may be sent again.
func awaitRate(ctx context.Context, err error, began time.Time) bool {
	problem, ok := errors.AsType[*Problem](err)
	if !ok || problem.Code != apierror.RateLimitExceeded {
		return false
	}
	var details struct {
		Seconds int `json:"retry_after_seconds"`
		Batches int `json:"committed_batches"`
	}
	if json.Unmarshal(problem.Raw, &details) != nil || details.Batches > 0 { // they would be written twice
		return false
	}
	wait := time.Duration(max(details.Seconds, 1)) * time.Second
	if time.Since(began)+wait > ratePatience {
		return false
	}
	select {
	case <-time.After(wait):
		return true
	case <-ctx.Done():
		return false
	}
}
