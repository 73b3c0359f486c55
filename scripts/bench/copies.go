package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const copyColumns = "relationships: | a copy: | its processor time: | most added memory: | an export and an import, at the node: | at the client: | ratio:"

// measureCopies compares the copy of a database with its export and import, at two sizes.
func measureCopies(ctx context.Context, o options, r *report.Report) error {
	for _, relationships := range []int{int(200_000 * o.scale), int(2_000_000 * o.scale)} {
		if err := measureCopy(ctx, o, r, relationships); err != nil {
			return err
		}
	}
	return nil
}

func measureCopy(ctx context.Context, o options, r *report.Report, relationships int) (err error) {
	n, err := startNexus(ctx, o, cluster.Options{Nodes: 1, Env: []string{"NEXUS_MEMORY_BUDGET=4GiB"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	if err := n.addPeople(ctx, relationships/5); err != nil {
		return err
	}
	var addedMiB float64
	copied, err := n.spend(true, func() error {
		stop := n.watchMemory(&addedMiB)
		defer stop()
		_, err := n.ask(ctx, n.tenant, "CREATE DATABASE copy AS COPY OF neo4j")
		return err
	})
	if err == nil {
		_, err = n.ask(ctx, n.tenant, "DROP DATABASE copy", "CREATE DATABASE copy")
	}
	if err != nil {
		return err
	}
	file := filepath.Join(n.cluster.Dir, "export.jsonl")
	var client time.Duration
	moved, err := n.spend(true, func() error {
		return errors.Join(n.command(&client, "export", file, "--overwrite"), n.command(&client, "import", file, "--database", "copy", "--yes"))
	})
	ratio := float64(copied.processor) / float64(moved.processor+client)
	r.Results.Row(copyColumns, report.Count(relationships), report.Time(float64(copied.elapsed)), report.Time(float64(copied.processor)),
		report.Number(addedMiB)+" MiB", report.Time(float64(moved.processor)), report.Time(float64(client)), report.Number(ratio))
	r.Target("a copy against an export and an import", report.Number(ratio)+" ×", "≤ 1 ×", ratio <= 1)
	return err
}

// addPeople fills a new tenant with nodes that have five relationships each, and loads it afresh.
func (n *nexus) addPeople(ctx context.Context, people int) (err error) {
	const batch = 5000
	if n.tenant, err = n.cluster.Tenant(ctx, "people", nil); err != nil {
		return err
	}
	if _, err := n.ask(ctx, n.tenant, "CREATE CONSTRAINT FOR (p:Person) REQUIRE p.id IS UNIQUE"); err != nil {
		return err
	}
	link := fmt.Sprintf("UNWIND range(%%d, %%d) AS id UNWIND range(1, 5) AS i MATCH (a:Person {id: id}), (b:Person {id: (id * 7919 + i) %%%% %d}) "+
		"CREATE (a)-[:KNOWS {since: i}]->(b)", people)
	err = errors.Join(n.askInBatches(ctx, "UNWIND range(%d, %d) AS id CREATE (:Person {id: id, name: 'person ' + id})", people, batch),
		n.askInBatches(ctx, link, people, batch))
	if awaitQuiet(n); err == nil {
		err = n.restart(ctx) // so that no spare memory hides what the copy takes
	}
	if err == nil {
		_, err = n.ask(ctx, n.tenant, "MATCH (p:Person {id: 1}) RETURN p")
	}
	return err
}

// watchMemory notes by how much the private memory of a node rises at most, until stop is called.
func (n *nexus) watchMemory(addedMiB *float64) (stop func()) {
	before, stopped := largestMiB(n.Processes()), make(chan struct{})
	go func() {
		for {
			select {
			case stopped <- struct{}{}:
				return
			case <-time.After(50 * time.Millisecond):
				*addedMiB = max(*addedMiB, largestMiB(n.Processes())-before)
			}
		}
	}()
	return func() { <-stopped }
}

// command runs the binary as a client with the tenant's key, and adds its processor time to spent.
func (n *nexus) command(spent *time.Duration, arguments ...string) error {
	return n.commandAs(n.tenant.Key(), spent, arguments...)
}

// commandAs is command with any key. Both run in the cluster's directory.
func (n *nexus) commandAs(key string, spent *time.Duration, arguments ...string) error {
	binary, err := filepath.Abs(n.cluster.Binary())
	if err != nil {
		return err
	}
	child := cluster.Child(binary, arguments...)
	child.Dir = n.cluster.Dir
	child.Env = append(os.Environ(), "NEXUS_ADDR="+n.cluster.Nodes[0].HTTP, "NEXUS_API_KEY="+key)
	if output, err := child.CombinedOutput(); err != nil {
		return fmt.Errorf("nexus %s: %w: %s", arguments[0], err, output)
	}
	*spent += child.ProcessState.UserTime() + child.ProcessState.SystemTime()
	return nil
}
