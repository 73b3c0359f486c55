package raft

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
)

// StoppedLog is the log of a node that is not running.
type StoppedLog struct {
	// First and Last are the indexes of its entries, both 0 if there are none or a snapshot supersedes them. The last
	// entries may be uncommitted.
	First, Last uint64
	// EndIndex and EndTerm are the position of the last entry, or of the snapshot if that is later.
	EndIndex, EndTerm uint64
	// CurrentTerm is the highest term that the node has seen.
	CurrentTerm uint64
	// Members are those of the last configuration, with ID and Peer.
	Members []network.Contact

	store *logstore.Log
}

// OpenStopped opens the log in a data directory.
func OpenStopped(dataDir string, snapshots hraft.SnapshotStore) (*StoppedLog, error) {
	store, err := logstore.OpenStopped(dataDir)
	if err != nil {
		return nil, err
	}
	l := &StoppedLog{store: store}
	if err := l.read(snapshots); err != nil {
		return nil, errors.Join(fmt.Errorf("read the raft log in %s: %w", dataDir, err), store.Close())
	}
	return l, nil
}

func (l *StoppedLog) read(snapshots hraft.SnapshotStore) (err error) {
	if l.CurrentTerm, err = l.store.GetUint64([]byte(logstore.TermKey)); err != nil {
		return fmt.Errorf("read the current term: %w", err)
	}
	if l.First, err = l.store.FirstIndex(); err != nil {
		return err
	}
	if l.Last, err = l.store.LastIndex(); err != nil {
		return err
	}
	list, err := snapshots.List()
	servers := engine.StoredServers(l.store, snapshots)
	if len(list) > 0 {
		l.EndIndex = list[0].Index
		l.EndTerm = list[0].Term
		if engine.Superseded(l.store, l.Last, list[0]) {
			l.First = 0
			l.Last = 0
			servers = list[0].Configuration.Servers
		}
	}
	for _, server := range servers {
		l.Members = append(l.Members, network.Contact{ID: string(server.ID), Peer: string(server.Address)})
	}
	if err != nil || l.Last <= l.EndIndex {
		return err
	}
	last, err := l.Entry(l.Last)
	l.EndIndex = l.Last
	l.EndTerm = last.Term
	return err
}

// Entry returns an entry.
func (l *StoppedLog) Entry(index uint64) (*hraft.Log, error) { return l.store.Entry(index) }

// Close closes the log.
func (l *StoppedLog) Close() error { return l.store.Close() }

// Answers reports whether a member accepts a TLS connection from the given identity, which shows that it is running.
func Answers(ctx context.Context, identity peer.Identity, member network.Contact) bool {
	ctx, cancel := context.WithTimeout(ctx, membership.ProbeTimeout)
	defer cancel()
	client := peer.NewClient(peer.ClientConfig{Identity: identity})
	defer client.Close()
	connection, _, err := client.DialTLS(ctx, member.Peer, member.ID, peer.ProtocolPeer)
	if err == nil {
		_ = connection.Close() // only the handshake matters
	}
	return err == nil
}

// ClusterExists reports whether one of the nodes at the given peer addresses has data. It returns false without an error only
// if all of them answered.
func ClusterExists(ctx context.Context, identity peer.Identity, secret []byte, addresses []string) (bool, error) {
	client := peer.NewClient(peer.ClientConfig{Identity: identity})
	defer client.Close()
	return membership.ClusterExists(ctx, membership.DiscoveryConfig{ClusterID: identity.ClusterID, ClusterSecret: secret}, client, addresses)
}

// Seed initializes a data directory without a log as that of a voter whose history starts with the machine's current state (R27).
// It writes a snapshot at the machine's index with the given term, and an empty log. A voter without a peer address is standalone.
func Seed(dataDir string, machine Machine, snapshots hraft.SnapshotStore, term uint64, voters []network.Contact) error {
	var configuration hraft.Configuration
	for _, v := range voters {
		configuration.Servers = append(configuration.Servers,
			hraft.Server{Suffrage: hraft.Voter, ID: hraft.ServerID(v.ID), Address: hraft.ServerAddress(cmp.Or(v.Peer, v.ID))})
	}
	state, err := machine.Snapshot()
	if err != nil {
		return err
	}
	defer state.Release()
	sink, err := snapshots.Create(hraft.SnapshotVersionMax, machine.Applied(), term, configuration, machine.Applied(), nil)
	if err != nil {
		return err
	}
	if err := state.Persist(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	store, err := logstore.Open(dataDir, func(string) {})
	if err != nil {
		return err
	}
	return errors.Join(store.SetUint64([]byte(logstore.TermKey), term), store.Close())
}
