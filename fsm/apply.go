package fsm

import (
	"errors"
	"fmt"
	"runtime/debug"
	"slices"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/watch"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// maxBatchBytes is the size at which a store batch is committed. The check is made between entries, so an entry is
// never split.
const maxBatchBytes = 4 << 20

// batch applies consecutive log entries and collects their effects in one store batch. The apply lock is held for its
// whole life.
type batch struct {
	machine *Machine
	state   *state
	records *store.Batch

	// entry and term are the index and term of the log entry that is being applied.
	entry, term uint64
	// clocksAgree says that the entry has the time of a majority. nowMs dates the records of the current command.
	clocksAgree bool
	nowMs       int64

	touched []*database
	used    []*usageCell
	events  []watch.Event
	// changedTenants lists the tenants whose account or ledger book has changed.
	changedTenants []tenancy.ID
	// These flags addEvents commit which parts of the state it must store or publish again.
	registryChanged, membersChanged bool
	clusterChanged, hubChanged      bool
	ledgerChanged, auditChanged     bool
	unreadableChanged               bool
	// overwrites says that a write has done more than create, and deleted which entries have left dead data.
	overwrites bool
	deleted    Deletions
}

// Apply implements hraft.FSM.
func (m *Machine) Apply(entry *hraft.Log) any { return m.ApplyBatch([]*hraft.Log{entry})[0] }

// ApplyBatch implements hraft.BatchingFSM. It applies the entries in one store batch (several if they are large) and
// commits it together with the last index and term. The response to a command entry is a []any with one Result per
// command. Entries at or below the applied index are skipped without being decoded.
func (m *Machine) ApplyBatch(entries []*hraft.Log) (answers []any) {
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.StoreUnreadable() != nil {
		return m.skipEntries(entries)
	}
	defer m.recoverCorruption(entries, &answers)
	answers = make([]any, len(entries))
	b := m.begin()
	for i, entry := range entries {
		if entry.Index <= b.entry {
			continue
		}
		b.entry, b.term = entry.Index, entry.Term
		switch {
		case entry.Type != hraft.LogCommand:
		case m.config.skips(entry.Index):
			b.skip()
		default:
			answers[i] = b.apply(entry)
		}
		if b.records.Len() >= maxBatchBytes {
			b.commit()
			b = m.begin()
		}
	}
	if b.entry > m.Applied() {
		b.commit()
	} else {
		b.must(b.records.Discard())
	}
	return answers
}

func (m *Machine) begin() *batch {
	return &batch{machine: m, state: m.state, records: m.store.NewBatch(), entry: m.Applied()}
}

// must aborts the batch if err is not nil. Store corruption puts the machine into the unreadable state; any other error
// stops the node.
func (b *batch) must(err error) {
	if errors.Is(err, store.ErrCorrupt) {
		panic(&fatalError{b.entry, err}) // recovered by recoverCorruption
	}
	if err != nil {
		b.machine.fail(b.entry, err)
	}
}

// apply decodes and applies the commands of one log entry, and returns a Result for each.
func (b *batch) apply(entry *hraft.Log) []any {
	defer b.failOnPanic()
	commands, err := command.Unpack(entry.Data)
	if err != nil {
		b.unreadable(Unreadable{Index: b.entry, Whole: true}, err)
		return nil
	}
	b.readClocks(entry.Data)
	results := make([]any, len(commands))
	b.events = slices.Grow(b.events, len(commands))
	for i, raw := range commands {
		c, err := command.Decode(raw)
		if err != nil {
			results[i] = b.unreadable(Unreadable{Index: b.entry, Position: uint32(i), Kind: command.KindOf(raw)}, err)
			continue
		}
		result := b.command(c)
		result.Index = entry.Index
		b.noteDeletions(c, result)
		b.chain(c, raw, result)
		b.addEvents(c, result)
		results[i] = result
	}
	return results
}

// failOnPanic turns a panic during apply into a fatal error that names the log entry. It must be deferred.
func (b *batch) failOnPanic() {
	p := recover()
	if p == nil {
		return
	}
	if fatal, ok := p.(*fatalError); ok {
		panic(fatal)
	}
	b.machine.fail(b.entry, fmt.Errorf("panic: %v\n%s", p, debug.Stack()))
}

func (b *batch) addEvents(c Command, result Result) {
	if request := c.Head().Request; !request.IsZero() {
		b.events = append(b.events, watch.Event{Request: request, Result: result})
	}
	if c, ok := c.(*TermStart); ok && result.Err == nil {
		b.events = append(b.events, watch.Event{Term: c.Term})
	}
}

// command applies one command, with its checks in the order that R8 prescribes. A rejected command only advances log
// time.
func (b *batch) command(c Command) Result {
	h := c.Head()
	b.advance(h.TimeMs)
	b.expire()
	b.expireSets()
	if write, ok := c.(*GraphWrite); ok {
		return b.graphWrite(write)
	}
	if h.Term != b.term {
		return Result{Err: ErrConflict}
	}
	if b.fenced(c) {
		return Result{Err: ErrTenantMoving}
	}
	switch c := c.(type) {
	case *TermStart:
		return b.termStart(c)
	case *GiveUpWrite:
		return b.giveUpWrite(c)
	case *ClusterInit:
		return b.clusterInit(c)
	case *CreateTenant:
		return b.createTenant(c)
	case *AdoptTenant:
		return b.adoptTenant(c)
	case *UpdateTenant:
		return b.updateTenant(c)
	case *ChangeTenant:
		return b.changeTenant(c)
	case *DeleteTenant:
		return b.deleteTenant(c)
	case *command.SetPlans:
		return b.setPlans(c)
	case *command.ApplyPlans:
		return b.applyPlans(c)
	case *CreateKey:
		return b.createKey(c)
	case *RevokeKey:
		return b.revokeKey(c)
	case *CreateDatabase:
		return b.createDatabase(c)
	case *DropDatabase:
		return b.dropDatabase(c)
	case *PrepareRestore:
		return b.prepareRestore(c)
	case *SwapRestore:
		return b.swapRestore(c)
	case *DiscardRestore:
		return b.discardRestore(c)
	case *RaiseFeatureLevel:
		return b.raiseFeatureLevel(c)
	case *SetDatabaseLimit:
		return b.setDatabaseLimit(c)
	case *DigestMark:
		return b.digestMark(c)
	case *SetClock:
		return b.setClock(c)
	case *RemoveMember:
		return b.removeMember(c)
	case *MarkMember:
		return b.markMember(c)
	case *LedgerTick:
		return b.ledgerTick(c)
	case *HubChange:
		return b.hubChange(c)
	case *HubPoll:
		return b.hubPoll(c)
	case *AuditHeads:
		return b.auditHeads(c)
	case *SetCells:
		return b.setCells(c)
	case *PlaceTenants:
		return b.placeTenants(c)
	case *PublishTenants:
		return b.publishTenants(c)
	case *GrantMove:
		return b.grantMove(c)
	case *NoteDirectory:
		return b.noteDirectory(c)
	case *MoveTenant:
		return b.moveTenant(c)
	case *BeginArrival:
		return b.beginArrival(c)
	case *AddArrivingRecords:
		return b.addArrivingRecords(c)
	case *command.AddArrivingHistory:
		return b.addArrivingHistory(c)
	case *SealArrival:
		return b.sealArrival(c)
	}
	panic(fmt.Sprintf("fsm: no apply for %T", c))
}

// commit writes the batch to the store and then makes it visible in this order: database versions, watch outcomes,
// applied index (R10). Finally it evicts tenants if the memory budget is exceeded.
func (b *batch) commit() {
	m := b.machine
	sys := b.records.System()
	sys.Set(store.Cluster, clockSuffix, encodeClock(b.state.clock))
	if b.state.clock.time.Begun() {
		sys.Set(store.Cluster, timeSuffix, b.state.clock.time.Encode())
	}
	if b.clusterChanged {
		sys.Set(store.Cluster, clusterSuffix, encodeCluster(b.state.cluster))
	}
	if b.unreadableChanged {
		sys.Set(store.Cluster, unreadableSuffix, encodeUnreadable(b.state.unreadable))
	}
	if b.auditChanged {
		sys.Set(store.Cluster, auditSuffix, encodeAudit(b.state.audit))
	}
	b.updateOutbox()
	b.must(b.records.Commit(b.entry, b.term))
	for _, d := range b.touched {
		b.show(d)
	}
	for _, c := range b.used {
		c.publish()
	}
	m.events.Notify(b.events)
	now := m.published.Load()
	registry, members, hub := now.registry, now.members, now.hub
	if b.registryChanged || b.clusterChanged {
		registry = b.state.registry()
	}
	if b.membersChanged {
		members = b.state.members.Copy()
	}
	books := now.ledger
	if b.ledgerChanged {
		books = m.state.ledger.snapshot()
	}
	if b.hubChanged {
		hub = b.state.hub.snapshot()
	}
	if b.deleted.Last != 0 {
		m.reclaimer.note(b.deleted)
	}
	m.ledgerFeed.record(b.changedTenants, false, func() { m.publish(b.entry, registry, members, books, hub) })
	if b.ledgerChanged || b.registryChanged || b.clusterChanged {
		m.ledgerFeed.signal()
	}
	m.residency.unloadDue(b.state.clock.elapsedMs())
	m.residency.makeRoom(0)
}

// show publishes the database version that the batch produced, if any.
func (b *batch) show(d *database) {
	if d.pending == nil {
		return
	}
	b.machine.residency.setVersion(d, d.pending)
	b.machine.unbuilt.queueIndexBuild(d, d.pending.graph)
	d.pending = nil
}
