package body

import (
	"errors"
	"strings"
	"testing"
	"time"
)

var timeoutBodies = map[string]time.Duration{
	`{"query":"RETURN 1"}`:                                                   0,
	`{"timeout_ms":250,"query":"RETURN 1"}`:                                  250 * time.Millisecond,
	"{\"query\":\"RETURN 1\",\r\n \"timeout_ms\" :\t7\n}":                    7 * time.Millisecond,
	`{"query":"timeout_ms","database":"timeout_ms"}`:                         0,
	`{"query":"RETURN '\"timeout_ms\":5'"}`:                                  0,
	`{"query":"RETURN $p","params":{"timeout_ms":5}}`:                        0,
	`{"query":"]}\\","timeout_ms":9,"params":{"p":[{"timeout_ms":5}]}}`:      9 * time.Millisecond,
	`{"query":"RETURN 1","params":{"p":[[],{"a":"{"}]},"timeout_ms":120000}`: 2 * time.Minute,
	`{"query":"RETURN 1","timeout_ms":null}`:                                 0,
	`{"query":"RETURN 1","timeout_ms":-4}`:                                   0,
	`{"query":"RETURN 1","timeout_ms":9223372036854775807}`:                  0,
	`{"query":"RETURN 1","timeout_ms"`:                                       0,
}

func proceed() error { return nil }

func TestTimeoutOf_ReadsOnlyTheTopLevelField(t *testing.T) {
	for body, want := range timeoutBodies {
		if got, err := TimeoutOf([]byte(body), proceed); got != want || err != nil {
			t.Errorf("%s: got %v and the error %v, want %v", body, got, err, want)
		}
	}
}

func TestTimeoutOf_CanBeInterrupted(t *testing.T) {
	body, stop := `{"params":{"p":[`+strings.Repeat("1,", interruptBytes)+`1]},"timeout_ms":5}`, errors.New("stop")
	if _, err := TimeoutOf([]byte(body), func() error { return stop }); err != stop {
		t.Errorf("got the error %v, want %v", err, stop)
	}
}

// The scan may miss a timeout, as one whose name has escapes, but must not find another than the parser.
func FuzzTimeoutOf(f *testing.F) {
	for body := range timeoutBodies {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		found, _ := TimeoutOf(data, proceed)
		if parsed, err := ParseCypher(data, nil); err == nil && found != 0 && found.Milliseconds() != parsed.TimeoutMs {
			t.Errorf("the scan found %v, the parser %d ms", found, parsed.TimeoutMs)
		}
	})
}
