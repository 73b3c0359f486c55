package apitest

import (
	"testing"

	"github.com/hivellm/nexus/api/cells"
)

// StartBeside starts an empty cluster that can become a cell of this one, with the same options.
func (c *Cluster) StartBeside(t testing.TB, n int) *Cluster {
	t.Helper()
	options := c.options
	options.Beside = c.Links
	return StartWith(t, n, options)
}

// AddCell starts a cluster and makes it a cell of this one. It returns when all nodes know of each other's cell.
func (c *Cluster) AddCell(t testing.TB, n int, name string, labels ...string) *Cluster {
	t.Helper()
	cell := c.StartBeside(t, n)
	home := c.Leader(t)
	token, err := home.Service.Components().Cells.Invite(t.Context(), c.Operator(t, home), cells.Invitation{Name: name, Labels: labels})
	if err != nil {
		t.Fatal(err)
	}
	joined, err := cell.Nodes[0].Service.Components().Cells.Join(t.Context(), cell.Operator(t, cell.Nodes[0]), token.Text)
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range append(cell.Nodes[:n:n], c.Nodes...) {
		WaitFor(t, "the cell known", func() bool {
			known := node.Machine.Registry().Cells()
			if !known.Member() {
				return false
			}
			_, has := known.Cell(joined.ID)
			return has
		})
	}
	return cell
}
