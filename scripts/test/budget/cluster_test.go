package budget

import (
	"bytes"
	"fmt"
	"math"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// latency is that of each message. It lets concurrent writes queue behind a commit, and is far below any period of a node.
const latency = 10 * time.Microsecond

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(2) // pools and workers are per processor, so allocations would depend on the machine
	m.Run()
}

// cluster is a new cluster of three in virtual time, with counters.
type cluster struct {
	*apitest.Cluster
	t                *testing.T
	network          *apitest.Network
	leader, follower *apitest.Node
	tenants          []tenancy.ID
	keys             []string
	storeSyncs       atomic.Int64
}

func start(t *testing.T, tenants int) *cluster { return startOn(t, "pro", tenants) }

func startOn(t *testing.T, plan string, count int) *cluster {
	c := &cluster{t: t, network: &apitest.Network{Delay: func() time.Duration { return latency }}}
	disk := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData {
			c.storeSyncs.Add(1)
		}
		return nil
	}))
	c.Cluster = apitest.StartWith(t, 3, apitest.Options{Network: c.network, Syncs: true, Store: fsm.StoreOptions{}.WithFS(disk)})
	c.leader, c.follower = c.Leader(t), c.Follower(t)
	for i := range count {
		account, key := c.TenantWith(t, tenants.Spec{Name: fmt.Sprint("tenant-", i), Plan: plan})
		c.tenants, c.keys = append(c.tenants, account.ID), append(c.keys, key)
	}
	time.Sleep(time.Second)
	return c
}

// cypher sends a request over HTTP, which must succeed with want in its answer.
func (c *cluster) cypher(n *apitest.Node, key, body, want string) {
	if r := n.Do("POST", "/cypher", key, body); r.Code != http.StatusOK || !bytes.Contains(r.Body.Bytes(), []byte(want)) {
		c.t.Errorf("%s: got %d %s, want %s", body, r.Code, r.Body, want)
	}
}

// rounds is how often a scenario is measured, each time with other tenants. Periodic work may fall into one of them.
const rounds = 3

// median returns the costs of work for one tenant.
func (c *cluster) median(work func(keys []string)) Counts {
	samples, counts := map[string][]float64{}, Counts{}
	for keys := range slices.Chunk(c.keys, len(c.keys)/rounds) {
		time.Sleep(337 * time.Millisecond) // out of step with every period
		for name, value := range c.measure(len(keys), func() { work(keys) }) {
			samples[name] = append(samples[name], value)
		}
	}
	for name, values := range samples {
		slices.Sort(values)
		counts[name] = values[rounds/2]
	}
	return counts
}

// measure runs work, and returns its costs for each of a number of requests.
func (c *cluster) measure(requests int, work func()) Counts {
	var from, to runtime.MemStats
	synctest.Wait()
	before, first := c.totals(), c.leader.Machine.Applied()+1
	runtime.ReadMemStats(&from)
	work()
	time.Sleep(10 * latency) // for the slower follower
	synctest.Wait()
	runtime.ReadMemStats(&to)
	counts := c.totals()
	counts["allocations"], counts["log-bytes"] = float64(to.Mallocs-from.Mallocs), 0
	if size.RaceDetector { // it empties pools at random
		counts["allocations"] = math.NaN()
	}
	if last := c.leader.Machine.Applied(); last >= first {
		err := c.leader.Raft.Entries(first, last, func(entry *hraft.Log) error {
			counts["log-bytes"] += float64(len(entry.Data))
			return nil
		})
		if err != nil {
			c.t.Fatal(err)
		}
	}
	for name := range counts {
		counts[name] = (counts[name] - before[name]) / float64(requests)
	}
	return counts
}

func (c *cluster) totals() Counts {
	counts := Counts{"syncs": float64(c.storeSyncs.Load()), "log-entries": float64(c.leader.Machine.Applied()), "peer-calls": float64(c.Links.Sent())}
	for _, n := range c.Nodes {
		counts["syncs"] += c.metric(n, "nexus_raft_sync_seconds_count")
	}
	for _, tenant := range c.tenants {
		counts["stored-bytes"] += float64(c.leader.Machine.Registry().Usage(tenant).Bytes)
	}
	return counts
}

// metric returns the value of a series in a node's /metrics.
func (c *cluster) metric(n *apitest.Node, series string) (value float64) {
	_, rest, _ := strings.Cut(n.Do("GET", "/metrics", c.OperatorKey, "").Body.String(), "\n"+series+" ")
	if _, err := fmt.Sscan(rest, &value); err != nil {
		c.t.Fatalf("%s of %s: %v", series, n.Name, err)
	}
	return value
}
