package bolt_test

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/graph/value"
)

// rawClient speaks the protocol word for word.
type rawClient struct {
	t      testing.TB
	conn   net.Conn
	reader *bufio.Reader
}

// dial connects and sends an opening. It returns the four bytes that the server answers.
func (w *world) dial(offers ...byte) (*rawClient, []byte) {
	w.t.Helper()
	dial, node, deadline := new(net.Dialer).DialContext, w.cluster.Nodes[0], time.Now().Add(20*time.Second)
	if w.network != nil {
		dial, node, deadline = w.network.Dial, w.cluster.Follower(w.t), time.Now().Add(5*time.Minute)
	}
	if w.entry != nil {
		node = w.entry
	}
	conn, err := dial(w.t.Context(), "tcp", node.BoltAddress)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _ = conn.Close() })
	if err := conn.SetDeadline(deadline); err != nil {
		w.t.Fatal(err)
	}
	c := &rawClient{w.t, conn, bufio.NewReader(conn)}
	opening := append(bytes.Clone(magic), offers...)
	c.write(append(opening, make([]byte, 20-len(opening))...))
	answer := make([]byte, 4)
	if _, err := io.ReadFull(c.reader, answer); err != nil {
		w.t.Fatalf("the handshake was not answered: %v", err)
	}
	return c, answer
}

func (c *rawClient) write(b []byte) {
	c.t.Helper()
	if _, err := c.conn.Write(b); err != nil {
		c.t.Fatal(err)
	}
}

// send sends a message in chunks of at most 16 bytes.
func (c *rawClient) send(tag byte, fields ...value.Value) {
	c.t.Helper()
	message := packstream.AppendStruct(nil, tag, len(fields))
	for _, f := range fields {
		message = packstream.AppendValue(message, f, packstream.Form{})
	}
	var out []byte
	for len(message) > 0 {
		n := min(16, len(message))
		out = append(binary.BigEndian.AppendUint16(out, uint16(n)), message[:n]...)
		message = message[n:]
	}
	c.write(append(out, 0, 0))
}

// receive returns the next answer as "tag field".
func (c *rawClient) receive() string {
	c.t.Helper()
	var message []byte
	for {
		var head [2]byte
		if _, err := io.ReadFull(c.reader, head[:]); err != nil {
			return err.Error()
		}
		size := binary.BigEndian.Uint16(head[:])
		if size == 0 && len(message) > 0 {
			break
		}
		chunk := make([]byte, size)
		if _, err := io.ReadFull(c.reader, chunk); err != nil {
			return err.Error()
		}
		message = append(message, chunk...)
	}
	reader := packstream.NewReader(message, nil)
	tag, fields, err := reader.Struct()
	if err != nil {
		c.t.Fatal(err)
	}
	text := map[byte]string{tagSuccess: "SUCCESS", tagRecord: "RECORD", tagIgnored: "IGNORED", tagFailure: "FAILURE"}[tag]
	for range fields {
		v, err := reader.Value()
		if err != nil {
			c.t.Fatal(err)
		}
		text += " " + string(value.AppendJSON(nil, v))
	}
	return text
}

// expect checks that the next answers begin with these words and contain what follows them.
func (c *rawClient) expect(answers ...string) {
	c.t.Helper()
	for _, want := range answers {
		got := c.receive()
		kind, part, _ := strings.Cut(want, " ")
		if !strings.HasPrefix(got, kind) || !strings.Contains(got, part) {
			c.t.Fatalf("got %s, want %s", got, want)
		}
	}
}

func options(pairs ...any) value.Value {
	var m value.MapBuilder
	for i := 0; i < len(pairs); i += 2 {
		v := value.Null
		switch x := pairs[i+1].(type) {
		case int:
			v = value.Int(int64(x))
		case string:
			v = value.String(x)
		case value.Value:
			v = x
		}
		m.Set(pairs[i].(string), v)
	}
	return value.MapOf(m.Map())
}

// login connects with the newest version.
func (w *world) login() *rawClient {
	w.t.Helper()
	c, _ := w.dial(0, 8, 8, 5)
	c.send(tagHello, options("user_agent", "test/1"))
	c.send(tagLogon, options("scheme", "basic", "principal", "x", "credentials", w.key))
	c.expect("SUCCESS Neo4j/", "SUCCESS")
	return c
}

func TestHandshake_ChoosesAVersion(t *testing.T) {
	w := newWorld(t, 1)
	for _, c := range []struct{ offers, want []byte }{
		{[]byte{0, 8, 8, 5, 0, 2, 4, 4}, []byte{0, 0, 8, 5}},
		{[]byte{0, 2, 5, 5}, []byte{0, 0, 4, 5}}, // there is no 5.5
		{[]byte{0, 0, 9, 6, 0, 0, 0, 5}, []byte{0, 0, 0, 5}},
		{[]byte{0, 2, 4, 4}, []byte{0, 0, 4, 4}},
		{[]byte{0, 3, 3, 4, 0, 0, 0, 3}, []byte{0, 0, 3, 4}},
		{[]byte{0, 0, 1, 4, 0, 0, 0, 4}, []byte{0, 0, 1, 4}},
		{[]byte{0, 0, 0, 3}, []byte{0, 0, 0, 0}},
	} {
		if _, got := w.dial(c.offers...); !bytes.Equal(got, c.want) {
			t.Errorf("offered %v: got %v, want %v", c.offers, got, c.want)
		}
	}
	c, got := w.dial(0, 0, 1, 0xFF)
	manifest := make([]byte, 1+4*bolt.SpokenVersions+1)
	if _, err := io.ReadFull(c.reader, manifest); err != nil || !bytes.Equal(got, manifestOffer[:]) || int(manifest[0]) != bolt.SpokenVersions {
		t.Fatalf("got %v %v, %v; want a list of %d versions", got, manifest, err, bolt.SpokenVersions)
	}
	c.write([]byte{0, 0, 6, 5, 0})
	c.send(tagHello, options())
	c.expect("SUCCESS Neo4j/")
}

func TestHandshake_AChoiceThatWasNotOfferedEndsTheConnection(t *testing.T) {
	w := newWorld(t, 1)
	for _, choice := range [][]byte{{0, 0, 5, 5, 0}, {0, 0, 6, 5, 1}} { // there is no 5.5, and no capability
		c, _ := w.dial(0, 0, 1, 0xFF)
		if _, err := io.ReadFull(c.reader, make([]byte, 1+4*bolt.SpokenVersions+1)); err != nil {
			t.Fatal(err)
		}
		c.write(choice)
		c.expect("EOF")
	}
}

func TestSession_RefusesWrongOptions(t *testing.T) {
	w := newWorld(t, 1)
	c := w.login()
	c.run("RETURN 1", "imp_user", "ann")
	c.expect("FAILURE Impersonation is not supported")
	c = w.login()
	c.send(tagBegin, value.Int(1))
	c.expect("FAILURE must be a map", "EOF")
}

func TestPull_AWrongRequestLeavesTheConnectionUsable(t *testing.T) {
	c := newWorld(t, 1).login()
	for _, tag := range []byte{tagPull, tagDiscard} {
		for want, extra := range map[string]value.Value{"at least one row": options("n", 0), "no open result": options("n", 1, "qid", 99)} {
			c.send(tagBegin, options())
			c.run("CREATE (n) RETURN 1")
			c.send(tag, extra)
			c.send(tagCommit)
			c.expect("SUCCESS", "SUCCESS fields", "FAILURE "+want, "IGNORED")
			c.send(tagReset)
			c.expect("SUCCESS")
		}
	}
}

func TestPull_AWrongRequestSaysThatAWriteIsCommitted(t *testing.T) {
	c := newWorld(t, 1).login()
	c.run("CREATE (n) RETURN 1")
	c.send(tagPull, options("n", 0))
	c.expect("SUCCESS fields", "FAILURE whatever it wrote is committed")
}

func TestTransaction_HasAThousandOpenResultsAtMost(t *testing.T) {
	c := newWorld(t, 1).login()
	c.send(tagBegin, options())
	c.expect("SUCCESS")
	for range 1000 {
		c.run("RETURN 1")
		c.expect("SUCCESS qid")
	}
	c.run("RETURN 1")
	c.expect("FAILURE 1000 results that were not read")
}

func TestTransaction_AStatementOvertakesALongResult(t *testing.T) {
	const rows = 20_000
	c := newWorld(t, 1).login()
	c.send(tagBegin, options())
	c.run(fmt.Sprintf("UNWIND range(1, %d) AS i RETURN i, '%s'", rows, strings.Repeat("x", 100)))
	c.expect("SUCCESS", `SUCCESS "qid":0`)
	c.run("RETURN 'second'")
	c.send(tagPull, options("n", -1))
	c.expect(`SUCCESS "qid":1`, "RECORD second", "SUCCESS")
	c.send(tagPull, options("n", -1, "qid", 0))
	for i := range rows {
		c.expect(fmt.Sprintf("RECORD [%d,", i+1))
	}
	c.send(tagCommit)
	c.expect("SUCCESS", "SUCCESS bookmark")
}

// Version 5.0 and older send their key with HELLO.
func TestSession_OldVersionsLogIn(t *testing.T) {
	w := newWorld(t, 1)
	for _, v := range [][]byte{{0, 0, 4, 4}, {0, 0, 0, 5}} {
		c, _ := w.dial(v...)
		c.send(tagHello, options("scheme", "basic", "credentials", w.key))
		c.expect("SUCCESS connection_id")
		c.send(tagRun, value.String("RETURN 1 AS n"), options(), options())
		c.send(tagPull, options("n", -1))
		c.expect(`SUCCESS ["n"]`, "RECORD [1]", "SUCCESS bookmark")
	}
}

func TestSession_IgnoresUntilReset(t *testing.T) {
	c := newWorld(t, 1).login()
	c.send(tagRun, value.String("RETURN nothing"), options(), options())
	c.send(tagPull, options("n", -1))
	c.send(tagRun, value.String("RETURN 1"), options(), options())
	c.send(tagReset)
	c.send(tagRun, value.String("UNWIND [1, 2, 3] AS n RETURN n"), options(), options())
	c.send(tagPull, options("n", 2))
	c.send(tagDiscard, options("n", -1))
	c.expect("FAILURE SyntaxError", "IGNORED", "IGNORED", "SUCCESS", "SUCCESS", "RECORD [1]", "RECORD [2]", `SUCCESS "has_more":true`, "SUCCESS bookmark")
}

// RESET ends a query that runs, and the session goes on.
func TestSession_ResetInterrupts(t *testing.T) {
	c := newWorld(t, 1).login()
	c.send(tagRun, value.String("UNWIND range(1, 100000) AS i UNWIND range(1, 100000) AS j WITH i, j WHERE i < 0 RETURN i"), options(), options())
	c.send(tagPull, options("n", -1))
	c.expect("SUCCESS")
	c.send(tagReset)
	c.expect("IGNORED", "SUCCESS")
	c.send(tagRun, value.String("RETURN 1"), options(), options())
	c.expect("SUCCESS")
}

// What is no message of the protocol ends the connection with a reason.
func TestSession_RefusesBadMessages(t *testing.T) {
	w := newWorld(t, 1)
	for name, c := range map[string]struct {
		send func(*rawClient)
		want string
	}{
		"unknown tag":     {func(c *rawClient) { c.send(0x55) }, "FAILURE no message 0x55"},
		"wrong state":     {func(c *rawClient) { c.send(tagCommit) }, "FAILURE COMMIT cannot be sent now"},
		"too few fields":  {func(c *rawClient) { c.send(tagRun, value.String("RETURN 1")) }, "FAILURE RUN has 3 fields"},
		"not PackStream":  {func(c *rawClient) { c.write([]byte{0, 2, 0xB3, tagRun, 0, 0}) }, "FAILURE ends within a value"},
		"wrong option":    {func(c *rawClient) { c.send(tagBegin, options("db", 1)) }, "FAILURE option db"},
		"wrong bookmark":  {func(c *rawClient) { c.send(tagBegin, options("bookmarks", value.List([]value.Value{value.Int(1)}))) }, "FAILURE list of strings"},
		"wrong ROUTE":     {func(c *rawClient) { c.send(tagRoute, options(), options(), options()) }, "FAILURE ROUTE needs a map and a list"},
		"an HTTP request": {func(c *rawClient) { c.write([]byte("GET / HTTP/1.1\r\n\r\n")) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			client := w.login()
			client.t = t
			c.send(client)
			if c.want != "" {
				client.expect(c.want)
				if got := client.receive(); !strings.Contains(got, "EOF") && !strings.Contains(got, "reset") {
					t.Errorf("the connection goes on: %s", got)
				}
			}
		})
	}
}

// A message beyond the limit is refused by itself.
func TestSession_RefusesLargeMessages(t *testing.T) {
	c := newWorld(t, 1).login()
	c.send(tagRun, value.String("RETURN size($text)"), options("text", strings.Repeat("x", 2<<20)), options())
	c.expect("FAILURE larger than this server accepts")
	c.send(tagReset)
	c.send(tagRun, value.String("RETURN 1"), options(), options())
	c.expect("SUCCESS", "SUCCESS")
}

// Nobody learns anything without a key.
func TestSession_NeedsALogin(t *testing.T) {
	w := newWorld(t, 1)
	for _, tag := range []byte{tagRun, tagRoute, tagBegin, tagReset, tagPull} {
		c, _ := w.dial(0, 0, 4, 5)
		c.send(tagHello, options())
		c.expect("SUCCESS")
		fields := make([]value.Value, bolt.Requests()[tag].Fields())
		for i := range fields {
			fields[i] = options()
		}
		c.send(tag, fields...)
		c.expect("FAILURE cannot be sent")
	}
}

func TestSession_RefusesOptionsOfTheWrongType(t *testing.T) {
	w := newWorld(t, 1)
	wrong := value.Bool(true)
	for name, send := range map[string]func(*rawClient){
		"BEGIN": func(c *rawClient) { c.send(tagBegin, options("tx_timeout", wrong)) },
		"RUN":   func(c *rawClient) { c.run("RETURN 1", "bookmarks", wrong) },
		"ROUTE": func(c *rawClient) { c.send(tagRoute, options(), value.List(nil), options("db", wrong)) },
		"PULL while the query runs": func(c *rawClient) {
			c.run("UNWIND range(1, 1000000) AS i RETURN i")
			c.expect("SUCCESS")
			c.send(tagPull, options("n", wrong))
		},
	} {
		c := w.login()
		send(c)
		if got := c.receive(); !strings.HasPrefix(got, "FAILURE") || !strings.Contains(got, "ClientError") {
			t.Errorf("%s: got %s, want an error of the client", name, got)
		}
	}
	c, _ := w.dial(0, 0, 4, 4)
	c.send(tagHello, options("patch_bolt", wrong))
	c.expect("FAILURE patch_bolt")
}
