package cypher

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/expiry"
	"github.com/hivellm/nexus/graph/value"
)

// draftHolder is the fn.SchemaWriter of a run, which also gives access to its draft.
type draftHolder interface {
	Draft() *graph.Draft
}

// expiryProcedures show, pause and resume the expiry rules of a database.
func expiryProcedures() []*fn.Procedure {
	columns := []string{"name", "entityType", "labelOrType", "property", "after", "overdue", "nextDue", "paused", "reason"}
	return []*fn.Procedure{{
		Name: "db.expiry.status", Description: "each expiry rule, with how much is overdue, and why it waits", Volatile: true, Columns: columns,
		Call: func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
			if err := c.CheckSchemaAccess(); err != nil {
				return err
			}
			return yieldRules(c, c.Graph, yield)
		},
	}, {
		Name: "db.expiry.pause", Description: "no rows; nothing expires in the database until `db.expiry.resume`", Writes: true, Defines: true, Unbilled: true,
		Call: func(c *fn.Context, _ []value.Value, _ func([]value.Value) error) error {
			return expiry.Pause(c.Schema.(draftHolder).Draft(), c.Server)
		},
	}, {
		Name: "db.expiry.resume", Description: "ends the pause of the database's expiry, and returns the rows of `db.expiry.status`", Writes: true, Defines: true, Unbilled: true,
		Volatile: true, Columns: columns, Call: resumeExpiry,
	}}
}

func resumeExpiry(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
	if err := expiry.CheckDeletion(c.Server); err != nil {
		return err
	}
	d := c.Schema.(draftHolder).Draft()
	if err := graph.SetExpiryPause(d, graph.ExpiryRuns); err != nil {
		return err
	}
	return yieldRules(c, d.View(), yield)
}

func yieldRules(c *fn.Context, g *graph.Graph, yield func([]value.Value) error) error {
	rules := graph.ExpiryRules(g)
	for _, rule := range rules {
		if !rule.Built() {
			return graph.ErrBuilding
		}
	}
	graph.ReadExpiry(g, expiry.UnixMs(c.Clock.Statement))
	why, paused := expiry.Hold(g, c.Server)
	for _, rule := range rules {
		overdue, err := expiry.Overdue(rule, c.Clock.Statement, func() error { return c.Charge(0) })
		if err != nil {
			return err
		}
		var next, reason value.Value
		if ms := rule.NextDueMs(); ms != 0 {
			next = value.DateTimeOf(value.DateTime{EpochSeconds: ms / 1000, Nano: int32(ms%1000) * 1e6})
		}
		if why != "" {
			reason = value.String(why)
		}
		d := rule.Definition()
		if err := yield([]value.Value{
			value.String(d.Name), value.String(d.Entity.String()), value.String(d.LabelsOrTypes[0]), value.String(d.Properties[0]),
			rule.Period(), value.Int(overdue), next, value.Bool(paused), reason,
		}); err != nil {
			return err
		}
	}
	return nil
}
