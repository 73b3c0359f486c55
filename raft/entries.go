package raft

import (
	"fmt"

	hraft "github.com/hashicorp/raft"
)

// Voters lists the node ids of the voters of the latest configuration.
func (n *Node) Voters() []string { return n.voters() }

// Learners lists the node ids of the members of the latest configuration that do not vote.
func (n *Node) Learners() []string {
	var learners []string
	for _, server := range n.servers() {
		if server.Suffrage != hraft.Voter {
			learners = append(learners, string(server.ID))
		}
	}
	return learners
}

// FirstIndex returns the first index from which Entries can read up to what the machine has applied, or 0 if there is none:
// the log is empty, or not known to be committed that far. The machine's index alone does not show that: a snapshot raises it
// while the log may still hold what a former leader appended alone. So after a start or a snapshot the result is 0 until the
// library has passed the machine an entry at or beyond its index.
func (n *Node) FirstIndex() (uint64, error) {
	if applied := n.machine.Applied(); applied > n.committedTo.Load() {
		return 0, nil
	}
	return n.store.FirstIndex()
}

// Entries visits the entries first to last of this node's own log, in order. They are committed, and do not change until they
// are compacted away. An entry that is missing, or not known to be committed, is an error.
func (n *Node) Entries(first, last uint64, visit func(*hraft.Log) error) error {
	if committed := n.committedTo.Load(); last > committed {
		return fmt.Errorf("entry %d: the log is known to be committed only up to entry %d", last, committed)
	}
	for index := first; index <= last; index++ {
		entry := new(hraft.Log)
		if err := n.store.GetLog(index, entry); err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		if err := visit(entry); err != nil {
			return err
		}
	}
	return nil
}
