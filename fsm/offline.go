package fsm

import (
	"context"
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Entry is an entry of the log, for packages that pass entries on without knowing Raft (LAW 3).
type Entry = hraft.Log

// EntryKind tells entries with commands from Raft's own.
type EntryKind = hraft.LogType

// Offline is a machine that no Raft drives: a restore or a recovery works on it. Only it can be changed beside the log.
// What would stop a node is an error here, after which it can only be closed.
type Offline struct{ *Machine }

// OpenOffline opens and loads a machine.
func OpenOffline(config Config) (*Offline, error) {
	config.Store.Brief = true
	m, err := Open(config)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(catchFatal(m.Load), m.Blind()); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return &Offline{m}, nil
}

// catchFatal returns as an error what makes a machine without Config.Fatal stop.
func catchFatal(work func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			fatal, ok := p.(*fatalError)
			if !ok {
				panic(p)
			}
			err = fatal
		}
	}()
	work()
	return nil
}

// Replay applies the next entry.
func (o *Offline) Replay(entry *Entry) error {
	if entry.Index != o.Applied()+1 {
		return fmt.Errorf("entry %d does not follow entry %d", entry.Index, o.Applied())
	}
	return errors.Join(catchFatal(func() { o.Apply(entry) }), o.Blind())
}

// EndsWith reports whether an entry is the last one that was applied.
func (o *Offline) EndsWith(entry *Entry) bool {
	index, term := o.store.Applied()
	return entry.Index == index && entry.Term == term
}

// Recount reads every record and compares each database with its digest and its counts.
func (o *Offline) Recount(ctx context.Context) error {
	if o.Lost() {
		return ErrDamaged
	}
	return recountAll(ctx, o.store, o.state, o.state.places())
}

// CommandsOf returns the commands of an entry that can be read and were made for its term.
func CommandsOf(entry *Entry) (commands []Command) {
	if entry.Type != hraft.LogCommand {
		return nil
	}
	encoded, _ := command.Unpack(entry.Data) // what is malformed has no effect
	for _, raw := range encoded {
		if c, err := command.Decode(raw); err == nil && c.Head().Term == entry.Term {
			commands = append(commands, c)
		}
	}
	return commands
}

// Withdrawals are the keys and tenants that ended after the state of a machine.
type Withdrawals struct {
	Keys    []string
	Tenants []tenancy.ID
}

// Note adds what a later command withdrew.
func (w *Withdrawals) Note(c Command) {
	switch c := c.(type) {
	case *RevokeKey:
		w.Keys = append(w.Keys, c.KeyID)
	case *CreateKey:
		if c.Rotation != nil {
			w.Keys = append(w.Keys, c.Rotation.KeyID)
		}
	case *DeleteTenant:
		w.Tenants = append(w.Tenants, c.Tenant)
	case *HubChange:
		// The hub says again which users it has deleted, when it is read from the cursor of the backup.
		for _, row := range c.Change.Keys {
			if row.RevokedAtMs != 0 {
				w.Keys = append(w.Keys, row.KeyID)
			}
		}
	}
}

// Fork says how a new history begins (R27).
type Fork struct {
	// ClusterID is a new one for a restore, the old one for a recovery.
	ClusterID string
	// AfterTerm is the highest term that the old history is known to have used, if that is above the machine's.
	AfterTerm uint64
	// Nonce tells two recoveries of the same state apart, so that the hub bills the usage of both.
	Nonce string
	// Operator is a key to add; nil for none.
	Operator *tenancy.KeyRecord
	// Lost are the members that must never come back.
	Lost      []string
	Withdrawn Withdrawals
}

// Fork begins a new epoch, as one entry of a new term, and returns that term. Indexes and terms go on, because the stamps of
// databases contain them.
func (o *Offline) Fork(f Fork) (term uint64, err error) {
	o.apply.Lock()
	defer o.apply.Unlock()
	_, term = o.store.Applied()
	term = max(term, f.AfterTerm) + 1
	return term, catchFatal(func() {
		b := o.begin()
		b.entry, b.term = b.entry+1, term
		b.fork(f)
		b.commit()
	})
}

func (b *batch) fork(f Fork) {
	b.giveUpAll()
	b.dropLeases()
	if b.since(command.LevelBounds) {
		series := f.ClusterID
		if series == b.state.cluster.id {
			series = seriesID(fmt.Sprint(series, " ", b.state.cluster.epoch, " ", b.entry, " ", f.Nonce))
		}
		b.beginSeries(series)
	}
	if f.ClusterID != b.state.cluster.id {
		b.becomeCluster(f.ClusterID)
	}
	b.state.cluster.epoch++
	b.clusterChanged = true
	for _, id := range b.machine.DrainingMembers() {
		b.markMember(&MarkMember{NodeID: id})
	}
	for _, id := range f.Lost {
		b.setMember(id, memberRemoved)
	}
	for _, id := range f.Withdrawn.Keys {
		b.revokeKey(&RevokeKey{KeyID: id}) // refused if it was created later
	}
	for _, id := range f.Withdrawn.Tenants {
		b.deleteTenant(&DeleteTenant{Tenant: id})
	}
	if f.Operator != nil {
		b.must(b.setKey(f.Operator))
	}
}

// dropLeases keeps what tenants have spent, and forgets all nodes with what they were allowed to spend.
func (b *batch) dropLeases() {
	if b.state.ledger.cluster != nil {
		b.setLedgerCluster(b.state.ledger.cluster.Forked())
	}
	b.state.ledger.books.Copy().Scan(func(_ uint64, book *ledger.Book) bool {
		if b.since(command.LevelBounds) {
			b.setBook(book.WithoutLeases())
		} else {
			b.setBook(book.Forked())
		}
		return true
	})
}

// becomeCluster drops what has a meaning only in the old cluster: its requests, and the heads of its nodes' audit logs.
func (b *batch) becomeCluster(id string) {
	sys := b.records.System()
	b.state.cluster.origin = b.state.cluster.billedAs()
	sys.Set(store.Cluster, originSuffix, []byte(b.state.cluster.origin))
	b.state.cluster.id = id
	sys.DropPrefix(store.IdempotencyRecords, nil)
	sys.DropPrefix(store.IdempotencyExpiry, nil)
	b.state.audit.heads, b.auditChanged = nil, true
}
