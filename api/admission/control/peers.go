package control

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Calls to the leader.
const (
	methodLearn  = "control.learn"
	methodPull   = "control.pull"
	methodStatus = "control.status"
)

const (
	// refusedNotLeading is the code of a node that does not run the reconciler.
	refusedNotLeading = "not_leading"
	// failedAtHub is the code of a leader whose call of the hub has failed.
	failedAtHub = "hub_unavailable"
	// statusTimeout bounds the call for the leader's part of the status.
	statusTimeout = time.Second
)

// errNoLeader means that no other node is known to lead.
var errNoLeader = errors.New("no leader is known")

// learned is the leader's answer about a key: the index from which on it is known, or Unknown.
type learned struct {
	Index   uint64
	Unknown bool
}

// LookUpKey asks about a key that this node does not know, for at most hivehub.LearnWait. After nil the key may be known. The errors
// are tenancy.ErrInvalidToken and ErrNotAsked.
func (p *Plane) LookUpKey(keyID string) error {
	if p.Polls() { // that hub does not know the keys of Nexus
		return tenancy.ErrInvalidToken
	}
	ctx, cancel := context.WithTimeout(context.Background(), hivehub.LearnWait)
	defer cancel()
	return p.verdict(p.learner.Learn(ctx, keyID))
}

// verdict turns the result of a key's lookup into the error that the client gets. Beyond the limit of lookups, which guessed keys use up, a key
// counts as invalid unless the last lookup has failed.
func (p *Plane) verdict(lookup error) error {
	switch {
	case lookup == nil:
		p.lookupsFail.Store(false)
		return nil
	case errors.Is(lookup, context.DeadlineExceeded), hivehub.Unavailable(lookup), peer.CodeOf(lookup) == failedAtHub:
		p.lookupsFail.Store(true)
		return fmt.Errorf("%w: %v", ErrNotAsked, lookup) // the cause must not decide the client's error
	case errors.Is(lookup, hivehub.ErrTooManyQuestions) && p.lookupsFail.Load():
		return ErrNotAsked
	}
	return tenancy.ErrInvalidToken
}

// askLeader looks a key up for this node's learner.
func (p *Plane) askLeader(ctx context.Context, keyID string) error {
	p.counts.learnQuestions.Add(1)
	err := onLeader(ctx, func() error { return p.reconciler.Learn(ctx, keyID) }, func() error {
		var answer learned
		if err := p.ask(ctx, methodLearn, []byte(keyID), &answer); err != nil {
			return err
		}
		if answer.Unknown {
			return hivehub.ErrNotFound
		}
		return p.config.Node.WaitApplied(ctx, answer.Index)
	})
	if errors.Is(err, hivehub.ErrNotFound) { // not in verdict, which also sees the answers that the learner remembers
		p.lookupsFail.Store(false)
	}
	return err
}

func (p *Plane) serveLearn(ctx context.Context, _ string, request []byte) ([]byte, error) {
	err := p.reconciler.Learn(ctx, string(request))
	answer := learned{Index: p.config.Machine.Applied(), Unknown: errors.Is(err, hivehub.ErrNotFound)}
	if hivehub.Unavailable(err) {
		return nil, peer.Fail(failedAtHub, "%v", err)
	}
	if err != nil && !answer.Unknown {
		return nil, refusal(err)
	}
	return peer.Marshal(&answer)
}

// pull makes the leader pull from the hub now, and waits until this node has applied the result.
func (p *Plane) pull(ctx context.Context) error {
	return onLeader(ctx, func() error { return p.reconciler.PullNow(ctx) }, func() error {
		var index uint64
		if err := p.ask(ctx, methodPull, nil, &index); err != nil {
			return err
		}
		return p.config.Node.WaitApplied(ctx, index)
	})
}

func (p *Plane) servePull(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	if err := p.reconciler.PullNow(ctx); err != nil {
		return nil, refusal(err)
	}
	index := p.config.Machine.Applied()
	return peer.Marshal(&index)
}

// Status is the state of the control plane, for operators.
type Status struct {
	State    hivehub.State
	LastPull time.Time // zero if there was none
	// Outbox is the number of usage reports that the hub has not acknowledged.
	Outbox int
	// Breaker is the state of the leader's circuit breaker; "" if the leader did not answer.
	Breaker hivehub.BreakerState
	// Problem is a mistake in the settings that the leader has found, with its remedy; "" for none.
	Problem string

	// The rest is zero in the extended contract.

	// UsageWaits is why no usage is sent yet, and Unshown the report that has stopped all further ones.
	UsageWaits, Unshown string
	// ExpiredUsers is the number of users whose limits were last confirmed too long ago. It stops at 1000.
	ExpiredUsers int
	// UsageOff means that no usage is sent.
	UsageOff bool
}

// Status returns the state as this node sees it. The circuit breaker's comes from the leader.
func (p *Plane) Status(ctx context.Context) Status {
	s := Status{State: p.State(), LastPull: p.hub.LastPull(), Outbox: p.hub.Waiting()}
	p.addPolling(&s)
	if leading, ok := p.config.Node.Leader(); ok && leading.ID == p.config.Node.Self().ID {
		s.Breaker, s.Problem = p.reconciler.Status().Breaker, p.problem()
		return s
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var answer leaderStatus
	if p.ask(ctx, methodStatus, nil, &answer) == nil { // without an answer it stays empty
		s.Breaker = hivehub.BreakerState(answer.breaker)
		s.Problem = answer.more.Problem
	}
	return s
}

// leaderStatus is the answer to methodStatus: a text, and an extension.
type leaderStatus struct {
	breaker string
	more    struct{ Problem string }
}

// EncodeMsgpack implements msgpack.CustomEncoder.
func (s *leaderStatus) EncodeMsgpack(e *msgpack.Encoder) error { return e.EncodeString(s.breaker) }

// DecodeMsgpack implements msgpack.CustomDecoder.
func (s *leaderStatus) DecodeMsgpack(d *msgpack.Decoder) error { return d.Decode(&s.breaker) }

// Extension implements peer.Extended.
func (s *leaderStatus) Extension() any { return &s.more }

func (p *Plane) serveStatus(context.Context, string, []byte) ([]byte, error) {
	answer := &leaderStatus{breaker: string(p.reconciler.Status().Breaker)}
	answer.more.Problem = p.problem()
	return peer.Marshal(answer)
}

func (p *Plane) problem() string {
	switch {
	case p.config.Client.ServiceKeyRefused():
		return "the hub refuses the service key: put its current one into hivehub.service_key_file"
	case p.config.Contract == "" && !p.Polls() && !p.config.Published.isDefault():
		return `the cluster's data came from the extended contract, but settings of the published one are set: set hivehub.contract to choose`
	case !p.Polls() && p.reconciler.LacksFeeds():
		return hivehub.NoFeeds
	}
	return ""
}

// Counts returns what this node's reconciler and plane have counted since the start.
func (p *Plane) Counts() (hivehub.Counts, Counts) {
	hub := p.reconciler.Status().Counts
	if p.Polls() {
		hub = p.poller.Counts()
	}
	return hub, Counts{
		Events: p.counts.events.Load(), EventsRefused: p.counts.eventsRefused.Load(), LearnQuestions: p.counts.learnQuestions.Load(),
		ExpiredRefusals: p.counts.expiredRefusals.Load(), Dropped: p.counts.dropped.Load(),
	}
}

// ReportFaults returns the usage reports that the hub did not accept in the last round; none unless this node leads.
func (p *Plane) ReportFaults() hivehub.ReportFaults {
	if p.Polls() {
		return p.poller.Faults().Reports
	}
	return p.reconciler.ReportFaults()
}

// onLeader calls here, and then there if this node does not talk to the hub. No node does during an election, or between a
// leader's election and its call of Lead, so onLeader then retries until ctx ends or leader.Patience has passed.
func onLeader(ctx context.Context, here, there func() error) error {
	for again := leader.NewAttempts(ctx); ; {
		err := here()
		if !errors.Is(err, hivehub.ErrNotRunning) {
			return err
		}
		err = there()
		if missed := errors.Is(err, errNoLeader) || errors.Is(err, peer.ErrNotTaken); !missed || !again.Pause() {
			return err
		}
	}
}

// ask calls the leader.
func (p *Plane) ask(ctx context.Context, method string, request []byte, into any) error {
	leading, ok := p.config.Node.Leader()
	if !ok || leading.ID == p.config.Node.Self().ID {
		return errNoLeader
	}
	answer, err := p.config.Node.Call(ctx, leading.ID, method, request)
	if err != nil {
		return fmt.Errorf("call the leader: %w", err)
	}
	return peer.Unmarshal(answer, into)
}

// refusal returns the answer of a leader that failed to do what it was asked.
func refusal(err error) error {
	if errors.Is(err, hivehub.ErrNotRunning) {
		return peer.Refuse(refusedNotLeading, "%v", err)
	}
	return peer.Fail(peer.CodeFailed, "%v", err)
}
