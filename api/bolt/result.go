package bolt

import (
	"context"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// keptBytes is how many bytes of rows may wait for the client before the query waits too.
	keptBytes = 1 << 20
	// clientPatience is how long a query waits for its client to ask for more rows.
	clientPatience = 10 * time.Minute
	// everything is how many rows a client asks for if it wants all.
	everything = -1
)

// result is the answer to a statement. While the statement runs it is the sink of its rows: it sends as many as the client
// has asked for, and reads the client's next requests when there are more.
type result struct {
	session  *session
	id       int64
	inTx     bool
	database string
	filter   notificationFilter
	patience running.Pauser
	load     *running.Load
	charge   admission.Charge

	columns  int
	answered bool // RUN was answered
	row      []byte
	firstRow [64]byte // room for row, as long as it fits
	count    uint64   // rows so far
	replaced bool     // a row has a map in the place of a vector

	serving bool  // a request for rows is being answered
	credit  int64 // rows that it still gets
	discard bool  // they are only counted

	kept     [][]byte // messages that the client has not asked for
	size     int      // their memory
	counted  int      // the most that they have been, which load counts
	detached bool     // the client has gone on: all rows are kept
	deserted bool     // the client wants no answer

	done    bool
	held    int64 // what openResults counts for it
	summary statement.Summary
	err     error
}

// errDeserted ends a query whose client has ended its result.
var errDeserted = fmt.Errorf("the client has ended the result: %w", context.Canceled)

// Columns implements query.Sink: it answers RUN.
func (r *result) Columns(names []string) error {
	r.columns = len(names)
	r.answered = true
	r.session.watchdog.set(r.inTx)
	f := r.session.fields()
	f.key("fields")
	f.bytes = packstream.AppendListSize(f.bytes, len(names))
	for _, name := range names {
		f.bytes = packstream.AppendString(f.bytes, name)
	}
	f.int("t_first", time.Since(r.session.current.Started).Milliseconds())
	if r.inTx {
		f.int("qid", r.id)
	}
	if r.session.version.atLeast(5, 8) {
		f.text("db", r.database)
	}
	return r.session.succeed(f)
}

// BeginRow implements query.DirectSink.
func (r *result) BeginRow() []byte { return packstream.AppendStruct(r.row[:0], tagRecord, 1) }

// EndRow implements query.DirectSink.
func (r *result) EndRow(buffer []byte) error {
	r.row = buffer
	return r.deliver(buffer)
}

// Row implements query.Sink.
func (r *result) Row(encoded []byte) error { return r.EndRow(append(r.BeginRow(), encoded...)) }

// deliver sends a row, or keeps it until the client asks for it.
func (r *result) deliver(row []byte) error {
	r.count++
	r.replaced = r.replaced || r.session.version.major < 6 && packstream.HasUnknownType(row)
	if r.credit == 0 && r.serving {
		if err := r.more(); err != nil {
			return err
		}
	}
	if r.credit == 0 && !r.detached {
		if err := r.listen(); err != nil {
			return err
		}
	}
	if r.credit != 0 {
		return r.pass(row)
	}
	size := r.size + len(row) + rowBytes
	if err := r.load.Grow(int64(size - r.counted)); err != nil {
		return err
	}
	r.counted = max(r.counted, size)
	r.kept = append(r.kept, append(make([]byte, 0, len(row)), row...))
	r.size = size
	for r.size > keptBytes && !r.detached {
		if err := r.await(); err != nil {
			return err
		}
	}
	return nil
}

// pass gives the client a row that it has asked for.
func (r *result) pass(row []byte) error {
	if r.credit > 0 {
		r.credit--
	}
	if !r.discard {
		return r.session.out.addFor(r.load, row)
	}
	if r.credit == everything && r.session.current.Permission == tenancy.PermissionCypherRead {
		return &statement.EnoughError{Rows: r.count}
	}
	return nil
}

// more ends the answer to a request for rows: there are others.
func (r *result) more() error {
	defer r.load.AwaitClient()()
	r.serving = false
	f := r.session.fields()
	f.bool("has_more", true)
	return r.session.succeed(f)
}

// listen handles requests that have arrived, until one asks for rows.
func (r *result) listen() error {
	for r.credit == 0 && !r.detached {
		m, ok := r.session.in.ready()
		if !ok {
			return nil
		}
		if err := r.take(m); err != nil {
			return err
		}
	}
	return nil
}

// await waits for the client's next request. The query's time stands still meanwhile, but it can be ended: then it lets go
// of its version, and the client learns why after the rows that are kept.
func (r *result) await() error {
	defer r.load.AwaitClient()()
	if err := r.session.out.flush(); err != nil {
		return err
	}
	ended, resume := r.patience.Pause()
	defer resume()
	ended, release := r.session.stopper.whileLocksMayBeHeld(ended)
	defer release()
	conn := r.session.conn
	if err := conn.SetReadDeadline(time.Now().Add(clientPatience)); err != nil {
		return fmt.Errorf("wait for the client: %w", err)
	}
	err := r.session.in.await(ended)
	_ = conn.SetReadDeadline(time.Time{}) // a lost connection shows at the next message
	if err == running.ErrStopping && r.session.current.Permission != tenancy.PermissionCypherRead && !r.session.tx.mayHoldLocks() {
		r.detached = true // the write has been applied, and must not fail with an error that drivers retry
		return nil
	} else if err != nil {
		return err
	}
	return r.take(r.session.in.next())
}

// take handles a request that came while the query runs.
func (r *result) take(m message) error {
	defer r.load.ServeClient()()
	s := r.session
	switch tag := m.tag(); {
	case m.err == nil && (tag == tagPull || tag == tagDiscard):
		err := s.answer(m)
		m.load.Release()
		if err != nil {
			return err
		}
		if s.failed {
			r.deserted = true
			return errDeserted
		}
		return nil
	case m.err == nil && r.inTx && tag == tagRun: // the transaction's next statement waits for this one
		r.detached = true
		s.in.giveBack(m)
		return nil
	}
	r.deserted = true
	s.in.giveBack(m)
	return errDeserted
}

// request answers PULL or DISCARD, as far as rows are there. The running query does the rest.
func (r *result) request(n int64, discard bool) error {
	r.serving = true
	r.credit = n
	r.discard = discard
	for len(r.kept) > 0 && r.credit != 0 {
		row := r.kept[0]
		r.kept[0] = nil
		r.kept = r.kept[1:]
		r.size = r.size - len(row) - rowBytes
		if r.credit > 0 {
			r.credit--
		}
		if !discard {
			if err := r.session.out.add(row); err != nil {
				return err
			}
		}
	}
	if len(r.kept) > 0 {
		return r.more()
	}
	if r.done {
		return r.end()
	}
	return nil
}

// finish ends the run of the statement. The error is the answer to the client's present request.
func (r *result) finish(summary statement.Summary, err error) error {
	r.done = true
	r.summary = summary
	r.err = err
	r.row = nil
	r.patience = running.Pauser{} // it refers to the query, with its text
	s := r.session
	if r.replaced {
		r.summary.Notifications = append(r.summary.Notifications, vectorsReplaced)
	}
	r.summary.Notifications = r.filter.apply(r.summary.Notifications)
	switch {
	case r.deserted:
		s.results.remove(r)
		return nil
	case !r.answered && err != nil:
		s.results.remove(r)
		return err
	case r.serving:
		return r.end()
	}
	s.results.count(r)
	if !r.answered {
		return r.Columns(nil)
	}
	return nil
}

// vectorsReplaced goes to clients that speak a version of Bolt without vectors.
var vectorsReplaced = cypher.Notification{
	Code: "UNKNOWN_TYPE", Severity: "WARNING", Title: "This version of the driver does not know vectors",
	Description: "Each vector is replaced by a map that names its type. Use a driver from version 6 on, or return toFloatList(…) of the vector",
}

// end answers the request that takes the last row.
func (r *result) end() error {
	r.session.results.remove(r)
	if r.err != nil {
		return r.err
	}
	s, summary := r.session, r.summaryFields(r.session.version)
	s.results.recycle(r)
	return s.succeed(summary)
}
