package virtual

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
)

const (
	maxFiles = 8192
	// httpConnections is HTTP's part of maxFiles, by docs/SECURITY.md.
	httpConnections = (maxFiles - 2048) * 3 / 8
	queryMemory     = 8 << 20
)

// nuisance is a client that holds on to something of the first node.
type nuisance struct {
	name string
	// prepare creates its tenants, and returns what it does.
	prepare func(*overloaded) func()
}

var nuisances = []nuisance{
	{"leaks connections", func(w *overloaded) func() {
		_, key := w.cluster.TenantWith(w.t, tenants.Spec{Name: "leaky", Plan: "free"})
		return func() {
			w.leaveOpen(httpConnections+200, "GET /databases HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "+key+"\r\n\r\n")
		}
	}},
	{"sends no bodies", func(w *overloaded) func() {
		_, key := w.cluster.TenantWith(w.t, tenants.Spec{Name: "stalling", Plan: "unlimited"})
		return func() { w.leaveOpen(httpConnections+200, post("/cypher", key, 40)+"{") }
	}},
	{"has no key, and leaves events unfinished", func(w *overloaded) func() {
		return func() { w.leaveOpen(2100, post("/hivehub/events", "", 40)+"{") }
	}},
	{"uploads slowly", func(w *overloaded) func() {
		var keys []string
		for i := range 6 {
			_, key := w.cluster.TenantWith(w.t, tenants.Spec{Name: fmt.Sprint("slow", i), Plan: "free"})
			keys = append(keys, key)
		}
		return func() {
			const size = 256 << 10
			for i, key := range keys {
				for range queryMemory/size/(i+1) - 1 { // within an equal share at its time
					w.leaveOpen(1, post("/cypher", key, size)+strings.Repeat(" ", size-1))
					time.Sleep(time.Second / freeRate)
				}
			}
		}
	}},
}

func post(path, key string, length int) string {
	return fmt.Sprintf("POST %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n", path, key, length)
}

// leaveOpen sends a text on each of many connections, and forgets them.
func (w *overloaded) leaveOpen(count int, text string) {
	for range count {
		conn, err := w.dial(w.cluster.Nodes[0].HTTPAddress)
		if err != nil {
			w.t.Error(err)
			return
		}
		_, _ = conn.Write([]byte(text)) // the node may have closed it
		w.mu.Lock()
		w.left = append(w.left, conn)
		w.mu.Unlock()
		time.Sleep(time.Millisecond)
	}
}

// stillOpen counts the forgotten connections that the node has not closed.
func (w *overloaded) stillOpen() (count int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, conn := range w.left {
		if isOpen(conn) {
			count++
		}
	}
	return count
}

func isOpen(conn net.Conn) bool {
	_ = conn.SetReadDeadline(time.Now().Add(time.Nanosecond)) // it cannot fail in memory
	_, err := io.Copy(io.Discard, conn)
	return errors.Is(err, os.ErrDeadlineExceeded)
}

// neighbour sends a request every second, in turn on a connection that it keeps and on a new one.
func (w *overloaded) neighbour(over frontend, key string) {
	kept, err := w.connect(over, w.cluster.Nodes[0], key)
	for i := 0; err == nil && time.Now().Before(w.ends); i++ {
		s := kept
		if i%2 == 1 {
			s, err = w.connect(over, w.cluster.Nodes[0], key)
		}
		if err == nil {
			if _, err = s.run("CREATE (:Order) RETURN 1"); i%2 == 1 {
				s.close()
			}
		}
		time.Sleep(time.Second)
	}
	if err != nil {
		w.t.Errorf("the neighbour over %s: %v", over, err)
	}
	if kept.close != nil {
		kept.close()
	}
}

// operator watches the first node.
func (w *overloaded) operator() {
	n, over := w.cluster.Nodes[0], 0
	for ; time.Now().Before(w.ends); time.Sleep(time.Second) {
		transport := &http.Transport{DialContext: w.network.DialNearby, DisableKeepAlives: true}
		if err := call(transport, "GET", n.HTTPAddress+"/cluster/status", w.cluster.OperatorKey, "", "leader"); err != nil {
			w.t.Errorf("the operator: %v", err)
		}
		// Memory is taken back within a tenth of a second, so what has just arrived may be above the bound.
		if held := n.Figure("nexus_queries_memory_bytes"); held > queryMemory*1.1 {
			if over++; over == 1 {
				w.t.Errorf("requests hold %.0f bytes of %d", held, queryMemory)
			}
		}
	}
}
