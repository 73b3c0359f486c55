package tx

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// client says who runs the statements of a transaction that takes locks.
type client struct {
	keyID    string
	metadata *value.Map
	query    uint64 // the number of the running statement's query, or of the last one's
}

// SetClient must precede each Run of a transaction that takes locks, with the key, the metadata and the query of the statement. For
// other transactions it does nothing.
func (t *Transaction) SetClient(keyID string, metadata *value.Map, query lock.Waiter) {
	if t.locks != nil {
		t.locks.Identify(query.Number())
		t.waiter = query
		t.client.Store(&client{keyID, value.MapOf(metadata).Detach().Map(), query.Number()})
	}
}

// SetOrigin notes who has run the last statement, for the events of the commit. Only the running step may call it.
func (t *Transaction) SetOrigin(origin graph.EventOrigin) {
	origin.StartMs = t.began.EpochSeconds*1000 + int64(t.began.Nano)/1e6
	if origin.Metadata.Len() > 0 {
		origin.Metadata = value.MapOf(origin.Metadata).Detach().Map()
	}
	t.origin = origin
}

// SetMetadata keeps the metadata with which a statement has replaced the client's. Only the running step may call it.
func (t *Transaction) SetMetadata(metadata *value.Map) {
	t.metadata = value.MapOf(metadata)
	if c := t.client.Load(); c != nil {
		t.client.Store(&client{c.keyID, metadata, c.query})
	}
}

// Metadata returns what SetMetadata has kept, and false if it was not called.
func (t *Transaction) Metadata() (metadata *value.Map, replaced bool) {
	if t.metadata.IsNull() {
		return nil, false
	}
	return t.metadata.Map(), true
}

// SetCommitter precedes Table.Commit. While the commit waits for a lock, it fails with the error of recheck, as a running statement
// does when its key is revoked.
func (t *Transaction) SetCommitter(recheck func() error) { t.recheck = recheck }

// Writer is an API key that has written in a transaction, and the permission that it has used.
type Writer struct {
	KeyID       string
	AuthVersion uint64
	Permission  tenancy.Permission
}

// AddWriter records a writer, who must still have the permission at the commit.
func (t *Transaction) AddWriter(writer Writer) {
	if !slices.Contains(t.writers, writer) {
		t.writers = append(t.writers, writer)
	}
}

// Writers returns those that AddWriter has recorded. The caller must not modify them.
func (t *Transaction) Writers() []Writer { return t.writers }

// TakesLocks reports whether its statements take locks.
func (t *Transaction) TakesLocks() bool { return t.locks != nil }

// Waited returns how long its statements have waited for locks, and for the log.
func (t *Transaction) Waited() time.Duration { return t.waited }

// Locking describes an open transaction that takes locks. Its number is that of its first statement's query.
type Locking struct {
	lock.Status
	// Query is the number of its last statement's query.
	Query    uint64
	Database string
	Metadata *value.Map
	Began    time.Time
	Bytes    int
}

// LockingOf returns the open transactions that take locks, and whose last statement came with a key.
func (t *Table) LockingOf(keyID string) []Locking {
	transactions, list := t.lockingOf(keyID)
	for i, transaction := range transactions {
		list[i].Status = transaction.locks.Status()
	}
	return list
}

func (t *Table) lockingOf(keyID string) (transactions []*Transaction, list []Locking) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, transaction := range t.open {
		if c := transaction.client.Load(); c != nil && c.keyID == keyID {
			transactions = append(transactions, transaction)
			list = append(list, Locking{
				Query: c.query, Database: transaction.database, Metadata: c.metadata, Began: transaction.ends.Add(-MaxAge), Bytes: transaction.held,
			})
		}
	}
	return transactions, list
}

// Terminate rolls back those transactions of LockingOf that chosen selects by their number, unless their commit has begun, and
// returns them. Their next step gets the error. stop is called with the number of the last statement's query, to end it.
func (t *Table) Terminate(keyID string, chosen func(number uint64) bool, stop func(query uint64), err error) (ended []uint64) {
	transactions, list := t.lockingOf(keyID)
	for i, transaction := range transactions {
		if number := transaction.locks.Status().Number; chosen(number) && t.terminate(transaction, func() { stop(list[i].Query) }, err) {
			ended = append(ended, number)
		}
	}
	return ended
}

// Abort rolls a transaction back, unless it has ended or its commit has begun. Its locks end at once. A step that waits for a lock
// gets the error, and so do later steps.
func (t *Table) Abort(id ID, err error) {
	if transaction := t.find(id); transaction != nil {
		t.terminate(transaction, func() {}, err)
	}
}

// AbortWaitingCommit is Abort for a transaction whose commit waits for locks. It leaves any other as it is.
func (t *Table) AbortWaitingCommit(id ID, err error) {
	if transaction := t.find(id); transaction != nil && transaction.commitWaits.Load() {
		t.terminate(transaction, func() {}, err)
	}
}

func (t *Table) find(id ID) *Transaction {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.open[id.Text]
}

// explainRelease replaces lock.ErrReleased by the reason for which the transaction was terminated.
func (t *Transaction) explainRelease(err error) error {
	if !errors.Is(err, lock.ErrReleased) {
		return err
	}
	t.table.mu.Lock()
	defer t.table.mu.Unlock()
	return cmp.Or(t.lost, err)
}

func (t *Table) terminate(transaction *Transaction, stop func(), err error) bool {
	t.mu.Lock()
	if transaction.committing || t.open[transaction.id.Text] != transaction {
		t.mu.Unlock()
		return false
	}
	t.remove(transaction, End{Kind: Lost, Err: err})
	transaction.lost = err
	idle := transaction.steps == 0
	t.mu.Unlock()
	stop()
	transaction.locks.Release()
	if idle { // otherwise its last step does this
		transaction.finish()
	}
	return true
}
