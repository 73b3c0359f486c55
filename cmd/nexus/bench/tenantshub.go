package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// hubBatch is as many users as the development hub creates in one call.
const hubBatch = 1_000

// hubProvider creates users at a development hub, which the cluster makes tenants of.
type hubProvider struct {
	hub *client.Client
	ids []string
	// incomplete is set once a user may exist that ids lacks.
	incomplete bool
}

func (h *hubProvider) create(ctx context.Context, names []string, plan string) (accounts []account, err error) {
	for batch := range slices.Chunk(names, hubBatch) {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		emails := make([]string, len(batch))
		for i, name := range batch {
			emails[i] = name + "@example.org"
		}
		var created struct {
			Users []struct {
				ID    string `json:"user_id"`
				KeyID string `json:"key_id"`
				Key   string `json:"access_key"`
			}
		}
		if err := h.call(ctx, http.MethodPost, "/dev/users", map[string]any{"plan": plan, "emails": emails}, &created); err != nil {
			h.incomplete = h.incomplete || outcomeUnknown(err)
			return nil, err
		}
		for _, user := range created.Users {
			h.ids = append(h.ids, user.ID)
			accounts = append(accounts, account{keyID: user.KeyID, key: user.Key})
		}
		if len(created.Users) > 0 && !strings.HasPrefix(created.Users[0].Key, "nx_") {
			return nil, errors.New(`--hub needs a hub whose feeds bring users and keys to the cluster: start it with --contract extended`)
		}
		if len(created.Users) != len(batch) {
			return nil, fmt.Errorf("the hub has created %d users instead of %d", len(created.Users), len(batch))
		}
	}
	return accounts, nil
}

// remove marks the users as deleted. The cluster drops their tenants after its retention period.
func (h *hubProvider) remove(ctx context.Context, prefix string) error {
	if h.incomplete {
		if err := h.find(ctx, prefix); err != nil {
			return err
		}
	}
	return forEach(ctx, len(h.ids), func(ctx context.Context, i int) error {
		return h.call(ctx, http.MethodPatch, "/dev/users/"+h.ids[i], map[string]any{"status": tenancy.StatusDeleted}, &struct{}{})
	})
}

// find replaces ids with those of the hub's users whose email addresses begin with prefix.
func (h *hubProvider) find(ctx context.Context, prefix string) error {
	var list struct{ Users []struct{ ID, Email string } }
	if err := h.call(ctx, http.MethodGet, "/dev/users", nil, &list); err != nil {
		return err
	}
	h.ids = nil
	for _, user := range list.Users {
		if strings.HasPrefix(user.Email, prefix) {
			h.ids = append(h.ids, user.ID)
		}
	}
	return nil
}

// call completes one call. An error has the hub's own explanation, whose format the client does not know.
func (h *hubProvider) call(ctx context.Context, method, path string, in, out any) error {
	err := complete(ctx, func(ctx context.Context) error { return h.hub.Into(ctx, method, path, in, out) })
	var problem *client.Problem
	var body hivehub.ErrorBody
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &problem) || json.Unmarshal(problem.Raw, &body) != nil || body.Error == "":
	case body.Details != nil:
		problem.Detail = fmt.Sprint(body.Details)
	default:
		problem.Detail = body.Error
	}
	return fmt.Errorf("the hub: %w", err)
}
