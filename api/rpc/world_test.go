package rpc_test

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/vmihailenco/msgpack/v5"
	"go.uber.org/goleak"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/codec/tagged"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const maxMessage = 1 << 20

// world is one node of a cluster, and a tenant of its own.
type world struct {
	t           testing.TB
	cluster     *apitest.Cluster
	node        *apitest.Node
	operator    tenancy.Principal
	tenant, key string
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newWorld(t testing.TB, cluster *apitest.Cluster, node *apitest.Node) *world {
	account, key := cluster.Tenant(t, t.Name())
	apitest.Authenticate(t, node, key)
	return &world{t: t, cluster: cluster, node: node, operator: cluster.Operator(t, node), tenant: account.ID.String(), key: key}
}

// start starts a cluster. configure adjusts the frontend at each start of a node, and may be nil.
func start(t testing.TB, nodes int, configure func(*rpc.Config)) *apitest.Cluster {
	options := apitest.Options{MaxBodyBytes: maxMessage, RPC: configure}
	if nodes > 1 {
		options.TimeoutFactor = apitest.SteadyFactor
	}
	return apitest.StartWith(t, nodes, options)
}

func (w *world) restart() {
	w.node.Stop(w.t)
	w.node.Restart(w.t)
}

// keyWith creates a key of the tenant with the functions that keep accepts.
func (w *world) keyWith(keep func(tenancy.Permission) bool) keys.Issued {
	var names []string
	for _, f := range tenancy.Permissions() {
		if f.Grantable() && !f.Administrative() && keep(f) {
			names = append(names, f.Name())
		}
	}
	return must(w.node.Service.Components().Keys.Create(w.t.Context(), w.operator, keys.Spec{Tenant: w.tenant, Name: "k", Permissions: must(tenancy.OnlyPermissions(names...))}))
}

// client speaks the protocol; arguments and answers are written as JSON.
type client struct {
	net.Conn
	t    testing.TB
	last uint32
}

func (w *world) dial() *client {
	conn := must(net.Dial("tcp", w.node.RPCAddress))
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	w.t.Cleanup(func() { _ = conn.Close() })
	return &client{Conn: conn, t: w.t}
}

// login connects and sends a key, whatever the answer.
func (w *world) login(key string) *client {
	c := w.dial()
	c.send("AUTH", `"`+key+`"`)
	c.receive()
	return c
}

func frame(id uint32, command, arguments string) []byte {
	encoded := []msgpack.RawMessage{}
	for _, v := range must(value.FromJSON([]byte("[" + arguments + "]"))).List() {
		var w tagged.Writer
		w.Value(v)
		encoded = append(encoded, w.Bytes)
	}
	body := must(msgpack.Marshal([]any{id, command, encoded}))
	return append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))), body...)
}

func (c *client) send(command, arguments string) {
	c.last++
	must(c.Write(frame(c.last, command, arguments)))
}

// receive returns the next response: its value or its error, or "closed".
func (c *client) receive() string {
	var size uint32
	var timeout net.Error
	if err := binary.Read(c, binary.LittleEndian, &size); errors.As(err, &timeout) && timeout.Timeout() {
		c.t.Fatal("no response")
	} else if err != nil {
		return "closed"
	}
	var response struct {
		Result struct {
			Ok  msgpack.RawMessage
			Err string
		} `msgpack:"result"`
	}
	if err := msgpack.Unmarshal(must(io.ReadAll(io.LimitReader(c, int64(size)))), &response); err != nil {
		c.t.Fatal(err)
	}
	if response.Result.Err != "" {
		return response.Result.Err
	}
	return string(value.AppendJSON(nil, must(tagged.ReadArguments(append([]byte{0x91}, response.Result.Ok...), nil))[0]))
}

func (c *client) expect(want string) {
	c.t.Helper()
	if got := c.receive(); !strings.Contains(got, want) {
		c.t.Errorf("got %.400s, want %s", got, want)
	}
}

func (c *client) ask(command, arguments, want string) {
	c.t.Helper()
	c.send(command, arguments)
	if got := c.receive(); !strings.Contains(got, want) {
		c.t.Errorf("%s %.100s: got %.400s, want %s", command, arguments, got, want)
	}
}
