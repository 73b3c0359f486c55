package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// ask sends statements over HTTP with a tenant's key, and returns the last answer.
func (n *nexus) ask(ctx context.Context, t *cluster.Tenant, statements ...string) (answer *cluster.Answer, err error) {
	for _, text := range statements {
		if answer, _, err = t.Cypher(ctx, n.cluster.Nodes[0], cluster.Query{Text: text}); err == nil {
			err = answer.Err()
		}
		if err != nil {
			return nil, fmt.Errorf("%.80s: %w", text, err)
		}
	}
	return answer, nil
}

// askInBatches runs a statement for consecutive ranges, which begin at 0. It has two verbs, for the first and the last number of a range.
func (n *nexus) askInBatches(ctx context.Context, format string, total, batch int) error {
	for first := 0; first < total; first += batch {
		if _, err := n.ask(ctx, n.tenant, fmt.Sprintf(format, first, min(first+batch, total)-1)); err != nil {
			return err
		}
	}
	return nil
}

// restart stops all nodes and starts them again, so that no database is in memory.
func (n *nexus) restart(ctx context.Context) error {
	if err := n.cluster.StopAll(ctx); err != nil {
		return err
	}
	for _, node := range n.cluster.Nodes {
		if err := node.Start(); err != nil {
			return err
		}
	}
	return n.cluster.Ready(ctx)
}

// effort is the time that some work has taken, and the nodes' processor time.
type effort struct{ elapsed, processor time.Duration }

// spend measures work. If putOff is set, the processor time includes what the nodes do afterwards.
func (n *nexus) spend(putOff bool, work func() error) (effort, error) {
	before, began := awaitQuiet(n), time.Now()
	err := work()
	elapsed, after := time.Since(began), serverUsage(n)
	if putOff {
		after = awaitQuiet(n)
	}
	return effort{elapsed, after.since(before)}, err
}

// metric returns the sum of a node's metrics of one name.
func (n *nexus) metric(ctx context.Context, node *cluster.Node, name string) (sum float64, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, node.URL()+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Authorization", "Bearer "+n.operatorKey)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	found := regexp.MustCompile(`(?m)^`+name+`(?:\{.*\})? (\S+)$`).FindAllSubmatch(text, -1)
	if err == nil && len(found) == 0 {
		err = fmt.Errorf("%s has no metric %s", node.Name, name)
	}
	for _, match := range found {
		value, failed := strconv.ParseFloat(string(match[1]), 64)
		sum, err = sum+value, errors.Join(err, failed)
	}
	return sum, err
}
