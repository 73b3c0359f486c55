package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
)

// Going back never widens a view: a swap pauses each role whose rules are not the active ones of the database that it replaces.
// Apply does that itself, so that no read can come between the swap and the pause.
//
// An example: a denial is added at 10:00, and the database is restored to 9:00. The role lacks the denial again, so its keys are
// refused until somebody has looked at it and resumed it. The other roles go on working.

// pauseChangedRoles pauses the roles that a swap is about to change. That is all of them in a database that replaces none: keys
// are bound to its name, which a dropped database with narrower rules may have had. Only a new tenant has no such keys.
func (b *restoreBatch) pauseChangedRoles(incoming, outgoing []*database, isNewTenant bool) {
	if !b.atLevel(command.LevelRoles) || isNewTenant {
		return
	}
	for _, d := range incoming {
		state := b.stateOf(d)
		if !graph.HasRoles(state) {
			continue
		}
		var replaced graph.State
		if at := slices.IndexFunc(outgoing, func(old *database) bool { return old.Name == d.Name }); at >= 0 {
			replaced = b.stateOf(outgoing[at])
		}
		b.pauseRoles(d, state, replaced)
	}
}

// pauseRoles writes the pauses without a new stamp, which the swap gives next. A node that has lost the database gets the same one.
func (b *restoreBatch) pauseRoles(d *database, state, replaced graph.State) {
	now, space := d.current(), b.databases.space(d)
	changes, err := graph.PauseChangedRoles(now.meta.Stamp, state, replaced)
	if b.must(err); changes.Count == 0 {
		return
	}
	out, err := graph.Apply(graph.Input{Reader: space, Meta: now.meta, Graph: now.graph, Changes: changes})
	if err != nil { // not a limit, since a pause takes no room
		b.loseOrStop(d, err)
		return
	}
	b.parts.writes.store(out, &space, &space)
	b.databases.setPending(d, &version{meta: out.Meta, graph: out.Graph, index: b.entry})
}

// stateOf returns the state records of a database, and none if this node has lost them. In place of a lost database, this node
// therefore pauses all roles. If other nodes had it, their digests differ, and this node's copy is repaired.
func (b *restoreBatch) stateOf(d *database) graph.State {
	b.parts.abort(d)
	if g := d.current().graph; g != nil {
		return graph.StateOf(g)
	}
	if d.lost {
		return graph.State{}
	}
	state, err := graph.LoadState(b.databases.space(d))
	if err != nil {
		b.loseOrStop(d, err)
		return graph.State{}
	}
	return state
}

// loseOrStop handles an error of reading a database's records.
func (b *restoreBatch) loseOrStop(d *database, err error) {
	if !b.parts.writes.markLost(d, err) {
		b.must(err)
	}
}
