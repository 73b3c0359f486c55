package peer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/raft/tcp"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// EmptyServerCommand is the first argument with which this program must call [EmptyServer] with the others.
const EmptyServerCommand = "empty-server"

// StartEmpty starts this program three times, as HTTP servers that do nothing. They show what the clients, the kernel and
// net/http leave to a database on this machine.
func StartEmpty(ctx context.Context) (*Server, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return start(ctx, members, func(ctx context.Context, s *Server, addresses []string) error {
		s.Version = "net/http, which answers every request with no rows"
		s.Dial = func(client int) (load.Conn, error) {
			return load.Endpoint{Address: addresses[client%members]}.DialHTTP()
		}
		for i, address := range addresses {
			if err := s.launch(cluster.Child(program, EmptyServerCommand, address)); err != nil {
				return err
			}
			if _, err := s.await(ctx, i, load.Statement{}); err != nil {
				return err
			}
		}
		return nil
	})
}

// EmptyServer serves at an address, with the sockets of a node, until the process is killed.
func EmptyServer(arguments []string) error {
	if len(arguments) != 1 {
		return errors.New("an empty server needs its address")
	}
	listener, err := tcp.Listen("tcp", arguments[0])
	if err != nil {
		return err
	}
	return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err == nil {
			_, _ = io.WriteString(w, `{"rows":[]}`) // the client notices a lost connection
		}
	}))
}
