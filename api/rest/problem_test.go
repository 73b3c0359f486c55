package rest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// A write whose result is lost was applied, so its client gets the stats and a bookmark.
func TestProblem_LostAnswer(t *testing.T) {
	applied := &apierror.Applied{Stats: types.QueryStats{NodesCreated: 3}, Bookmark: "nxb_x"}
	encoded, err := json.Marshal(problemOf(&apierror.Error{Code: apierror.AnswerLost, Detail: "x", Applied: applied}, "id"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`"status":409`, `"code":"ANSWER_LOST"`, `"stats":{"nodes_created":3,"nodes_deleted":0,`, `"bookmark":"nxb_x"`} {
		if !strings.Contains(string(encoded), want) {
			t.Errorf("got %s, want %s in it", encoded, want)
		}
	}
	if strings.Contains(string(encoded), "retry_after") {
		t.Errorf("got %s, want no retry_after_seconds", encoded)
	}
	if encoded, err = json.Marshal(problemOf(apierror.New(apierror.NotFound, "x"), "id")); err != nil || strings.Contains(string(encoded), "stats") {
		t.Errorf("another error: got %s, %v, want no stats", encoded, err)
	}
}
