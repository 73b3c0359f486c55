package cli

import (
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// hubCall STATUS METHOD URL [KEYFILE|- [BODY]]: calls a development hub, first waiting until it listens, and writes the
// response to the file "answer".
func hubCall(ts *testscript.TestScript, _ bool, arguments []string) {
	body, key := "", ""
	if len(arguments) > 3 && arguments[3] != "-" {
		key = strings.TrimSpace(ts.ReadFile(arguments[3]))
	}
	if len(arguments) > 4 {
		body = arguments[4]
	}
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for deadline := time.Now().Add(awaitTimeout); ; <-ticker.C {
		sent, err := http.NewRequest(arguments[1], arguments[2], strings.NewReader(body))
		ts.Check(err)
		if key != "" {
			sent.Header.Set("Authorization", "Bearer "+key)
		}
		got, err := http.DefaultClient.Do(sent)
		if err != nil {
			if time.Now().Before(deadline) {
				continue
			}
			ts.Fatalf("the hub did not respond within %s: %v", awaitTimeout, err)
		}
		text, err := io.ReadAll(got.Body)
		_ = got.Body.Close()
		ts.Check(err)
		if strconv.Itoa(got.StatusCode) != arguments[0] {
			ts.Fatalf("got status %d %s, want %s", got.StatusCode, text, arguments[0])
		}
		ts.Check(os.WriteFile(ts.MkAbs("answer"), text, 0o600))
		return
	}
}
