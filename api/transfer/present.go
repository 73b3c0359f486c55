package transfer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
)

// maxPresentLabels bounds the labels whose stored ids are read, each by a query.
const maxPresentLabels = 64

// Present counts the nodes of a label whose ids the database has already. The label is "" for nodes without one.
type Present struct {
	Label    string `json:"label"`
	Property string `json:"property"`
	Nodes    uint64 `json:"nodes"`
	// Unknown says why the stored ids were not read, as with a key that may only import.
	Unknown string `json:"unknown,omitempty"`
}

// presence compares the nodes of a dry run with the database.
type presence struct {
	im     *Import
	labels []*labelPresence
	byKey  map[mergeKey]*labelPresence
}

type labelPresence struct {
	Present
	stored *space // nil if Unknown is set
}

// CheckPresent is Check for a dry run, which also finds the nodes that the import would add a second time. An import that merges
// has none.
func (im *Import) CheckPresent(ctx context.Context) (Report, []Present, error) {
	p := &presence{im: im, byKey: map[mergeKey]*labelPresence{}}
	report, err := im.check(ctx, true, func(r *record.Record) { p.count(ctx, r) })
	var present []Present
	for _, l := range p.labels {
		if l.Nodes > 0 || l.Unknown != "" {
			present = append(present, l.Present)
		}
	}
	return report, present, err
}

// count counts a node under the first of its labels that has its id. An export names no key, so its property "id" is compared.
func (p *presence) count(ctx context.Context, r *record.Record) {
	property := cmp.Or(r.MergeKey, "id")
	at, hasID := slices.BinarySearch(r.Keys, property)
	if r.Kind != record.Node || !hasID {
		return
	}
	labels := r.Names
	if len(labels) == 0 {
		labels = []string{""} // any node
	}
	for _, label := range labels {
		l := p.byKey[mergeKey{label, property}]
		if l == nil && len(p.labels) <= maxPresentLabels {
			l = p.add(ctx, mergeKey{strings.Clone(label), property})
		}
		if l == nil || l.stored == nil {
			continue
		}
		if _, found := l.stored.find(spelling(r.Values[at])); found {
			l.Nodes++
			return
		}
	}
}

// add reads the stored ids of a label. If that fails, the import is still possible.
func (p *presence) add(ctx context.Context, key mergeKey) *labelPresence {
	l := &labelPresence{Present: Present{Label: key.label, Property: key.property}}
	if len(p.labels) == maxPresentLabels {
		l.Unknown = fmt.Sprintf("only the first %d labels are compared", maxPresentLabels)
	} else if stored, err := p.im.lookUp(ctx, source.Lookup{Space: key.label, Label: key.label, Property: key.property}); err != nil {
		l.Unknown = err.Error()
	} else {
		l.stored = stored
	}
	p.labels = append(p.labels, l)
	p.byKey[key] = l
	return l
}
