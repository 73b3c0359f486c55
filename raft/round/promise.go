package round

import (
	"sync"
	"time"
)

const (
	// PromiseFor is how long a voter that has promised so stays in its term. An election or a transfer of leadership may take
	// that much longer. It is a part of the protocol: all nodes must agree on it.
	PromiseFor = 50 * time.Millisecond
	// trustFor is how long a leader counts on a promise from the moment it asked, so clocks may differ in speed by a fifth.
	trustFor = PromiseFor * 4 / 5
)

// Promises are a voter's side of a read lease. They are kept where the term changes, which is before the voter stands for
// election, gives a vote or follows another leader. So no way to a new leader gets around them, not a transfer either.
type Promises struct {
	mu    sync.Mutex
	until time.Time // guarded by mu: the end of the last promise
	next  uint64    // guarded by mu: the highest term that the voter enters or has entered
}

// NewPromises returns the promises of a node that starts. It may have given one just before it ended.
func NewPromises() *Promises { return &Promises{until: time.Now().Add(PromiseFor)} }

// Give promises to stay in the current term for PromiseFor, unless the voter is about to leave it.
func (p *Promises) Give(term uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if term < p.next {
		return false
	}
	p.until = time.Now().Add(PromiseFor)
	return true
}

// Enter returns when the voter may enter a term.
func (p *Promises) Enter(term uint64) {
	p.mu.Lock()
	p.next = max(p.next, term)
	until := p.until
	p.mu.Unlock()
	time.Sleep(time.Until(until))
}

// promise is what a leader knows of a voter's last promise.
type promise struct {
	term  uint64
	asked time.Time
}

// age is the time since the leader asked, by whichever clock says more: the monotonic one stands still while a machine is
// suspended, and the other one can be set back.
func (p promise) age(now time.Time) time.Duration {
	return max(now.Sub(p.asked), now.Round(0).Sub(p.asked.Round(0)))
}

// Leased reports whether a majority of the voters is in the term at this moment, by their promises: what a round would
// confirm. It has promises renewed that are half over, so that reads which keep coming never wait.
func (r *Round) Leased(term uint64) bool {
	voters := r.config.Voters()
	agreed, due := r.countPromises(voters, term)
	for _, voter := range due {
		r.renew(voter, term)
	}
	return agreed > len(voters)/2 && r.config.Own() == term
}

// countPromises returns how many voters are known to be in a term, and those whose promises should be renewed.
func (r *Round) countPromises(voters []string, term uint64) (agreed int, due []string) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	now := time.Now()
	for _, voter := range voters {
		given := r.promises[voter]
		switch {
		case voter == r.config.Self:
			agreed++
		case given.term == term && given.age(now) < trustFor:
			agreed++
			if given.age(now) > trustFor/2 && r.asking[voter] == 0 {
				due = append(due, voter)
			}
		}
	}
	return agreed, due
}

func (r *Round) renew(voter string, term uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.asking[voter] == 0 {
		r.askLocked(voter, term, make(chan bool, 1))
	}
}
