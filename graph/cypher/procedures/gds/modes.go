package gds

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// mode is what a call does with its outcome.
type mode string

const (
	modeStream mode = "stream"
	modeStats  mode = "stats"
	modeMutate mode = "mutate"
	modeWrite  mode = "write"
)

var modeDescriptions = map[mode]string{modeStats: ", summarized", modeMutate: ", added to the projection", modeWrite: ", written to the database"}

// Parameters that many procedures have.
var (
	graphName     = fn.Param{Name: "graphName", Types: fn.Text}
	configuration = fn.Param{Name: "configuration", Types: fn.Map}
)

// product is what an algorithm stores.
type product int

const (
	nodeProperty          product = iota // a property of each node
	weightedRelationships                // with a property that the caller names
	fixedRelationships                   // with properties of its own
)

// definition describes an algorithm, which has a procedure for each mode.
type definition struct {
	name, description string
	// streamed has the columns of the mode stream, and written those of the mode write, from which the others follow.
	streamed, written string
	product           product
	weighted          bool
	// lacks has the modes that it does not have.
	lacks []mode
	// configure reads the algorithm's own options, and returns the function that runs it.
	configure func(c *fn.Context, o *options, m mode) func(*view) (*outcome, error)
}

// outcome is the result of an algorithm. It has either nodes or pairs.
type outcome struct {
	nodes *nodeValues
	pairs *pairs
	// figures has the columns of the summary that are the algorithm's own. They are only computed if the call yields them.
	figures map[string]func() (value.Value, error)
}

func constant(v value.Value) func() (value.Value, error) {
	return func() (value.Value, error) { return v, nil }
}

// columns returns the columns of a mode.
func (d *definition) columns(m mode) []string {
	names := strings.Fields(d.written)
	switch m {
	case modeStream:
		return strings.Fields(d.streamed)
	case modeMutate:
		names[slices.Index(names, "writeMillis")] = "mutateMillis"
	case modeStats:
		if at := slices.Index(names, "relationshipsWritten"); d.product == weightedRelationships {
			names[at] = "similarityPairs"
		}
		return slices.DeleteFunc(names, func(name string) bool { return name == "writeMillis" || strings.HasSuffix(name, "Written") })
	}
	return names
}

func (d *definition) procedures() (all []*fn.Procedure) {
	for _, m := range []mode{modeStream, modeStats, modeMutate, modeWrite} {
		if slices.Contains(d.lacks, m) {
			continue
		}
		p := &fn.Procedure{
			Name: "gds." + d.name + "." + string(m), Description: d.description + modeDescriptions[m], Params: []fn.Param{graphName, configuration},
			Optional: 1, Columns: d.columns(m), Volatile: true, Projections: true, Writes: m == modeWrite,
		}
		p.Call = func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
			k := &call{definition: d, Procedure: p, mode: m, graphName: args[0], options: newOptions(p.Name, args[1]), yielded: c.Yielded}
			return k.run(c, yield)
		}
		all = append(all, p, d.estimator(p, m))
	}
	return all
}

// call is one call of an algorithm.
type call struct {
	*definition
	*fn.Procedure
	mode      mode
	graphName value.Value
	options   *options
	yielded   []int
	// property and relationshipType say where the outcome is stored.
	property, relationshipType string
}

// prepare reads the options, and returns the view that they choose of a projection, and the function that runs the algorithm.
func (k *call) prepare(r *runner, source func() (*projection, error)) (*view, func(*view) (*outcome, error), error) {
	o := k.options
	labels := o.names("nodeLabels", everything)
	types := o.names("relationshipTypes", everything)
	weight := ""
	if k.weighted {
		weight = o.name("relationshipWeightProperty")
	}
	k.readTarget()
	compute := k.configure(r.Context, o, k.mode)
	if err := o.check(); err != nil {
		return nil, nil, err
	}
	p, err := source()
	if err != nil {
		return nil, nil, err
	}
	v, err := newView(r, p, labels, types)
	if err == nil {
		err = v.connect(weight)
	}
	return v, compute, err
}

func (k *call) run(c *fn.Context, yield func([]value.Value) error) error {
	r := newRunner(c, k.options.threads("concurrency"))
	began := r.nowMs()
	v, compute, err := k.prepare(r, func() (*projection, error) { return find(c, k.graphName) })
	if err == nil {
		err = k.checkTarget(v.of)
	}
	if err != nil {
		return err
	}
	prepared := r.nowMs()
	out, err := compute(v)
	switch {
	case err != nil:
	case k.mode != modeStream:
		return k.summarize(v, out, prepared-began, max(1, r.nowMs()-prepared), yield) // part of a millisecond counts as one
	case out.nodes != nil:
		err = out.nodes.stream(v, yield)
	default:
		err = out.pairs.stream(yield)
	}
	return v.explain(k.Name, err)
}

// readTarget reads the options that say where the outcome goes.
func (k *call) readTarget() {
	if k.mode != modeMutate && k.mode != modeWrite {
		return
	}
	if k.mode == modeWrite {
		k.options.writing()
	}
	if k.product != fixedRelationships {
		k.property = k.options.requiredName(string(k.mode) + "Property")
	}
	if k.product != nodeProperty {
		k.relationshipType = k.options.requiredName(string(k.mode) + "RelationshipType")
	}
}

// checkTarget refuses to replace a part of a projection.
func (k *call) checkTarget(p *projection) error {
	if k.mode != modeMutate {
		return nil
	}
	if _, err := p.property(k.property); err == nil && k.product == nodeProperty {
		return invalid("the projection already has the node property %q", k.property)
	}
	if _, err := p.typed(k.relationshipType); err == nil {
		return invalid("the projection already has the relationship type %q", k.relationshipType)
	}
	if max(len(p.properties), len(p.relationships)) >= maxNames {
		return invalid("a projection can have at most %d node properties and relationship types", maxNames)
	}
	return nil
}

// summarize stores the outcome as the mode says, and yields the only row.
func (k *call) summarize(v *view, out *outcome, prepareMs, computeMs int64, yield func([]value.Value) error) error {
	row, began := make([]value.Value, len(k.Columns)), v.nowMs()
	for i, name := range k.Columns {
		if figure, own := out.figures[name]; own && slices.Contains(k.yielded, i) {
			var err error
			if row[i], err = figure(); err != nil {
				return err
			}
		}
	}
	summarized := v.nowMs()
	stored, err := k.store(v, out)
	if err != nil {
		return err
	}
	storeMs := value.Int(v.nowMs() - summarized)
	common := map[string]value.Value{
		"preProcessingMillis": value.Int(prepareMs), "computeMillis": value.Int(computeMs), "postProcessingMillis": value.Int(summarized - began),
		"mutateMillis": storeMs, "writeMillis": storeMs, "nodePropertiesWritten": integer(stored), "relationshipsWritten": integer(stored),
		"nodeCount": integer(len(v.ids)), "configuration": k.options.inEffect(),
	}
	for i, name := range k.Columns {
		if figure, ok := common[name]; ok {
			row[i] = figure
		}
	}
	return yield(row)
}

// store returns the number of properties or relationships that it has stored.
func (k *call) store(v *view, out *outcome) (int, error) {
	switch {
	case k.mode == modeStats:
		return 0, nil
	case k.mode == modeWrite && out.nodes != nil:
		return out.nodes.write(v, k.property)
	case k.mode == modeWrite:
		return out.pairs.write(v, k.relationshipType, k.property)
	case out.nodes != nil:
		return len(v.ids), k.mutate(v, func(p *projection) { out.nodes.addTo(p, v, k.property) })
	}
	s, err := out.pairs.relationships(v, k.relationshipType, k.property)
	if err != nil {
		return 0, err
	}
	return len(s.graph.Targets), k.mutate(v, func(p *projection) { p.relationships = append(p.relationships, s) })
}

// mutate adds to the projection as it is now: other calls may have added to it meanwhile.
func (k *call) mutate(v *view, change func(*projection)) error {
	return v.Projections.Update(strings.Clone(k.graphName.Str()), func(current fn.Projection) (fn.Projection, error) {
		p, ok := current.(*projection)
		if !ok || p.origin != v.of.origin {
			return nil, invalid("the graph %q was dropped while %s ran", k.graphName.Str(), k.Name)
		}
		if err := k.checkTarget(p); err != nil {
			return nil, err
		}
		next := p.copyAt(v.Clock.Statement)
		change(next)
		return next, nil
	})
}
