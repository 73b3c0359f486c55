package api_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft/peer"
)

// TestCypher_ForwardsLargeRequestsAndRows sends, through a follower, requests and rows that are larger than a frame, and one
// request that is larger than the leader accepts.
func TestCypher_ForwardsLargeRequestsAndRows(t *testing.T) {
	t.Parallel()
	c := apitest.StartWith(t, 3, apitest.Options{MaxBodyBytes: 16 << 20})
	_, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	with := func(sizeBytes int) *value.Map {
		return value.NewMap([]string{"text"}, []value.Value{value.String(strings.Repeat("x", sizeBytes))})
	}
	const write, back = "CREATE (n:Text {length: size($text)}) RETURN n.length AS length", "CREATE (:Text) RETURN $text AS text"
	if out, err := ask(c.Follower(t), key, statement.Request{Query: write, Parameters: with(12_000_000)}); err != nil || out.text() != "[12000000]" {
		t.Fatalf("a parameter of 12 MB: got %.100s and error %v, want its length", out.text(), err)
	}
	if out, err := ask(c.Follower(t), key, statement.Request{Query: back, Parameters: with(10_000_000)}); err != nil || len(out.text()) != 10_000_000+len(`[""]`) {
		t.Fatalf("a row of 10 MB: got %d bytes and error %v", len(out.text()), err)
	}
	if _, err := ask(c.Follower(t), key, statement.Request{Query: write, Parameters: with(peer.DefaultMaxRequestBytes)}); code(err) != apierror.PayloadTooLarge {
		t.Fatalf("a parameter that is too large: got %v, want PAYLOAD_TOO_LARGE", err)
	}
	if out := must(t, c.Follower(t), key, "MATCH (n:Text) RETURN count(n) AS n"); out.text() != "[2]" {
		t.Fatalf("got %s nodes, want 2", out.text())
	}
}
