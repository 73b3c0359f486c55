package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// A statement is planned before it writes, so the statistics say little about a label or type that it fills: a scan of an empty
// label looks free, and is quadratic by the end of the batch.

// assumedFill is the least size that the planner assumes for what the statement fills.
const assumedFill = 512

// filled is the labels, or the types, to which a statement may have added entities.
type filled struct {
	names map[string]bool
	// created is true if there may be new entities, and unknown if their names are computed.
	created, unknown bool
}

func (f *filled) add(l bind.Labels, created bool) {
	f.created = f.created || created
	f.unknown = f.unknown || len(l.Dynamic) > 0
	for _, name := range l.Names {
		if f.names == nil {
			f.names = map[string]bool{}
		}
		f.names[name] = true
	}
}

func (f *filled) has(name string) bool { return f.unknown || f.names[name] }

// assumedSize returns the size to plan with.
func assumedSize(f fact, grows bool) float64 {
	if grows {
		return float64(max(f.number, assumedFill))
	}
	return float64(f.number)
}

// indexSize returns the entries and the distinct values of an index. Assumed entries come in pairs, unless the index is unique.
func (s *statistics) indexSize(d graph.IndexDefinition) (entries, distinct float64) {
	entries = s.entries(d.Name)
	distinct = s.distinct(d.Name)
	if added := assumedFill - entries; added > 0 && s.filled[d.Entity].has(d.LabelsOrTypes[0]) {
		entries = assumedFill
		if d.OwningConstraint == "" {
			added /= 2
		}
		distinct += added
	}
	return entries, max(1, distinct)
}

// noteFills notes what some clauses fill. A subquery or FOREACH sees all that it has written for earlier rows.
func (s *statistics) noteFills(clauses ...bind.Clause) {
	for _, clause := range clauses {
		switch c := clause.(type) {
		case *bind.Create:
			for _, node := range c.Nodes {
				s.filled[graph.NodeEntity].add(node.Labels, true)
			}
			for _, r := range c.Relationships {
				s.filled[graph.RelationshipEntity].add(r.Type, true)
			}
		case *bind.Merge:
			s.noteFills(c.Create)
			s.noteSetLabels(c.OnCreate)
			s.noteSetLabels(c.OnMatch)
		case *bind.Update:
			s.noteSetLabels(c.Writes)
		case *bind.Foreach:
			s.noteFills(c.Body...)
		case *bind.CallSubquery:
			s.noteAllFills(c.Query)
		}
	}
}

func (s *statistics) noteAllFills(u *bind.Union) {
	for _, part := range u.Parts {
		s.noteFills(part.Clauses...)
	}
}

func (s *statistics) noteSetLabels(writes []bind.Write) {
	for i := range writes {
		if writes[i].Kind == bind.SetLabels {
			s.filled[graph.NodeEntity].add(writes[i].Labels, false)
		}
	}
}

// maxRivals bounds IndexScan.Rivals and Narrowers.
const maxRivals = 7

// safestSeek reconsiders the access that the estimates have chosen among some labels or types. A unique index finds at most one
// entity whatever they say. Otherwise, if the statement fills one of those labels, the run chooses among the seeks.
func (o *ordering) safestSeek(chosen Op, x indexed, over ...string) Op {
	seek, _ := chosen.(*IndexScan)
	open := seek.seeksAllKeys() && slices.ContainsFunc(over, o.stats.filled[x.entity()].has)
	var rivals []*IndexScan
	for _, name := range over {
		for _, d := range o.stats.indexes(x.entity(), name) {
			unique := d.OwningConstraint != ""
			if d.Kind != graph.RangeIndex || !unique && !open {
				continue
			}
			switch other, _ := o.indexUse(x, d); {
			case !other.seeksAllKeys():
			case unique:
				return other
			case len(rivals) < maxRivals && (name != seek.Over || !slices.Equal(other.Keys, seek.Keys)):
				rivals = append(rivals, other)
			}
		}
	}
	if open {
		seek.Rivals = rivals
	}
	return chosen
}

// seeksAllKeys reports whether there is a value for each property of the index. o may be nil.
func (o *IndexScan) seeksAllKeys() bool { return o != nil && len(o.Equal) == len(o.Keys) }

// hashScans sets LabelScan.Hashed in the pipeline of a MERGE, for the nodes whose properties are known before the pattern.
func (p *planner) hashScans(ops Pipeline, q *queryGraph) Pipeline {
	unknown := func(t bind.PropertyTest) bool {
		own := func(s *bind.Symbol) bool { _, has := q.owned()[s]; return has }
		return p.draws(t.Value) || searches(t.Value) || slices.ContainsFunc(p.used(t.Value, nil), own)
	}
	for _, op := range ops {
		if scan, ok := op.(*LabelScan); ok && p.rules.has(RuleHashJoin) {
			scan.Hashed = len(scan.Node.Properties) > 0 && !slices.ContainsFunc(scan.Node.Properties, unknown)
		}
	}
	return ops
}
