package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	// The bounds of a first search against a first plain read, and of that against the previous release's.
	coldSearchTarget, coldReadTarget = 2, 1.2

	// The words of a text. The full-text index of long ones is as large as they are, and a plain read loads it too.
	shortText, longText = 40, 250

	coldColumns = "words in a text: | first query after a restart | processor time: | of the plain read: | previous release: | of that:"
)

// measureCold compares the first queries of a database of documents that is not in memory, in this release and in the previous one.
func measureCold(ctx context.Context, o options, r *report.Report) error {
	for _, words := range []int{shortText, longText} {
		if err := measureColdTexts(ctx, o, r, words); err != nil {
			return err
		}
	}
	r.Results.Note("%s documents, each with %d numbers.", report.Count(cmp.Or(o.size.Documents, 30_000)), cmp.Or(o.size.Dimensions, 768))
	return nil
}

func measureColdTexts(ctx context.Context, o options, r *report.Report, words int) (err error) {
	documents, dimensions, previous := cmp.Or(o.size.Documents, 30_000), cmp.Or(o.size.Dimensions, 768), o
	if previous.binary, err = cluster.BuildNeighbour(ctx); err != nil {
		return err
	}
	var sides []*nexus
	for _, release := range []options{o, previous} {
		n, failed := startNexus(ctx, release, cluster.Options{Nodes: 1, Env: []string{"NEXUS_MEMORY_BUDGET=2GiB"}})
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, n.Close()) }()
		if err := n.addDocuments(ctx, documents, dimensions, words); err != nil {
			return err
		}
		sides = append(sides, n)
	}
	var plain load.Series
	for _, q := range []struct{ name, text string }{
		{"plain read", "MATCH (d:Document {id: 7}) RETURN count(d) * 5"},
		{"vector search", fmt.Sprintf("CALL db.index.vector.queryNodes('near', 5, [i IN range(1, %d) | sin(i)]) YIELD node RETURN count(node)", dimensions)},
		{"full-text search", "CALL db.index.fulltext.queryNodes('words', 'w7', {limit: 5}) YIELD node RETURN count(node)"},
	} {
		rounds, err := load.RunPaired(o.runs, sides, func(n *nexus) (float64, error) { return n.firstAnswer(ctx, q.text) })
		if err != nil {
			return err
		}
		own, earlier := load.Series(rounds[0]), load.Series(rounds[1])
		if plain == nil {
			plain = own
			ratio := own.Over(earlier).Spread().Median
			r.Target(fmt.Sprintf("plain read against the previous release, %d words", words), report.Number(ratio)+" ×", fmt.Sprintf("≤ %g ×", coldReadTarget), ratio <= coldReadTarget)
		} else {
			ratio := own.Over(plain).Spread().Median
			r.Target(fmt.Sprintf("%s against the plain read, %d words", q.name, words), report.Number(ratio)+" ×", fmt.Sprintf("≤ %d ×", coldSearchTarget), ratio <= coldSearchTarget)
		}
		r.Results.Row(coldColumns, report.Count(words), q.name, report.Time(own.Spread().Median), report.Range(own.Over(plain).Spread()), report.Time(earlier.Spread().Median),
			report.Range(own.Over(earlier).Spread()))
	}
	return nil
}

// addDocuments fills a new tenant, and waits until its database has an image.
func (n *nexus) addDocuments(ctx context.Context, documents, dimensions, words int) (err error) {
	if n.tenant, err = n.cluster.Tenant(ctx, "library", nil); err != nil {
		return err
	}
	if _, err := n.ask(ctx, n.tenant, "CREATE INDEX FOR (d:Document) ON d.id", "CREATE FULLTEXT INDEX words FOR (d:Document) ON EACH [d.text]",
		fmt.Sprintf("CREATE VECTOR INDEX near FOR (d:Document) ON d.embedding OPTIONS {indexConfig: {`vector.dimensions`: %d}}", dimensions)); err != nil {
		return err
	}
	create := fmt.Sprintf("UNWIND range(%%d, %%d) AS id CREATE (:Document {id: id, embedding: [i IN range(1, %d) | sin(i * (1 + id %%%% 100)) + rand() - 0.5], "+
		"text: reduce(text = '', i IN range(1, %d) | text + ' w' + toInteger(20000 * rand() ^ 3))})", dimensions, words)
	if err := n.askInBatches(ctx, create, documents, 500); err != nil {
		return err
	}
	err = cluster.Until(ctx, "an image", func() (bool, error) {
		awaitQuiet(n)
		images, err := filepath.Glob(filepath.Join(n.cluster.Nodes[0].Dir, "cache", "*[0-9]*"))
		return len(images) > 0, err
	})
	awaitQuiet(n)
	return err
}

// firstAnswer restarts the node, and returns the nanoseconds of its processors for a query that returns 5.
func (n *nexus) firstAnswer(ctx context.Context, text string) (float64, error) {
	awaitQuiet(n)
	if err := n.restart(ctx); err != nil {
		return 0, err
	}
	spent, err := n.spend(false, func() error {
		answer, err := n.ask(ctx, n.tenant, text)
		if err == nil && string(answer.RawRows) != "[[5]]" {
			err = fmt.Errorf("%s returns %s", text, answer.RawRows)
		}
		return err
	})
	return float64(spent.processor), err
}
