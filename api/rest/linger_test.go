package rest_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/rest"
)

// testErrorsReachClientsThatStillSend: a client that sends its whole body before it reads gets the error, not a broken
// connection.
func testErrorsReachClientsThatStillSend(t *testing.T, w *world) {
	serving(t, rest.Config{Service: w.cluster.Nodes[0].Service, Listen: "127.0.0.1:0", MaxBodyBytes: 1 << 20}, func(address string) {
		chunk := make([]byte, 64<<10)
		for name, c := range map[string]struct {
			key, framing string
			chunks       int
			send         func(io.Writer) error
			status       int
		}{
			"Content-Length": {w.keyA, fmt.Sprintf("Content-Length: %d", 100*len(chunk)), 100, func(to io.Writer) error { _, err := to.Write(chunk); return err }, 413},
			"invalid key":    {"nx_live_wrong", fmt.Sprintf("Content-Length: %d", 100*len(chunk)), 100, func(to io.Writer) error { _, err := to.Write(chunk); return err }, 401},
			"chunks":         {w.keyA, "Transfer-Encoding: chunked", 100, func(to io.Writer) error { _, err := fmt.Fprintf(to, "%x\r\n%s\r\n", len(chunk), chunk); return err }, 413},
			"invalid chunk":  {w.keyA, "Transfer-Encoding: chunked", 1, func(to io.Writer) error { _, err := io.WriteString(to, "zz\r\nx\r\n"); return err }, 400},
		} {
			connection, err := net.Dial("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			_ = connection.SetDeadline(time.Now().Add(time.Minute))
			fmt.Fprintf(connection, "POST /cypher HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n%s\r\n\r\n", address, c.key, c.framing)
			for range c.chunks {
				if err := c.send(connection); err != nil {
					t.Errorf("%s: the connection broke while the body was sent: %v", name, err)
					break
				}
			}
			response, err := http.ReadResponse(bufio.NewReader(connection), nil)
			if err != nil {
				t.Errorf("%s: no response: %v", name, err)
			} else if response.StatusCode != c.status {
				t.Errorf("%s: status %s, want %d", name, response.Status, c.status)
			}
			_ = connection.Close()
		}
	})
}
