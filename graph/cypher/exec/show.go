package exec

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// listing passes on the rows of a SHOW command.
type listing struct {
	through
	clause *bind.Show
	names  eval
	// guarded is true if the query's own permission does not cover the listing.
	guarded bool
}

func (c *compiler) show(o *plan.Show) stage {
	names := c.optionalExpr(o.Clause.Names)
	guarded := o.Clause.Listing.Schema && !c.query.ReadsSchema
	return func(next operator, _ *pipe) operator { return &listing{through{next}, o.Clause, names, guarded} }
}

func (o *listing) push(r *run) error {
	names, err := o.chosen(r)
	if err == nil && o.guarded {
		err = r.fn.CheckSchemaAccess()
	}
	if err != nil {
		return err
	}
	err = o.clause.Listing.Rows(&r.fn, names, func(row []value.Value) error {
		before := r.built
		defer func() { r.built = before }()
		if err := cmp.Or(r.step(), r.Charge(value.List(row).Spread())); err != nil { // a definition can have megabytes
			return err
		}
		for i, out := range o.clause.Out {
			r.row[out.Slot] = row[i]
		}
		return r.pass(o.next)
	})
	if own, failed := err.(*fn.Error); failed { // not an error of the rows that follow
		return fail(o.clause.Names, own.Type, own.Detail, "%s", own.Message)
	}
	return err
}

// chosen returns the names that rows must have, or nil for all rows.
func (o *listing) chosen(r *run) ([]string, error) {
	if o.names == nil {
		return nil, nil
	}
	v, err := o.names(r)
	if err != nil {
		return nil, err
	}
	list := []value.Value{v}
	if v.Kind() == value.KindList {
		list = v.List()
	}
	names := make([]string, len(list))
	for i, name := range list {
		if name.Kind() != value.KindString {
			return nil, fail(o.clause.Names, ast.TypeError, "InvalidArgumentType", "a name after SHOW %s must be STRING, found %s", o.clause.Listing.Name, name.Kind())
		}
		names[i] = name.Str()
	}
	return names, nil
}
