package raft

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/internal/maintenance"
	"github.com/hivellm/nexus/raft/leadership"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/proposer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/round"
	"github.com/hivellm/nexus/raft/survey"
)

// Node is a member of a cluster. Its methods may be called from any goroutine until Close.
type Node struct {
	created  time.Time
	config   Config
	machine  Machine
	store    *logstore.Log
	life     *protocol.Lifetime
	promises *round.Promises               // given by reads, honoured by engine
	progress *retention.ReplicationTracker // fed by the transport and by monitor
	holds    *retention.Holds              // likewise; honoured by engine and compactor

	engine     *engine.Engine
	peers      *network.Network
	monitor    *survey.Monitor
	leadership *leadership.Tracker
	transferer *leadership.Transferer
	reads      *leadership.Reader
	holders    *membership.DataHolders
	roster     *membership.Roster
	discovery  *membership.Discovery
	greeter    *membership.Greeter
	repairer   *maintenance.Repairer
	compactor  *maintenance.Compactor
	proposer   *proposer.Proposer // nil until the engine has started

	closing sync.Once
	closed  error // written inside closing
}

// Open starts a node. It returns when the node is running; a leader may be known only later ([Node.Leader]). ctx bounds
// only the start. The caller keeps ownership of the machine, which must outlive the node.
func Open(ctx context.Context, config Config, machine Machine) (*Node, error) {
	config, err := config.normalize(machine)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	store, err := logstore.OpenThrough(config.Files, config.DataDir, config.Watchdog, config.Knobs)
	if err != nil {
		return nil, err
	}
	return open(config, machine, store)
}

// open starts a node with an open log, so that tests can pass one on a slow disk.
func open(config Config, machine Machine, store *logstore.Log) (*Node, error) {
	n := newNode(config, machine, store)
	if err := n.start(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// start checks the data directory, and starts Raft and the background loops. The peer port opens first, because the checks ask
// other nodes.
func (n *Node) start() error {
	if n.machine.RemovedMember(n.config.NodeID) {
		return fmt.Errorf("node %s: %w", n.config.NodeID, protocol.ErrRemoved)
	}
	if err := claimLog(n.store, n.config.NodeID, n.config.DataDir); err != nil {
		return err
	}
	if err := n.peers.Listen(); err != nil {
		return err
	}
	if err := n.checkDataDirectory(); err != nil {
		return err
	}
	standalone := n.peers.Listener() == nil
	var connect func(hclog.Logger) *network.Transport
	if !standalone {
		connect = func(logger hclog.Logger) *network.Transport {
			return n.peers.NewTransport(network.TransportConfig{
				Engine: n.engine, Holds: n.holds, Claim: n.config.claimDisk, Progress: n.progress, Received: n.reads.NoteReceived, Logger: logger,
			})
		}
	}
	if err := n.engine.Start(connect); err != nil {
		return err
	}
	n.proposer = proposer.New(proposer.Config{Log: n.engine, Pack: n.pack, Term: n.leadership.Leadership})
	n.life.Go(n.leadership.Run)
	n.life.Go(n.reads.MeasureFreshness)
	n.life.Go(n.maintain)
	n.life.Go(func() { n.monitor.Run(n.transferer.CheckDisk) })
	if standalone {
		return n.discovery.BootstrapStandalone()
	}
	n.life.Go(n.reads.FollowCommits)
	n.registerMethods()
	if err := n.peers.StartGossip(); err != nil {
		return err
	}
	n.life.Go(n.transferer.ResignWhenStalled)
	n.life.Go(n.discovery.Run)
	n.life.Go(n.greeter.Run)
	return nil
}

// checkDataDirectory returns an error if the directory was lost or is an outdated copy, and repairs damaged log entries.
func (n *Node) checkDataDirectory() error {
	hadState, err := hraft.HasExistingState(n.store, n.store, n.config.Snapshots)
	if err != nil {
		return fmt.Errorf("look for raft state: %w", err)
	}
	if !hadState {
		if err := n.discovery.CheckLostData(); err != nil {
			return err
		}
	}
	if err := n.greeter.Start(hadState); err != nil {
		return err
	}
	if err := n.repairer.RepairLog(); err != nil {
		return err
	}
	n.store.RepairWith(n.repairer.Fetch)
	return nil
}

// Close stops the node. Queued commands are rejected, and those in flight end with an unknown outcome. It waits for every
// goroutine and closes the log.
func (n *Node) Close() error {
	n.closing.Do(func() { n.closed = n.close() })
	return n.closed
}

func (n *Node) close() error {
	n.life.Cancel()
	if n.proposer != nil {
		n.proposer.Close()
	}
	n.reads.Close()
	gossipErr := n.peers.StopGossip()
	n.life.Wait()
	n.engine.Stop()
	return errors.Join(gossipErr, n.peers.Close(), n.store.Close())
}
