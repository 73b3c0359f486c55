package fsm

import (
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// If the store's system space is corrupt, no entry can be applied and the machine enters the unreadable state. The node
// remains a Raft member: it votes and keeps its log. But entries are skipped (only the applied index advances), all API
// keys are rejected, all databases return ErrDamaged, and no snapshot is taken, so the log retains the skipped entries.
// The state ends when Adopt or Restore installs another node's store. Meanwhile the applied term is 0, so the node does
// not act as leader.

// StoreUnreadable returns the error that made the store unreadable, or nil if the store is readable.
func (m *StateMachine) StoreUnreadable() error {
	if why := m.unreadableErr.Load(); why != nil {
		return *why
	}
	return nil
}

// StoreDamage returns the reason why the whole store must be replaced by another node's, or nil. Either the store is
// unreadable, or a read or a background compaction has found a corrupt file.
func (m Recovery) StoreDamage() error {
	if why := m.StoreUnreadable(); why != nil {
		return why
	}
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return nil
	}
	return m.store.Damage()
}

// enterUnreadable enters the unreadable state and raises the applied index to at least index. Tenants stay in the registry so
// that their usage on this node is still reported, but all keys are removed from it. The caller holds apply.
func (m Recovery) enterUnreadable(index uint64, why error) {
	m.config.Logger.Error("this node's store cannot be read: requests are rejected until it is replaced from another node", "index", index, "error", why.Error())
	m.unreadableErr.Store(&why)
	now := *m.published.Load()
	now.applied = max(now.applied, index)
	seen := &Registry{tenants: ordered.NewMap[uint64, *tenant](), keys: ordered.NewMap[string, *tenancy.KeyRecord](), tenantKeys: newMultimap[uint64, string]()}
	seen.users, seen.cells = ordered.NewMap[string, uint64](), newCells()
	if now.registry != nil {
		seen.tenants = now.registry.tenants
		seen.living = now.registry.living
	}
	now.registry = seen
	seen.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			d.dropped = true // discards the result of any load in progress
			d.health.Store(&health{damage: &damage{reason: why.Error(), off: unreadableOffset}})
			d.published.Store(d.published.Load().cold())
		}
		return true
	})
	m.residency.clear()
	m.unbuilt.databases = nil
	m.offers.drop()
	m.integrity.voted.forget()
	m.watches.EndAll(OutcomeSnapshot, now.clock.term)
	now.clock.term = 0
	now.clock.termIndex = 0
	m.show(&now)
	if err := m.live.Abandon(); err != nil {
		m.config.Logger.Warn("could not mark the store as damaged: the next start will open it again", "error", err.Error())
	}
	m.integrity.signalDamage()
}

func (m *StateMachine) show(now *published) {
	m.published.Store(now)
	m.progress.Broadcast()
}

// skipEntries advances the applied index over entries without applying them. Each command gets ErrDamaged. The caller holds
// apply.
func (m Recovery) skipEntries(entries []*hraft.Log) []any {
	answers := make([]any, len(entries))
	now := *m.published.Load()
	for i, entry := range entries {
		now.applied = max(now.applied, entry.Index)
		if entry.Type != hraft.LogCommand {
			continue
		}
		commands, _ := command.Unpack(entry.Data) // a malformed entry is reported by the nodes that apply it
		results := make([]any, len(commands))
		for j := range results {
			results[j] = Result{Index: entry.Index, Err: ErrDamaged}
		}
		answers[i] = results
	}
	m.show(&now)
	return answers
}

// recoverCorruption recovers from the panic of a batch that hit corruption in the system space: it enters the unreadable
// state and skips the entries. ApplyBatch defers it while holding apply.
func (m Recovery) recoverCorruption(entries []*hraft.Log, answers *[]any) {
	p := recover()
	if p == nil {
		return
	}
	fatal, ok := p.(*fatalError)
	if !ok || !errors.Is(fatal.err, store.ErrCorrupt) || m.isShadow {
		panic(p)
	}
	m.enterUnreadable(fatal.index, fatal)
	*answers = m.skipEntries(entries)
}

// systemFailed handles a failed read of the system space outside Apply. Corruption puts the machine into the unreadable
// state; any other error is fatal.
func (m Recovery) systemFailed(err error) {
	if !errors.Is(err, store.ErrCorrupt) {
		m.fail(m.Applied(), err)
	}
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.StoreUnreadable() == nil {
		m.enterUnreadable(m.Applied(), err)
	}
}

// ReportUnrepairable is called when the store is damaged and no other node has a copy. If the store is unreadable, it stops the
// process with instructions for the operator, because a restart may rebuild the store from the snapshot. If the damage
// is partial, the node keeps running and the instructions are returned as an error.
func (m Recovery) ReportUnrepairable() error {
	if why := m.StoreUnreadable(); why != nil {
		m.fail(m.Applied(), unrepairable(why))
	}
	return unrepairable(m.StoreDamage())
}

// unrepairable wraps a damage error with instructions for the case that no other node has a copy.
func unrepairable(why error) error {
	return fmt.Errorf("%w: no other node has a copy, so this one cannot repair its store: check the disk, and %s", why, restoreBackup)
}
