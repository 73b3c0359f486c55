package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Calls to the leader in the published contract. A leader of an earlier release lacks them, and then the cluster's feature
// level keeps them from being made.
const (
	methodAdmit   = "control.admit"
	methodRefresh = "control.refresh"
)

const (
	// AdmitWait is how long a request waits for the hub to confirm a user or a key.
	AdmitWait = 3 * time.Second
	// maxWaiting bounds the requests of a node that wait so: those with an unknown key, and all others.
	maxWaiting = 256
	// maxDue bounds the users, and the keys, of one call of methodRefresh. Others are named again by their next request.
	maxDue = 1_024
	// refreshEvery is the least time between two such calls.
	refreshEvery = 250 * time.Millisecond
)

// ErrNotAsked means that the hub is down or busy, so that nobody can tell yet whether a user or a key is valid.
var ErrNotAsked = errors.New("HiveHub could not confirm the user or key in time; try again")

// admission asks the leader about a user or the text of a key.
type admission struct{ UserID, Key string }

// refresh names users whose limits are due, and has the texts of keys whose renewal is.
type refresh struct{ UserIDs, Keys []string }

// admit waits until this node has applied the hub's confirmation. waiting bounds the callers.
func (p *Plane) admit(waiting chan struct{}, request admission) error {
	if err := p.poller.CheckLevel(); err != nil {
		return err
	}
	select {
	case waiting <- struct{}{}:
		defer func() { <-waiting }()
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
	switch key, isKey := hivehub.ParseAccessKey(request.Key); {
	case !p.Polls():
		err = hivehub.ErrNotRunning
	case isKey:
		err = p.poller.AdmitKey(ctx, key)
	case p.config.Published.Gateway && hivehub.CheckUserID(request.UserID) == nil:
		err = p.poller.AdmitUser(ctx, request.UserID)
	default:
		err = ErrUnknownUser
	}
	if errors.Is(err, hivehub.ErrKeyRejected) || errors.Is(err, ErrUnknownUser) {
		return learned{Unknown: true}, nil
	}
	return learned{Index: p.config.Machine.Applied()}, err
}

func (p *Plane) serveAdmit(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var request admission
	if wire.Unmarshal(encoded, &request) != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed admission")
	}
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	answer, err := p.admitHere(ctx, request)
	if err != nil {
		return nil, refusal(err)
	}
	return wire.Marshal(&answer)
}

// dueList collects what this node's requests have found due, for the leader.
type dueList struct {
	wake chan struct{} // capacity 1

	mu    sync.Mutex
	users map[string]struct{} // guarded by mu
	keys  map[string]struct{} // guarded by mu; their texts, for at most refreshEvery
}

func newDueList() *dueList {
	return &dueList{wake: make(chan struct{}, 1), users: map[string]struct{}{}, keys: map[string]struct{}{}}
}

func (d *dueList) addUser(userID string)        { d.add(d.users, userID) }
func (d *dueList) addKey(key hivehub.AccessKey) { d.add(d.keys, key.Text.Reveal()) }

func (d *dueList) add(set map[string]struct{}, item string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(set) < maxDue {
		set[item] = struct{}{}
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
	defer clear(d.keys)
	return refresh{UserIDs: slices.Collect(maps.Keys(d.users)), Keys: slices.Collect(maps.Keys(d.keys))}
}

// Used notes a request of a tenant, suspended or not. If its limits are due, the leader reads them again in the background.
func (p *Plane) Used(account *tenancy.Account) {
	if p.Polls() && account.UserID != "" && time.Since(p.hub.CheckedAt(account.UserID)) >= p.poller.RefreshAfter() {
		p.due.addUser(account.UserID)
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
		if due := p.due.take(); p.poller.CheckLevel() == nil && p.refreshHere(due) != nil {
			_ = p.askWith(ctx, methodRefresh, &due, new(bool))
		}
		cancel()
		select {
		case <-time.After(refreshEvery):
		case <-p.life.Done():
		}
	}
}

func (p *Plane) refreshHere(due refresh) error {
	if !p.Polls() {
		return hivehub.ErrNotRunning
	}
	for _, text := range due.Keys {
		if key, ok := hivehub.ParseAccessKey(text); ok {
			p.poller.Renew(key)
		}
	}
	return p.poller.Refresh(due.UserIDs)
}

func (p *Plane) serveRefresh(_ context.Context, _ string, encoded []byte) ([]byte, error) {
	var due refresh
	if wire.Unmarshal(encoded, &due) != nil || max(len(due.UserIDs), len(due.Keys)) > maxDue {
		return nil, peer.Refuse(peer.CodeRefused, "malformed list of users and keys")
	}
	if err := p.refreshHere(due); err != nil {
		return nil, refusal(err)
	}
	return wire.Marshal(true)
}

// askWith is ask with a message.
func (p *Plane) askWith(ctx context.Context, method string, request, into any) error {
	encoded, err := wire.Marshal(request)
	if err != nil {
		return err
	}
	return p.ask(ctx, method, encoded, into)
}
