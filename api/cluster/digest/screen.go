package digest

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
)

// A mark costs log space for each database that it names, but it is only needed where the nodes do not evidently agree.
// So the leader first screens a window of databases outside the log. One that has the same stamp and digest everywhere is
// equal everywhere. The others are being written or damaged, and only votes at one log index can tell which.

// maxUnscreened is the number of databases up to which a cluster's marks name them all: screening would save nothing.
const maxUnscreened = 16

// screening extends a question: it asks what a node holds now of the window that begins at First, once it has applied the
// log up to Applied.
type screening struct {
	Screen  bool
	Applied uint64
	First   placeOnWire
}

// screened extends the ballot that answers it. Impaired are not limited to the window.
type screened struct {
	Screened bool // a leader of 0.23.0 asks for it
	Impaired []placeOnWire
}

// mark proposes the mark of the window at a position. It returns the nodes whose votes count: one that did not answer the
// screening is left out, since the mark omits databases of which nothing is known there.
func (k *Keeper) mark(ctx context.Context, from int, nodes []string) (index uint64, next int, voting []string, err error) {
	if k.config.MarkPlaces != nil {
		own, next := k.config.Machine.Integrity().Window(from)
		if next > maxUnscreened {
			suspects, answered := k.screen(ctx, own, nodes)
			index, err = k.config.MarkPlaces(ctx, suspects)
			return index, next, answered, err
		}
	}
	index, next, err = k.config.Mark(ctx, from)
	return index, next, nodes, err
}

// screen returns the databases that a mark must name, and the nodes that answered.
func (k *Keeper) screen(ctx context.Context, own []fsm.Vote, nodes []string) (suspects []fsm.Place, answered []string) {
	ctx, cancel := context.WithTimeout(ctx, min(answerTimeout, k.config.Every))
	defer cancel()
	request, _ := peer.Marshal(&question{Sum: sumOf(own), more: screening{ // numbers and bytes always encode
		Screen: true, Applied: k.config.Machine.Applied(), First: placesOnWire([]fsm.Place{own[0].Place})[0],
	}})
	ballots := make([]ballot, len(nodes))
	errs := make([]error, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		if node == k.config.Node.Self().ID {
			ballots[i] = ballot{Same: true, more: screened{Impaired: placesOnWire(k.config.Machine.Integrity().Impaired())}}
			continue
		}
		asking.Go(func() { ballots[i], errs[i] = k.askToScreen(ctx, node, request) })
	}
	asking.Wait()
	var received []ballot
	for i, node := range nodes {
		if errs[i] != nil {
			k.config.Logger.Debug("no digests received", "node", node, "error", errs[i].Error())
			continue
		}
		answered = append(answered, node)
		received = append(received, ballots[i])
	}
	return suspectsOf(own, received), answered
}

func (k *Keeper) askToScreen(ctx context.Context, node string, request []byte) (answer ballot, err error) {
	encoded, err := k.config.Node.Call(ctx, node, methodVotes, request)
	if err == nil {
		err = peer.Unmarshal(encoded, &answer)
	}
	return answer, err
}

// suspectsOf returns, in order, the databases of the leader's window that some node does not hold alike and intact, and
// as many of the impaired ones as a mark has room for.
func suspectsOf(own []fsm.Vote, ballots []ballot) []fsm.Place {
	suspects := map[fsm.Place]bool{}
	for _, b := range ballots {
		theirs := own
		if !b.Same {
			theirs = votesOf(b.Votes)
		}
		for _, vote := range own {
			for len(theirs) > 0 && theirs[0].Place.Compare(vote.Place) < 0 {
				theirs = theirs[1:]
			}
			if !vote.Whole || len(theirs) == 0 || theirs[0] != vote {
				suspects[vote.Place] = true
			}
		}
	}
	for _, b := range ballots {
		for _, p := range b.more.Impaired {
			if len(suspects) < command.MaxMarkDigests {
				suspects[p.place()] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(suspects), fsm.Place.Compare)
}

// serveScreening answers a question with a screening.
func (k *Keeper) serveScreening(ctx context.Context, q question) ([]byte, error) {
	machine := k.config.Machine
	if err := machine.WaitApplied(ctx, q.more.Applied); err != nil {
		return nil, err
	}
	if err := machine.StoreUnreadable(); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "%v", err)
	}
	answer := ballot{Known: true, more: screened{Screened: true, Impaired: placesOnWire(machine.Integrity().Impaired())}}
	votes := machine.Integrity().WindowAt(q.more.First.place())
	if answer.Same = bytes.Equal(sumOf(votes), q.Sum); !answer.Same {
		answer.Votes = votesOnWire(votes)
	}
	return peer.Marshal(&answer)
}
