package fsm

import (
	"fmt"
	"runtime/debug"
	"slices"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
)

// maxBatchBytes is the size at which a store batch is committed. The check is made between entries, so an entry is
// never split.
const maxBatchBytes = 4 << 20

// Apply implements hraft.FSM.
func (m *StateMachine) Apply(entry *hraft.Log) any { return m.ApplyBatch([]*hraft.Log{entry})[0] }

// ApplyBatch implements hraft.BatchingFSM. It applies the entries in one store batch (several if they are large) and
// commits it together with the last index and term. The response to a command entry is a []any with one Result per
// command. Entries at or below the applied index are skipped without being decoded.
func (m *StateMachine) ApplyBatch(entries []*hraft.Log) (answers []any) {
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.StoreUnreadable() != nil {
		return m.Recovery().skipEntries(entries)
	}
	defer m.Recovery().recoverCorruption(entries, &answers)
	answers = make([]any, len(entries))
	b := m.begin()
	defer b.release()
	b.writes.ahead = aheadWrites{decoded: b.computeAhead(entries)}
	for i, entry := range entries {
		if entry.Index <= b.entry {
			continue
		}
		b.entry = entry.Index
		b.term = entry.Term
		switch {
		case entry.Type != hraft.LogCommand:
		case m.config.skips(entry.Index):
			b.skipped.byOperator()
		default:
			answers[i] = b.applyEntry(entry)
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

// applyEntry decodes and applies the commands of one log entry, and returns a Result for each.
func (b *batch) applyEntry(entry *hraft.Log) []any {
	defer b.failOnPanic()
	commands, err := command.Unpack(entry.Data)
	if err != nil {
		b.skipped.malformed(Unreadable{Index: b.entry, Whole: true}, err)
		return nil
	}
	b.clock.read(entry.Data)
	results := make([]any, len(commands))
	b.events = slices.Grow(b.events, len(commands))
	for i, raw := range commands {
		c, err := b.writes.ahead.decode(commandPosition{entry.Index, i}, raw)
		if err != nil {
			results[i] = b.skipped.malformed(Unreadable{Index: b.entry, Position: uint32(i), Kind: command.KindOf(raw)}, err)
			continue
		}
		result := b.applyCommand(c)
		result.Index = entry.Index
		b.writes.noteDeletions(c, result)
		b.audit.chain(c, raw, result)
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

func (b *batch) addEvents(c command.Command, result Result) {
	if request := c.Head().Request; !request.IsZero() {
		b.events = append(b.events, watchEvent{Request: request, Result: result})
	}
	if c, ok := c.(*command.TermStart); ok && result.Err == nil {
		b.events = append(b.events, watchEvent{Term: c.Term})
	}
}

// applyCommand applies one command, with its checks in the order that R8 prescribes. A rejected command only advances log
// time.
func (b *batch) applyCommand(c command.Command) (result Result) {
	h := c.Head()
	b.clock.advance(h.TimeMs)
	b.idempotency.expire()
	b.restores.expire()
	b.streams.trimOld()
	if write, ok := c.(*command.GraphWrite); ok {
		return b.writes.apply(write)
	}
	if h.Term != b.term {
		return Result{Err: ErrConflict}
	}
	if b.moves.fenced(c) {
		return Result{Err: ErrTenantMoving}
	}
	defer b.state.observe(c).finish(&result)
	switch c := c.(type) {
	case *command.TermStart:
		b.restores.cancelCopies()
		return b.cluster.startTerm(c)
	case *command.GiveUpWrite:
		return b.parts.giveUp(c)
	case *command.ClusterInit:
		return b.cluster.initialize(c)
	case *command.CreateTenant:
		return b.tenants.create(c)
	case *command.AdoptTenant:
		return b.tenants.adopt(c)
	case *command.UpdateTenant:
		return b.tenants.update(c)
	case *command.ChangeTenant:
		return b.tenants.change(c)
	case *command.DeleteTenant:
		return b.tenants.delete(c)
	case *command.SetPlans:
		return b.tenants.setPlans(c)
	case *command.ApplyPlans:
		return b.tenants.applyPlans(c)
	case *command.CreateKey:
		return b.keys.create(c)
	case *command.RevokeKey:
		return b.keys.revoke(c)
	case *command.CreateDatabase:
		return b.databases.create(c)
	case *command.DropDatabase:
		return b.restores.dropDatabase(c)
	case *command.ChangeDatabase:
		return b.restores.changeDatabase(c)
	case *command.CreateWithWrite:
		return b.restores.createWithWrite(c, &b.writes)
	case *command.PrepareCopy:
		return b.restores.prepareCopy(c)
	case *command.SwapCopy:
		return b.restores.swapCopy(c)
	case *command.RecordRequest:
		return b.idempotency.recordRequest(c, &b.tenants)
	case *command.ResumeExpiry:
		b.setExpiryPause(ClusterRuns)
		return Result{}
	case *command.PrepareRestore:
		return b.restores.prepare(c)
	case *command.SwapRestore:
		return b.restores.swap(c)
	case *command.DiscardRestore:
		return b.restores.discard(c)
	case *command.RaiseFeatureLevel:
		return b.cluster.raiseFeatureLevel(c)
	case *command.SetDatabaseLimit:
		return b.quotas.setDatabaseLimit(c)
	case *command.ExpectBackups:
		return b.cluster.expectBackups(c)
	case *command.DigestMark:
		return b.cluster.digestMark(c)
	case *command.SetClock:
		return b.clock.set(c)
	case *command.RemoveMember:
		return b.members.remove(c)
	case *command.MarkMember:
		return b.members.mark(c)
	case *command.LedgerTick:
		return b.ledger.apply(c)
	case *command.HubChange:
		return b.hub.applyChange(c)
	case *command.HubPoll:
		return b.hub.applyPoll(c)
	case *command.HubUpdate:
		return b.hub.applyUpdate(c)
	case *command.AuditHeads:
		return b.audit.setHeads(c)
	case *command.SetCells:
		return b.cells.set(c)
	case *command.PlaceTenants:
		return b.directory.placeTenants(c)
	case *command.PublishTenants:
		return b.directory.publishTenants(c)
	case *command.GrantMove:
		return b.directory.grantMove(c)
	case *command.NoteDirectory:
		return b.cells.noteDirectory(c)
	case *command.ReassignKey:
		return b.keys.reassign(c, &b.directory)
	case *command.AddTombstone:
		return b.keys.revokeLost(c.Key)
	case *command.CopyDirectory:
		return b.cells.copyDirectory(c)
	case *command.NoteKeyOrigins:
		return b.directory.noteKeyOrigins(c)
	case *command.NoteStatuses:
		return b.cells.noteStatuses(c, &b.directory)
	case *command.MergeRecords:
		return b.tenants.mergeRecords(c)
	case *command.GrantTenantID:
		return b.directory.grantID(c)
	case *command.BeginImport:
		return b.imports.begin(c)
	case *command.AdmitTenant:
		return b.imports.admit(c)
	case *command.SealImport:
		return b.imports.seal(c)
	case *command.FinishImport:
		return b.imports.finish(c)
	case *command.DeleteLostTenant:
		return b.imports.deleteLost(c)
	case *command.MoveTenant:
		return b.moves.step(c)
	case *command.BeginArrival:
		return b.moves.beginArrival(c)
	case *command.AddArrivingRecords:
		return b.moves.addArrivingRecords(c)
	case *command.AddArrivingHistory:
		return b.moves.addArrivingHistory(c)
	case *command.SealArrival:
		return b.moves.sealArrival(c)
	}
	panic(fmt.Sprintf("fsm: no apply for %T", c))
}
