package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// neo4jStartTimeout allows for the first start, which downloads the server.
const neo4jStartTimeout = 10 * time.Minute

// StartNeo4j starts Neo4j 2026 Community, with a fixed heap and a fixed set of compiler threads.
func StartNeo4j(ctx context.Context) (*Server, error) {
	return startWithin(ctx, neo4jStartTimeout, 1, func(ctx context.Context, s *Server, addresses []string) error {
		root, rootErr := cluster.Root()
		_, port, err := net.SplitHostPort(addresses[0])
		if err := errors.Join(rootErr, err); err != nil {
			return err
		}
		command := cluster.Child(filepath.Join(root, "scripts/test/neo4j/serve.sh"), s.dir, port, "25")
		command.Env = append(command.Environ(), "NEO4J_JAVA=-Xms3g -Xmx3g -XX:-UseDynamicNumberOfCompilerThreads")
		if err := s.launch(command); err != nil {
			return err
		}
		s.Dial = func(int) (load.Conn, error) { return load.Endpoint{Address: addresses[0], Key: "unchecked"}.DialBolt() }
		s.settle = func(ctx context.Context, conn load.Conn) error {
			_, err := load.Ask(ctx, conn, load.Statement{Text: "CALL db.awaitIndexes(600)"})
			return err
		}
		rows, err := s.await(ctx, 0, load.Statement{Text: "CALL dbms.components() YIELD name, versions, edition WHERE name = 'Neo4j Kernel' RETURN 'Neo4j ' + versions[0] + ' ' + edition"})
		if err != nil {
			return err
		}
		s.Version = strings.Trim(rows[0][0], `"`)
		return s.findCompilers(command.Process.Pid)
	})
}

func (s *Server) findCompilers(pid int) error {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
	for _, thread := range threads {
		if name, err := os.ReadFile(thread + "/comm"); err == nil && strings.Contains(string(name), "CompilerThre") { // a thread may have ended
			s.compilers = append(s.compilers, thread+"/schedstat")
		}
	}
	if len(s.compilers) == 0 {
		return errors.Join(errors.New("the threads of Java's compilers were not found"), err)
	}
	return nil
}

// CompileTime returns the processor time that Java's compilers have taken so far, which is 0 for other servers.
func (s *Server) CompileTime() (total time.Duration, err error) {
	for _, path := range s.compilers {
		text, err := os.ReadFile(path)
		if err != nil {
			return 0, err
		}
		var nanoseconds int64
		if _, err := fmt.Sscan(string(text), &nanoseconds); err != nil {
			return 0, fmt.Errorf("%s: %w", path, err)
		}
		total += time.Duration(nanoseconds)
	}
	return total, nil
}
