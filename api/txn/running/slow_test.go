package running

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowLog_ShowsTextsOnlyOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, withText := range []bool{false, true} {
			var log strings.Builder
			table := NewTable(Config{Slow: NewSlowLog(slog.New(slog.NewTextHandler(&log, nil)), time.Second, withText)})
			for _, takes := range []time.Duration{999 * time.Millisecond, time.Second} {
				_, q, err := table.Begin(t.Context(), Spec{Text: "canary", Fingerprint: func() string { return "f" }})
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(takes)
				q.End()
			}
			if got := log.String(); table.Slow() != 1 || !strings.Contains(got, "elapsed_ms=1000") || strings.Contains(got, "canary") != withText {
				t.Errorf("with text %t: %d slow queries, log %s", withText, table.Slow(), got)
			}
		}
	})
}
