package mcp

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// result is the result of a tool: a JSON object, and a text for clients that ignore structured content.
type result struct {
	data json.RawMessage
	text string
}

// resultOf encodes a result. Its text is the same JSON.
func resultOf(v any) (*result, error) {
	var b bytes.Buffer
	plain := json.NewEncoder(&b)
	plain.SetEscapeHTML(false) // keeps arrows readable for language models
	if err := plain.Encode(v); err != nil {
		return nil, fmt.Errorf("encode a tool's result: %w", err)
	}
	encoded := escapeJSON(bytes.TrimSuffix(b.Bytes(), []byte("\n")))
	return &result{encoded, string(encoded)}, nil
}

// sizeOf returns the length of a value in a result. One that cannot be encoded fails when the result is.
func sizeOf(v any) int {
	encoded, err := resultOf(v)
	if err != nil {
		return 0
	}
	return len(encoded.data)
}

// addBookmark adds a bookmark for programs. The text, which a language model reads, stays without it.
func (r *result) addBookmark(bookmark string) {
	if bookmark != "" {
		r.data = append(value.AppendJSONString(append(r.data[:len(r.data)-1], `,"bookmark":`...), bookmark), '}')
	}
}

func (r *result) answer() *mcp.CallToolResult {
	return &mcp.CallToolResult{StructuredContent: r.data, Content: []mcp.Content{&mcp.TextContent{Text: r.text}}}
}

// errorResult turns an error into a tool's result: what is wrong, where, and a hint.
func errorResult(err error) *mcp.CallToolResult {
	return &mcp.CallToolResult{IsError: true, Content: []mcp.Content{&mcp.TextContent{Text: escapeText(errorText(err))}}}
}

// maxErrorBytes is the maximum length of an error's text.
const maxErrorBytes = 4 << 10

// asRefusal returns an error of the service. Any other error becomes INTERNAL without details.
func asRefusal(err error) *apierror.Error {
	var e *apierror.Error
	if !errors.As(err, &e) {
		return apierror.New(apierror.Internal, "%s", apierror.InternalDetail)
	}
	return e
}

func errorText(err error) string {
	e := asRefusal(err)
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s", e.Code, e.Detail)
	if e.Position != nil {
		fmt.Fprintf(&b, " (line %d, column %d)", e.Position.Line, e.Position.Column)
	}
	if e.Hint != "" {
		fmt.Fprintf(&b, "\nhint: %s", e.Hint)
	}
	if after := e.RetryAfter(); after > 0 {
		fmt.Fprintf(&b, "\nnothing was done; retry after %v", after)
	}
	if b.Len() > maxErrorBytes {
		return strings.ToValidUTF8(b.String()[:maxErrorBytes], "") + " …"
	}
	return b.String()
}

// mustEscape reports whether a terminal or reader might interpret a character instead of showing it: control
// characters, and marks that are invisible or change the direction of text.
func mustEscape(r rune) bool {
	return unicode.IsControl(r) && r != '\n' && r != '\t' || unicode.Is(unicode.Cf, r) || r == '\u2028' || r == '\u2029'
}

// escapeJSON escapes these characters in a JSON text. Outside of strings, JSON has none of them.
func escapeJSON(text []byte) []byte {
	first := -1
	for i, r := range string(text) {
		if mustEscape(r) {
			first = i
			break
		}
	}
	if first < 0 {
		return text
	}
	out := append(make([]byte, 0, len(text)+64), text[:first]...)
	for _, r := range string(text[first:]) {
		out = appendEscaped(out, r)
	}
	return out
}

func escapeText(text string) string { return string(escapeJSON([]byte(text))) }

func appendEscaped(out []byte, r rune) []byte {
	switch {
	case !mustEscape(r):
		return utf8.AppendRune(out, r)
	case r > 0xffff:
		r -= 0x10000
		return fmt.Appendf(out, `\u%04x\u%04x`, 0xd800+r>>10, 0xdc00+r&0x3ff)
	}
	return fmt.Appendf(out, `\u%04x`, r)
}

// rawJSON marks a text as encoded JSON.
func rawJSON(text []byte) json.RawMessage { return text }

// orEmpty replaces nil by an empty list, since JSON would show nil as null.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
