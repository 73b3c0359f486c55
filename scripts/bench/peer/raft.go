package peer

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"os"
	"strconv"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// RaftMemberCommand is the first argument with which this program must call [RaftMember] with the others.
const RaftMemberCommand = "raft-member"

// StartRaft starts this program three times, as members of a bare Raft. All clients ask the leader.
func StartRaft(ctx context.Context) (*Server, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return start(ctx, 2*members, func(ctx context.Context, s *Server, addresses []string) error {
		clients, peers := addresses[:members], addresses[members:]
		for i := range members {
			if err := s.launch(cluster.Child(program, append([]string{RaftMemberCommand, s.dir, clients[i], peers[i]}, peers...)...)); err != nil {
				return err
			}
		}
		s.Version = "hashicorp/raft and raft-boltdb as in go.mod"
		s.Dial = func(int) (load.Conn, error) { return dialLeader(clients) }
		_, err := s.await(ctx, 0, load.Statement{Name: "count"})
		return err
	})
}

// raftConn is a load.Conn to a member. A request is a value to store, or zeros to store nothing; the answer is the number of
// stored values. A member that does not lead closes the connection.
type raftConn struct {
	net.Conn
	answer [8]byte
}

func dialLeader(addresses []string) (_ load.Conn, err error) {
	for _, address := range addresses {
		c := &raftConn{}
		if c.Conn, err = net.Dial("tcp", address); err != nil {
			continue
		}
		if err = c.Exchange(make([]byte, valueBytes)); err == nil {
			return c, nil
		}
		_ = c.Close()
	}
	return nil, err
}

func (c *raftConn) Prepare(s load.Statement) (load.Request, error) {
	request := make([]byte, valueBytes)
	if s.Name == "create" {
		copy(request, load.Hole)
	} else if s.Name != "count" {
		return load.Request{}, errUnknown(s)
	}
	return load.NewRequest(request), nil
}

func (c *raftConn) Exchange(request []byte) error {
	if _, err := c.Write(request); err != nil {
		return err
	}
	_, err := io.ReadFull(c.Conn, c.answer[:])
	return err
}

func (c *raftConn) Rows(request []byte) ([][]string, error) {
	if err := c.Exchange(request); err != nil {
		return nil, err
	}
	return [][]string{{strconv.FormatUint(binary.BigEndian.Uint64(c.answer[:]), 10)}}, nil
}
