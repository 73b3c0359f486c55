package source

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// tableIndex remembers what each table asks about all others, for a data set may have thousands of part files. An answer is
// computed when it is first needed, which is after the stages that it depends on.
type tableIndex struct {
	keyed     []*table
	edgeLists int               // the tables before this position list edges
	byLabel   map[string]*table // nil for a label that no table has
	textEnds  map[string]bool   // by target
}

// keyedBeside returns tables other than t, at least one for each label and name of a key.
func (p *Plan) keyedBeside(t *table) []*table {
	x := &p.index
	if x.keyed == nil {
		x.keyed = []*table{}
		counts := map[[2]string]int{}
		for _, o := range p.tables {
			if o.key == nil || o.labels == nil {
				continue
			}
			kind := [2]string{o.labels[0], o.key.name}
			counts[kind]++
			if counts[kind] <= 2 { // one of them may be t
				x.keyed = append(x.keyed, o)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(x.keyed), func(o *table) bool { return o == t })
}

// hasNodes reports whether some file is not known to list edges. A table that lists them never stops doing so.
func (p *Plan) hasNodes() bool {
	x := &p.index
	for x.edgeLists < len(p.tables) && p.tables[x.edgeLists].roles().listsEdges() {
		x.edgeLists++
	}
	return p.graphs > 0 || x.edgeLists < len(p.tables)
}

// tableOf returns the first table with the nodes of a label or a space, or nil.
func (p *Plan) tableOf(label string) *table {
	found, known := p.index.byLabel[label]
	if known {
		return found
	}
	if at := slices.IndexFunc(p.tables, func(o *table) bool {
		return o.key != nil && strings.EqualFold(o.key.space, label) || o.from == nil && slices.Contains(o.labels, label)
	}); at >= 0 {
		found = p.tables[at]
	}
	if p.index.byLabel == nil {
		p.index.byLabel = map[string]*table{}
	}
	p.index.byLabel[label] = found
	return found
}

// namedByIntegers reports whether all columns that refer to a target have integers.
func (p *Plan) namedByIntegers(target string) bool {
	x := &p.index
	if x.textEnds == nil {
		x.textEnds = map[string]bool{}
		for _, t := range p.tables {
			for _, end := range append([]*column{t.from, t.to}, t.links...) {
				if end != nil && end.typ.Kind != value.KindInt {
					x.textEnds[end.target] = true
				}
			}
		}
	}
	return !x.textEnds[target]
}
