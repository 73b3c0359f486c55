package mcp

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/value"
)

// errorWriter replaces the SDK's plain-text responses with status 400 and 415 by JSON-RPC errors: clients that try an
// optional method look for the error code. It also replaces the SDK's Cache-Control, which would let caches store
// tenants' data.
type errorWriter struct {
	http.ResponseWriter
	status int // of a replaced response; 0 for others
	text   strings.Builder
	// decoded ends the time slice in which the SDK decodes the request.
	decoded func()
	// load is the request's. While encoding is set, it has a time slice in which the SDK encodes a large result.
	load     *running.Load
	encoding atomic.Bool
	// withheld is set before the SDK responds, if Serve returns this error in place of that response.
	withheld atomic.Pointer[apierror.Error]
}

// paceEncoding waits for a time slice that lasts until the result is sent.
func (s *errorWriter) paceEncoding() {
	_ = s.load.Pace() // the tool has run, so its result is sent even if the request was stopped
	s.encoding.Store(true)
}

// yield ends the SDK's time slice. It is called before anything is sent, which may block.
func (s *errorWriter) yield() {
	s.decoded()
	if s.encoding.Swap(false) {
		s.load.Yield()
	}
}

// forbidStoring must be called before the header is sent. A proxy must not transform, and so buffer, an event stream.
func (s *errorWriter) forbidStoring() {
	s.yield()
	control := "no-store"
	if s.Header().Get("Content-Type") == "text/event-stream" {
		control = "no-store, no-transform"
	}
	s.Header().Set("Cache-Control", control)
}

// WriteHeader implements http.ResponseWriter.
func (s *errorWriter) WriteHeader(status int) {
	if s.withheld.Load() != nil {
		return
	}
	s.forbidStoring()
	if (status == http.StatusBadRequest || status == http.StatusUnsupportedMediaType) && strings.HasPrefix(s.Header().Get("Content-Type"), "text/plain") {
		s.status = status
		return
	}
	s.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (s *errorWriter) Write(p []byte) (int, error) {
	if s.status != 0 || s.withheld.Load() != nil {
		return s.text.Write(p)
	}
	s.forbidStoring()
	return s.ResponseWriter.Write(p)
}

// FlushError supports http.ResponseController. A flush would send the header of a withheld response.
func (s *errorWriter) FlushError() error {
	if s.withheld.Load() != nil {
		return nil
	}
	s.yield()
	return http.NewResponseController(s.ResponseWriter).Flush()
}

// Unwrap supports http.ResponseController.
func (s *errorWriter) Unwrap() http.ResponseWriter { return s.ResponseWriter }

// unknownMethod is the beginning of the SDK's text for an unknown method.
const unknownMethod = "JSON RPC not handled"

// finish sends the JSON-RPC error, if there is one. An unknown method gets status 200, an unknown notification 202
// without a body.
func (s *errorWriter) finish(body []byte) {
	if s.status == 0 {
		return
	}
	s.Header().Del("Content-Type")
	s.Header().Del("X-Content-Type-Options")
	status := s.status
	code := int64(jsonrpc.CodeInvalidRequest)
	text := strings.TrimSpace(s.text.String())
	message, err := value.FromJSONWith(body, s.load.Pace)
	s.load.Yield()
	id := member(message, "id")
	switch {
	case err != nil:
		code = jsonrpc.CodeParseError
	case strings.HasPrefix(text, unknownMethod) && id.IsNull():
		s.ResponseWriter.WriteHeader(http.StatusAccepted)
		return
	case strings.HasPrefix(text, unknownMethod):
		status, code = http.StatusOK, jsonrpc.CodeMethodNotFound
		text = "unknown method"
		if method := member(message, "method"); method.Kind() == value.KindString {
			text = fmt.Sprintf("unknown method %q", clip(method.Str()))
		}
	}
	if _, number := id.Number(); !number && id.Kind() != value.KindString {
		id = value.Null
	}
	response := value.MapOf(parameters("jsonrpc", value.String("2.0"), "id", id,
		"error", value.MapOf(parameters("code", value.Int(code), "message", value.String(text)))))
	s.Header().Set("Content-Type", "application/json")
	s.ResponseWriter.WriteHeader(status)
	_, _ = s.ResponseWriter.Write(value.AppendJSON(nil, response)) // the client may have disconnected
}
