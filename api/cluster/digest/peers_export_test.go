//go:build system

package digest

import (
	"context"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/peer"
)

// EncodeVerdict returns a leader's verdict for a node whose copy of a database differs.
func EncodeVerdict(index uint64, differs fsm.Place, source string) []byte {
	encoded, _ := peer.Marshal(&verdict{Index: index, Minority: placesOnWire([]fsm.Place{differs}), Source: source})
	return encoded
}

// Beside returns a second keeper for a node, which remembers that it sent a verdict to the node told.
func Beside(c Config, told string) *Keeper {
	return &Keeper{config: c, notified: map[string]bool{told: true}}
}

// Round makes one mark.
func (k *Keeper) Round(ctx context.Context) error {
	_, err := k.round(ctx, 0)
	return err
}
