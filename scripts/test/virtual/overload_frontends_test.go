package virtual

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/codec/tagged"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// session sends work over one connection. A work of several statements is a transaction, which only Bolt takes.
type session struct {
	run   func(statements ...string) (succeeded int, err error)
	close func()
}

type frontend string

const (
	overBolt frontend = "Bolt"
	overHTTP frontend = "HTTP"
	overMCP  frontend = "MCP"
	overRPC  frontend = "RPC"
)

var frontends = []frontend{overBolt, overHTTP, overMCP, overRPC}

func (w *overloaded) dial(address string) (net.Conn, error) {
	return w.network.DialNearby(context.Background(), "tcp", address)
}

func (w *overloaded) connect(over frontend, n *apitest.Node, key string) (session, error) {
	switch over {
	case overBolt:
		return w.connectBolt(n, key)
	case overRPC:
		return w.connectRPC(n, key)
	}
	transport := &http.Transport{DialContext: w.network.DialNearby}
	return session{single(func(query string) error {
		path, body, want := "/cypher", fmt.Sprintf(`{"query":%q}`, query), `"rows"`
		if over == overMCP {
			tool := map[bool]string{true: "write_cypher", false: "read_cypher"}[writes(query)]
			path, want = "/mcp", `"structuredContent"`
			body = fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":%q,"arguments":%s}}`, tool, body)
		}
		return call(transport, "POST", n.HTTPAddress+path, key, body, want)
	}), transport.CloseIdleConnections}, nil
}

func writes(query string) bool { return strings.HasPrefix(query, "CREATE") }

func single(run func(string) error) func(...string) (int, error) {
	return func(statements ...string) (int, error) {
		if err := run(statements[0]); err != nil {
			return 0, err
		}
		return 1, nil
	}
}

// call returns an error unless the response is a success that contains want.
func call(transport *http.Transport, method, url, key, body, want string) error {
	request, err := http.NewRequest(method, "http://"+url, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+key)
	request.Header.Set("Content-Type", "application/json")
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && (response.StatusCode != http.StatusOK || !strings.Contains(string(text), want)) {
		err = fmt.Errorf("%d %s", response.StatusCode, text)
	}
	return err
}

func (w *overloaded) connectBolt(n *apitest.Node, key string) (session, error) {
	conn, err := w.dial(n.BoltAddress)
	if err != nil {
		return session{}, err
	}
	b, err := site.OpenBolt(conn, key)
	if err != nil {
		return session{}, err
	}
	return session{func(statements ...string) (succeeded int, err error) {
		if len(statements) > 1 {
			err = b.Begin("neo4j")
		}
		for err == nil && succeeded < len(statements) {
			if _, err = b.Run(statements[succeeded]); err == nil {
				succeeded++
			}
		}
		if err == nil && len(statements) > 1 {
			err = b.Commit()
		}
		if err != nil {
			err = errors.Join(err, b.Reset())
		}
		return succeeded, err
	}, b.Close}, nil
}

func (w *overloaded) connectRPC(n *apitest.Node, key string) (session, error) {
	conn, err := w.dial(n.RPCAddress)
	if err != nil {
		return session{}, err
	}
	send := func(verb, argument string) error {
		var encoded tagged.Writer
		encoded.Value(value.String(argument))
		body, err := msgpack.Marshal([]any{1, verb, []msgpack.RawMessage{encoded.Bytes}})
		if err == nil {
			_, err = conn.Write(append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))), body...))
		}
		var size uint32
		if err = errors.Join(err, binary.Read(conn, binary.LittleEndian, &size)); err != nil {
			return err
		}
		var response struct {
			Result struct{ Err string } `msgpack:"result"`
		}
		body = make([]byte, size)
		if _, err = io.ReadFull(conn, body); err == nil {
			err = msgpack.Unmarshal(body, &response)
		}
		if err == nil && response.Result.Err != "" {
			err = errors.New(response.Result.Err)
		}
		return err
	}
	return session{single(func(query string) error { return send("CYPHER", query) }), func() { _ = conn.Close() }}, send("AUTH", key)
}
