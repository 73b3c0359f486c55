package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// cellKey is an operator key that was created in a cell other than the home, and works only there.
type cellKey struct {
	model.Key
	cell *cell
	// created and revoked are the numbers of those steps; revoked is 0 while it works.
	created, revoked int
}

func createCellKey(s step) {
	s.need(len(s.cellKeys) < maxKeys)
	c := choose(s, "cell", s.cells[1:]...)
	key := issuedKey(s.world, s.name("k"), s.at(c.hosts...).must("key", "create", "--operator", "--name", s.name("k")))
	s.cellKeys = append(s.cellKeys, &cellKey{Key: key, cell: c, created: s.Number})
	time.Sleep(spreadTime)
}

// endCellKey revokes a cell's own operator key. The cell may then be restored from a backup in which the key works: the steps for
// that would seldom be drawn in this order.
func endCellKey(s step) {
	key := choose(s, "key", filter(s.cellKeys, func(k *cellKey) bool { return k.revoked == 0 && slices.Contains(s.cells[1:], k.cell) })...)
	var earlier *backup
	if s.flag("restore") {
		s.repair()
		earlier = createBackup(s, key.cell, "full")
	}
	began := time.Now()
	s.at(key.cell.hosts...).must("key", "revoke", key.ID)
	time.Sleep(spreadTime)
	key.Earliest, key.Latest, key.revoked = began, time.Now(), s.Number
	if earlier != nil && earlier.complete {
		restore(s, restoration{other: earlier})
	} else if !s.disturbed() {
		checkCellKeys(s.world)
	}
}

// checkCellKeys tries each key in its cell, and those that were revoked in every cell. There must be no faults.
func checkCellKeys(w *world) {
	for _, key := range w.cellKeys {
		for _, c := range filter(w.cells, func(c *cell) bool { return c == key.cell || key.revoked != 0 }) {
			for _, h := range c.hosts {
				judgeKey(w, fmt.Sprintf("operator key %s of %s at %s", key, key.cell, h), key.Key, []types.Code{""}, func() outcome {
					return outcome{Response: w.call(h, key.Text, "GET /admin/tenants", nil)}
				})
			}
		}
	}
}

// rollBackOperatorKeys keeps the operator keys whose state is known after a restore: a revocation holds while a surviving cell or a
// restored backup knows of it.
func rollBackOperatorKeys(w *world, r restoration) {
	w.cellKeys = filter(w.cellKeys, func(k *cellKey) bool {
		at := slices.IndexFunc(r.backups(), func(b *backup) bool { return b.cell == k.cell })
		switch {
		case at < 0:
			return true
		case k.revoked == 0:
			return k.created < r.backups()[at].number
		}
		return !w.allow(unknownRevocation, r.home != nil && !slices.ContainsFunc(r.backups(), func(b *backup) bool { return k.revoked < b.number }))
	})
	if r.home == nil {
		return
	}
	known := r.home.operatorKeys
	if !w.allow(unknownRevocation, len(w.cells) == len(r.backups())) {
		known = slices.Concat(known, filter(w.operatorKeys, func(k model.Key) bool { return k.Ended(time.Now()) }))
	}
	w.operatorKeys = unchanged(w.operatorKeys, known)
}
