package api_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/codec/tagged"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// sampleStatement is a query, with the permission that its plan needs and the MCP tool that runs it.
type sampleStatement struct {
	query        string
	byPlan, tool tenancy.Permission
}

// sender sends a statement as one request, and returns the error that it was answered with.
type sender func(sampleStatement) error

// frontend is a way to send statements.
type frontend struct {
	name string
	// connect returns an error if the frontend has a login, and that fails.
	connect func(t *testing.T, n *node, key string) (sender, error)
	// permission is what a statement needs here.
	permission func(sampleStatement) tenancy.Permission
	// histogram times its requests.
	histogram string
	// column is its place in the records of the matrix.
	column int
}

func byPlan(s sampleStatement) tenancy.Permission { return s.byPlan }

var frontends = [...]frontend{
	{"REST", connectREST, byPlan, "nexus_request_seconds", 0},
	{"Neo4j's transactional API", connectNeo4j("/db/neo4j/tx/commit", `{"statements":[{"statement":%q}]}`), byPlan, "nexus_request_seconds", 0},
	{"Neo4j's Query API", connectNeo4j("/db/neo4j/query/v2", `{"statement":%q}`), byPlan, "nexus_request_seconds", 0},
	{"MCP", connectMCP, func(s sampleStatement) tenancy.Permission { return s.tool }, "nexus_request_seconds", 1},
	{"Bolt", connectBolt, byPlan, "nexus_bolt_statement_seconds", 2},
	{"RPC", connectRPC, byPlan, "nexus_rpc_request_seconds", 3},
}

// node is a cluster of one that serves all frontends.
type node struct {
	*apitest.Node
	cluster *apitest.Cluster
	http    http.Handler
	// entry is the node of another cell to which the matrix sends its requests, or nil. cell is then the name of this node's.
	entry *node
	cell  string
}

func succeeded[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func startNode(t *testing.T) *node {
	return nodeOf(apitest.StartWith(t, 1, apitest.Options{}))
}

func nodeOf(cluster *apitest.Cluster) *node {
	return &node{Node: cluster.Nodes[0], cluster: cluster, http: cluster.Nodes[0].HTTP.Handler()}
}

func (n *node) do(method, path, key, body string) *httptest.ResponseRecorder {
	request, response := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("Authorization", "Bearer "+key)
	request.Header.Set("Content-Type", "application/json")
	n.http.ServeHTTP(response, request)
	return response
}

func connectREST(_ *testing.T, n *node, key string) (sender, error) {
	return func(s sampleStatement) error {
		if r := n.do("POST", "/cypher", key, fmt.Sprintf(`{"query":%q}`, s.query)); r.Code != http.StatusOK {
			return errors.New(r.Body.String())
		}
		return nil
	}, nil
}

func connectNeo4j(path, body string) func(*testing.T, *node, string) (sender, error) {
	return func(_ *testing.T, n *node, key string) (sender, error) {
		return func(s sampleStatement) error {
			if r := n.do("POST", path, key, fmt.Sprintf(body, s.query)); r.Code >= 300 || strings.Contains(r.Body.String(), `"errors":[{`) {
				return errors.New(r.Body.String())
			}
			return nil
		}, nil
	}
}

func connectMCP(_ *testing.T, n *node, key string) (sender, error) {
	const call = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":%q,"arguments":{"query":%q}}}`
	return func(s sampleStatement) error {
		r := n.do("POST", "/mcp", key, fmt.Sprintf(call, strings.TrimPrefix(s.tool.Name(), "mcp."), s.query))
		if !strings.Contains(r.Body.String(), `"structuredContent"`) {
			return errors.New(r.Body.String())
		}
		return nil
	}, nil
}

func connectBolt(t *testing.T, n *node, key string) (sender, error) {
	ctx, cancel := context.WithTimeout(context.Background(), apitest.Patience)
	t.Cleanup(cancel)
	credential := neo4j.BasicAuth("anyone", key, "")
	if oauth.IsToken(key) {
		credential = neo4j.BearerAuth(key)
	}
	driver := succeeded(neo4j.NewDriver("bolt://"+n.BoltAddress, credential))
	t.Cleanup(func() { _ = driver.Close(ctx) })
	return func(s sampleStatement) error {
		session := driver.NewSession(ctx, neo4j.SessionConfig{})
		defer func() { _ = session.Close(ctx) }()
		result, err := session.Run(ctx, s.query, nil)
		if err == nil {
			_, err = result.Collect(ctx)
		}
		return err
	}, driver.VerifyConnectivity(ctx)
}

func connectRPC(t *testing.T, n *node, key string) (sender, error) {
	conn := succeeded(net.Dial("tcp", n.RPCAddress))
	t.Cleanup(func() { _ = conn.Close() })
	if err := conn.SetDeadline(time.Now().Add(apitest.Patience)); err != nil {
		t.Fatal(err)
	}
	call := func(verb, argument string) error {
		var encoded tagged.Writer
		encoded.Value(value.String(argument))
		body := succeeded(msgpack.Marshal([]any{1, verb, []msgpack.RawMessage{encoded.Bytes}}))
		succeeded(conn.Write(append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))), body...)))
		size := binary.LittleEndian.Uint32(succeeded(io.ReadAll(io.LimitReader(conn, 4))))
		var response struct {
			Result struct{ Err string } `msgpack:"result"`
		}
		if err := msgpack.Unmarshal(succeeded(io.ReadAll(io.LimitReader(conn, int64(size)))), &response); err != nil {
			t.Fatal(err)
		}
		if response.Result.Err != "" {
			return errors.New(response.Result.Err)
		}
		return nil
	}
	return func(s sampleStatement) error { return call("CYPHER", s.query) }, call("AUTH", key)
}
