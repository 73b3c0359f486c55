package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// callTimeout is the time limit of an operator's request.
const callTimeout = 10 * time.Second

// Tenant is a tenant with a key that has all functions of a tenant.
type Tenant struct {
	ID, Name string
	*Client
}

// Tenant creates a tenant without limits (except for one minute per query) and a key, and waits until every running
// node knows the key. limits may be nil.
func (c *Cluster) Tenant(ctx context.Context, name string, limits map[string]any) (*Tenant, error) {
	return c.TenantOn(ctx, name, "unlimited", limits)
}

// TenantOn is Tenant with a plan.
func (c *Cluster) TenantOn(ctx context.Context, name, plan string, limits map[string]any) (*Tenant, error) {
	operator := c.Client(c.Operator)
	var made struct {
		ID string `json:"id"`
	}
	spec := map[string]any{"name": name, "plan": plan}
	if limits != nil {
		spec["limits"] = limits
	}
	if err := operator.Call(ctx, http.MethodPost, c.up(), "/admin/tenants", spec, &made); err != nil {
		return nil, err
	}
	var key struct {
		Key string `json:"key"`
	}
	err := operator.Call(ctx, http.MethodPost, c.up(), "/admin/keys", map[string]any{"tenant_id": made.ID, "role": "tenant", "name": name}, &key)
	if err != nil {
		return nil, err
	}
	t := &Tenant{ID: made.ID, Name: name, Client: c.Client(key.Key)}
	for _, n := range c.Nodes {
		if n.State() != Up {
			continue
		}
		err := Until(ctx, name+"'s key on "+n.Name, func() (bool, error) {
			return t.Call(ctx, http.MethodGet, n, "/stats", nil, nil) == nil, ctx.Err()
		})
		if err != nil {
			return nil, err
		}
	}
	return t, nil
}

// CreateDatabase creates another database of the tenant and waits until every running node knows it.
func (c *Cluster) CreateDatabase(ctx context.Context, t *Tenant, name string) error {
	if err := t.Call(ctx, http.MethodPost, c.up(), "/databases", map[string]string{"name": name}, nil); err != nil {
		return err
	}
	for _, n := range c.Nodes {
		if n.State() != Up {
			continue
		}
		err := Until(ctx, "database "+name+" on "+n.Name, func() (bool, error) {
			return t.Call(ctx, http.MethodGet, n, "/stats?database="+name, nil, nil) == nil, ctx.Err()
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// up returns a running node, or the first one if none is running.
func (c *Cluster) up() *Node {
	for _, n := range c.Nodes {
		if n.State() == Up {
			return n
		}
	}
	return c.Nodes[0]
}

// Member is a node as /cluster/status shows it.
type Member struct {
	ID              string `json:"id"`
	Name            string `json:"name"`
	HTTP            string `json:"http"`
	State           string `json:"state"`
	Role            string `json:"role"`
	AppliedIndex    uint64 `json:"applied_index"`
	Behind          uint64 `json:"behind"`
	Note            string `json:"note"`
	CertificateDays int    `json:"certificate_days_left"`
	// ResidentBytes is the memory that the tenants' data take on the node.
	ResidentBytes uint64 `json:"resident_bytes"`
}

// Status is /cluster/status.
type Status struct {
	ClusterID   string  `json:"cluster_id"`
	Leader      *string `json:"leader"`
	Term        uint64  `json:"term"`
	CommitIndex uint64  `json:"commit_index"`
	Quorum      bool    `json:"quorum"`
	Tolerated   int     `json:"failures_tolerated"`
	Condition   string  `json:"condition"`
	Next        string  `json:"next"`
	// FeatureLevel is 0 if the node's release does not report it.
	FeatureLevel uint64   `json:"feature_level"`
	Nodes        []Member `json:"nodes"`
}

// Status returns how a node sees the cluster.
func (c *Cluster) Status(ctx context.Context, n *Node) (Status, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var s Status
	err := c.Client(c.Operator).Call(ctx, http.MethodGet, n, "/cluster/status", nil, &s)
	return s, err
}

// DatabaseDigest is one database of /cluster/digest.
type DatabaseDigest struct {
	TenantID      string `json:"tenant_id"`
	Database      string `json:"database"`
	Version       string `json:"version"`
	Digest        string `json:"digest"`
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
}

// Digest is /cluster/digest.
type Digest struct {
	Node         string           `json:"node"`
	AppliedIndex uint64           `json:"applied_index"`
	Databases    []DatabaseDigest `json:"databases"`
}

// Digest returns a node's digests.
func (c *Cluster) Digest(ctx context.Context, n *Node) (Digest, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var d Digest
	err := c.Client(c.Operator).Call(ctx, http.MethodGet, n, "/cluster/digest", nil, &d)
	return d, err
}

// Leader waits until a running node reports that it leads, and returns it.
func (c *Cluster) Leader(ctx context.Context) (*Node, error) {
	var leader *Node
	err := Until(ctx, "a leader", func() (bool, error) {
		for _, n := range c.Nodes {
			if n.State() == Up && c.Leads(ctx, n) {
				leader = n
				return true, nil
			}
		}
		return false, ctx.Err()
	})
	return leader, err
}

// Leads reports whether a node is ready and leads, according to its own /ready.
func (c *Cluster) Leads(ctx context.Context, n *Node) bool {
	ready, err := c.ready(ctx, n)
	return err == nil && ready.Ready && ready.Leader
}

type readiness struct {
	Ready  bool   `json:"ready"`
	Leader bool   `json:"leader"`
	Reason string `json:"reason"`
}

// Unready returns why a node is not ready; "" if it is.
func (c *Cluster) Unready(ctx context.Context, n *Node) (reason string, err error) {
	reply, err := c.Client(c.Operator).send(ctx, http.MethodGet, n, "/ready", http.Header{}, nil)
	if err != nil {
		return "", err
	}
	var r readiness
	if err := json.Unmarshal(reply.content, &r); err != nil || !r.Ready && r.Reason == "" {
		return "", fmt.Errorf("%s: GET /ready: %d %s", n.Name, reply.status, reply.content)
	}
	return r.Reason, nil
}

func (c *Cluster) ready(ctx context.Context, n *Node) (readiness, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var r readiness
	err := c.Client(c.Operator).Call(ctx, http.MethodGet, n, "/ready", nil, &r)
	return r, err
}

// Ready waits until every running node is ready. It fails if a process has died.
func (c *Cluster) Ready(ctx context.Context) error {
	for _, n := range c.Nodes {
		if n.State() != Up {
			if err := n.Died(); err != nil {
				return err
			}
			continue
		}
		if err := c.ReadyNode(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// ReadyNode waits until one node is ready.
func (c *Cluster) ReadyNode(ctx context.Context, n *Node) error {
	var last error
	err := Until(ctx, n.Name+" to be ready", func() (bool, error) {
		if err := n.Died(); err != nil {
			return false, err
		}
		r, err := c.ready(ctx, n)
		last = err
		return err == nil && r.Ready, nil
	})
	if err != nil {
		return fmt.Errorf("%w (last: %w)", err, last)
	}
	return nil
}

// Transfer transfers leadership to a node and waits until it leads. It tries again if the node loses its election: then
// another one leads, and the response may be any server error.
func (c *Cluster) Transfer(ctx context.Context, to *Node) error {
	return Until(ctx, to.Name+" to lead", func() (bool, error) {
		if err := c.TransferAny(ctx, c.up(), to); err != nil {
			var refusal *Refusal
			if errors.As(err, &refusal) && refusal.Status >= http.StatusInternalServerError {
				return false, nil
			}
			return false, err
		}
		leader, err := c.Leader(ctx)
		return leader == to, err
	})
}

// TransferAny requests a transfer without waiting for its end, for use during faults.
func (c *Cluster) TransferAny(ctx context.Context, via, to *Node) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return c.Client(c.Operator).Call(ctx, http.MethodPost, via, "/cluster/leader", map[string]string{"node": to.Name}, nil)
}
