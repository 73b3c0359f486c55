package leader

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit/attribution"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
)

var (
	// ErrNotTaken means that a request has no effect, now or later: no node accepted it, or the term in which one did ended
	// without it. It may be sent again.
	ErrNotTaken = apierror.Sentinel(apierror.NoLeader, "the request had no effect: the node is not the leader of the term that the request named")
	// ErrNone means that no leader accepted a request in time, and that it has no effect.
	ErrNone = apierror.Sentinel(apierror.NoLeader, "no leader accepted the request in time: it had no effect")
	// ErrUnknownOutcome means that a write may or may not have been applied.
	ErrUnknownOutcome = apierror.Sentinel(apierror.UnknownOutcome, "the outcome of the write is unknown")
)

// Leader is the cluster's leader as this node sees it. It is safe for concurrent use.
type Leader struct {
	node    *raft.Node
	machine *fsm.StateMachine
	term    func() uint64
	changes *attribution.Recorder
}

// New returns a Leader. term returns the term that this node leads, once it may act as the leader; 0 while it does not lead.
func New(node *raft.Node, machine *fsm.StateMachine, term func() uint64, changes *attribution.Recorder) *Leader {
	return &Leader{node: node, machine: machine, term: term, changes: changes}
}

// Changes returns what records the changes of commands in the audit log.
func (l *Leader) Changes() *attribution.Recorder { return l.changes }

// Term returns the term that this node leads, 0 if it does not lead.
func (l *Leader) Term() uint64 { return l.term() }

// Known reports whether this node knows a leader.
func (l *Leader) Known() bool {
	_, known := l.node.Leader()
	return known || l.term() != 0
}

// Name returns the leader's name, "" if none is known.
func (l *Leader) Name() string {
	member, known := l.node.Leader()
	if !known {
		return ""
	}
	return member.Name
}

// Other returns the leading node, if that is not this one, and the latest term that this node knows; otherwise ErrNotTaken.
func (l *Leader) Other() (node string, term uint64, err error) {
	member, known := l.node.Leader()
	term = l.machine.AppliedTerm()
	if !known || term == 0 || member.ID == l.node.Self().ID {
		return "", 0, ErrNotTaken
	}
	return member.ID, term, nil
}

// Do runs something on the leader: here, in the term that this node leads, or there, on another node and for a term. It
// retries while that had no effect, and returns ErrNone when no leader accepted it in time.
func Do[T any](ctx context.Context, l *Leader, here func(term uint64) (T, error), there func(node string, term uint64) (T, error)) (T, error) {
	for again := NewAttempts(ctx); ; {
		result, err := Once(l, here, there)
		if !errors.Is(err, ErrNotTaken) {
			return result, err
		}
		if !again.Pause() {
			return *new(T), ErrNone
		}
	}
}

// Once is Do without retries.
func Once[T any](l *Leader, here func(term uint64) (T, error), there func(node string, term uint64) (T, error)) (T, error) {
	if term := l.term(); term != 0 {
		return here(term)
	}
	node, term, err := l.Other()
	if err != nil {
		return *new(T), err
	}
	return there(node, term)
}

// Ask calls another node and decodes its answer. ErrNotTaken means that the node did not begin; any other error leaves open
// what it did.
func (l *Leader) Ask(ctx context.Context, node, method string, question, answer any) error {
	encoded, err := peer.Marshal(question)
	if err != nil {
		return fmt.Errorf("encode a request for %s: %w", method, err)
	}
	if encoded, err = l.node.Call(ctx, node, method, encoded); err != nil {
		return Missed(err)
	}
	return peer.Unmarshal(encoded, answer)
}

// notLeading is the code with which a node refuses what only the leader does.
const notLeading = "not_leading"

// NotHere returns the answer of a node that is asked for something that only the leader does.
func NotHere(why string, args ...any) error { return peer.Refuse(notLeading, why, args...) }

// Missed converts the error of a call to another node: to ErrNotTaken if that node certainly did not begin.
func Missed(err error) error {
	if errors.Is(err, peer.ErrNotTaken) && !errors.Is(err, peer.ErrTooLarge) {
		return fmt.Errorf("%w: %w", ErrNotTaken, err)
	}
	return err
}
