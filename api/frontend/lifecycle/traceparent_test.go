package lifecycle

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

const (
	traceID = "4bf92f3577b34da6a3ce929d0e0e4736"
	parent  = "00f067aa0ba902b7"
	ids     = "-" + traceID + "-" + parent + "-"
	valid   = "00" + ids + "01"
)

var samples = map[string]bool{
	valid: true, "00" + ids + "00": true, "00" + ids + "ff": true, " \t" + valid + "\t ": true,
	"cc" + ids + "01": true, "cc" + ids + "01-What comes LATER": true,

	"": false, valid[:54]: false, valid + "0": false, valid + "-": false, valid + "-more": false, valid + "," + valid: false, valid + "\n": false,
	"ff" + ids + "01": false, "CC" + ids + "01": false, "0" + ids + "01": false, "000" + ids + "01": false, "cc" + ids + "01.more": false,
	"00" + ids + "0A": false, "00" + ids + "0g": false, strings.ToUpper(valid): false, strings.ReplaceAll(valid, "-", "_"): false,
	"00-" + traceID + "-00F067AA0BA902B7-01":               false,
	"00-" + traceID + "-0000000000000000-01":               false,
	"00-" + strings.Repeat("0", 32) + "-" + parent + "-01": false,
}

func metadataWith(v value.Value) *value.Map {
	return value.NewMap([]string{"traceparent"}, []value.Value{v})
}

func TestTraceID_FollowsTheStandard(t *testing.T) {
	for text, isValid := range samples {
		want, h := "", http.Header{}
		if h.Set("traceparent", text); isValid {
			want = traceID
		}
		if a, b := TraceParentFromHeader(h).TraceID(), TraceParentFromMetadata(metadataWith(value.String(text))).TraceID(); a != want || b != want {
			t.Errorf("%q: got %q from a header and %q from metadata, want %q", text, a, b, want)
		}
	}
	if got := TraceParentFromHeader(http.Header{"Traceparent": {valid, valid}}) + TraceParentFromHeader(nil) + TraceParentFromMetadata(nil) + TraceParentFromMetadata(metadataWith(value.Int(1))); got != "" {
		t.Errorf("got %q from a repeated header, none, or a number", got)
	}
}

func FuzzTraceID(f *testing.F) {
	for text := range samples {
		f.Add(text)
	}
	grammar := regexp.MustCompile(`(?s)^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}(-.*)?$`)
	f.Fuzz(func(t *testing.T, text string) {
		want := ""
		if m := grammar.FindStringSubmatch(strings.Trim(text, " \t")); m != nil && m[1] != "ff" && !isZero(m[2]) && !isZero(m[3]) && (m[1] != "00" || m[4] == "") {
			want = m[2]
		}
		if got := ParseTraceParent(text).TraceID(); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	})
}
