package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admission/hubpoll"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Calls to the leader in the published contract.
const (
	methodAdmit   = "control.admit"
	methodRefresh = "control.refresh"
)

const (
	// AdmitWait is how long a request waits for the hub to confirm a user or a key.
	AdmitWait = 3 * time.Second
	// maxWaiting bounds the requests of a node that wait so.
	maxWaiting = 256
	// maxDue bounds the users of one call of methodRefresh. Others are named again by their next request.
	maxDue = 1_024
	// refreshEvery is the least time between two such calls.
	refreshEvery = 250 * time.Millisecond
)

// ErrNotAsked means that the hub is down or busy, so that nobody can tell yet whether a user or a key is valid.
var ErrNotAsked = apierror.Sentinel(apierror.NotReady, "HiveHub could not confirm the user or key in time; try again")

// admission asks the leader about a user whom the gateway has named, and about the key if it has named one.
type admission struct{ UserID, AccessKeyID string }

// refresh names users whose limits are due.
type refresh struct {
	UserIDs []string
	// Unused keeps the length of the message, which peer.Marshal does not allow to change.
	Unused []string
}

// admit waits until this node has applied the hub's confirmation.
func (p *Plane) admit(request admission) error {
	select {
	case p.waiting <- struct{}{}:
		defer func() { <-p.waiting }()
	default:
		return ErrNotAsked
	}
	ctx, cancel := context.WithTimeout(p.life, AdmitWait)
	defer cancel()
	p.counts.learnQuestions.Add(1)
	var answer learned
	err := onLeader(ctx, func() (err error) {
		answer, err = p.admitHere(ctx, request)
		return err
	}, func() error { return p.askWith(ctx, methodAdmit, &request, &answer) })
	if err == nil && answer.Unknown {
		return tenancy.ErrInvalidToken
	}
	if err == nil {
		err = p.config.Node.WaitApplied(ctx, answer.Index)
	}
	if err != nil {
		return fmt.Errorf("%w: %v", ErrNotAsked, err) // the cause must not decide the client's error
	}
	return nil
}

func (p *Plane) admitHere(ctx context.Context, request admission) (_ learned, err error) {
	switch {
	case !p.Polls():
		err = hivehub.ErrNotRunning
	case p.accepts(request):
		err = p.poller.Admit(ctx, request.UserID, request.AccessKeyID)
	default:
		err = ErrUnknownUser
	}
	if errors.Is(err, hubpoll.ErrKeyRejected) || errors.Is(err, ErrUnknownUser) {
		return learned{Unknown: true}, nil
	}
	return learned{Index: p.config.Machine.Applied()}, err
}

func (p *Plane) serveAdmit(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var request admission
	if peer.Unmarshal(encoded, &request) != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed admission")
	}
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	answer, err := p.admitHere(ctx, request)
	if err != nil {
		return nil, refusal(err)
	}
	return peer.Marshal(&answer)
}

// dueList collects what this node's requests have found due, for the leader.
type dueList struct {
	wake chan struct{} // capacity 1

	mu    sync.Mutex
	users map[string]struct{} // guarded by mu
}

func newDueList() *dueList {
	return &dueList{wake: make(chan struct{}, 1), users: map[string]struct{}{}}
}

func (d *dueList) add(userID string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.users) < maxDue {
		d.users[userID] = struct{}{}
	}
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

func (d *dueList) take() refresh {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer clear(d.users)
	return refresh{UserIDs: slices.Collect(maps.Keys(d.users))}
}

// Used notes a request of a tenant, suspended or not. If its limits are due, the leader reads them again in the background.
func (p *Plane) Used(account *tenancy.Account) {
	if p.Polls() && account.UserID != "" && time.Since(p.hub.CheckedAt(account.UserID)) >= p.poller.RefreshAfter() {
		p.due.add(account.UserID)
	}
}

// tellDue passes on what is due until the plane is closed. What is lost on the way is still due at the next request.
func (p *Plane) tellDue() {
	for {
		select {
		case <-p.due.wake:
		case <-p.life.Done():
			return
		}
		ctx, cancel := context.WithTimeout(p.life, statusTimeout)
		if due := p.due.take(); p.poller.Refresh(due.UserIDs) != nil {
			_ = p.askWith(ctx, methodRefresh, &due, new(bool))
		}
		cancel()
		select {
		case <-time.After(refreshEvery):
		case <-p.life.Done():
		}
	}
}

func (p *Plane) serveRefresh(_ context.Context, _ string, encoded []byte) ([]byte, error) {
	var due refresh
	if peer.Unmarshal(encoded, &due) != nil || len(due.UserIDs) > maxDue {
		return nil, peer.Refuse(peer.CodeRefused, "malformed list of users")
	}
	if err := p.poller.Refresh(due.UserIDs); err != nil {
		return nil, refusal(err)
	}
	return peer.Marshal(true)
}

// askWith is ask with a message.
func (p *Plane) askWith(ctx context.Context, method string, request, into any) error {
	encoded, err := peer.Marshal(request)
	if err != nil {
		return err
	}
	return p.ask(ctx, method, encoded, into)
}
