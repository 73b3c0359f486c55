package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
)

// StartBeside starts a cluster with the same hub and settings, and further ones in env. It ends with this cluster, and its nodes
// are numbered after the others. It must not be called concurrently with other methods.
func (c *Cluster) StartBeside(ctx context.Context, name string, env ...string) (*Cluster, error) {
	options, dir := c.options, filepath.Join(c.Dir, name)
	options.Hub, options.Binary, options.firstNode = false, c.binary, len(c.AllNodes())
	options.Env = append(slices.Clip(options.Env), env...)
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the folder of a cell: %w", err)
	}
	cell, err := Start(ctx, dir, options)
	if err != nil {
		return nil, err
	}
	c.cells = append(c.cells, cell)
	return cell, nil
}

// AddCell is StartBeside for a cluster that joins this one as a cell. It has the home's Operator.
func (c *Cluster) AddCell(ctx context.Context, name string) (*Cluster, error) {
	cell, err := c.StartBeside(ctx, name, "NEXUS_CELL_AWAIT_JOIN=true")
	if err != nil {
		return nil, err
	}
	var token struct {
		Token string `json:"token"`
	}
	err = c.Client(c.Operator).Call(ctx, http.MethodPost, c.up(), "/admin/cells", map[string]string{"name": name}, &token)
	if err == nil {
		err = cell.Client(cell.Operator).Call(ctx, http.MethodPost, cell.up(), "/cluster/cell", token, nil)
	}
	cell.Operator = c.Operator
	return cell, errors.Join(err, Until(ctx, "the home's key in cell "+name, func() (bool, error) {
		return err != nil || !slices.ContainsFunc(cell.Nodes, func(n *Node) bool { _, err := cell.Status(ctx, n); return err != nil }), nil
	}))
}

// AllNodes returns the nodes of this cluster and of the cells that were added to it.
func (c *Cluster) AllNodes() []*Node {
	nodes := slices.Clone(c.Nodes)
	for _, cell := range c.cells {
		nodes = append(nodes, cell.Nodes...)
	}
	return nodes
}

// Move is a tenant's cell, and the state of its move.
type Move struct {
	Cell    string `json:"cell"`
	Moving  bool   `json:"moving"`
	Failure string `json:"failure"`
}

// BeginMove asks for a tenant to be moved to a cell. It asks again while the node is stale, as after an election.
func (c *Cluster) BeginMove(ctx context.Context, tenantID, to string) error {
	n := c.up()
	return Until(ctx, n.Name+" to accept a move", func() (bool, error) {
		err := c.Client(c.Operator).Call(ctx, http.MethodPost, n, "/admin/tenants/"+tenantID+"/move", map[string]string{"to": to}, nil)
		if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == "AUTH_STALE" {
			return false, nil
		}
		return true, err
	})
}

// AwaitMove waits until a tenant does not move, and returns where it is.
func (c *Cluster) AwaitMove(ctx context.Context, tenantID string) (m Move, err error) {
	var last error
	err = Until(ctx, "the end of a move", func() (bool, error) {
		m = Move{}
		last = c.Client(c.Operator).Call(ctx, http.MethodGet, c.up(), "/admin/tenants/"+tenantID+"/move", nil, &m)
		return last == nil && !m.Moving, c.Died()
	})
	if err != nil {
		return m, fmt.Errorf("%w (last: %+v, %v)", err, m, last)
	}
	return m, nil
}

// LogFile returns the path of the node's log.
func (n *Node) LogFile() string { return n.logPath }
