package lifecycle

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/graph/value"
)

// This file reads and writes a traceparent of W3C Trace Context (https://www.w3.org/TR/trace-context/), for spans, the
// slow-query log and the audit log. An invalid value is ignored, as the standard requires: it gives the TraceParent "".
//
// Invariant: a trace id is 32 hexadecimal digits in lower case, so a client can put no other text into a log with it.

const (
	// header is in the canonical form of net/http.
	header      = "Traceparent"
	metadataKey = "traceparent"
	// layout shows a header of version 00: the version, the trace id, the parent's id and the flags. Later versions begin with it.
	layout = "vv-tttttttttttttttttttttttttttttttt-pppppppppppppppp-ff"
)

// TraceParent is a valid traceparent in the layout of version 00, or "".
type TraceParent string

// TraceID returns the trace id, or "".
func (p TraceParent) TraceID() string {
	if p == "" {
		return ""
	}
	return string(p[3:35])
}

// Start starts a span that serves a request, below the caller's span if there is one. The context has the span only if it is sampled.
func (p TraceParent) Start(ctx context.Context, tracer trace.Tracer, name string, at time.Time) (context.Context, trace.Span) {
	caller := ctx
	if p != "" {
		var remote trace.SpanContextConfig // the digits were checked
		remote.TraceID, _ = trace.TraceIDFromHex(p.TraceID())
		remote.SpanID, _ = trace.SpanIDFromHex(string(p[36:52]))
		flags, _ := strconv.ParseUint(string(p[53:]), 16, 8)
		remote.TraceFlags = trace.TraceFlags(flags) & trace.FlagsSampled
		caller = trace.ContextWithRemoteSpanContext(ctx, trace.NewSpanContext(remote))
	}
	traced, span := tracer.Start(caller, name, trace.WithSpanKind(trace.SpanKindServer), trace.WithTimestamp(at))
	if !span.IsRecording() {
		return ctx, span
	}
	return traced, span
}

// ResumeTrace continues the trace of a request that another node has forwarded. tracer is nil if this node exports no spans.
func ResumeTrace(ctx context.Context, tracer trace.Tracer, text string) (traced context.Context, end func()) {
	parent := ParseTraceParent(text)
	if tracer == nil || parent == "" {
		return ctx, func() {}
	}
	ctx, span := parent.Start(ctx, tracer, "forwarded", time.Now())
	return ctx, func() { span.End() }
}

// TraceParentOf returns the traceparent for a call to another node; "" unless the context has a sampled span.
func TraceParentOf(ctx context.Context) string {
	span := trace.SpanFromContext(ctx)
	if !span.IsRecording() {
		return ""
	}
	return "00-" + span.SpanContext().TraceID().String() + "-" + span.SpanContext().SpanID().String() + "-01"
}

// TraceParentFromHeader returns the parent of an HTTP request. A repeated header is invalid.
func TraceParentFromHeader(h http.Header) TraceParent {
	if values := h[header]; len(values) == 1 {
		return ParseTraceParent(values[0])
	}
	return ""
}

// TraceParentFromMetadata returns the parent in a transaction's metadata, which may be nil.
func TraceParentFromMetadata(metadata *value.Map) TraceParent {
	if v, found := metadata.Lookup(metadataKey); found && v.Kind() == value.KindString {
		return ParseTraceParent(v.Str())
	}
	return ""
}

// ParseTraceParent returns the parent in a text.
func ParseTraceParent(text string) TraceParent {
	text = strings.Trim(text, " \t")
	if len(text) < len(layout) {
		return ""
	}
	for i := range len(layout) {
		c := text[i]
		if isDigit := '0' <= c && c <= '9' || 'a' <= c && c <= 'f'; layout[i] == '-' && c != '-' || layout[i] != '-' && !isDigit {
			return ""
		}
	}
	version := text[:2]
	id := text[3:35]
	parent := text[36:52]
	rest := text[len(layout):]
	if version == "ff" || isZero(id) || isZero(parent) || rest != "" && (version == "00" || rest[0] != '-') {
		return ""
	}
	return TraceParent(strings.Clone(text[:len(layout)])) // a record must not keep the client's whole message alive
}

func isZero(id string) bool { return strings.Trim(id, "0") == "" }
