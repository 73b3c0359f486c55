package proposer

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/sync/semaphore"
)

const (
	// MaxEntryBytes bounds an entry with more than one command.
	MaxEntryBytes = 512 << 10
	// MaxCommandBytes bounds one command.
	MaxCommandBytes = 4 << 20
	// MaxInFlightBytes bounds the total size of the commands that are queued or in flight.
	MaxInFlightBytes = 8 << 20
	// MaxOutstanding bounds the entries in flight.
	MaxOutstanding = 2
	// maxEntryCommands bounds the commands in one entry.
	maxEntryCommands = 4096
)

// Log appends entries. Raft implements it.
type Log interface {
	// Append passes an entry to the log. It returns at once, or after a bounded wait.
	Append(entry []byte) Appended
}

// Appended is an entry in flight. Outcome blocks until the outcome is known. If that is Applied, its Result is a []any
// with one result per command.
type Appended interface {
	Outcome() Outcome
}

// Config is what [New] needs.
type Config struct {
	Log  Log
	Pack func(commands [][]byte) []byte     // encodes commands as one entry
	Term func() (term uint64, leading bool) // the term that this node leads now
	// Packed is called with the number of commands and the size of each packed entry. May be nil.
	Packed func(commands, sizeBytes int)
}

// Proposer packs all commands of a node. Its methods may be called from any goroutine.
type Proposer struct {
	config    Config
	admission *semaphore.Weighted
	slots     chan struct{} // one token per entry in flight
	wake      chan struct{} // capacity 1: something is queued
	closing   chan struct{}
	running   sync.WaitGroup
	closeOnce sync.Once
	mu        sync.Mutex
	queue     []*Proposal // guarded by mu; bounded by admission
	closed    bool        // guarded by mu
}

// New starts a proposer.
func New(config Config) *Proposer {
	p := &Proposer{
		config:    config,
		admission: semaphore.NewWeighted(MaxInFlightBytes),
		slots:     make(chan struct{}, MaxOutstanding),
		wake:      make(chan struct{}, 1),
		closing:   make(chan struct{}),
	}
	p.running.Add(1)
	go p.run()
	return p
}

// Propose queues a command made for a term. It waits only for admission; if ctx ends first, the proposal is
// NotAppended. The command is not copied and must not be changed afterwards.
func (p *Proposer) Propose(ctx context.Context, command []byte, term uint64) *Proposal {
	return p.ProposeAll(ctx, [][]byte{command}, term)[0]
}

// ProposeAll queues commands made for a term, in order, and returns one proposal for each. Up to maxTogetherBytes are
// queued at once, so that the packer does not append the first command alone, which would cost the others another sync.
func (p *Proposer) ProposeAll(ctx context.Context, commands [][]byte, term uint64) []*Proposal {
	proposals := make([]*Proposal, len(commands))
	if current, leading := p.config.Term(); !leading || current != term {
		return refuseAll(proposals, ErrTermOver)
	}
	for from := 0; from < len(commands); {
		if len(commands[from]) > MaxCommandBytes {
			proposals[from] = refused(ErrCommandTooLarge)
			from++
			continue
		}
		to := together(commands, from)
		if err := p.admit(ctx, proposals[from:to], commands[from:to], term); err != nil {
			refuseAll(proposals[from:], err)
			break
		}
		from = to
	}
	return proposals
}

// maxTogetherBytes bounds the commands that are admitted at once, well below the limit in flight.
const maxTogetherBytes = MaxCommandBytes

// together returns the end of the commands, beginning with from, that are admitted at once.
func together(commands [][]byte, from int) (to int) {
	size := 0
	for to = from; to < len(commands); to++ {
		size += int(weight(commands[to]))
		if to > from && size > maxTogetherBytes || len(commands[to]) > MaxCommandBytes {
			break
		}
	}
	return to
}

// admit waits for room and queues the commands at once.
func (p *Proposer) admit(ctx context.Context, proposals []*Proposal, commands [][]byte, term uint64) error {
	var total int64
	for i, command := range commands {
		total += weight(command)
		proposals[i] = &Proposal{command: command, term: term, done: make(chan struct{})}
	}
	if err := p.admission.Acquire(ctx, total); err != nil {
		return fmt.Errorf("admit command: %w", err)
	}
	if !p.enqueue(proposals) {
		p.admission.Release(total)
		return ErrClosed
	}
	return nil
}

func refuseAll(proposals []*Proposal, err error) []*Proposal {
	for i := range proposals {
		proposals[i] = refused(err)
	}
	return proposals
}

// Close refuses queued commands, leaves those in flight unknown, and waits for its goroutine. Shut down the log only
// afterwards, so that entries in flight can still complete.
func (p *Proposer) Close() {
	p.closeOnce.Do(func() {
		p.mu.Lock()
		p.closed = true
		p.mu.Unlock()
		close(p.closing)
	})
	p.running.Wait()
}

// weight is what a command counts towards the limit in flight. Even an empty one counts.
func weight(command []byte) int64 { return int64(len(command)) + 64 }

func (p *Proposer) enqueue(proposals []*Proposal) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	p.queue = append(p.queue, proposals...)
	select {
	case p.wake <- struct{}{}:
	default:
	}
	return true
}

func (p *Proposer) run() {
	defer p.running.Done()
	defer p.refuseQueued()
	for {
		select {
		case <-p.wake:
		case <-p.closing:
			return
		}
		for p.waiting() {
			select {
			case p.slots <- struct{}{}:
			case <-p.closing:
				return
			}
			if p.ending() { // Close frees slots too, but queued commands must stay out of the log
				return
			}
			if !p.appendNext() {
				<-p.slots
			}
		}
	}
}

// ending reports whether Close was called.
func (p *Proposer) ending() bool {
	select {
	case <-p.closing:
		return true
	default:
		return false
	}
}

// appendNext packs queued commands into an entry and appends it. It returns false if there was nothing to append.
func (p *Proposer) appendNext() bool {
	batch := p.current(p.take())
	if len(batch) == 0 {
		return false
	}
	commands := make([][]byte, len(batch))
	for i, proposal := range batch {
		commands[i] = proposal.command
	}
	entry := p.config.Pack(commands)
	if p.config.Packed != nil {
		p.config.Packed(len(commands), len(entry))
	}
	appended := p.config.Log.Append(entry)
	p.running.Go(func() {
		p.await(batch, appended)
		<-p.slots
	})
	return true
}

// await passes an entry's outcome on to its commands. After Close it no longer waits for the log.
func (p *Proposer) await(batch []*Proposal, appended Appended) {
	known := make(chan Outcome, 1)
	go func() { known <- appended.Outcome() }() // outlives Close if the log shuts down between the commit and the apply
	select {
	case outcome := <-known:
		p.settle(batch, outcome)
	case <-p.closing:
		p.settle(batch, Outcome{Kind: Unknown, Err: ErrClosed})
	}
}

func (p *Proposer) settle(batch []*Proposal, outcome Outcome) {
	results, isList := outcome.Result.([]any)
	if outcome.Kind == Applied && (!isList || len(results) != len(batch)) {
		panic(fmt.Sprintf("machine returned %T for an entry of %d commands", outcome.Result, len(batch)))
	}
	for i, proposal := range batch {
		own := outcome
		if outcome.Kind == Applied {
			own.Result = results[i]
		}
		p.admission.Release(weight(proposal.command))
		proposal.settle(own)
	}
}

// take removes from the queue what fits into one entry, but at least one command.
func (p *Proposer) take() []*Proposal {
	p.mu.Lock()
	defer p.mu.Unlock()
	size, count := 0, 0
	for _, proposal := range p.queue {
		size += len(proposal.command) + packOverheadBytes
		if count > 0 && (size > MaxEntryBytes-packOverheadBytes || count == maxEntryCommands) {
			break
		}
		count++
	}
	batch := append([]*Proposal(nil), p.queue[:count]...)
	rest := copy(p.queue, p.queue[count:])
	clear(p.queue[rest:])
	p.queue = p.queue[:rest]
	return batch
}

// packOverheadBytes is what packing adds to a command and to an entry, at most.
const packOverheadBytes = 16

// current refuses the commands whose term has ended and returns the others.
func (p *Proposer) current(batch []*Proposal) []*Proposal {
	term, leading := p.config.Term()
	kept := batch[:0]
	for _, proposal := range batch {
		if leading && proposal.term == term {
			kept = append(kept, proposal)
			continue
		}
		p.admission.Release(weight(proposal.command))
		proposal.settle(Outcome{Kind: NotAppended, Err: ErrTermOver})
	}
	return kept
}

func (p *Proposer) waiting() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.queue) > 0
}

func (p *Proposer) refuseQueued() {
	p.mu.Lock()
	left := p.queue
	p.queue = nil
	p.mu.Unlock()
	for _, proposal := range left {
		p.admission.Release(weight(proposal.command))
		proposal.settle(Outcome{Kind: NotAppended, Err: ErrClosed})
	}
}
