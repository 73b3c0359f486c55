package hivehub

import (
	"fmt"
	"strings"
	"testing"
)

func TestUsageValues_AreThoseThatTheyName(t *testing.T) {
	r := UsageReport{UserID: "u", Period: "2026-01"}
	r.State.Nodes, r.State.Relationships, r.State.Bytes, r.State.Databases = 1, 2, 2*bytesPerMB+1, 4
	r.Totals.Requests, r.Totals.Reads, r.Totals.Writes, r.Totals.RowsOut = 5, 6, 7, 8
	r.Totals.BytesIn, r.Totals.BytesOut, r.Totals.ComputeMs = 9, 10, 11
	want := map[string]any{
		"user_id": "u", "period": "2026-01", "nodes": 1, "relationships": 2, "storage_bytes": 2*bytesPerMB + 1, "storage_mb": 3, "databases": 4,
		"requests": 5, "reads": 6, "writes": 7, "rows_out": 8, "bytes_in": 9, "bytes_out": 10, "compute_ms": 11,
	}
	for name, of := range usageValues {
		if got := of(&r); fmt.Sprint(got) != fmt.Sprint(want[name]) {
			t.Errorf("%s: got %v, want %v", name, got, want[name])
		}
	}
}

func TestParseUsageFields_NamesTheFault(t *testing.T) {
	for items, want := range map[string]string{"user_id=u,edges=e": "one of the values", "user_id=u,nodes=u": "repeats", "nodes=n": "must name its user"} {
		if _, err := ParseUsageFields(strings.Split(items, ",")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", items, err, want)
		}
	}
}
