// Package sample contains the graph and the queries of all measurements of cost, so that their figures are comparable.
//
// Of the product it must import only the clients for load.
package sample

import (
	"context"
	"fmt"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// The queries. $id is the number of the request.
const (
	PointRead = "MATCH (p:Point {id: $id}) RETURN p.name"
	TwoHops   = "MATCH (p:Point {id: $id})-[:KNOWS]->()-[:KNOWS]->(q) RETURN count(DISTINCT q)"
	Create    = "CREATE (:Single {id: $id, name: 'a single one'})"
)

// Check sends one request, and checks that one which reads returns data.
func Check(ctx context.Context, t *load.Target, reads bool) error {
	rows, err := t.Rows(ctx, 0)
	if err == nil && reads && (len(rows) == 0 || rows[0][0] == "0") {
		return fmt.Errorf("answered the rows %v", rows)
	}
	return err
}

const (
	batch         = 1_000
	relationsEach = 5
)

// Fill creates the given number of points, numbered like the requests of package load, with five relationships each.
func Fill(ctx context.Context, client *cluster.Client, node *cluster.Node, points int) error {
	ask := func(text string, from int) error {
		answer, _, err := client.Cypher(ctx, node, cluster.Query{Text: text, Parameters: map[string]any{
			"from": from, "to": min(from+batch, points) - 1, "base": load.FirstNumber, "each": relationsEach, "points": points,
		}})
		if err == nil {
			err = answer.Err()
		}
		if err != nil {
			return fmt.Errorf("fill: %s: %w", text, err)
		}
		return nil
	}
	if err := ask("CREATE INDEX point_id FOR (p:Point) ON (p.id)", 0); err != nil {
		return err
	}
	for _, text := range []string{
		"UNWIND range($from, $to) AS i CREATE (:Point {id: $base + i, name: 'point ' + toString(i)})",
		"UNWIND range($from, $to) AS i MATCH (p:Point {id: $base + i}) UNWIND range(1, $each) AS j " +
			"MATCH (q:Point {id: $base + (i * 31 + j * 977) % $points}) CREATE (p)-[:KNOWS]->(q)",
	} {
		for from := 0; from < points; from += batch {
			if err := ask(text, from); err != nil {
				return err
			}
		}
	}
	return nil
}
