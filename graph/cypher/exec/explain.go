package exec

import (
	"context"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// planCopies is how often the description of a plan is in memory: as it grows, and as a frontend encodes it.
const planCopies = 4

// planSpending charges the text and the tree of a plan as the query's memory, with a checkpoint for each operator.
func planSpending(ctx context.Context, in *Inputs) plan.Spend {
	var held int64
	return func(bytes int) error {
		held += planCopies * int64(bytes)
		if in.MaxMemoryBytes > 0 && uint64(held) > in.MaxMemoryBytes {
			return &LimitError{Limit: "memory", Value: in.MaxMemoryBytes}
		}
		return Checkpoint(ctx, in.Pacer, held)
	}
}

// explainPlan returns a plan as a tree, and as rows of text unless only that is wanted.
func explainPlan(ctx context.Context, p *plan.Plan, g *graph.Graph, in *Inputs, sink Sink) (Result, error) {
	spend := planSpending(ctx, in)
	tree, err := p.Tree(g, nil, spend)
	if err != nil {
		return Result{}, err
	}
	result := Result{Plan: tree, Warnings: p.Warnings, MissingIndexes: p.MissingIndexes}
	if in.PlanOnly {
		return result, sink.Columns(p.Query.Explained)
	}
	text, err := p.Text(nil, spend)
	if err != nil {
		return Result{}, err
	}
	if err := sink.Columns(slices.Clone(bind.ExplainColumns)); err != nil {
		return Result{}, err
	}
	for line := range strings.Lines(text) {
		if err := sink.Row(g, []value.Value{value.String(strings.TrimRight(line, "\n"))}); err != nil {
			return Result{}, err
		}
		result.Rows++
	}
	return result, nil
}
