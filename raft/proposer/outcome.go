package proposer

import (
	"context"
	"errors"
	"fmt"
)

// Kind is the kind of outcome of a command.
type Kind uint8

const (
	// Unknown: the command may still be applied, now or under a later leader.
	Unknown Kind = iota
	// Applied: the machine has processed the command. It may have refused it: see Result.
	Applied
	// NotAppended: the command is in no log and never will be.
	NotAppended
)

// String returns the kind as text.
func (k Kind) String() string {
	switch k {
	case Applied:
		return "applied"
	case NotAppended:
		return "not appended"
	}
	return "unknown"
}

// Outcome is the outcome of a command.
type Outcome struct {
	Kind   Kind
	Result any    // if Applied: the machine's result for this command
	Index  uint64 // if Applied: the index of the entry
	Err    error  // otherwise: the reason
}

var (
	// ErrCommandTooLarge is returned for a command above MaxCommandBytes.
	ErrCommandTooLarge = fmt.Errorf("command larger than %d bytes", MaxCommandBytes)
	// ErrTermOver is returned for a command of a term that this node does not lead, or no longer leads.
	ErrTermOver = errors.New("the command's term has ended")
	// ErrClosed is returned for commands that were pending when the proposer was closed.
	ErrClosed = errors.New("proposer closed")
)

// Proposal is a command in progress. Any number of goroutines may wait for it.
type Proposal struct {
	command []byte
	term    uint64
	done    chan struct{}
	outcome Outcome // written once before done is closed
}

// Wait returns the outcome. If ctx ends first, that is Unknown with the context's error.
func (p *Proposal) Wait(ctx context.Context) Outcome {
	select {
	case <-p.done:
		return p.outcome
	default:
	}
	select {
	case <-p.done:
		return p.outcome
	case <-ctx.Done():
		return Outcome{Kind: Unknown, Err: context.Cause(ctx)}
	}
}

// Done is closed once the outcome is known; then Wait does not block.
func (p *Proposal) Done() <-chan struct{} { return p.done }

func (p *Proposal) settle(outcome Outcome) {
	p.outcome = outcome
	close(p.done)
}

// refused returns a proposal that was never queued.
func refused(err error) *Proposal {
	p := &Proposal{done: make(chan struct{})}
	p.settle(Outcome{Kind: NotAppended, Err: err})
	return p
}
