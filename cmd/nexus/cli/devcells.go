package cli

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// maxDevCells bounds --cells.
const maxDevCells = 4

// devCellName returns the name of a cell by its position; "" for the first, which is the home.
func devCellName(position int) string {
	if position == 0 {
		return ""
	}
	return fmt.Sprint("cell", position+1)
}

// operatorOf returns the key that a cell's cluster was created with.
func (d *development) operatorOf(cell string) (tenancy.Secret, error) {
	if cell == "" {
		return d.operator, nil
	}
	return provision.ReadKey(filepath.Join(d.dir, cell, provision.FileOperatorKey))
}

// joinCells makes the further clusters cells of the first, unless an earlier run has.
func (d *development) joinCells(ctx context.Context) error {
	for position := 1; position < d.options.cells; position++ {
		if err := d.joinCell(ctx, devCellName(position)); err != nil {
			return fmt.Errorf("add cell %s: %w", devCellName(position), err)
		}
	}
	return nil
}

func (d *development) joinCell(ctx context.Context, name string) error {
	key, err := d.operatorOf(name)
	if err != nil {
		return err
	}
	cell, err := d.connect(key, d.nodes[slices.IndexFunc(d.nodes, func(n *devNode) bool { return n.Cell == name })])
	if err != nil {
		return err
	}
	if status, err := cell.API().Cluster().Status(ctx); err != nil || status.Cell != "" {
		return err
	}
	home, err := d.connect(d.operator, d.nodes[0])
	if err != nil {
		return err
	}
	var token types.CellToken
	if err := home.Into(ctx, http.MethodPost, cellsPath, types.CellRequest{Name: name, Replace: true}, &token); err != nil {
		return err
	}
	_, err = cell.Do(ctx, http.MethodPost, "/cluster/cell", types.CellToken{Token: token.Token})
	return err
}

// roles returns the role of each node by its id.
func (d *development) roles(ctx context.Context) (map[string]string, error) {
	roles := map[string]string{}
	for _, n := range d.nodes {
		if _, known := roles[n.ID]; known {
			continue
		}
		key, err := d.operatorOf(n.Cell)
		if err != nil {
			return nil, err
		}
		admin, err := d.connect(key, n)
		if err != nil {
			return nil, err
		}
		status, err := admin.API().Cluster().Status(ctx)
		if err != nil {
			return nil, fmt.Errorf("read the cluster's status: %w", err)
		}
		for _, s := range status.Nodes {
			roles[s.ID] = s.Role
		}
	}
	return roles, nil
}

// cellCommands returns commands to try with several cells.
func (d *development) cellCommands() string {
	if d.options.cells == 1 {
		return ""
	}
	flags := fmt.Sprintf("--addr %s --key-file %s", d.nodes[0].HTTP, filepath.Join(d.dir, provision.FileOperatorKey))
	if d.hub.hasGateway() {
		flags = fmt.Sprintf("--addr %s --ca-file %s --key-file %s", d.url(d.nodes[0]), d.hub.caFile, filepath.Join(d.dir, provision.FileOperatorKey))
	}
	return fmt.Sprintf("  %s cell ls %s\n  %[1]s tenant move %[3]s %[2]s\n", commandName(), flags, devTenants[0])
}
