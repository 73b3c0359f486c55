package raft

import (
	"fmt"

	"github.com/hivellm/nexus/raft/logstore"
)

// ownerKey is the key in raft.db of the id of the node that owns the log.
const ownerKey = "nexus/owner"

// claimLog records that the node owns the log, and rejects the log of another node. Under a second id, the votes and
// acknowledgements in it would count twice.
func claimLog(store *logstore.Log, nodeID, dataDir string) error {
	owner, err := store.Get([]byte(ownerKey))
	switch {
	case err == nil && string(owner) == nodeID:
		return nil
	case err == nil && len(owner) > 0:
		return fmt.Errorf("data directory %s holds the log of node %s, but these are the files of node %s: "+
			"restore the matching files, or start with an empty directory", dataDir, owner, nodeID)
	}
	if err := store.Set([]byte(ownerKey), []byte(nodeID)); err != nil { // Get finds nothing in a new log
		return fmt.Errorf("record the owner of the raft log: %w", err)
	}
	return nil
}
