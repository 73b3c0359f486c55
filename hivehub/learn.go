package hivehub

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// NodeQuestions and ClusterQuestions limit the lookups of unknown keys per second, by each node and by the whole
	// cluster.
	NodeQuestions, ClusterQuestions = 5, 20
	// LearnWait is how long a client's request may wait for a lookup.
	LearnWait = 300 * time.Millisecond
	// UnknownMemory is how long a key that does not exist is not looked up again.
	UnknownMemory = 60 * time.Second
	// learnTimeout limits a lookup, including its log entry.
	learnTimeout = 2*DefaultTimeout + time.Second
)

// ErrTooManyQuestions says that a key was not looked up because the limit of lookups is reached.
var ErrTooManyQuestions = errors.New("hivehub: too many lookups of unknown keys")

var errOtherCell = errors.New("hivehub: the key's user is not in this cell")

// Questions is a rate limiter for lookups; its burst is one second's worth. The current time is a parameter. Safe for
// concurrent use.
type Questions struct {
	perSecond float64

	mu   sync.Mutex
	left float64   // guarded by mu
	last time.Time // guarded by mu
}

// NewQuestions allows perSecond lookups per second.
func NewQuestions(perSecond int) *Questions {
	return &Questions{perSecond: float64(perSecond), left: float64(perSecond)}
}

// Allow reports whether a lookup is allowed now, and counts it.
func (q *Questions) Allow(now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if passed := now.Sub(q.last); passed > 0 {
		q.left = min(q.perSecond, q.left+passed.Seconds()*q.perSecond)
		q.last = now
	}
	if q.left < 1 {
		return false
	}
	q.left--
	return true
}

// Learner looks up keys that the cluster does not know. Concurrent calls for a key share one lookup, lookups are
// rate-limited, and a key that does not exist is not looked up again within [UnknownMemory]. Safe for concurrent use.
type Learner struct {
	fetch     func(ctx context.Context, keyID string) error
	questions *Questions

	mu      sync.Mutex
	running context.Context      // guarded by mu; nil while closed
	lookups map[string]*lookup   // guarded by mu; bounded by the rate · learnTimeout
	unknown map[string]time.Time // guarded by mu; key id → when it may be looked up again; bounded by the rate · UnknownMemory
	order   []string             // guarded by mu; the keys of unknown, oldest first
	work    sync.WaitGroup
}

type lookup struct {
	done chan struct{}
	err  error // set before done is closed
}

// NewLearner returns a learner that looks up keys with fetch, which returns nil when the key has become known, and
// ErrNotFound if it does not exist. The learner does nothing before Open.
func NewLearner(perSecond int, fetch func(ctx context.Context, keyID string) error) *Learner {
	return &Learner{fetch: fetch, questions: NewQuestions(perSecond), lookups: map[string]*lookup{}, unknown: map[string]time.Time{}}
}

// Open allows lookups until Close, or until the context ends.
func (l *Learner) Open(running context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = running
}

// Close waits for running lookups; the context of Open cancels them.
func (l *Learner) Close() {
	l.mu.Lock()
	l.running = nil
	l.mu.Unlock()
	l.work.Wait()
}

// Learn looks up a key. It returns nil when the key is known, ErrNotFound if it does not exist or did not within
// [UnknownMemory], ErrTooManyQuestions or ErrNotRunning if it was not looked up. If ctx ends, the lookup continues.
func (l *Learner) Learn(ctx context.Context, keyID string) error {
	if err := tenancy.CheckKeyID(keyID); err != nil {
		return invalidRequest(callKey, err)
	}
	f, err := l.join(keyID)
	if err != nil {
		return err
	}
	select {
	case <-f.done:
		return f.err
	case <-ctx.Done():
		return fmt.Errorf("learn a key: %w", context.Cause(ctx))
	}
}

// Learn looks up a key at the hub, if the machine does not know it, and puts it into the log. Errors are those of
// [Learner.Learn].
func (r *Reconciler) Learn(ctx context.Context, keyID string) error {
	if _, known := r.machine.Key(keyID); known {
		return nil
	}
	return r.learner.Learn(ctx, keyID)
}

// join returns the running lookup of a key, or starts one.
func (l *Learner) join(keyID string) (*lookup, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	running := l.running
	if running == nil || running.Err() != nil {
		return nil, ErrNotRunning
	}
	if f := l.lookups[keyID]; f != nil {
		return f, nil
	}
	now := time.Now()
	l.forget(now)
	if _, asked := l.unknown[keyID]; asked {
		return nil, ErrNotFound
	}
	if !l.questions.Allow(now) {
		return nil, ErrTooManyQuestions
	}
	f := &lookup{done: make(chan struct{})}
	l.lookups[keyID] = f
	l.work.Go(func() { l.run(running, keyID, f) })
	return f, nil
}

func (l *Learner) run(running context.Context, keyID string, f *lookup) {
	ctx, cancel := context.WithTimeout(running, learnTimeout)
	defer cancel()
	f.err = l.fetch(ctx, keyID)
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.lookups, keyID)
	if errors.Is(f.err, ErrNotFound) {
		l.remember(keyID, time.Now())
	}
	close(f.done)
}

// forget removes expired entries of unknown.
func (l *Learner) forget(now time.Time) {
	for len(l.order) > 0 && !now.Before(l.unknown[l.order[0]]) {
		delete(l.unknown, l.order[0])
		l.order = l.order[1:]
	}
}

func (l *Learner) remember(keyID string, now time.Time) {
	l.unknown[keyID] = now.Add(UnknownMemory)
	l.order = append(l.order, keyID)
}

func (r *Reconciler) learn(ctx context.Context, keyID string) error {
	if _, known := r.machine.Key(keyID); known { // another lookup has ended since the caller checked
		return nil
	}
	key, err := r.client.Key(ctx, keyID)
	if err != nil {
		if errors.Is(err, ErrNotFound) {
			r.counts.unknown.Add(1)
		}
		return err
	}
	part := r.newKeyChanges(r.hostsOfKeys(ctx, []Key{key}))
	if err := part.add(ctx, &key); err != nil {
		return err
	}
	change := part.change()
	if len(change.Keys) == 0 { // rejected, or known by now
		if _, known := r.machine.Key(keyID); known {
			return nil
		}
		if host := part.hosts[key.UserID]; host == HostedElsewhere || host == HostUndecided { // it must not be remembered as unknown
			return errOtherCell
		}
		return ErrNotFound
	}
	if err := r.propose(ctx, change); err != nil {
		return err
	}
	r.counts.learned.Add(1)
	return nil
}
