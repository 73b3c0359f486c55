//go:build system

package chaos

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	bench "github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	soakIdle     = 1_000     // connections that only wait
	soakRate     = 2_000     // transactions a second
	soakSessions = 32        // that share them
	soakRows     = 1_000_000 // read slowly, again and again
	soakBudget   = 512 << 20
)

// TestSoak offers two thousand small transactions a second through Neo4j's driver, half of them writes, while a thousand
// connections idle and a client reads a million rows slowly. None fails. It sends the transactions of a minute, or of what
// NEXUS_SOAK says, such as 30m. The rate that is reached depends on the machine, so it is logged, as is the memory of a process.
func TestSoak(t *testing.T) {
	if !cluster.Full() {
		t.Skip("SKIPPED: runs with make chaos")
	}
	span := time.Minute
	if text := os.Getenv("NEXUS_SOAK"); text != "" {
		var err error
		if span, err = time.ParseDuration(text); err != nil {
			t.Fatal(err)
		}
	}
	c := cluster.New(t, cluster.Options{Env: []string{fmt.Sprintf("NEXUS_MEMORY_BUDGET=%d", soakBudget)}})
	ctx := cluster.Within(t, 3*span+5*time.Minute)
	owner, err := c.Tenant(ctx, "soak", map[string]any{"max_query_ms": 3_600_000, "max_result_rows": 2 * soakRows})
	if err != nil {
		t.Fatal(err)
	}
	askWithRetry(t, ctx, owner.Client, c.Nodes[0], cluster.Query{Text: "CREATE INDEX FOR (s:Soak) ON (s.id)"})
	askWithRetry(t, ctx, owner.Client, c.Nodes[0], cluster.Query{Text: "UNWIND range(0, $last) AS i CREATE (:Soak {id: i, n: 0})", Parameters: map[string]any{"last": soakSessions - 1}})
	idle := make([]bench.Conn, soakIdle)
	for i := range idle {
		endpoint := bench.Endpoint{Address: c.Nodes[i%len(c.Nodes)].Bolt(), Key: owner.Key()}
		if idle[i], err = endpoint.DialBolt(); err != nil {
			t.Fatalf("idle connection %d: %v", i, err)
		}
		defer func() { _ = idle[i].Close() }()
	}
	driver, err := neo4j.NewDriver("neo4j://"+c.Nodes[0].Bolt(), neo4j.BasicAuth("", owner.Key(), ""))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = driver.Close(context.WithoutCancel(ctx)) }()
	running, stop := context.WithCancel(ctx)
	defer stop()
	most := peakMemory(running, c)
	var done, rows atomic.Int64
	each := int(span.Seconds()) * soakRate / soakSessions
	began := time.Now()
	err = parallel(ctx, soakSessions+1, func(ctx context.Context, i int) error {
		if i == soakSessions {
			return readSlowly(running, ctx, driver, &rows)
		}
		if err := soak(ctx, driver, i, each, began); err != nil {
			stop()
			return err
		}
		if done.Add(1) == soakSessions {
			stop()
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	took, sent := time.Since(began), each*soakSessions
	t.Logf("%d transactions in %v, %.0f/s; %d rows read slowly; at most %d MiB in a process",
		sent, took.Round(time.Second), float64(sent)/took.Seconds(), rows.Load(), <-most>>20)
	for i, conn := range idle {
		if _, err := bench.Ask(ctx, conn, bench.Statement{Text: "RETURN 1"}); err != nil {
			t.Fatalf("idle connection %d after %v: %v", i, span, err)
		}
	}
}

// soak sends one session's transactions, none before its time.
func soak(ctx context.Context, driver neo4j.Driver, session, count int, began time.Time) error {
	s := driver.NewSession(ctx, neo4j.SessionConfig{})
	defer func() { _ = s.Close(ctx) }()
	const every = time.Second * soakSessions / soakRate
	for i := range count {
		if early := time.Until(began.Add(time.Duration(i) * every)); early > 0 {
			if err := sleep(ctx, early); err != nil {
				return err
			}
		}
		execute, text := s.ExecuteWrite, "MATCH (s:Soak {id: $id}) SET s.n = s.n + 1 RETURN s.n"
		if i%2 == 1 {
			execute, text = s.ExecuteRead, "MATCH (s:Soak {id: $id}) RETURN s.n"
		}
		found, err := execute(ctx, func(tx neo4j.ManagedTransaction) (any, error) {
			result, err := tx.Run(ctx, text, map[string]any{"id": session})
			if err != nil {
				return nil, err
			}
			record, err := result.Single(ctx)
			if err != nil {
				return nil, err
			}
			return record.Values[0], nil
		})
		if err != nil || found != int64(i/2+1) {
			return fmt.Errorf("transaction %d of session %d, %s: got %v, %w", i, session, text, found, err)
		}
	}
	return nil
}

// readSlowly reads a million rows in two thousand steps, and begins again, until running ends.
func readSlowly(running, ctx context.Context, driver neo4j.Driver, rows *atomic.Int64) error {
	const step, rest = 500, 10 * time.Millisecond
	for running.Err() == nil {
		s := driver.NewSession(ctx, neo4j.SessionConfig{FetchSize: step})
		result, err := s.Run(ctx, "UNWIND range(1, $rows) AS i RETURN i, 'a row that is read slowly' AS text", map[string]any{"rows": soakRows})
		if err != nil {
			return err
		}
		for i := int64(1); running.Err() == nil && result.Next(ctx); i++ {
			if result.Record().Values[0] != i {
				return fmt.Errorf("row %d is %v", i, result.Record().Values)
			}
			rows.Add(1)
			if i%step == 0 {
				_ = sleep(running, rest)
			}
		}
		if err := result.Err(); err != nil {
			return err
		}
		if err := s.Close(ctx); err != nil {
			return err
		}
	}
	return nil
}
