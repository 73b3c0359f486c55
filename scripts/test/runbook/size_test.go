//go:build system

package runbook

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestMillions backs up two million records under writers and restores them. It logs what that costs.
func TestMillions(t *testing.T) {
	if !cluster.Full() {
		t.Skip("a measurement: set NEXUS_FULL=1")
	}
	o := newOperator(t, cluster.Options{})
	large, busy := o.tenant("large"), o.tenant("busy")
	const records = 2_000_000
	for from := 0; from < records/4; from += 10_000 {
		o.write(large.Client, fmt.Sprintf(`UNWIND range(%d, %[1]d + 9999) AS i
			CREATE (a:Person {id: i, name: 'person ' + i, score: rand()})-[:HAS {since: i %% 50}]->(:Account {id: randomUUID()})-[:OF]->(a)`, from))
	}
	var alone, beside []time.Duration
	for range 5 {
		alone = append(alone, o.writeDuring(busy, "sleep 5")...)
		beside = append(beside, o.writeDuring(busy, "nexus backup create backups/ >&2")...)
	}
	t.Logf("p99 of a write: %s alone, %s during a backup (%.2f x)", p99(alone), p99(beside), float64(p99(beside))/float64(p99(alone)))
	o.writeDuring(large, "nexus backup create backups/ --incremental >&2")

	before := o.archived()
	began := time.Now()
	o.run("nexus backup restore backups/ --data plain --node n1=10.0.0.1:15476 --node n2=10.0.0.2:15476 --node n3=10.0.0.3:15476")
	t.Logf("restored into three folders: %.0f records/s", records/time.Since(began).Seconds())
	began = time.Now()
	o.follow("BACKUP.md", "Restore a cluster")
	t.Logf("the same with the archive: %.0f records/s", records/time.Since(began).Seconds())
	o.moveTo("acme2", 3)
	if after := o.digests(); !slices.Equal(after, before) {
		t.Fatalf("digests before %v, after %v", before, after)
	}
	began = time.Now()
	beside = o.writeDuring(busy, "nexus backup restore backups --tenant large")
	t.Logf("restored as a tenant: %.0f records/s; p99 of a neighbour's write %s, at most %s", records/time.Since(began).Seconds(), p99(beside), slices.Max(beside))
}

// writeDuring returns the times of the writes of one client for each node, while a command runs.
func (o *operator) writeDuring(k *cluster.Tenant, line string) []time.Duration {
	var writers sync.WaitGroup
	var done atomic.Bool
	times := make([][]time.Duration, len(o.Nodes))
	for i, n := range o.Nodes {
		writers.Go(func() {
			for !done.Load() {
				began := time.Now()
				if answer, _, err := k.Cypher(o.ctx, n, cluster.Query{Text: "CREATE (:Event)"}); err != nil || answer.Err() != nil {
					o.Errorf("a write on %s: %v, %+v", n.Name, err, answer)
					return
				}
				times[i] = append(times[i], time.Since(began))
			}
		})
	}
	_, notes, code := o.try(line)
	done.Store(true)
	if writers.Wait(); code != 0 {
		o.Fatal(notes)
	}
	return slices.Concat(times...)
}

func p99(times []time.Duration) time.Duration {
	slices.Sort(times)
	return times[len(times)*99/100]
}
