package model

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// GuardedKeys is how many keys belong to a guard, from its own on.
const GuardedKeys = 100

// Guard is an item whose lock makes transactions take turns. At read committed, transactions that begin with one of its steps are
// serializable: a statement that takes a lock reads all that the earlier holders have committed (docs/TRANSACTIONS.md).
type Guard struct {
	Key  int
	Text string
}

// waysToLock lock the node g, and leave it as it is.
var waysToLock = []string{"CALL apoc.lock.nodes([g])", "SET g.lock = true REMOVE g.lock", "SET g.v = g.v", "SET g += {}"}

// Create creates the guard.
func (g Guard) Create() Statement { return Create(g.Key, 1, g.Text) }

// DrawStep returns a step that locks the guard, and pauses between its read and the end. It raises the guard's value, or creates the
// item with the next free key. A lost update, or a number that is given out twice, then has no serial order.
func (g Guard) DrawStep(random *rand.Rand, pause time.Duration) Step {
	match, sleep := fmt.Sprintf("MATCH (g:Item {k: %d}) ", g.Key), fmt.Sprintf(" CALL apoc.util.sleep(%d) ", pause.Milliseconds())
	if random.IntN(3) == 0 {
		return Step{match + "SET g.v = g.v + 1 WITH g" + sleep + "RETURN g.v", true, func(d Database) int {
			d.Items[g.Key] = Item{d.Items[g.Key].Value + 1, g.Text}
			return d.Items[g.Key].Value
		}}
	}
	query := match + waysToLock[random.IntN(len(waysToLock))] +
		fmt.Sprintf(" WITH g MATCH (n:Item) WHERE g.k <= n.k < g.k + %d WITH max(n.k) + 1 AS next", GuardedKeys) + sleep +
		fmt.Sprintf("CREATE (:Item {k: next, v: 0, text: '%s'}) RETURN next", g.Text)
	return Step{query, true, func(d Database) int {
		next := g.Key
		for key := range d.Items {
			if key < g.Key+GuardedKeys {
				next = max(next, key+1)
			}
		}
		d.Items[next] = Item{Text: g.Text}
		return next
	}}
}
