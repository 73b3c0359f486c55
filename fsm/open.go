package fsm

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph/store"
)

// snapshotsName is the name of the snapshots' directory in that of the machine.
const snapshotsName = "snapshots"

// Open opens the machine in its directory, or creates an empty one, and reads only what Raft needs before it applies
// anything. [StateMachine.Load] reads the rest in a goroutine while Raft elects a leader, which takes longer than reading
// ten thousand tenants.
func Open(config Config) (*StateMachine, error) {
	if config.Logger == nil {
		config.Logger = slog.New(slog.DiscardHandler)
	}
	if config.Store.Logger == nil {
		config.Store.Logger = config.Logger
	}
	m := newMachine(config)
	if config.Store.Failed == nil {
		m.config.Store.Failed = func(err error) { m.fail(m.publishedIndex(), err) }
	}
	m.config.Store.Damaged = func(error) { m.integrity.signalDamage() }
	files := config.Store.Files()
	if err := files.MakeDir(config.Dir); err != nil {
		return nil, fmt.Errorf("create the state machine's directory: %w", err)
	}
	var err error
	if m.snapshots, err = snapshot.Open(files, files.Join(config.Dir, snapshotsName), m.snapshotDamaged); err != nil {
		return nil, err
	}
	m.live = store.NewLive(config.Dir, m.config.Store)
	if err = m.Recovery().openLive(); errors.Is(err, store.ErrCorrupt) {
		err = m.Recovery().startEmpty(err)
	}
	if err != nil {
		return nil, err
	}
	m.reclaimer.live.Store(m.store)
	applied, _ := m.store.Applied()
	m.publish(applied, nil, m.state.members.Copy(), m.state.ledger.snapshot(), m.state.hub.snapshot()) // only the members are usable until Load succeeds
	m.watches.EndAll(OutcomeSnapshot, m.state.clock.term)                                              // there are no watches yet: this sets the term
	m.apply.Lock()                                                                                     // released by Load
	return m, nil
}

// openLive opens the live store and reads what Raft needs.
func (m Recovery) openLive() (err error) {
	if m.store, err = m.live.Open(m.config.Store); err != nil {
		return err
	}
	if m.state, err = beginState(m.store); err != nil {
		return errors.Join(err, m.store.Close())
	}
	return nil
}

// startEmpty sets a damaged store aside and starts with an empty one. BeforeStart then restores the newest snapshot into
// it, and Raft applies the log from there.
func (m Recovery) startEmpty(why error) error {
	m.config.Logger.Error("this node's store is damaged: rebuilding it from the newest snapshot and the log", "error", why.Error())
	if err := m.live.SetAside(); err != nil {
		return errors.Join(why, err)
	}
	return m.openLive()
}

// Load reads the tenants, keys and databases. It must be called once after Open, and Apply blocks until it returns. If
// a file is corrupt, the machine enters the unreadable state until it gets another node's store. Unknown records are
// fatal, because a node must not serve only some of its tenants.
func (m *StateMachine) Load() {
	defer m.apply.Unlock()
	err := m.state.load(m.store)
	if errors.Is(err, store.ErrCorrupt) {
		m.Recovery().enterUnreadable(m.Applied(), err)
		return
	}
	if err != nil {
		m.fail(m.Applied(), err)
	}
	m.expiries.reset()
	m.publishAll(m.Applied())
	m.feed.reset()
}

// AwaitLoad returns once Load has finished. Every caller but Raft must wait for it.
func (m *StateMachine) AwaitLoad() {
	m.apply.Lock()
	defer m.apply.Unlock()
}
