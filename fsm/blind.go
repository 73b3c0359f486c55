package fsm

import (
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Where the system space cannot be read there is nothing that an entry could be applied to. The node stays a member all the
// same: it votes and keeps its log. Its machine is blind: entries go by with only their index noted, nobody is let in, every
// database refuses, and no snapshot is made, so that the log keeps what went by. Another node's store ends it, by Adopt or
// Restore. A blind machine has no term, so its node leads nothing.

// Blind says why this machine holds nothing, nil while it does.
func (m *Machine) Blind() error {
	if why := m.blind.Load(); why != nil {
		return *why
	}
	return nil
}

// StoreDamage says why this node's store must be replaced by another node's as a whole, nil while it need not: it is blind,
// or somebody met a damaged file, be it a compaction that works for no database in particular.
func (m *Machine) StoreDamage() error {
	if why := m.Blind(); why != nil {
		return why
	}
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return nil
	}
	return m.store.Damage()
}

// goBlind needs apply. index is how far the log has come at least. Whoever asks sees the tenants as they were, so that what
// they spent here is not forgotten, but no key.
func (m *Machine) goBlind(index uint64, why error) {
	m.config.Logger.Error("this node's store cannot be read: it serves nothing until it has another node's", "index", index, "error", why.Error())
	m.blind.Store(&why)
	now := *m.published.Load()
	now.applied = max(now.applied, index)
	seen := &Registry{tenants: ordered.NewMap[uint64, *tenant](), keys: ordered.NewMap[string, *tenancy.KeyRecord](), tenantKeys: newMultimap[uint64, string]()}
	if now.registry != nil {
		seen.tenants, seen.living = now.registry.tenants, now.registry.living
	}
	now.registry = seen
	seen.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			d.dropped = true // a load under way ends in nothing
			d.guard.Store(&guard{damage: &damage{reason: why.Error(), off: unreadable}})
			d.published.Store(d.published.Load().cold())
		}
		return true
	})
	m.residency.clear()
	m.unbuilt = nil
	m.offers.drop()
	m.voted.forget()
	m.watches.endAll(OutcomeSnapshot, now.clock.term)
	now.clock.term, now.clock.termIndex = 0, 0
	m.show(&now)
	if err := m.live.Abandon(); err != nil {
		m.config.Logger.Warn("the next start will find the damaged store again", "error", err.Error())
	}
	m.tellDamaged()
}

func (m *Machine) show(now *published) {
	m.published.Store(now)
	m.progress.broadcast()
}

// passBy lets entries go by. It needs apply.
func (m *Machine) passBy(entries []*hraft.Log) []any {
	answers := make([]any, len(entries))
	now := *m.published.Load()
	for i, entry := range entries {
		now.applied = max(now.applied, entry.Index)
		if entry.Type != hraft.LogCommand {
			continue
		}
		commands, _ := Unpack(entry.Data) // whoever can apply it judges it
		results := make([]any, len(commands))
		for j := range results {
			results[j] = Result{Index: entry.Index, Err: ErrDamaged}
		}
		answers[i] = results
	}
	m.show(&now)
	return answers
}

// passByUnreadable ends a batch that met damage in the system space: deferred by ApplyBatch. It needs apply.
func (m *Machine) passByUnreadable(entries []*hraft.Log, answers *[]any) {
	p := recover()
	if p == nil {
		return
	}
	fatal, ok := p.(*fatalError)
	if !ok || !errors.Is(fatal.err, store.ErrCorrupt) || m.twinned {
		panic(p)
	}
	m.goBlind(fatal.index, fatal)
	*answers = m.passBy(entries)
}

// systemFailed is for who meets a failure of the system space beside apply: damage makes the machine blind, all else is fatal.
func (m *Machine) systemFailed(err error) {
	if !errors.Is(err, store.ErrCorrupt) {
		m.fail(m.Applied(), err)
	}
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.Blind() == nil {
		m.goBlind(m.Applied(), err)
	}
}

// GiveUp is for a node that no other has a copy for: a blind machine ends the process with what to do, since the next start
// may make the store again from the snapshot. One that is damaged in part goes on, and the error says so.
func (m *Machine) GiveUp() error {
	if why := m.Blind(); why != nil {
		m.fail(m.Applied(), alone(why))
	}
	return alone(m.StoreDamage())
}

// alone says what to do where no other node has a copy.
func alone(why error) error {
	return fmt.Errorf("%w: no other node has a copy, so this one cannot repair its store: check the disk, and %s", why, restoreBackup)
}
