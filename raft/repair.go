package raft

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/disk"
	"github.com/hivellm/nexus/raft/peer"
)

const (
	// repairTimeout bounds how long a node waits for an intact entry from others, which may be starting too.
	repairTimeout = 30 * time.Second
	// repairPause is the pause before nodes that did not answer are asked again.
	repairPause = 250 * time.Millisecond
	// entryTimeout bounds the request to one node, including its connection.
	entryTimeout = 5 * time.Second
)

// repairLog replaces damaged entries before the library reads them, which would make it panic. Entries that a snapshot
// and the machine cover may be dropped instead.
func (n *Node) repairLog() error {
	var held uint64
	if list, err := n.config.Snapshots.List(); err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	} else if len(list) > 0 {
		held = min(list[0].Index, n.machine.Applied())
	}
	var forget uint64
	for _, damage := range n.store.Damaged() {
		entry, err := n.fetchEntry(damage)
		switch {
		case err == nil:
			err = n.store.Replace(entry)
		case damage.Index <= held:
			forget, err = damage.Index, nil
		}
		if err != nil {
			return err
		}
	}
	if forget == 0 {
		return nil
	}
	first, err := n.store.FirstIndex()
	if err != nil {
		return fmt.Errorf("read the raft log's first index: %w", err)
	}
	n.config.Logger.Warn("dropped the start of the raft log: it had a damaged entry, which a snapshot covers", "index", forget)
	return n.store.DeleteRange(first, forget)
}

// fetchEntry fetches an intact copy of a damaged entry: the same index and term is the same entry on every node. The
// library's goroutines call it too, so it must not depend on them.
func (n *Node) fetchEntry(damage disk.Damage) (*hraft.Log, error) {
	n.config.Logger.Warn("damaged entry in the raft log", "index", damage.Index, "term", damage.Term)
	refusal := fmt.Errorf("entry %d of the raft log in %s is damaged and no other node has a copy: remove this node "+
		"(nexus cluster remove %s) and let a new node join (nexus cluster init --add)", damage.Index, n.config.DataDir, n.config.NodeID)
	addresses := n.entryHolders()
	if damage.Term == 0 || n.client == nil || len(addresses) == 0 {
		return nil, refusal
	}
	ctx, cancel := context.WithTimeout(n.ctx, n.config.scale(repairTimeout))
	defer cancel()
	for {
		entry, silent := n.askForEntry(ctx, damage, addresses)
		if entry != nil {
			n.config.Logger.Info("replaced the damaged raft log entry", "index", damage.Index)
			return entry, nil
		}
		if len(silent) == 0 || !pauseIn(ctx, repairPause) {
			return nil, refusal
		}
		addresses = silent // the others have no copy
	}
}

// entryHolders lists the addresses of nodes that may have a copy. Before the library runs, they come from this node's
// settings, its log and its snapshots.
func (n *Node) entryHolders() []string {
	addresses := slices.Concat(n.config.Peers, n.config.Join)
	servers := n.servers()
	if n.engine.Load() == nil {
		servers = storedServers(n.store, n.config.Snapshots)
	}
	for _, server := range servers {
		address := string(server.Address)
		if now, known := n.address(string(server.ID)); known {
			address = now
		}
		addresses = append(addresses, address)
	}
	slices.Sort(addresses)
	return slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == n.advertise || address == "" })
}

// storedServers returns the last readable configuration on disk.
func storedServers(store *disk.Log, snapshots hraft.SnapshotStore) (servers []hraft.Server) {
	if list, err := snapshots.List(); err == nil && len(list) > 0 {
		servers = list[0].Configuration.Servers
	}
	first, errFirst := store.FirstIndex()
	last, errLast := store.LastIndex()
	if errors.Join(errFirst, errLast) != nil || first == 0 {
		return servers
	}
	for index := last; index >= first; index-- {
		if entry, err := store.Entry(index); err == nil && entry.Type == hraft.LogConfiguration {
			return hraft.DecodeConfiguration(entry.Data).Servers
		}
	}
	return servers
}

// askForEntry asks the nodes in turn. It also returns those that may still have a copy: a node that is starting does not
// serve the method yet, and one of an older release never does.
func (n *Node) askForEntry(ctx context.Context, damage disk.Damage, addresses []string) (entry *hraft.Log, silent []string) {
	request := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, damage.Index), damage.Term)
	for _, address := range addresses {
		asking, cancel := context.WithTimeout(ctx, entryTimeout)
		_, answer, err := n.client.CallAddress(asking, address, methodEntry, request)
		cancel()
		found := new(hraft.Log)
		switch {
		case err == nil && disk.Decode(answer, found) == nil && found.Index == damage.Index && found.Term == damage.Term:
			return found, nil
		case err != nil && peer.CodeOf(err) != codeNoEntry:
			silent = append(silent, address)
		}
	}
	return nil, silent
}

// serveEntry returns a copy of one entry if this node's log has it intact.
func (n *Node) serveEntry(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) != 16 {
		return nil, peer.Refuse(codeBadRequest, "a request for an entry must contain its index and term")
	}
	index, term := binary.BigEndian.Uint64(request), binary.BigEndian.Uint64(request[8:])
	entry, err := n.store.Entry(index)
	if err != nil || entry.Term != term {
		return nil, peer.Refuse(codeNoEntry, "node %s has no intact entry %d of term %d", n.config.NodeID, index, term)
	}
	return disk.Encode(entry)
}
