package rest

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

func mustMarshal(t *testing.T, v any) []byte {
	t.Helper()
	encoded, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func TestParseCypher_ReadsTheSharedRequest(t *testing.T) {
	got, err := body.ParseCypher(mustMarshal(t, types.CypherRequest{
		StatementRequest: types.StatementRequest{Query: "q", Parameters: anyObject{"a": 1}, Database: "d", TimeoutMs: 2},
		Consistency:      types.ConsistencyLocal, Bookmark: "b", MaxStalenessMs: 3,
	}), nil)
	want := body.Cypher{Query: "q", Parameters: got.Parameters, Database: "d", Consistency: "local", Bookmark: "b", MaxStalenessMs: 3, TimeoutMs: 2}
	if err != nil || got != want || got.Parameters.Len() != 1 {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestAppendSummary_WritesTheSharedSummary(t *testing.T) {
	summary := statement.Summary{
		Bookmark: "b", Node: "n", Leader: "l", Consistency: statement.Local, Staleness: time.Second, Elapsed: time.Minute, Replayed: true,
		Notifications: []cypher.Notification{{Code: "c", Severity: "s", Title: "t", Description: "d"}},
	}
	for field, counter := range reflect.ValueOf(&summary.Stats).Elem().Fields() {
		counter.SetUint(uint64(field.Index[0] + 1))
	}
	written := append(appendSummary([]byte("{"), summary), '}')
	var decoded types.QuerySummary
	if err := json.Unmarshal(written, &decoded); err != nil {
		t.Fatal(err)
	}
	if again := mustMarshal(t, decoded); !bytes.Equal(again, written) || decoded.Stats != types.QueryStats(summary.Stats) {
		t.Errorf("appendSummary writes\n%s\nbut types.QuerySummary encodes as\n%s", written, again)
	}
}

func TestLimits_KeepTheirValuesOnTheWire(t *testing.T) {
	var stored tenancy.Limits
	for field, limit := range reflect.ValueOf(&stored).Elem().Fields() {
		limit.Set(reflect.ValueOf(tenancy.LimitOf(uint64(field.Index[0]))))
	}
	for _, limits := range []tenancy.Limits{stored, {MaxNodes: tenancy.NoLimit()}} {
		wire := limitsToWire(limits)
		if got, want := mustMarshal(t, wire), mustMarshal(t, limits); !bytes.Equal(got, want) || limitsFromWire(wire) != limits {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestCodes_AreThoseOfTheSharedTypes(t *testing.T) {
	source, err := os.ReadFile("../types/problem.go")
	if err != nil {
		t.Fatal(err)
	}
	var shared []apierror.Code
	for _, found := range regexp.MustCompile(`Code = "(\w+)"`).FindAllSubmatch(source, -1) {
		shared = append(shared, apierror.Code(found[1]))
	}
	slices.Sort(shared)
	if want := slices.Sorted(slices.Values(apierror.Codes())); !slices.Equal(shared, want) {
		t.Errorf("api/types has the codes %v, want those of api/apierror, %v", shared, want)
	}
}
