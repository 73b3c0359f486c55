package fsm

import (
	"context"
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Entry is a Raft log entry. The alias lets other packages handle entries without importing the Raft library (LAW 3).
type Entry = hraft.Log

// EntryKind distinguishes command entries from Raft's internal entries.
type EntryKind = hraft.LogType

// Offline is a machine that is not attached to Raft, used for restore and recovery. Only an offline machine can be
// modified outside the log. Errors that would stop a running node are returned instead; after one, the machine can only
// be closed.
type Offline struct{ *Machine }

// OpenOffline opens and loads a machine.
func OpenOffline(config Config) (*Offline, error) {
	config.Store.Brief = true
	m, err := Open(config)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(catchFatal(m.Load), m.StoreUnreadable()); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return &Offline{m}, nil
}

// catchFatal runs work and returns the fatal error that it panics with, if any. The machine must have no Config.Fatal.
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
	return errors.Join(catchFatal(func() { o.Apply(entry) }), o.StoreUnreadable())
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
	return verifyDatabases(ctx, o.store, o.state, o.state.places())
}

// LoadOnce loads a database from its records. Unlike Pin, it leaves nothing in memory.
func (o *Offline) LoadOnce(id tenancy.ID, number tenancy.DatabaseID) (*graph.Graph, error) {
	return graph.Load(o.store.Space(id, number).Seen(o.state.view(place{id, number})))
}

// CommandsOf decodes the commands of a log entry. It omits those that are malformed or were created in another term
// than the entry's.
func CommandsOf(entry *Entry) (commands []Command) {
	if entry.Type != hraft.LogCommand {
		return nil
	}
	encoded, _ := command.Unpack(entry.Data) // a malformed entry has no effect when applied
	for _, raw := range encoded {
		if c, err := command.Decode(raw); err == nil && c.Head().Term == entry.Term {
			commands = append(commands, c)
		}
	}
	return commands
}

// Withdrawals lists the keys that were revoked and the tenants that were deleted after a backup was taken, so that a
// restore does not revive them.
type Withdrawals struct {
	Keys    []string
	Tenants []tenancy.ID
}

// Note adds the keys that a command revokes or rotates, and the tenant that it deletes.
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
		// Deleted users need no entry: HiveHub reports them again when it is read from the backup's cursor.
		for _, row := range c.Change.Keys {
			if row.RevokedAtMs != 0 {
				w.Keys = append(w.Keys, row.KeyID)
			}
		}
	}
}

// Fork holds the parameters for starting a new cluster history after a restore or a recovery (R27).
type Fork struct {
	// ClusterID is a new id for a restore, and the existing id for a recovery.
	ClusterID string
	// AfterTerm is the highest Raft term known to have been used in the old history. The new term is above both it and
	// the machine's.
	AfterTerm uint64
	// Nonce distinguishes two recoveries from the same state, so that HiveHub bills the usage of both.
	Nonce string
	// Operator is an operator API key to add, or nil.
	Operator *tenancy.KeyRecord
	// Lost lists the ids of the nodes to remove from the cluster permanently.
	Lost      []string
	Withdrawn Withdrawals
	// NowMs is the Unix time, by which tenant numbers are skipped; 0 skips none.
	NowMs int64
	// Standalone says that the result has no peer port, and so is no cell.
	Standalone bool
}

// Fork starts a new epoch by applying one synthetic entry in a new term, and returns that term. Log indexes and terms
// are not reset, because the databases' version stamps contain them.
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
	b.abortAllParts()
	b.dropLeases()
	if f.Standalone && b.state.cells.Member() {
		b.leaveService()
	}
	b.beginHistory(f.NowMs)
	b.unconfirm()
	if b.atLevel(command.LevelBounds) {
		series := f.ClusterID
		if series == b.state.cluster.id {
			series = seriesID(fmt.Sprint(series, " ", b.state.cluster.epoch, " ", b.entry, " ", f.Nonce))
		}
		b.beginSeries(series)
	}
	if f.ClusterID != b.state.cluster.id {
		b.changeClusterID(f.ClusterID)
	}
	b.state.cluster.epoch++
	b.clusterChanged = true
	for _, id := range b.machine.Members().DrainingMembers() {
		b.markMember(&MarkMember{NodeID: id})
	}
	for _, id := range f.Lost {
		b.setMember(id, memberRemoved)
	}
	for _, id := range f.Withdrawn.Keys {
		b.revokeKey(&RevokeKey{KeyID: id}) // fails harmlessly if the key was created after the backup
	}
	for _, id := range f.Withdrawn.Tenants {
		b.deleteTenant(&DeleteTenant{Tenant: id})
	}
	if f.Operator != nil {
		b.must(b.setKey(f.Operator))
	}
}

// dropLeases removes all nodes and their leases from the ledger, and keeps the tenants' recorded usage.
func (b *batch) dropLeases() {
	if b.state.ledger.cluster != nil {
		b.setLedgerCluster(b.state.ledger.cluster.Forked())
	}
	b.state.ledger.books.Copy().Scan(func(_ uint64, book *ledger.Book) bool {
		if b.atLevel(command.LevelBounds) {
			b.setBook(book.WithoutLeases())
		} else {
			b.setBook(book.Forked())
		}
		return true
	})
}

// changeClusterID changes the cluster id, and deletes the old cluster's idempotency records and audit log heads.
func (b *batch) changeClusterID(id string) {
	sys := b.records.System()
	b.state.cluster.origin = b.state.cluster.billedAs()
	sys.Set(store.Cluster, originSuffix, []byte(b.state.cluster.origin))
	b.state.cluster.id = id
	sys.DropPrefix(store.IdempotencyRecords, nil)
	sys.DropPrefix(store.IdempotencyExpiry, nil)
	b.state.audit.heads, b.auditChanged = nil, true
}
