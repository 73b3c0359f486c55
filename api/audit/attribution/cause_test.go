package attribution

import (
	"testing"

	"github.com/hivellm/nexus/api/audit"
)

func TestRecords_KeepTenantsApart(t *testing.T) {
	_, cause := With(t.Context(), Origin{}, true)
	for _, tenant := range []string{"t1", "", "t2", "t1"} {
		cause.collect([]Change{{TenantID: tenant, Field: audit.Change{Object: tenant}}})
	}
	records := cause.Records(audit.Record{TenantID: "t2", RequestID: "r"})
	total := 0
	for _, record := range records {
		for _, change := range record.Changes {
			if total++; change.Object != record.TenantID || record.RequestID != "r" {
				t.Errorf("a change of %q is in the record %+v", change.Object, record)
			}
		}
	}
	if len(records) != 3 || total != 4 || records[0].TenantID != "t2" {
		t.Errorf("got %+v, want the request's record and two more, with four changes", records)
	}
}

func TestRecorder_WritesWhatARequestCannotTake(t *testing.T) {
	var written []audit.Record
	recorder := NewRecorder(func(r audit.Record) { written = append(written, r) })
	_, cause := With(t.Context(), Origin{Action: "updatePlan", RequestID: "r"}, true)
	recorder.Add(cause, make([]Change, maxCollected))
	recorder.Add(cause, make([]Change, 2))
	collected := cause.Take()
	recorder.Add(cause, make([]Change, 1))
	if len(collected) != maxCollected || len(written) != 2 || len(written[0].Changes) != 2 || written[1].RequestID != "r" || written[1].Action != "updatePlan" {
		t.Errorf("got %d collected changes and the records %+v", len(collected), written)
	}
}
