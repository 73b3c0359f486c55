package raft

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/disk"
	"github.com/hivellm/nexus/raft/peer"
)

// StoppedLog is the log of a node that does not run.
type StoppedLog struct {
	// First and Last are the indexes of its entries, both 0 if there are none or a snapshot supersedes them. The last ones may not be committed.
	First, Last uint64
	// EndIndex and EndTerm are the position of the last entry, or of the snapshot if that is later.
	EndIndex, EndTerm uint64
	// CurrentTerm is the highest term that the node has heard of.
	CurrentTerm uint64
	// Members are those of the last configuration, with ID and Peer.
	Members []Contact

	store *disk.Log
}

// OpenStopped opens the log in a data directory.
func OpenStopped(dataDir string, snapshots hraft.SnapshotStore) (*StoppedLog, error) {
	store, err := disk.Open(dataDir, func(string) {}) // what fails also returns an error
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
	if l.CurrentTerm, err = l.store.GetUint64([]byte(disk.TermKey)); err != nil {
		return fmt.Errorf("its term: %w", err)
	}
	if l.First, err = l.store.FirstIndex(); err != nil {
		return err
	}
	if l.Last, err = l.store.LastIndex(); err != nil {
		return err
	}
	list, err := snapshots.List()
	servers := storedServers(l.store, snapshots)
	if len(list) > 0 {
		l.EndIndex, l.EndTerm = list[0].Index, list[0].Term
		if superseded(l.store, l.Last, list[0]) {
			l.First, l.Last, servers = 0, 0, list[0].Configuration.Servers
		}
	}
	for _, server := range servers {
		l.Members = append(l.Members, Contact{ID: string(server.ID), Peer: string(server.Address)})
	}
	if err != nil || l.Last <= l.EndIndex {
		return err
	}
	last, err := l.Entry(l.Last)
	l.EndIndex, l.EndTerm = l.Last, last.Term
	return err
}

// Entry returns an entry.
func (l *StoppedLog) Entry(index uint64) (*hraft.Log, error) { return l.store.Entry(index) }

// Close closes the log.
func (l *StoppedLog) Close() error { return l.store.Close() }

// Answers reports whether a member runs, as the node with the identity finds it.
func Answers(ctx context.Context, identity peer.Identity, member Contact) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	client := peer.NewClient(peer.ClientConfig{Identity: identity})
	defer client.Close()
	connection, _, err := client.DialTLS(ctx, member.Peer, member.ID, peer.ProtocolPeer)
	if err == nil {
		_ = connection.Close() // it was only a knock
	}
	return err == nil
}

// Seed makes a data directory without a log that of a voter whose history begins with what the machine holds (R27): a
// snapshot at the machine's index, whose entry has the term, and an empty log. A voter without a peer address is standalone.
func Seed(dataDir string, machine Machine, snapshots hraft.SnapshotStore, term uint64, voters []Contact) error {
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
	store, err := disk.Open(dataDir, func(string) {})
	if err != nil {
		return err
	}
	return errors.Join(store.SetUint64([]byte(disk.TermKey), term), store.Close())
}
