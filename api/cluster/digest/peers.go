package digest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Names of the calls between nodes.
const (
	methodVotes   = "digest.votes"
	methodVerdict = "digest.verdict"
	methodDamage  = "digest.damage"
	methodStore   = "digest.store"
	methodSources = "digest.sources"
)

// placeOnWire and voteOnWire are the wire forms of a place and a vote.
type placeOnWire struct {
	Tenant   uint64
	Database uint32
}

type voteOnWire struct {
	Place          placeOnWire
	Term, Sequence uint64
	Digest         graph.Digest
	Whole          bool
}

// question asks for a node's votes at a mark. Sum is the hash of the leader's votes: equal votes need not be sent.
type question struct {
	Index uint64
	Sum   []byte
	more  screening
}

// Extension implements peer.Extended.
func (q *question) Extension() any { return &q.more }

// ballot is the answer: Same, or Known and the votes. Neither is set if the node does not remember the mark.
type ballot struct {
	Same, Known bool
	Votes       []voteOnWire
	more        screened
}

// Extension implements peer.Extended.
func (b *ballot) Extension() any { return &b.more }

// verdict is the leader's decision for one node.
type verdict struct {
	Index              uint64
	Minority, ReadOnly []placeOnWire
	Source             string // where to fetch a store, "" for nowhere
}

func placesOnWire(places []fsm.Place) (list []placeOnWire) {
	for _, p := range places {
		list = append(list, placeOnWire{p.Tenant.Number(), uint32(p.Database)})
	}
	return list
}

func placesOf(list []placeOnWire) (places []fsm.Place) {
	for _, p := range list {
		places = append(places, p.place())
	}
	return places
}

func (p placeOnWire) place() fsm.Place {
	return fsm.Place{Tenant: tenancy.IDFromNumber(p.Tenant), Database: tenancy.DatabaseID(p.Database)}
}

func votesOnWire(votes []fsm.Vote) []voteOnWire {
	list := make([]voteOnWire, len(votes))
	for i, v := range votes {
		list[i] = voteOnWire{
			Place: placeOnWire{v.Tenant.Number(), uint32(v.Database)}, Term: v.Stamp.Term, Sequence: v.Stamp.Sequence,
			Digest: v.Digest, Whole: v.Whole,
		}
	}
	return list
}

func votesOf(list []voteOnWire) []fsm.Vote {
	votes := make([]fsm.Vote, len(list))
	for i, v := range list {
		votes[i] = fsm.Vote{
			Place: v.Place.place(), Stamp: graph.VersionID{Term: v.Term, Sequence: v.Sequence}, Digest: v.Digest, Whole: v.Whole,
		}
	}
	return votes
}

// sumOf returns a hash of votes.
func sumOf(votes []fsm.Vote) []byte {
	encoded, _ := peer.Marshal(votesOnWire(votes)) // numbers always encode
	sum := sha256.Sum256(encoded)
	return sum[:]
}

func (k *Keeper) register() {
	k.config.Node.HandleCall(methodVotes, tenancy.PermissionPeerDigest, k.serveVotes)
	k.config.Node.HandleCall(methodVerdict, tenancy.PermissionPeerDigest, k.serveVerdict)
	k.config.Node.HandleCall(methodDamage, tenancy.PermissionPeerDigest, k.serveDamage)
	k.config.Node.HandleCall(methodSources, tenancy.PermissionPeerDigest, k.serveSources)
	k.config.Node.HandleStream(methodStore, tenancy.PermissionPeerDigest, k.serveStore)
}

// collectVotes collects the votes of voters and learners. Nodes that do not answer in time are left out.
func (k *Keeper) collectVotes(ctx context.Context, index uint64, own []fsm.Vote, nodes []string) map[string][]fsm.Vote {
	ctx, cancel := context.WithTimeout(ctx, min(answerTimeout, k.config.Every))
	defer cancel()
	answers := map[string][]fsm.Vote{}
	var mu sync.Mutex // guards answers
	var asking sync.WaitGroup
	for _, node := range nodes {
		if node == k.config.Node.Self().ID {
			mu.Lock()
			answers[node] = own
			mu.Unlock()
			continue
		}
		asking.Go(func() {
			votes, err := k.askVotes(ctx, node, index, own)
			if err != nil {
				k.config.Logger.Debug("no votes received", "node", node, "mark", index, "error", err.Error())
				return
			}
			mu.Lock()
			defer mu.Unlock()
			answers[node] = votes
		})
	}
	asking.Wait()
	return answers
}

func (k *Keeper) askVotes(ctx context.Context, voter string, index uint64, own []fsm.Vote) ([]fsm.Vote, error) {
	request, _ := peer.Marshal(&question{Index: index, Sum: sumOf(own)}) // numbers and bytes always encode
	encoded, err := k.config.Node.Call(ctx, voter, methodVotes, request)
	var answer ballot
	if err == nil {
		err = peer.Unmarshal(encoded, &answer)
	}
	if err != nil {
		return nil, err
	}
	votes := votesOf(answer.Votes)
	switch {
	case answer.Same:
		return own, nil
	case !answer.Known:
		return nil, fmt.Errorf("the node no longer has the digests of checkpoint %d", index)
	case !sameOrder(votes, own):
		return nil, fmt.Errorf("the node's digests at checkpoint %d are for other databases", index)
	}
	return votes, nil
}

// serveVotes returns this node's votes at a mark, once it has applied it.
func (k *Keeper) serveVotes(ctx context.Context, _ string, request []byte) ([]byte, error) {
	var q question
	if err := peer.Unmarshal(request, &q); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "%v", err)
	}
	if q.more.Screen {
		return k.serveScreening(ctx, q)
	}
	if err := k.config.Machine.WaitApplied(ctx, q.Index); err != nil {
		return nil, err
	}
	votes, known := k.config.Machine.Integrity().Votes(q.Index)
	if known && bytes.Equal(sumOf(votes), q.Sum) {
		return peer.Marshal(&ballot{Same: true, Known: true})
	}
	return peer.Marshal(&ballot{Known: known, Votes: votesOnWire(votes)})
}

// sendVerdict sends a verdict to a node.
func (k *Keeper) sendVerdict(ctx context.Context, node string, v verdict) error {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()
	encoded, _ := peer.Marshal(&v) // numbers and text always encode
	_, err := k.config.Node.Call(ctx, node, methodVerdict, encoded)
	return err
}

// serveVerdict carries out a verdict, which only the leader may send.
func (k *Keeper) serveVerdict(_ context.Context, from string, request []byte) ([]byte, error) {
	if leader, known := k.config.Node.Leader(); !known || leader.ID != from {
		return nil, peer.Refuse(peer.CodeRefused, "node %s is not the leader, as far as this node knows", from)
	}
	var v verdict
	if err := peer.Unmarshal(request, &v); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "%v", err)
	}
	minority := placesOf(v.Minority)
	if !k.config.Machine.Integrity().Judge(fsm.Judgement{Index: v.Index, Minority: minority, ReadOnly: placesOf(v.ReadOnly)}) {
		return nil, nil // an earlier mark's
	}
	if len(minority) > 0 && v.Source != "" {
		select {
		case k.jobs <- job{source: v.Source, places: minority}:
		default: // a repair is queued already; the next verdict names what remains
		}
	}
	return nil, nil
}

// reportDamage makes the leader mark soon after a load or the scrub has found damage on this node.
func (k *Keeper) reportDamage(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-k.config.Machine.Integrity().Damaged():
		}
		k.checkFiles()
		if _, leading := k.config.Node.Leadership(); leading {
			k.nudge()
			continue
		}
		if leader, known := k.config.Node.Leader(); known {
			k.notifyLeader(ctx, leader.ID)
		}
	}
}

// notifyLeader reports damage to the leader. A failure does no harm: the next mark finds it, too.
func (k *Keeper) notifyLeader(ctx context.Context, leader string) {
	ctx, cancel := context.WithTimeout(ctx, tellTimeout)
	defer cancel()
	if _, err := k.config.Node.Call(ctx, leader, methodDamage, nil); err != nil {
		k.config.Logger.Debug("reporting damage to the leader failed", "error", err.Error())
	}
}

func (k *Keeper) serveDamage(context.Context, string, []byte) ([]byte, error) {
	k.nudge()
	return nil, nil
}

func (k *Keeper) nudge() {
	select {
	case k.nudges <- struct{}{}:
	default: // one is pending already
	}
}
