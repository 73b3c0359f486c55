package raft

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/generation"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// generationEvery is how often a generation begins while the log grows. Each costs every node a sync.
	generationEvery = 2 * time.Second
	// greetTimeout is how long a silent host delays a start.
	greetTimeout = time.Second
)

// refuseOlderCopy compares generations with every node that can be reached, before the library starts. Nodes that start later
// do the same with this one.
func (n *Node) refuseOlderCopy() (err error) {
	if n.client == nil {
		return nil
	}
	stored, _ := n.store.Get([]byte(generation.Key)) // usually not found; an unreadable log fails elsewhere
	if n.generations, err = generation.Open(n.store, stored, n.config.NodeID, n.advertise); err != nil {
		return n.refuseDirectory(err)
	}
	n.HandleCall(methodGreet, tenancy.FunctionPeerBootstrap, n.serveGreeting)
	n.beginGeneration()
	addresses := slices.Concat(n.config.Peers, n.config.Join)
	for _, mark := range n.greeting().Seen {
		addresses = append(addresses, mark.Peer)
	}
	slices.Sort(addresses)
	addresses = slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == n.advertise })
	return n.greetAll(addresses, func(ctx context.Context, address string, greeting []byte) (string, []byte, error) {
		return n.client.CallAddress(ctx, address, methodGreet, greeting)
	})
}

// generationLoop begins generations and tells the members.
func (n *Node) generationLoop() {
	for stored := uint64(0); n.pause(generationEvery); {
		if stored == n.store.Stored() {
			continue
		}
		stored = n.store.Stored()
		n.beginGeneration()
		others := slices.DeleteFunc(append(n.Voters(), n.Learners()...), func(id string) bool { return id == n.config.NodeID })
		err := n.greetAll(others, func(ctx context.Context, id string, greeting []byte) (string, []byte, error) {
			answer, err := n.client.Call(ctx, id, peer.Control, methodGreet, greeting)
			return id, answer, err
		})
		if err != nil {
			n.config.Fatal(err.Error())
		}
	}
}

func (n *Node) beginGeneration() {
	if err := n.generations.Advance(n.machine.RemovedMember); err != nil {
		n.config.Logger.Warn("could not store the generation of the data directory", "error", err.Error())
	}
}

func (n *Node) greeting() generation.Greeting {
	return n.generations.Greeting(n.engine.Load() == nil, n.store.Stored() > 0)
}

// greetAll returns why this node must not run. Nodes that are silent, or of the previous release, say nothing.
func (n *Node) greetAll(targets []string, call func(ctx context.Context, target string, greeting []byte) (string, []byte, error)) error {
	ctx, cancel := context.WithTimeout(n.ctx, n.config.scale(greetTimeout))
	defer cancel()
	ours := n.greeting()
	encoded, err := json.Marshal(ours)
	if err != nil {
		return err
	}
	refusals := make([]error, len(targets))
	var calls sync.WaitGroup
	for i, target := range targets {
		calls.Go(func() {
			var theirs generation.Greeting
			id, answer, err := call(ctx, target, encoded)
			if n.checkRemovedError(err); err == nil && json.Unmarshal(answer, &theirs) == nil {
				refusals[i] = n.meet(ours, id, theirs)
			}
		})
	}
	calls.Wait()
	return cmp.Or(refusals...)
}

func (n *Node) serveGreeting(_ context.Context, from string, request []byte) ([]byte, error) {
	var theirs generation.Greeting
	if err := json.Unmarshal(request, &theirs); err != nil {
		return nil, peer.Refuse(codeBadRequest, "malformed greeting: %v", err)
	}
	ours := n.greeting()
	if err := n.meet(ours, from, theirs); err != nil {
		n.config.Fatal(err.Error())
	}
	return json.Marshal(ours)
}

// meet returns why this node must not run, by what another one knows.
func (n *Node) meet(ours generation.Greeting, nodeID string, theirs generation.Greeting) error {
	if !n.hadState { // refuseLostData and serveJoin judge a directory that was empty
		theirs.Seen = nil
	}
	err := n.generations.Meet(ours, nodeID, theirs)
	if errors.Is(err, generation.ErrOlderCopy) || errors.Is(err, generation.ErrLeftBehind) {
		return n.refuseDirectory(err)
	}
	if err != nil {
		n.config.Logger.Warn("the generation of a node was not recorded", "node", nodeID, "reason", err.Error())
	}
	return nil
}

func (n *Node) refuseDirectory(why error) error {
	first := "if you have its newer folder, put that back; otherwise"
	if errors.Is(why, generation.ErrLeftBehind) {
		first = "save them (nexus backup create --data), then"
	}
	return fmt.Errorf("data directory %s %w; %s remove this node (nexus cluster remove %s) and let a new one join (nexus cluster invite); "+
		"without a majority, see nexus cluster recover", n.config.DataDir, why, first, n.config.NodeID)
}
