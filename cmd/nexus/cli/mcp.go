package cli

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/mcp"
)

// Limits of the bridge.
const (
	// maxMessageBytes is the maximum size of a message; the server's limit may be lower.
	maxMessageBytes = 16 << 20
	// maxMessages is the maximum number of concurrent messages.
	maxMessages = 32
)

func (p *program) mcpCommand() *cobra.Command {
	var profile, scope string
	command := &cobra.Command{
		Use:   "mcp",
		Short: "Serve MCP on standard input and output, for programs that start MCP servers themselves",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := mcp.CheckProfile(profile); err != nil {
				return usage("%s", err)
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			b := &bridge{cluster: cluster, path: "/mcp", out: p.out, running: map[string]context.CancelFunc{}}
			query := url.Values{}
			if profile != "" {
				query.Set("profile", profile)
			}
			if c.Flags().Changed("scope") {
				if err := mcp.CheckScope(scope); err != nil {
					return usage("--scope: %s", err)
				}
				query.Set("scope", scope)
			}
			if len(query) > 0 {
				b.path += "?" + query.Encode()
			}
			return b.run(c.Context(), p.in)
		},
	}
	command.Flags().StringVar(&scope, "scope", "", "serve only the memory's tools, for this separate memory, such as one user's")
	command.Flags().StringVar(&profile, "profile", "", "list only the tools for memory, or for graph (default: all tools)")
	return command
}

// bridge forwards each message to the cluster's /mcp, and each response back. It only parses what it needs for headers
// and cancellation.
type bridge struct {
	cluster *client.Client
	path    string

	writing sync.Mutex // guards out
	out     io.Writer

	mu      sync.Mutex // guards version and running
	version string     // negotiated by initialize, if the client sent it
	running map[string]context.CancelFunc
}

// message has the fields that the bridge needs.
type message struct {
	ID     json.RawMessage `json:"id"`
	Method string          `json:"method"`
	Params struct {
		Name      string          `json:"name"`
		URI       string          `json:"uri"`
		RequestID json.RawMessage `json:"requestId"`
		Meta      struct {
			Version string `json:"io.modelcontextprotocol/protocolVersion"`
		} `json:"_meta"`
	} `json:"params"`
}

// run forwards messages until the input ends, then waits for the remaining responses.
func (b *bridge) run(ctx context.Context, in io.Reader) error {
	var calls sync.WaitGroup
	defer calls.Wait()
	slots := make(chan struct{}, maxMessages)
	lines := bufio.NewScanner(input.NewReader(in))
	lines.Buffer(nil, maxMessageBytes)
	for lines.Scan() {
		line := bytes.Clone(bytes.TrimSpace(lines.Bytes()))
		var m message
		switch err := json.Unmarshal(line, &m); {
		case len(line) == 0:
		case err != nil:
			b.fail(json.RawMessage("null"), -32700, "expected one JSON-RPC message per line")
		case m.Method == "notifications/cancelled":
			b.cancel(m.Params.RequestID)
		case m.Method == "initialize":
			b.forward(ctx, line, &m) // not concurrently: later messages need the negotiated version
		case m.Method != "": // ignore responses: the server sends no requests
			slots <- struct{}{}
			call, done := b.begin(ctx, m.ID)
			calls.Go(func() {
				defer func() { done(); <-slots }()
				b.forward(call, line, &m)
			})
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read standard input: %w", err)
	}
	return nil
}

// begin registers a call, so that it can be cancelled.
func (b *bridge) begin(ctx context.Context, id json.RawMessage) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	if id == nil {
		return ctx, cancel
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.running[string(id)] = cancel
	return ctx, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.running, string(id))
		cancel()
	}
}

func (b *bridge) cancel(id json.RawMessage) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if cancel, found := b.running[string(id)]; found {
		cancel()
	}
}

// forward sends a message and writes the response.
func (b *bridge) forward(ctx context.Context, line []byte, m *message) {
	respond := func(answer []byte) {
		if m.Method == "initialize" {
			b.saveVersion(answer)
		}
		b.write(answer)
	}
	answer, err := b.cluster.Do(ctx, http.MethodPost, b.path, client.Message{Body: line, Header: b.header(m), Each: respond})
	var problem *client.Problem
	switch {
	case m.ID == nil || ctx.Err() != nil: // no response is expected
	case errors.As(err, &problem) && isJSONRPC(problem.Raw):
		b.write(problem.Raw)
	case err != nil:
		b.fail(m.ID, -32603, err.Error())
	case len(answer) > 0: // an event stream has already been written
		respond(answer)
	}
}

// header returns the HTTP headers that the protocol requires for a message.
func (b *bridge) header(m *message) http.Header {
	h := http.Header{"Accept": {"application/json, text/event-stream"}, "Mcp-Method": {m.Method}}
	b.mu.Lock()
	version := b.version
	b.mu.Unlock()
	if m.Params.Meta.Version != "" {
		version = m.Params.Meta.Version
	}
	if version != "" {
		h.Set("Mcp-Protocol-Version", version)
	}
	switch m.Method {
	case "tools/call", "prompts/get":
		h.Set("Mcp-Name", m.Params.Name)
	case "resources/read":
		h.Set("Mcp-Name", m.Params.URI)
	}
	return h
}

// saveVersion stores the protocol version from the response to initialize.
func (b *bridge) saveVersion(answer []byte) {
	var a struct {
		Result struct {
			ProtocolVersion string `json:"protocolVersion"`
		} `json:"result"`
	}
	if json.Unmarshal(answer, &a) == nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.version = a.Result.ProtocolVersion
	}
}

// isJSONRPC reports whether an error response is a JSON-RPC message.
func isJSONRPC(raw []byte) bool {
	var a struct {
		Version string `json:"jsonrpc"`
	}
	return json.Unmarshal(raw, &a) == nil && a.Version != ""
}

func (b *bridge) fail(id json.RawMessage, code int, text string) {
	type fault struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
	}
	encoded, err := json.Marshal(struct {
		Version string          `json:"jsonrpc"`
		ID      json.RawMessage `json:"id"`
		Error   fault           `json:"error"`
	}{"2.0", id, fault{code, text}})
	if err == nil { // cannot fail: the id was valid JSON
		b.write(encoded)
	}
}

// write writes a message as one line. Errors are ignored: a client that stops reading also closes the input, which ends
// run.
func (b *bridge) write(answer []byte) {
	var line bytes.Buffer
	if json.Compact(&line, answer) != nil {
		return
	}
	line.WriteByte('\n')
	b.writing.Lock()
	defer b.writing.Unlock()
	_, _ = b.out.Write(line.Bytes())
}
