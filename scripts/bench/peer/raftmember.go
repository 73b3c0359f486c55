package peer

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// raftBatch is how many entries may share a write to the log: as many as there are clients at most.
const raftBatch = 256

// RaftMember serves until the process is killed. The arguments are a folder, its address for clients, that for members, and
// those of all members.
func RaftMember(arguments []string) error {
	if len(arguments) != 3+members {
		return errors.New("a member needs a folder, its two addresses and those of all members")
	}
	values := &counter{}
	node, err := openRaft(arguments[0], arguments[2], arguments[3:], values)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", arguments[1])
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go serveRaft(conn, node, values)
	}
}

func openRaft(dir, own string, all []string, machine raft.FSM) (*raft.Raft, error) {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel, config.SnapshotThreshold = raft.ServerID(own), "error", math.MaxUint64
	config.BatchApplyCh, config.MaxAppendEntries = true, raftBatch
	store, err := raftboltdb.NewBoltStore(filepath.Join(dir, own+".db"))
	if err != nil {
		return nil, err
	}
	log, err := raft.NewLogCache(4*raftBatch, store)
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(own, nil, members, startTimeout, os.Stderr)
	if err != nil {
		return nil, err
	}
	var voters raft.Configuration
	for _, address := range all {
		voters.Servers = append(voters.Servers, raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)})
	}
	snapshots := raft.NewDiscardSnapshotStore()
	if err := raft.BootstrapCluster(config, log, store, snapshots, transport, voters); err != nil {
		return nil, err
	}
	return raft.NewRaft(config, machine, log, store, snapshots, transport)
}

// serveRaft is the other end of a raftConn.
func serveRaft(conn net.Conn, node *raft.Raft, values *counter) {
	defer conn.Close()
	for answer := make([]byte, 8); ; {
		value := make([]byte, valueBytes) // the log keeps it
		if _, err := io.ReadFull(conn, value); err != nil || node.State() != raft.Leader {
			return
		}
		if value[0] != 0 && node.Apply(value, 0).Error() != nil {
			return
		}
		binary.BigEndian.PutUint64(answer, values.Load())
		if _, err := conn.Write(answer); err != nil {
			return
		}
	}
}

// counter is the least state machine: values stay in the log, and it counts them.
type counter struct{ atomic.Uint64 }

func (c *counter) Apply(*raft.Log) any {
	c.Add(1)
	return nil
}

func (c *counter) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }

func (c *counter) Restore(io.ReadCloser) error { return errors.ErrUnsupported }
