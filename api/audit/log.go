package audit

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/raft/files"
)

const (
	// syncEvery is how much a power loss can take away; a killed process loses nothing.
	syncEvery = time.Second
	// retryEvery is the pause between attempts while the disk refuses writes.
	retryEvery = 250 * time.Millisecond
	// DefaultSegmentBytes is the size at which a new file begins.
	DefaultSegmentBytes = 16 << 20
	// DefaultSegments is how many files are kept.
	DefaultSegments = 64
	// marginBytes is spare space at the end of a file. Requests in progress are recorded there if the disk has no space for
	// the next file.
	marginBytes = 2 << 20
	// maxFull bounds the full files that wait to be finished.
	maxFull = 4
)

// Config configures a log.
type Config struct {
	// Dir holds the files. It is created if it does not exist.
	Dir string
	// NodeID starts the chain; Node is the name in every record.
	NodeID, Node string
	// SegmentBytes and Segments bound what is kept; 0 = the defaults. The oldest files are removed first.
	SegmentBytes int64
	Segments     int
	// MaxBytes bounds what is kept in the place of both, unless it is 0.
	MaxBytes int64
	// Disk is what the log shares with the node's data; nil if it has a disk to itself. It needs MaxBytes.
	Disk   Disk
	Files  files.System
	Logger *slog.Logger

	injectFault func() error // lets tests simulate a full disk
}

// ErrUnavailable means that the log is closed, or that its disk refuses writes.
var ErrUnavailable = errors.New("the audit log cannot be written")

// Log is a node's audit log. It is safe for concurrent use.
type Log struct {
	config      Config
	marginBytes int64
	keeper      keeper
	inherited   inherited

	mu      sync.Mutex // guards all below
	room    sync.Cond  // signalled when there may be space again, and on Close
	head    link
	file    *mappedFile
	full    []*mappedFile // full files that the keeper will finish
	waiting int
	retry   time.Time // when the next attempt to create a file is due
	closed  bool

	kept []segment // as of the last prune; only the keeper uses it after Open

	failing  atomic.Pointer[error]
	failures atomic.Uint64
}

// Open opens the log in a directory. An incomplete last line, left by a crash, is removed and logged.
func Open(c Config) (*Log, error) {
	margin := int64(marginBytes)
	if c.MaxBytes > 0 {
		c.SegmentBytes, margin = fileSizes(c.allowance())
	}
	if c.SegmentBytes <= 0 {
		c.SegmentBytes = DefaultSegmentBytes
	}
	if c.Segments <= 0 {
		c.Segments = DefaultSegments
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	l := &Log{config: c, marginBytes: margin}
	l.room.L = &l.mu
	if err := l.loadInherited(); err != nil {
		return nil, err
	}
	if err := l.resume(); err != nil {
		return nil, err
	}
	l.keeper.start(l)
	return l, nil
}

// Append adds a record. Once it returns, the record survives the end of the process. It blocks while the disk has no space
// left, the reserve included. The only error is ErrUnavailable, after Close. Changes that do not fit into one line continue
// in copies of the record.
func (l *Log) Append(r Record) error {
	for rest := r.Changes; ; {
		count := fitting(rest)
		r.Changes = rest[:count]
		rest = rest[count:]
		if err := l.appendLine(&r); err != nil || len(rest) == 0 {
			return err
		}
	}
}

func (l *Log) appendLine(r *Record) error {
	p := idleLines.Get().(*pendingLine)
	defer idleLines.Put(p)
	p.prepare(r, l.config.Node)
	l.mu.Lock()
	next, err := l.write(p)
	l.mu.Unlock()
	next.touch()
	return err
}

// write chains a line to the last one, once there is space for it. The caller holds mu, and must touch the page afterwards.
func (l *Log) write(p *pendingLine) (comingPage, error) {
	for !l.closed {
		l.rotate()
		if l.file.fits(p.maxBytes()) {
			return l.file.write(p.seal(&l.head)), nil
		}
		l.waiting++
		l.room.Wait()
		l.waiting--
	}
	return comingPage{}, ErrUnavailable
}

// rotate starts the next file if the current one is full. The caller holds mu.
func (l *Log) rotate() {
	if !l.isFull() || len(l.full) == maxFull {
		return
	}
	now := time.Now()
	if now.Before(l.retry) {
		return
	}
	next, err := l.createFile(segmentAt(l.config.Files, l.config.Dir, l.head.seq+1))
	if err != nil {
		l.retry = now.Add(retryEvery)
		l.noteFailure(err)
		return
	}
	l.full = append(l.full, l.file)
	l.file = next
	l.keeper.wake()
}

// isFull reports whether the current file has reached its size. The caller holds mu.
func (l *Log) isFull() bool { return int64(l.file.used) >= l.config.SegmentBytes }

// oldestFull returns the next file to finish, nil for none.
func (l *Log) oldestFull() *mappedFile {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.full) == 0 {
		return nil
	}
	return l.full[0]
}

// finished removes the file that oldestFull returned.
func (l *Log) finished() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.full = l.full[1:]
}

// createFile creates the file of a segment.
func (l *Log) createFile(s segment) (*mappedFile, error) {
	if err := l.injectedFault(); err != nil {
		return nil, err
	}
	return createMapped(s, l.config.SegmentBytes+l.marginBytes)
}

func (l *Log) injectedFault() error {
	if l.config.injectFault == nil {
		return nil
	}
	return l.config.injectFault()
}

// noteFailure records a failure of the disk. No new requests should begin until a write succeeds.
func (l *Log) noteFailure(err error) {
	l.failures.Add(1)
	if l.failing.Swap(&err) == nil {
		l.config.Logger.Error("audit log cannot be written, refusing new requests", "error", err)
	}
}

// Check returns an error while the disk refuses writes; no new request should begin then. The error wraps ErrUnavailable and
// the cause.
func (l *Log) Check() error {
	if cause := l.failing.Load(); cause != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, *cause)
	}
	return nil
}

// Waiting returns the number of records that wait for space.
func (l *Log) Waiting() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waiting
}

// Failures returns how often the disk refused a write.
func (l *Log) Failures() uint64 { return l.failures.Load() }

// Head returns the last record's number and hash. Seq is 0 if there is none.
func (l *Log) Head() Head {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Head{l.head.seq, string(l.head.hash[:])}
}

// Close writes everything to the disk and closes the log.
func (l *Log) Close() error {
	l.mu.Lock()
	already := l.closed
	l.closed = true
	l.room.Broadcast()
	l.mu.Unlock()
	if already {
		return nil
	}
	return l.keeper.end()
}
