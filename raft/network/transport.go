package network

import (
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/retention"
)

// The code in transport*.go carries the RPCs of hashicorp/raft over the node's peer port, with mutual TLS.
//
// A Transport serves one Raft instance and owns its connections, so that shutting it down unblocks the instance's goroutines.
//
// Invariants: a dialled connection is verified against the id of the node that Raft wants to reach. A transfer is limited by the
// time without progress, not by its total time (R23). Only Raft's main goroutine changes the term: see Transport. A follower commits
// only what the leader of the same term has committed: see transportcommit.go.

// TransportConfig holds the dependencies of a Transport. All fields are required.
type TransportConfig struct {
	Listener *peer.Listener
	Client   *peer.Client
	// Advertise is the host:port that other nodes dial.
	Advertise string
	// Resolve returns the current peer address of a node.
	Resolve  func(nodeID string) (string, bool)
	Engine   TransportEngine
	Holds    *retention.Holds
	Claim    ClaimRoom
	Progress *retention.ReplicationTracker
	// Received is told the last index of each append with entries. It must not block.
	Received func(index uint64)
	Logger   hclog.Logger
}

// Transport implements hraft.Transport, and ensures that only Raft's main goroutine changes the term.
//
// hashicorp/raft handles a heartbeat on the goroutine of its connection, so that it does not queue behind an append. If the
// heartbeat carries a new term or ends a candidacy, that goroutine compares and stores the term without a lock, and Shutdown does
// not wait for it. Storing a term waits for this voter's lease promises and for the disk. Meanwhile the main goroutine could enter
// a higher term, which the heartbeat would then overwrite, or the store could be closed. Such a heartbeat is therefore passed to
// the main goroutine like any other request.
type Transport struct {
	retention.RecordingTransport
	engine   TransportEngine
	claim    ClaimRoom
	logger   hclog.Logger
	streams  *streamLayer
	instance atomic.Pointer[hraft.Raft] // nil until Bind
	requests chan hraft.RPC
	commits  commitRelay
	stopped  chan struct{}
	stopping sync.Once
	passing  sync.WaitGroup
	serving  sync.RWMutex // read-locked while a heartbeat is handled outside of the main goroutine
}

// newTransport returns a transport that accepts connections at once. The caller must close it or shut it down.
func newTransport(c TransportConfig) *Transport {
	t := &Transport{engine: c.Engine, streams: newStreamLayer(c), requests: make(chan hraft.RPC), stopped: make(chan struct{})}
	t.claim = c.Claim
	t.logger = c.Logger
	t.commits = commitRelay{learned: make(chan struct{}, 1), received: c.Received}
	t.Tracker = c.Progress
	t.Holds = c.Holds
	t.AskRoom = t.askRoom
	t.NetworkTransport = hraft.NewNetworkTransportWithConfig(&hraft.NetworkTransportConfig{
		ServerAddressProvider: serverAddresses(c.Resolve),
		Logger:                c.Logger,
		Stream:                t.streams,
		MaxPool:               pooledConnections,
		MaxRPCsInFlight:       1, // pipelining can deadlock
		Timeout:               protocol.TransportTimeout,
	})
	t.passing.Go(func() {
		for {
			select {
			case request := <-t.RecordingTransport.Consumer():
				t.commits.note(request)
				t.admit(request)
			case <-t.commits.learned:
			case <-t.stopped:
				return
			}
			if request, due := t.commits.due(); due {
				t.pass(request)
			}
		}
	})
	return t
}

// Bind tells the transport which instance it serves. Until then, all heartbeats go to the main goroutine.
func (t *Transport) Bind(instance *hraft.Raft) { t.instance.Store(instance) }

// Consumer implements hraft.Transport.
func (t *Transport) Consumer() <-chan hraft.RPC { return t.requests }

// SetHeartbeatHandler implements hraft.Transport.
func (t *Transport) SetHeartbeatHandler(serve func(hraft.RPC)) {
	t.RecordingTransport.SetHeartbeatHandler(func(heartbeat hraft.RPC) {
		if !t.keepsTerm(heartbeat) {
			t.pass(heartbeat)
			return
		}
		t.serving.RLock()
		defer t.serving.RUnlock()
		serve(heartbeat)
	})
}

// keepsTerm reports whether the instance can handle a heartbeat without storing a term.
func (t *Transport) keepsTerm(heartbeat hraft.RPC) bool {
	instance := t.instance.Load()
	request, isAppend := heartbeat.Command.(*hraft.AppendEntriesRequest)
	return isAppend && instance != nil && instance.State() == hraft.Follower && request.Term <= instance.CurrentTerm()
}

// Close implements hraft.WithClose. It waits for the heartbeats being handled. An instance that was shut down ignores new ones.
func (t *Transport) Close() error {
	t.stopping.Do(func() { close(t.stopped) })
	t.passing.Wait()
	t.serving.Lock()
	defer t.serving.Unlock()
	return t.RecordingTransport.Close()
}

// Shutdown closes the transport and all of its connections.
func (t *Transport) Shutdown() {
	_ = t.Close() // the error only says that the layer was closed
	t.CloseStreams()
	_ = t.streams.Close()
}

// CloseInbound closes the connections that other nodes opened to this one.
func (t *Transport) CloseInbound() {
	t.streams.closeWhere(func(s *stream) bool { return s.accepted })
}

// CloseOutbound closes the connections that this node opened to the nodes for which chosen returns true.
func (t *Transport) CloseOutbound(chosen func(nodeID string) bool) {
	t.streams.closeWhere(func(s *stream) bool { return s.node != "" && chosen(s.node) })
}

// serverAddresses resolves a node id to the address that streamLayer.Dial expects.
type serverAddresses func(nodeID string) (string, bool)

// ServerAddr implements hraft.ServerAddressProvider. An unknown address stays empty, so that Dial fails and names the id.
func (resolve serverAddresses) ServerAddr(id hraft.ServerID) (hraft.ServerAddress, error) {
	address, _ := resolve(string(id))
	return hraft.ServerAddress(string(id) + "@" + address), nil
}
