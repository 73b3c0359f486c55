package audit

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func TestRecord_GoldenWithChanges(t *testing.T) {
	line, _ := sealedLine(&Record{Function: "tenant.write", Action: "updateTenant", TenantName: "ann", Outcome: OK, Rows: -1, Changes: []Change{
		{Object: "tenant t1", Field: "limits.burst", Old: json.RawMessage("null"), New: json.RawMessage("5")},
		{Object: "tenant t1", Field: "overrides.burst", New: json.RawMessage("5")},
	}}, "n1", 1, genesis("x"))
	const want = `{"time":"0001-01-01T00:00:00.000Z","node":"n1","tenant_id":null,"key_id":null,"function":"tenant.write","action":"updateTenant",` +
		`"tenant_name":"ann","outcome":"ok","duration_ms":0,"request_id":null,"changes":[{"object":"tenant t1","field":"limits.burst","old":null,"new":5},` +
		`{"object":"tenant t1","field":"overrides.burst","new":5}],"seq":1,`
	if !strings.HasPrefix(string(line), want) {
		t.Errorf("got %s, want it to begin with %s", line, want)
	}
	if entry, err := parseLine(line); err != nil || string(entry.Changes[0].Old) != "null" || entry.Changes[1].Old != nil {
		t.Errorf("got %+v and error %v, want null and an absent value kept apart", entry.Changes, err)
	}
	if _, err := parseLine([]byte(strings.Replace(string(line), `"new":5`, `"new":6`, 1))); err == nil {
		t.Error("a changed value was not noticed")
	}
}

// Lines above maxLine cannot be read, by this release or by an earlier one.
func TestAppend_ContinuesManyChangesInFurtherLines(t *testing.T) {
	l := open(t, Config{Dir: t.TempDir()})
	defer l.Close()
	hostile := strings.Repeat("\x01", maxText)
	long := Record{Action: "deleteTenant", TenantID: hostile, Object: hostile, Database: hostile, TenantName: strings.Repeat(`"`, 128)}
	for i := range 300 {
		value := json.RawMessage(`"` + strings.Repeat("x", i*10) + `"`)
		long.Changes = append(long.Changes, Change{Object: "key k", Field: fmt.Sprint(i), Old: value, New: value})
	}
	for _, r := range []Record{record(1), long, record(2), {Action: "deleteTenants"}} {
		if err := l.Append(r); err != nil {
			t.Fatal(err)
		}
	}
	page, err := l.Read(0, Filter{Action: "deleteTenant"}, MaxPage)
	count := 0
	for _, entry := range page.Entries {
		for _, change := range entry.Changes {
			if change.Field != fmt.Sprint(count) {
				t.Fatalf("got change %s in the place of %d", change.Field, count)
			}
			count++
		}
	}
	if err != nil || count != 300 || page.More || page.Next != uint64(len(page.Entries))+4 {
		t.Errorf("got %d changes in %d records, next %d and error %v", count, len(page.Entries), page.Next, err)
	}
}
