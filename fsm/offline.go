package fsm

import (
	"context"
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Entry is a Raft log entry. The alias lets other packages handle entries without importing the Raft library (LAW 3).
type Entry = hraft.Log

// EntryKind distinguishes command entries from Raft's internal entries.
type EntryKind = hraft.LogType

// CommandEntry is the kind of the entries that have commands.
const CommandEntry = hraft.LogCommand

// Offline is a machine that is not attached to Raft, used for restore and recovery. Only an offline machine can be
// modified outside the log. Errors that would stop a running node are returned instead; after one, the machine can only
// be closed.
type Offline struct{ *StateMachine }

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
func CommandsOf(entry *Entry) (commands []command.Command) {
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
	// NowMs is the Unix time, at which tenant numbers continue; 0 skips none.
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
		defer b.release()
		b.entry++
		b.term = term
		b.cluster.fork(f)
		b.restores.pauseAllRoles()
		b.commit()
	})
}
