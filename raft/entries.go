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

// FirstIndex returns the index of the oldest entry of this node's own log, 0 if it is empty.
func (n *Node) FirstIndex() (uint64, error) { return n.store.FirstIndex() }

// Entries visits the entries first to last of this node's own log, in order. Entries that the machine has applied are
// committed and do not change until they are compacted away. A missing entry is an error.
func (n *Node) Entries(first, last uint64, visit func(*hraft.Log) error) error {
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
