package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// call is one call of an aggregate function.
type call struct {
	function *fn.Aggregate
	distinct bool
	fixed    bool // the size of the state is constant, and counted once
	args     []eval
	slot     int
	at       ast.Node
}

// stateOverhead is the estimated size of a state besides its own Size.
const stateOverhead = 64

// grouping is the compiled form, which all executions share.
type grouping struct {
	keys     []computed
	keySlots []int
	calls    []call
	weights  []plan.Weight
	// owner is the slot of the only variable that the keys read, if they are it or its properties; otherwise -1.
	owner int
}

// aggregate groups rows by equivalent keys. It returns the groups in the order of their first rows.
type aggregate struct {
	next   operator
	pipe   *pipe
	shared *grouping
	groups rowSet
	states []fn.Accumulator // len(calls) for each group
	args   [5]value.Value
	held   int64
	// lastGroup is the group of the last row, if the owner of its keys was the node lastOwner.
	lastOwner value.Value
	lastGroup int32
}

func (c *compiler) aggregate(o *plan.Aggregate) stage {
	g := &grouping{keys: c.items(o.Keys), weights: o.Weights, owner: c.ownerOf(o.Keys)}
	for _, key := range o.Keys {
		g.keySlots = append(g.keySlots, key.Out.Slot)
	}
	defer func(outer bool) { c.readsRecurring = outer }(c.readsRecurring)
	c.readsRecurring = c.plan.Rules&plan.RuleColumns != 0
	for _, a := range o.Aggregates {
		g.calls = append(g.calls, call{a.Function, a.Distinct, a.Function.Fixed && !a.Distinct, c.exprs(a.Args), a.Slot, a.Call})
	}
	return func(next operator, p *pipe) operator {
		p.aggregate = &aggregate{next: next, pipe: p, shared: g, groups: rowSet{width: len(g.keySlots)}}
		return p.aggregate
	}
}

// ownerOf returns grouping.owner. Expansions give many rows in turn for one node, which then share a group.
func (c *compiler) ownerOf(keys []bind.Item) int {
	owner := -1
	for _, key := range keys {
		e := key.Expr
		if property, ok := e.(*ast.Property); ok {
			e = property.Target
		}
		_, computed := c.query.Slots[key.Expr]
		slot, plain := c.plainSlot(e)
		if computed || !plain || owner >= 0 && slot != owner || c.query.Writes || c.query.InTransactions || c.program.profile != nil {
			return -1
		}
		owner = slot
	}
	return owner
}

func (o *aggregate) push(r *run) error {
	if err := r.step(); err != nil {
		return err
	}
	at, err := o.groupOf(r)
	if err != nil {
		return err
	}
	for i := range o.shared.calls {
		if o.shared.weights != nil {
			err = o.addWeighted(r, &o.shared.calls[i], o.state(at, i), o.shared.weights[i])
		} else {
			err = o.add(r, &o.shared.calls[i], o.state(at, i))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// count is push for n rows with the keys of the current one, if all calls count rows.
func (o *aggregate) count(r *run, n int64) error {
	if n == 0 {
		return nil
	}
	at, err := o.groupOf(r)
	if err != nil {
		return err
	}
	for i := range o.shared.calls {
		fn.CountRows(o.state(at, i), n)
	}
	return r.step()
}

// countNodes is push for rows with the keys of the current one, if the only call counts distinct nodes.
func (o *aggregate) countNodes(r *run, nodes []value.NodeID) error {
	at, err := o.groupOf(r)
	if err != nil {
		return err
	}
	state := o.state(at, 0)
	before := state.Size()
	fn.CountNodes(state, nodes)
	grown := state.Size() - before
	o.held += grown
	return r.hold(grown)
}

// groupOf returns the group of the current row, which it adds if necessary.
func (o *aggregate) groupOf(r *run) (int32, error) {
	if len(o.shared.keySlots) == 0 && o.groups.count() > 0 {
		return 0, nil
	}
	if o.shared.owner < 0 || r.row[o.shared.owner].Kind() != value.KindNode {
		o.lastOwner = value.Null
		return o.findGroup(r)
	}
	var err error
	if owner := r.row[o.shared.owner]; owner != o.lastOwner {
		o.lastOwner = owner
		o.lastGroup, err = o.findGroup(r)
	}
	return o.lastGroup, err
}

func (o *aggregate) findGroup(r *run) (int32, error) {
	if err := compute(r, o.shared.keys); err != nil {
		return 0, err
	}
	at, hash := o.groups.find(r, o.shared.keySlots)
	if at < 0 {
		return o.group(r, hash)
	}
	return at, nil
}

func (o *aggregate) state(group int32, call int) fn.Accumulator {
	return o.states[int(group)*len(o.shared.calls)+call]
}

// group adds a group.
func (o *aggregate) group(r *run, hash uint64) (int32, error) {
	at, err := o.groups.insert(r, o.shared.keySlots, hash)
	size := int64(0)
	for i := range o.shared.calls {
		c := &o.shared.calls[i]
		state := c.function.New(c.distinct)
		o.states = append(o.states, state)
		size += stateOverhead + state.Size()
	}
	o.held += size
	if err != nil {
		return at, err
	}
	return at, r.hold(size)
}

func (o *aggregate) add(r *run, c *call, state fn.Accumulator) error {
	args, began := o.args[:0], r.built
	for _, e := range c.args {
		v, err := e(r)
		if err != nil {
			return err
		}
		args = append(args, v)
	}
	r.built = began // the state counts what it keeps
	if c.fixed {
		if err := state.Add(args); err != nil {
			return convertError(c.at, err)
		}
		return nil
	}
	before := state.Size()
	if err := state.Add(args); err != nil {
		return convertError(c.at, err)
	}
	if grown := state.Size() - before; grown != 0 {
		o.held += grown
		return r.hold(grown)
	}
	return nil
}

func (o *aggregate) finish(r *run) error {
	if o.groups.count() == 0 && len(o.shared.keySlots) == 0 {
		if _, err := o.group(r, hashSeed); err != nil {
			return err
		}
	}
	for at := range o.groups.count() {
		for i, slot := range o.shared.keySlots {
			r.row[slot] = o.groups.at(at, i)
		}
		for i := range o.shared.calls {
			c := &o.shared.calls[i]
			state := o.state(int32(at), i)
			if slow, ok := state.(fn.Settling); ok {
				if err := slow.Settle(r.step); err != nil {
					return err
				}
			}
			if late, ok := state.(fn.Finishing); ok {
				if err := late.Finish(&r.fn, r.program.plan.Query.Text); err != nil {
					return convertError(c.at, err)
				}
			}
			v, err := state.Result()
			if err == nil {
				err = value.CheckShape(v)
			}
			if err != nil {
				return convertError(c.at, err)
			}
			r.row[c.slot] = v
		}
		if err := r.pass(o.next); err != nil {
			if o.pipe.absorb(err) == nil {
				break
			}
			r.release(o.held + o.groups.held) // the query goes on if a LIMIT after this subquery has ended it
			return err
		}
	}
	o.lastOwner = value.Null
	o.groups.release(r)
	r.release(o.held)
	o.groups = rowSet{width: len(o.shared.keySlots)}
	o.states = nil
	o.held = 0
	return o.next.finish(r)
}
