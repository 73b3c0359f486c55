package shapes

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/bench/report"
)

func TestReport_ComparesWithTheFastestPeerThatAgrees(t *testing.T) {
	for want, ladybug := range map[string]result{
		"| 1.00 | 4.00 | 2.00 | – | 0.50 |":                                {time: 2 * time.Millisecond},
		"| 1.00 | 4.00 | 8.00 | – | 0.25 |":                                {time: 8 * time.Millisecond},
		"| 1.00 | 4.00 | – | – | 0.25 |":                                   {},
		"| 1.00 | 4.00 | 2.00 | – | 0.25; LadybugDB answers differently |": {time: 2 * time.Millisecond, answers: "other"},
	} {
		all := results{{"star", nexusName}: {time: time.Millisecond}, {"star", kuzuName}: {time: 4 * time.Millisecond}, {"star", ladybugName}: ladybug}
		out := report.New(io.Discard)
		if err := all.report(out); err != nil || !strings.Contains(out.Results.String(), want) {
			t.Errorf("got %v and\n%s\nwant %s", err, &out.Results, want)
		}
	}
}
