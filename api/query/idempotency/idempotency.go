// Package idempotency runs a request at most once under its client's Idempotency-Key, where the request's effect is not one log command
// that could carry the key: administration, batches, statements of transactions, and tools with several steps.
//
// The request claims its key in the log before it has any effect. When it has ended, it stores its outcome, or releases the key if it
// has had no effect. A repetition gets the stored outcome.
//
// Invariants:
//   - A record names the databases that its request wrote to. Once one of them is gone, a repetition is refused: the response would
//     report changes that the data lacks.
//   - No attempt runs while another one has the claim, or after another one may have had an effect, as long as the record lasts.
//   - If a node dies between the claim and the end, repetitions get UNKNOWN_OUTCOME. They never guess.
package idempotency

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// MaxResponseBytes is the size of the largest response that is stored.
	MaxResponseBytes = command.MaxResponseBytes - envelopeBytes
	// envelopeBytes is the room for what storedResponse adds to a response.
	envelopeBytes = 128
	// patience is how long a repetition waits for a running attempt, and how long a step is proposed again while leadership changes.
	patience = 10 * time.Second
	// pollEvery is the pause within both waits.
	pollEvery = 20 * time.Millisecond
)

var (
	// ErrResponseLost answers the repetition of a request whose response was not stored.
	ErrResponseLost = &apierror.Error{
		Code: apierror.AnswerLost, Detail: "An earlier request with this Idempotency-Key was applied exactly once, but its response was too large to store",
		Hint: "read what it has changed",
	}
	// ErrReplayed is for frontends: it ends a request whose stored response has been sent.
	ErrReplayed     = errors.New("the stored response was sent")
	errStillRunning = &apierror.Error{
		Code: apierror.UnknownOutcome, Detail: "An earlier request with this Idempotency-Key is still running, or its node has failed",
		Hint: "send it again later. If this answer stays, check whether it took effect, and if not, send it with a new key",
	}
)

// CheckKey refuses a key that cannot be recorded.
func CheckKey(key string) error {
	valid := key != "" && len(key) <= command.MaxIdempotencyKey
	for _, c := range []byte(key) {
		valid = valid && c >= 0x21 && c <= 0x7e
	}
	if !valid {
		return apierror.New(apierror.BadRequest, "Idempotency-Key must be 1 to %d visible ASCII characters", command.MaxIdempotencyKey)
	}
	return nil
}

// Hash hashes the parts that identify a request, each prefixed by its length (R10).
func Hash(parts ...[]byte) [32]byte {
	h := sha256.New()
	for _, part := range parts {
		h.Write(binary.BigEndian.AppendUint64(nil, uint64(len(part))))
		h.Write(part)
	}
	return [32]byte(h.Sum(nil))
}

// Records claims keys on any node. It is safe for concurrent use.
type Records struct {
	machine   *fsm.StateMachine
	leader    *leader.Leader
	explainer *apierror.Explainer
	propose   operation.Operation[step, earlier]
}

// New returns Records, which need Register before they are used.
func New(machine *fsm.StateMachine, l *leader.Leader, explainer *apierror.Explainer) *Records {
	return &Records{machine: machine, leader: l, explainer: explainer}
}

// Register adds the operation to a table. Callers have checked the permission of their request.
func (r *Records) Register(t *operation.Table) {
	r.propose = operation.Add(t, "request.record", tenancy.PermissionAnyKey, r.proposeOnLeader)
}

// step is a command.RecordRequest on its way to the leader.
type step struct {
	Key     command.IdempotencyKey
	Attempt command.RequestID
	Step    command.RequestStep
	Outcome outcome
}

// outcome is how a request has ended. Both fields are empty if its response was not stored.
type outcome struct{ Response, Refusal []byte }

// storedResponse is the content of outcome.Response. Body is empty if the response was too large to keep.
type storedResponse struct {
	Databases []uint32
	Body      []byte
}

// earlier is what a claim has found of another attempt.
type earlier struct {
	Found, Runs bool
	Outcome     outcome
}

func earlierOf(record *fsm.IdempotencyRecord) earlier {
	if record == nil {
		return earlier{}
	}
	return earlier{Found: true, Runs: fsm.RequestRuns(record), Outcome: outcome{record.Rows, record.Refusal}}
}

func (r *Records) proposeOnLeader(ctx context.Context, p tenancy.Principal, s step) (earlier, uint64, error) {
	room := r.leader.RecordRoom()
	if _, known := r.machine.IdempotencyRecord(p.Tenant(), s.Key.Key); s.Step == command.StepClaim && !known {
		if err := room.ClaimRecord(p.Tenant(), command.MaxRefusalBytes); err != nil { // its end may store a refusal, or a small response
			return earlier{}, 0, err
		}
	}
	if !p.Tenant().IsZero() && !room.KeepsAnswer(p.Tenant(), len(s.Outcome.Response)) {
		s.Outcome.Response = nil
	}
	result, err := r.leader.Command(ctx, func(h command.Header) command.Command {
		return &command.RecordRequest{
			Header: h, Tenant: p.Tenant(), Idempotency: s.Key, Attempt: s.Attempt, Step: s.Step, Response: s.Outcome.Response, Refusal: s.Outcome.Refusal,
		}
	})
	return earlierOf(result.Replay), result.Index, err
}

// Claim is the right to run a request. Its holder must call End.
type Claim struct {
	records   *Records
	principal tenancy.Principal
	step      step
	written   *written
}

// Claim claims a key for the request that the parts identify. If an earlier attempt has run, it returns no claim, but the response or the
// error of that attempt. Only the API key that sent the first attempt gets its response. ctx must come from Track.
// Errors are *apierror.Error.
func (r *Records) Claim(ctx context.Context, p tenancy.Principal, key string, parts ...[]byte) (claim *Claim, response []byte, err error) {
	if err := CheckKey(key); err != nil {
		return nil, nil, err
	}
	if err := r.machine.Features().CheckRequestRecords(); err != nil {
		return nil, nil, r.explainer.Explain(err)
	}
	now := leader.NowMs()
	claim = &Claim{records: r, principal: p, written: ctx.Value(writtenKey{}).(*written), step: step{Attempt: leader.NewRequestID(), Key: command.IdempotencyKey{
		Key: key, Hash: Hash(append([][]byte{[]byte("request"), []byte(p.KeyID())}, parts...)...), ArrivedMs: r.machine.Time().Arrival(now, now), Last: true,
	}}}
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		found, err := claim.send(ctx, command.StepClaim, outcome{})
		switch {
		case err != nil:
			return nil, nil, err
		case !found.Found:
			return claim, nil, nil
		case !found.Runs:
			response, err := found.Outcome.decode(r.machine.Registry(), p.Tenant())
			return nil, response, err
		case !claim.awaitEnd(waiting):
			return nil, nil, errStillRunning
		}
	}
}

// awaitEnd waits until this node no longer has a claim on the key, and reports whether that happened in time.
func (c *Claim) awaitEnd(ctx context.Context) bool {
	for leader.Sleep(ctx, pollEvery) {
		record, found := c.records.machine.IdempotencyRecord(c.principal.Tenant(), c.step.Key.Key)
		if !found || !fsm.RequestRuns(record) {
			return true
		}
	}
	return false
}

// send proposes a step until its outcome is known. It goes on if the client leaves, whose key would otherwise stay claimed.
func (c *Claim) send(ctx context.Context, kind command.RequestStep, ended outcome) (earlier, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	s := c.step
	s.Step, s.Outcome = kind, ended
	for inDoubt := kind != command.StepClaim; ; inDoubt = true {
		found, err := c.records.propose.Do(ctx, c.principal, s)
		code := apierror.CodeOf(err)
		again := code == apierror.UnknownOutcome || inDoubt && code == apierror.NoLeader
		if !again || !leader.Sleep(ctx, pollEvery) {
			return found, err
		}
	}
}

// End stores the outcome of the request: its failure, or else its response, which is nil if it was too large to keep. A failure without
// effect releases the key. If the cluster cannot store the outcome, the key stays claimed, which is safe.
func (c *Claim) End(ctx context.Context, response []byte, failure error) {
	var ended outcome
	if failure != nil {
		refused := c.records.explainer.Explain(failure)
		if !MayHaveEffect(refused) {
			c.Release(ctx)
			return
		}
		ended.Refusal = encodeRefusal(*refused)
	} else if encoded, _ := peer.Marshal(&storedResponse{c.written.list(), response}); len(encoded) <= command.MaxResponseBytes { // plain types
		ended.Response = encoded
	}
	_, _ = c.send(ctx, command.StepFinish, ended) // the client gets the outcome of the request in any case
}

// Release ends a request that has had no effect, so that a repetition runs.
func (c *Claim) Release(ctx context.Context) {
	_, _ = c.send(ctx, command.StepRelease, outcome{}) // as in End
}

// MayHaveEffect reports whether a request that has failed with an error may have changed something.
func MayHaveEffect(e *apierror.Error) bool {
	return e.More.Batches > 0 || e.Code == apierror.UnknownOutcome || e.Code == apierror.AnswerLost || e.Code == apierror.Internal
}

func encodeRefusal(e apierror.Error) []byte {
	e.Hint = "the request does not run again under this Idempotency-Key: check what it has changed, and use a new key if it must"
	encoded, _ := peer.Marshal(&e) // strings and integers
	if len(encoded) > command.MaxRefusalBytes {
		encoded, _ = peer.Marshal(&apierror.Error{Code: e.Code, Detail: fmt.Sprintf("%.300s…", e.Detail), Hint: e.Hint, More: apierror.More{Batches: e.More.Batches}})
	}
	return encoded
}

func (o outcome) decode(registry *fsm.Registry, tenant tenancy.ID) ([]byte, error) {
	switch {
	case len(o.Response) > 0:
		var stored storedResponse
		if err := peer.Unmarshal(o.Response, &stored); err != nil {
			return nil, apierror.New(apierror.Internal, "%s", apierror.InternalDetail).Because(err)
		}
		if err := CheckLive(registry, tenant, stored.Databases...); err != nil {
			return nil, err
		}
		if len(stored.Body) == 0 {
			return nil, ErrResponseLost
		}
		return stored.Body, nil
	case len(o.Refusal) == 0:
		return nil, ErrResponseLost
	}
	var refused apierror.Error
	if err := peer.Unmarshal(o.Refusal, &refused); err != nil {
		return nil, apierror.New(apierror.Internal, "%s", apierror.InternalDetail).Because(err)
	}
	return nil, &refused
}
