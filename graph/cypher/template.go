package cypher

import (
	"context"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// instance makes a query run as a template, which it shares with all texts that differ from its own only in their values.
type instance struct {
	text     string
	template *Query
	values   *parse.TakenLiterals
	// parameters are those of the text.
	parameters []string
}

// prepareNew prepares a text that is not cached, as an instance of a cached template if it can be one.
func (c *Cache) prepareNew(text string, pace Checkpoint) (*Query, error) {
	tree, err := parse.Parse(text)
	if err != nil {
		return nil, convertError(err)
	}
	templateText, values := parse.TakeLiterals(tree)
	if values == nil || c.maxBytes <= 0 {
		return bindQuery(tree, builtins, pace)
	}
	template := c.Find(templateText)
	if template == nil {
		// An error must speak of the text, and so must whatever stores the query or its errors.
		if template, err = prepare(templateText, builtins, pace); err != nil && !errors.As(err, new(*Error)) { // the checkpoint's
			return nil, err
		} else if err != nil || template.showsText() {
			return bindQuery(tree, builtins, pace)
		}
		c.keep(template)
	} else if template.showsText() {
		return bindQuery(tree, builtins, pace)
	}
	return &Query{bound: template.bound, steps: template.steps, instance: &instance{
		text: text, template: template, values: values, parameters: slices.DeleteFunc(slices.Clone(template.Parameters()), parse.IsLiteralName),
	}}, nil
}

// showsText reports whether the query's text, or a position in it, may reach a client other than in an error or a notification.
func (q *Query) showsText() bool {
	return q.bound.Projections || q.bound.LoadsFiles || q.bound.InTransactions || q.bound.Defines || q.bound.ReadsSchema
}

// runInstance runs the template with the query's values.
func runInstance(ctx context.Context, q *Query, g *graph.Graph, d *graph.Draft, in exec.Inputs, sink Sink) (Summary, error) {
	i := q.instance
	in.Parameters = i.values.Beside(in.Parameters, i.parameters)
	summary, err := runBound(ctx, i.template, i.template.bound, g, d, in, sink)
	if failed, ok := errors.AsType[*Error](err); ok && failed.Line > 0 {
		failed.Offset = q.offset(failed.Offset)
		failed.Line, failed.Column = ast.Position(i.text, failed.Offset)
	}
	return summary, err
}

// offset converts an offset in the text of q.bound to one in the query's own.
func (q *Query) offset(inBound int) int {
	if q.instance == nil {
		return inBound
	}
	return q.instance.values.Offset(inBound)
}
