//go:build system

package upgrade

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestUpgrade_Cells upgrades two cells node by node, rolls them back, upgrades them again and finalizes that. Meanwhile a tenant in each
// cell is written to through the home's nodes, and another one moves between the cells.
func TestUpgrade_Cells(t *testing.T) {
	previous, current := releases(t)
	for _, order := range [][]string{{"home", "east"}, {"east", "home"}}[:cluster.Size(1, 2)] {
		t.Run(order[0]+" first", func(t *testing.T) {
			home, ctx := cluster.New(t, cluster.Options{Binary: previous}), cluster.Within(t, 20*time.Minute)
			operate := func(c *cluster.Cluster, method, path string, body any) {
				var last error
				if err := cluster.Until(ctx, path, func() (bool, error) {
					last = c.Client(c.Operator).Call(ctx, method, c.Nodes[0], path, body, nil)
					return last == nil, nil
				}); err != nil {
					t.Fatal(err, last)
				}
			}
			mover, err := home.Tenant(ctx, "mover", nil)
			must(t, err)
			loads := []*load{startLoad(t, ctx, home, "at home")}
			east, err := home.AddCell(ctx, "east")
			must(t, err)
			operate(home, http.MethodPatch, "/admin/cells/home", map[string]bool{"dedicated": true})
			loads = append(loads, startLoad(t, ctx, home, "in the east"))
			cells, moves := map[string]*cluster.Cluster{"home": home, "east": east}, 0
			thereAndBack := func() {
				for _, to := range []string{"east", "home"} {
					must(t, home.BeginMove(ctx, mover.ID, to))
					m, err := home.AwaitMove(ctx, mover.ID)
					if moves++; err != nil || m.Cell != to {
						t.Fatalf("move %d to %s: %+v, %v", moves, to, m, err)
					}
					must(t, rowIs(ask(t, ctx, mover, east.Nodes[0], cluster.Query{Text: "CREATE () WITH 1 AS one MATCH (n) RETURN count(n)", Key: fmt.Sprint(moves)}), moves))
				}
			}
			for _, binary := range []string{current, previous, current} {
				for _, name := range order {
					for _, n := range cells[name].Nodes {
						must(t, n.Restart(ctx, binary))
						must(t, cells[name].Ready(ctx))
						loads[1].awaitProgress(t, ctx)
					}
					thereAndBack()
				}
			}
			for _, name := range order {
				operate(cells[name], http.MethodPost, "/cluster/upgrade", nil)
				loads[1].awaitProgress(t, ctx)
			}
			for _, l := range loads {
				l.end()
			}
			for _, l := range loads {
				l.finish(t, ctx)
			}
			thereAndBack()
		})
	}
}
