package api_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// A node that cannot reach the leader lets a request wait a second or more for a token or for units of the month. A query with a
// shorter time limit must be answered at that limit.
func TestTimeLimit_BoundsTheWaitForAdmission(t *testing.T) {
	const limit = 100 * time.Millisecond
	noToken := tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(1), Burst: tenancy.LimitOf(1)}
	noUnits := tenancy.Limits{RequestsPerMonth: tenancy.LimitOf(1)}
	hurried := noToken
	hurried.MaxQueryMs = tenancy.LimitOf(uint64(limit.Milliseconds()))
	type target struct {
		*node
		network          *apitest.Network
		key, transaction string
	}
	post := func(path, fields string) func(target) string {
		return func(to target) string {
			return to.do("POST", strings.Replace(path, "{id}", to.transaction, 1), to.key, `{"query":"RETURN 1"`+fields+`}`).Body.String()
		}
	}
	timeout := fmt.Sprintf(`,"timeout_ms":%d`, limit.Milliseconds())
	for _, c := range []struct {
		name   string
		limits tenancy.Limits
		send   func(target) string
		want   string
	}{
		{"a token", noToken, post("/cypher", timeout), "requests_per_second"},
		{"a token, by the plan's limit", hurried, post("/cypher", ""), "requests_per_second"},
		{"a token, by the plan's limit below the client's", hurried, post("/cypher", `,"timeout_ms":60000`), "requests_per_second"},
		{"a token in a transaction", noToken, post("/tx/{id}", timeout), "requests_per_second"},
		{"a token over Bolt", noToken, func(to target) string { return runOverBolt(to.network, to.BoltAddress, to.key, limit) }, "rate"},
		{"units", noUnits, post("/cypher", timeout), "requests_per_month"},
		{"units in a transaction", noUnits, post("/tx/{id}", timeout), "requests_per_month"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := &apitest.Network{}
				cluster := apitest.StartWith(t, 3, apitest.Options{Network: network})
				leader, follower := cluster.Leader(t), cluster.Follower(t)
				operator := cluster.Operator(t, leader)
				tenant := succeeded(leader.Service.Components().Tenants.Create(t.Context(), operator, tenants.Spec{Name: "ann", Limits: c.limits}))
				key := succeeded(leader.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{Tenant: tenant.ID.String(), Name: "k", Permissions: tenancy.EveryPermission()})).Text
				begun := succeeded(follower.Service.Transactions().Begin(t.Context(), apitest.Authenticate(t, follower, key), transaction.TxSpec{}))
				to := target{&node{Node: follower, http: follower.HTTP.Handler()}, network, key, begun.ID}
				cluster.Links.Isolate(follower.Name)

				began := time.Now()
				if got, took := c.send(to), time.Since(began); took != limit || !strings.Contains(got, c.want) {
					t.Errorf("answered after %v with %q, want %q after %v", took, got, c.want, limit)
				}
			})
		})
	}
}

// runOverBolt logs in with Bolt 5.0, and returns the answer to a RUN with a timeout below 128 ms.
func runOverBolt(network *apitest.Network, address, key string, timeout time.Duration) string {
	conn := succeeded(network.Dial(context.Background(), "tcp", address))
	defer conn.Close()
	succeeded(conn.Write([]byte("\x60\x60\xb0\x17\x00\x00\x00\x05" + strings.Repeat("\x00", 12))))
	succeeded(io.ReadFull(conn, make([]byte, 4)))
	text := func(s string) string { return string([]byte{0xd0, byte(len(s))}) + s }
	exchangeBolt(conn, "\xb1\x01\xa4"+text("user_agent")+text("test")+text("scheme")+text("basic")+text("principal")+text("ann")+text("credentials")+text(key))
	return exchangeBolt(conn, "\xb3\x10"+text("RETURN 1")+"\xa0\xa1"+text("tx_timeout")+string([]byte{byte(timeout.Milliseconds())}))
}

// exchangeBolt sends a message and returns its answer, each of one chunk.
func exchangeBolt(conn net.Conn, message string) string {
	succeeded(conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(message))), message+"\x00\x00"...)))
	var size [2]byte
	succeeded(io.ReadFull(conn, size[:]))
	answer := make([]byte, int(binary.BigEndian.Uint16(size[:]))+2)
	succeeded(io.ReadFull(conn, answer))
	return string(answer)
}
