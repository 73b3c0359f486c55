// Package traceparent reads the trace id from a traceparent of W3C Trace Context (https://www.w3.org/TR/trace-context/), for the
// slow-query log and the audit log. An invalid value is ignored, as the standard requires: it gives the id "".
//
// Invariant: an id is 32 hexadecimal digits in lower case, so a client can put no other text into a log with it.
package traceparent

import (
	"net/http"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

const (
	// header is in the canonical form of net/http.
	header      = "Traceparent"
	metadataKey = "traceparent"
	// layout shows a header of version 00: the version, the trace id, the parent's id and the flags. Later versions begin with it.
	layout = "vv-tttttttttttttttttttttttttttttttt-pppppppppppppppp-ff"
)

// FromHeader returns the trace id of an HTTP request. A repeated header is invalid.
func FromHeader(h http.Header) string {
	if values := h[header]; len(values) == 1 {
		return traceID(values[0])
	}
	return ""
}

// FromMetadata returns the trace id in a transaction's metadata, which may be nil.
func FromMetadata(metadata *value.Map) string {
	if v, found := metadata.Lookup(metadataKey); found && v.Kind() == value.KindString {
		return traceID(v.Str())
	}
	return ""
}

func traceID(text string) string {
	if text = strings.Trim(text, " \t"); len(text) < len(layout) {
		return ""
	}
	for i := range len(layout) {
		c := text[i]
		if isDigit := '0' <= c && c <= '9' || 'a' <= c && c <= 'f'; layout[i] == '-' && c != '-' || layout[i] != '-' && !isDigit {
			return ""
		}
	}
	version := text[:2]
	trace := text[3:35]
	parent := text[36:52]
	rest := text[len(layout):]
	if version == "ff" || isZero(trace) || isZero(parent) || rest != "" && (version == "00" || rest[0] != '-') {
		return ""
	}
	return strings.Clone(trace) // a record must not keep the client's whole message alive
}

func isZero(id string) bool { return strings.Trim(id, "0") == "" }
