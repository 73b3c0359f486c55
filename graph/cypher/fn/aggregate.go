package fn

import (
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Aggregate is an aggregate function.
type Aggregate struct {
	// Name is the name as Cypher writes it.
	Name string
	// Description says in a few words what it returns. Cypher's own functions have theirs in package show.
	Description string
	// Params are the parameters. A call may leave out the last Optional ones.
	Params   []Param
	Optional int
	// Projections: the function uses Context.Projections, and takes no DISTINCT.
	Projections bool
	// Result is the set of kinds that a non-null result may have.
	Result Types
	// Fixed is true if the state has a constant size without distinct, so that it need not be measured for each row.
	Fixed bool
	// New returns the state of one group. With distinct, equivalent first arguments count once.
	New func(distinct bool) Accumulator
}

// Accumulator aggregates the rows of one group. It is not safe for concurrent use.
type Accumulator interface {
	// Add adds the arguments of one row; it does not keep the slice. Rows with a null first argument are skipped.
	// Errors are *Error.
	Add(args []value.Value) error
	// Result returns the aggregate of all rows added so far.
	Result() (value.Value, error)
	// Size returns the approximate size of the state in bytes. It grows with Add and is cheap to compute.
	Size() int64
}

// Settling is an Accumulator with expensive work to do before Result. Settle does it, calls check at every step, and
// returns its error.
type Settling interface {
	Settle(check func() error) error
}

// CountStar is count(*): its accumulators count every Add, whatever the arguments.
var CountStar = &Aggregate{Name: "count", Result: Integer, Fixed: true, New: func(bool) Accumulator { return &countRows{} }}

// aggregates maps lower-case names to aggregate functions.
var aggregates = indexAggregates(allAggregates())

// LookupAggregate finds an aggregate function by name, in any case.
func LookupAggregate(name string) (*Aggregate, bool) {
	a, ok := aggregates[strings.ToLower(name)]
	return a, ok
}

// Aggregates returns all aggregate functions. The caller may change the slice, but not the functions.
func Aggregates() []*Aggregate { return aggregatesWithGQLNames(allAggregates()) }

func allAggregates() []*Aggregate {
	one := params(Param{"value", Any})
	summable := params(Param{"value", Number | Duration})
	number := params(Param{"value", Number})
	percentile := params(Param{"value", Number}, Param{"percentile", Number})
	return []*Aggregate{
		fixed("count", one, Integer, func() Accumulator { return &countRows{} }),
		aggregate("collect", one, List, func() Accumulator { return &collect{} }),
		fixed("sum", summable, Number|Duration, func() Accumulator { return &sum{} }),
		fixed("avg", summable, Float|Duration, func() Accumulator { return &average{} }),
		aggregate("min", one, Any, func() Accumulator { return &extreme{sign: -1} }),
		aggregate("max", one, Any, func() Accumulator { return &extreme{sign: 1} }),
		fixed("stDev", number, Float, func() Accumulator { return &deviation{sample: 1} }),
		fixed("stDevP", number, Float, func() Accumulator { return &deviation{} }),
		aggregate("percentileCont", percentile, Number, func() Accumulator { return &percentileCont{} }),
		aggregate("percentileDisc", percentile, Number, func() Accumulator { return &percentileDisc{} }),
	}
}

func indexAggregates(all []*Aggregate) map[string]*Aggregate {
	index := make(map[string]*Aggregate, len(all))
	for _, a := range all {
		index[strings.ToLower(a.Name)] = a
		if name, ok := gqlNames[a.Name]; ok {
			index[name] = a
		}
	}
	return index
}

// aggregate defines a function whose accumulators see no nulls, no wrong types and, with distinct, no duplicates.
func aggregate(name string, params []Param, result Types, state func() Accumulator) *Aggregate {
	a := &Aggregate{Name: name, Params: params, Result: result}
	a.New = func(distinct bool) Accumulator {
		g := &guard{aggregate: a, state: state()}
		if distinct {
			g.seen = &distinctSet{}
		}
		return g
	}
	return a
}

// fixed is like aggregate, for a state of constant size.
func fixed(name string, params []Param, result Types, state func() Accumulator) *Aggregate {
	a := aggregate(name, params, result, state)
	a.Fixed = true
	return a
}

// guard skips nulls, checks types and drops duplicates before the state sees a row.
type guard struct {
	aggregate *Aggregate
	state     Accumulator
	seen      *distinctSet
}

func (g *guard) Add(args []value.Value) error {
	if args[0].IsNull() {
		return g.checkRest(args)
	}
	for i := range g.aggregate.Params {
		if p := &g.aggregate.Params[i]; !p.Types.Has(args[i].Kind()) {
			return fault(TypeError, InvalidArgumentValue, "%s() expects %s for %s, found %s",
				g.aggregate.Name, p.Types, p.Name, args[i].Kind())
		}
	}
	if g.seen != nil && !g.seen.add(args[0]) {
		return g.checkRest(args)
	}
	return g.state.Add(args)
}

// checkRest checks the arguments after the first, which must be valid even in a row that does not count.
func (g *guard) checkRest(args []value.Value) error {
	if p, ok := g.state.(interface{ check([]value.Value) error }); ok {
		return p.check(args)
	}
	return nil
}

func (g *guard) Result() (value.Value, error) { return g.state.Result() }

// Settle implements Settling.
func (g *guard) Settle(check func() error) error {
	if s, ok := g.state.(Settling); ok {
		return s.Settle(check)
	}
	return nil
}

func (g *guard) Size() int64 {
	if g.seen == nil {
		return g.state.Size()
	}
	return g.state.Size() + g.seen.bytes
}
