package cluster

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// Hub is a development hub for a cluster (Options.Hub): a process that can be killed and restarted like a node's.
type Hub struct {
	*Node
	c        *Cluster
	operator *Client // with the service key
}

// addHub writes the hub's keys and configures all nodes created from now on to use it. It does not start the hub.
func (c *Cluster) addHub() error {
	h := &Hub{Node: newNode(c, "hub", c.base+hubOffset), c: c}
	serviceKey, keyFile := rand.Text()+rand.Text(), filepath.Join(h.Dir, "service.key")
	secretFile := filepath.Join(h.Dir, "events.secret")
	if err := os.MkdirAll(h.Dir, 0o700); err != nil {
		return fmt.Errorf("create the hub's folder: %w", err)
	}
	for path, text := range map[string]string{keyFile: serviceKey, secretFile: rand.Text() + rand.Text()} {
		if err := os.WriteFile(path, []byte(text+"\n"), 0o600); err != nil {
			return fmt.Errorf("write a key for the hub: %w", err)
		}
	}
	var push []string
	for i := range c.options.Nodes {
		push = append(push, fmt.Sprintf("http://127.0.0.1:%d", c.base+i*portsPerNode))
	}
	h.arguments = []string{"hub", "--data", h.Dir, "--listen", h.HTTP, "--service-key-file", keyFile}
	env := []string{"NEXUS_HIVEHUB_URL=http://" + h.HTTP, "NEXUS_HIVEHUB_SERVICE_KEY_FILE=" + keyFile}
	if c.options.Published {
		h.arguments = append(h.arguments, "--contract", "published")
		env = append(env, "NEXUS_HIVEHUB_CONTRACT=published", "NEXUS_HIVEHUB_PLAN=pro")
	} else {
		h.arguments = append(h.arguments, "--push", strings.Join(push, ","), "--events-secret-file", secretFile)
		env = append(env, "NEXUS_HIVEHUB_EVENTS_SECRET_FILE="+secretFile)
	}
	c.options.Env = append(env, c.options.Env...)
	c.Hub, h.operator = h, c.Client(serviceKey)
	return nil
}

// Begin starts the hub and waits until it responds.
func (h *Hub) Begin(ctx context.Context) error {
	if err := h.Start(); err != nil {
		return err
	}
	return Until(ctx, "the hub", func() (bool, error) {
		return h.operator.Call(ctx, http.MethodGet, h.Node, "/dev/faults", nil, nil) == nil, h.Died()
	})
}

// Faults replaces the current faults of the hub; nil ends all of them.
func (h *Hub) Faults(ctx context.Context, faults map[string]any) error {
	if faults == nil {
		faults = map[string]any{}
	}
	return h.operator.Call(ctx, http.MethodPost, h.Node, "/dev/faults", faults, nil)
}

// Calls returns how often each route was called since the hub started.
func (h *Hub) Calls(ctx context.Context) (calls map[string]uint64, err error) {
	return calls, h.operator.Call(ctx, http.MethodGet, h.Node, "/dev/calls", nil, &calls)
}

// User is a user of the hub.
type User struct {
	ID  string
	hub *Hub
	own *Client // with the user's token
}

// Register creates a user with a plan.
func (h *Hub) Register(ctx context.Context, name, plan string) (*User, error) {
	var made struct {
		User struct {
			ID string `json:"id"`
		} `json:"user"`
		Token string `json:"access_token"`
	}
	person := map[string]string{"email": name + "@example.org", "password": rand.Text(), "full_name": name}
	if err := h.c.Client("").Call(ctx, http.MethodPost, h.Node, "/api/auth/register", person, &made); err != nil {
		return nil, err
	}
	u := &User{ID: made.User.ID, hub: h, own: h.c.Client(made.Token)}
	return u, u.own.Call(ctx, http.MethodPost, h.Node, "/api/subscriptions/upgrade", map[string]string{"plan": plan}, nil)
}

// RegisterMany creates users of a plan with a key each. They cannot log in, so Key and Revoke do not work for them.
func (h *Hub) RegisterMany(ctx context.Context, plan string, count int) (users []*User, keys []*Client, err error) {
	const perCall = 1000
	for len(users) < count {
		emails := make([]string, min(perCall, count-len(users)))
		for i := range emails {
			emails[i] = strings.ToLower(rand.Text()) + "@example.org"
		}
		var made struct {
			Users []struct {
				ID  string `json:"user_id"`
				Key string `json:"access_key"`
			} `json:"users"`
		}
		if err := h.operator.Call(ctx, http.MethodPost, h.Node, "/dev/users", map[string]any{"plan": plan, "emails": emails}, &made); err != nil {
			return nil, nil, err
		}
		for _, one := range made.Users {
			users, keys = append(users, &User{ID: one.ID, hub: h}), append(keys, h.c.Client(one.Key))
		}
	}
	return users, keys, nil
}

// Key creates a key with the given functions, or with all if there are none. id is the hub's id of the key.
func (u *User) Key(ctx context.Context, functions ...string) (id string, k *Client, err error) {
	var made struct {
		ID   string `json:"key_id"`
		Text string `json:"access_key"`
	}
	spec := map[string]any{"name": "a key", "environment": "live"}
	if len(functions) > 0 {
		spec["allowed_functions"] = functions
	}
	err = u.own.Call(ctx, http.MethodPost, u.hub.Node, "/v1/access-keys", spec, &made)
	return made.ID, u.hub.c.Client(made.Text), err
}

// Revoke revokes a key.
func (u *User) Revoke(ctx context.Context, id string) error {
	return u.own.Call(ctx, http.MethodDelete, u.hub.Node, "/v1/access-keys/"+id, nil, nil)
}

// Change changes the user's status, plan or quota, as the hub's operator.
func (u *User) Change(ctx context.Context, change map[string]any) error {
	return u.hub.operator.Call(ctx, http.MethodPatch, u.hub.Node, "/dev/users/"+u.ID, change, nil)
}

// Billed returns what the hub would bill the user for.
func (u *User) Billed(ctx context.Context) (total Cost, err error) {
	return u.hub.billed(ctx, "?user_id="+u.ID)
}

// Billed returns what the hub would bill all users for.
func (h *Hub) Billed(ctx context.Context) (Cost, error) { return h.billed(ctx, "") }

func (h *Hub) billed(ctx context.Context, query string) (total Cost, err error) {
	var usage struct {
		Rows []struct {
			Totals Cost `json:"totals"`
		} `json:"rows"`
	}
	err = h.operator.Call(ctx, http.MethodGet, h.Node, "/dev/usage"+query, nil, &usage)
	for _, row := range usage.Rows {
		total.Requests += row.Totals.Requests
		total.Writes += row.Totals.Writes
	}
	return total, err
}

// Reported is the sum of what all clusters have reported about a user in the current month.
type Reported struct{ Requests, Nodes, Relationships uint64 }

// Reported returns the sum of the user's last reports.
func (u *User) Reported(ctx context.Context) (sum Reported, err error) {
	var usage struct {
		Rows []struct{ Totals, State Reported }
	}
	err = u.hub.operator.Call(ctx, http.MethodGet, u.hub.Node, "/dev/usage?user_id="+u.ID, nil, &usage)
	for _, row := range usage.Rows {
		sum = Reported{sum.Requests + row.Totals.Requests, sum.Nodes + row.State.Nodes, sum.Relationships + row.State.Relationships}
	}
	return sum, err
}
