package fsm

import (
	"slices"

	"github.com/hivellm/nexus/graph/store"
)

// mergeStepBytes limits the data that one step of a merge moves while it holds the apply lock.
const mergeStepBytes = 64 << 10

// LayerMerger merges the store layers that multi-part writes leave behind into the databases' base records. A merge
// changes no database's contents, so each node merges at its own pace.
type LayerMerger struct {
	env environment
	// layered returns the databases that may have layers, or nil while the store is unreadable. Its caller holds apply.
	layered func() []*database
	work    chan struct{}
	// next is the position in that list from which the next step looks, so that the databases take turns. The apply lock guards it.
	next int
}

// Work returns a channel that is signalled when there may be layers to merge.
func (l *LayerMerger) Work() <-chan struct{} { return l.work }

func (l *LayerMerger) signal() {
	select {
	case l.work <- struct{}{}:
	default: // a signal is already pending
	}
}

// Merge merges all layers. It runs on the caller's goroutine, concurrently with Apply, and calls pause between steps.
func (l *LayerMerger) Merge(pause Pause) error {
	for {
		done, err := l.step()
		if err != nil || done {
			return err
		}
		if err := pause(false); err != nil {
			return err
		}
	}
}

// step merges a bounded part of one database's lowest layer. It returns true if no layers are left.
func (l *LayerMerger) step() (done bool, err error) {
	l.env.handles.RLock()
	defer l.env.handles.RUnlock()
	l.env.apply.Lock()
	defer l.env.apply.Unlock()
	live := l.env.store()
	if live == nil {
		return true, errClosed
	}
	layered := l.layered()
	hasLayers := func(d *database) bool { return d.layers != nil && len(d.layers.over) > 0 }
	if l.next >= len(layered) || !slices.ContainsFunc(layered[l.next:], hasLayers) {
		l.next = 0
	}
	i := slices.IndexFunc(layered[l.next:], hasLayers)
	if i < 0 {
		return true, nil
	}
	d := layered[l.next+i]
	l.next += i + 1
	_, err = live.Fold(d.place.tenant, d.place.database, d.layers.over[0], mergeStepBytes, func(sys store.BatchSystem) {
		d.layers.over = slices.Clone(d.layers.over[1:])
		d.storeLayers(sys)
	})
	return false, err
}
