package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
)

// Going back never widens a view. Rules that were not just written by a statement get into a live database in two ways, a swap and a
// fork, and both pause every role that was not active with equal rules just before. There is no exception: where Apply knows no
// earlier rules, it pauses all roles, since keys and tokens may still name them. No read can come before the pause.
//
// An example: a denial is added at 10:00, and the database is restored to 9:00. The role lacks the denial again, so its keys are
// refused until somebody has looked at it and resumed it. The other roles go on working.

// pauseChangedRoles pauses the roles of some databases, but for those that are active with equal rules in the ones that they replace.
func (b *restoreBatch) pauseChangedRoles(incoming, outgoing []*database) {
	if !b.atLevel(command.LevelRoles) {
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

// pauseAllRoles is the part of a fork: the lost history may have had any denial. The databases of sets meet a swap before they are read.
func (b *restoreBatch) pauseAllRoles() {
	b.state.tenants.Scan(func(_ uint64, t *tenant) bool {
		if !t.dropped() {
			b.pauseChangedRoles(slices.DeleteFunc(slices.Clone(t.databases), func(d *database) bool { return t.setOf(d.Number) != nil }), nil)
		}
		return true
	})
}

// pauseRoles writes the pauses without a new stamp, so that a node which has lost the database keeps the same one.
func (b *restoreBatch) pauseRoles(d *database, state, replaced graph.State) {
	now := d.current()
	space := b.databases.space(d)
	changes, err := graph.PauseChangedRoles(now.meta.Stamp, state, replaced)
	b.must(err)
	if changes.Count == 0 {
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
