package site

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/cli"
	"github.com/hivellm/nexus/raft/tcp"
)

// RequestTimeout is how long a client waits for a response. It is above the longest time that a node allows itself.
const RequestTimeout = 40 * time.Second

// The codes of a request without a response.
const (
	Unsent   = "UNSENT"
	Broken   = "BROKEN"
	TimedOut = "TIMED_OUT"
)

// Response is the end of an HTTP request.
type Response struct {
	Status int    // 0 without a response
	Code   string // of an error
	Body   []byte
}

// OK reports whether the status is one of success.
func (r Response) OK() bool { return r.Status/100 == 2 }

func (r Response) String() string {
	return fmt.Sprintf("%d %s %.500s", r.Status, r.Code, bytes.TrimSpace(r.Body))
}

// Call sends a request once, on a connection of its own. route is "METHOD PATH". A body other than bytes is sent as JSON.
// Headers are given as names and values.
func (s *Site) Call(address, key, route string, body any, headers ...string) Response {
	content, raw := body.([]byte)
	if !raw && body != nil {
		content, _ = json.Marshal(body) // the simulation sends only plain values
		headers = append([]string{"Content-Type", "application/json"}, headers...)
	}
	ctx, cancel := context.WithTimeout(context.Background(), RequestTimeout)
	defer cancel()
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, bytes.NewReader(content))
	if err != nil {
		panic(err)
	}
	if key != "" {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := (&http.Transport{DialContext: s.clientDialer(ctx, nil, func() {})}).RoundTrip(request)
	if err == nil {
		defer response.Body.Close()
		content, err = io.ReadAll(response.Body)
	}
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return Response{Code: Unsent}
	case ctx.Err() != nil:
		return Response{Code: TimedOut}
	case err != nil:
		return Response{Code: Broken}
	}
	var problem struct{ Code, Detail string }
	if response.StatusCode >= 400 && json.Unmarshal(content, &problem) == nil && problem.Detail != "" {
		content = []byte(problem.Detail)
	}
	return Response{response.StatusCode, problem.Code, content}
}

// Command is one run of "nexus".
type Command struct {
	Arguments []string
	Input     string
	// Timeout is the time after which it is interrupted.
	Timeout time.Duration
	// Changes is the number of its successful requests, other than GET, at which it is interrupted; 0 = none.
	Changes int
	// Before is called with the route of each request other than GET, which waits for it. It may be nil.
	Before func(route string)
}

// Result is the end of a Command.
type Result struct {
	Exit  int
	Out   []byte
	Notes string
}

func (r Result) String() string {
	return fmt.Sprintf("exit %d: %.900s", r.Exit, strings.Join(strings.Fields(r.Notes), " "))
}

// Run runs a command.
func (s *Site) Run(c Command) Result {
	ctx, cancel := context.WithTimeout(context.Background(), c.Timeout)
	defer cancel()
	var changes atomic.Int64
	dial := s.clientDialer(ctx, c.Before, func() {
		if changes.Add(1) == int64(c.Changes) {
			cancel()
		}
	})
	var out, notes bytes.Buffer
	exit := cli.Run(tcp.WithDialer(ctx, dial), c.Arguments, strings.NewReader(c.Input), &out, &notes)
	return Result{exit, out.Bytes(), notes.String()}
}

// Complete returns the lines that "nexus" offers a shell for the last of some arguments.
func Complete(arguments []string) string {
	var out bytes.Buffer
	cli.Run(context.Background(), append([]string{"__completeNoDesc"}, arguments...), strings.NewReader(""), &out, io.Discard)
	return out.String()
}

// clientDialer returns a dialer whose connections end with a process. before is as in Command, and changed is called for each
// request that Site.Seen lists.
func (s *Site) clientDialer(process context.Context, before func(route string), changed func()) func(context.Context, string, string) (net.Conn, error) {
	return func(_ context.Context, _, address string) (net.Conn, error) {
		connection, err := s.dial(process, nil, address)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(process, func() { _ = connection.Close() })
		return &observedConn{Conn: connection, before: before, succeeded: func(route string) { s.see(route); changed() }}, nil
	}
}

var mutatingRequest = regexp.MustCompile(`^(POST|PUT|PATCH|DELETE) /[^ ?]*`)

// observedConn reads the first lines of the requests and responses on a connection.
type observedConn struct {
	net.Conn
	before, succeeded func(route string)

	mu    sync.Mutex
	route string // guarded by mu: of the request that awaits its response
}

func (c *observedConn) Write(data []byte) (int, error) {
	if route := mutatingRequest.Find(data); route != nil {
		if c.before != nil {
			c.before(string(route))
		}
		c.mu.Lock()
		c.route = string(route)
		c.mu.Unlock()
	}
	return c.Conn.Write(data)
}

func (c *observedConn) Read(into []byte) (int, error) {
	n, err := c.Conn.Read(into)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.route != "" && bytes.HasPrefix(into[:n], []byte("HTTP/1.1 2")) {
		c.succeeded(c.route)
	}
	if !bytes.HasPrefix(into[:n], []byte("HTTP/1.1 100")) {
		c.route = ""
	}
	return n, err
}
