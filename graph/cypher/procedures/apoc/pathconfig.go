package apoc

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// pathConfig is the configuration of apoc.path.expandConfig and its relatives.
type pathConfig struct {
	walk
	limit    int64 // -1 for none
	optional bool
	labels   []labelFilter // for each depth, beginning again after the last one
	// onlyEndLabels is true if a label filter names ends or terminators, so that no other path is returned.
	onlyEndLabels bool
	// filterStart: the filters apply to the first node too. offset is 1 if the first label filter is for the second node.
	filterStart bool
	offset      int
	// The nodes that are named in the configuration.
	ends, terminators, allowed, denied map[graph.NodeID]bool
}

// labelFilter is one part of a filter such as "+Person|-Bot|>Company|/Country".
type labelFilter struct{ allowed, denied, ends, terminators []string }

// filterBytes is the estimated size of a parsed filter for each byte of its text.
const filterBytes = 256

// newPathConfig reads a configuration. Its uniqueness counts unless the procedure needs NODE_GLOBAL.
func newPathConfig(c *fn.Context, config value.Value, unique uniqueness) (*pathConfig, error) {
	p := &pathConfig{walk: walk{context: c, unique: unique}}
	r := settings{m: mapOrEmpty(config)}
	p.min, p.max = int(r.number("minLevel", -1)), int(r.number("maxLevel", -1))
	p.limit = r.number("limit", -1)
	p.optional = r.flag("optional", false)
	p.deep = !r.flag("bfs", true)
	p.filterStart = r.flag("filterStartNode", false)
	if name := r.word("uniqueness"); name != "" && unique != nodeGlobal {
		p.unique = uniqueness(name)
		if !slices.Contains([]uniqueness{nodeGlobal, relationshipGlobal, nodePath, relationshipPath, nodeLevel, relationshipLevel, unlimited}, p.unique) {
			return nil, invalid("the uniqueness %q is not supported: use NODE_GLOBAL, RELATIONSHIP_GLOBAL, NODE_PATH, RELATIONSHIP_PATH, NODE_LEVEL, RELATIONSHIP_LEVEL or NONE", name)
		}
	}
	if err := p.readFilters(&r); err != nil {
		return nil, err
	}
	p.ends, p.terminators = r.nodes(c, "endNodes"), r.nodes(c, "terminatorNodes")
	p.allowed, p.denied = r.nodes(c, "allowlistNodes", "whitelistNodes"), r.nodes(c, "denylistNodes", "blacklistNodes")
	p.judge = p.choose
	return p, r.err
}

func (p *pathConfig) readFilters(r *settings) error {
	relationships := r.text("relationshipFilter")
	labels := r.text("labelFilter")
	sequence := r.text("sequence")
	if err := p.context.Charge(filterBytes * (len(relationships) + len(labels) + len(sequence))); err != nil {
		return err
	}
	atStart := r.flag("beginSequenceAtStart", true)
	if strings.TrimSpace(sequence) != "" {
		relationships, labels = splitSequence(sequence, atStart)
	}
	for part := range strings.SplitSeq(relationships, ",") {
		p.steps = append(p.steps, follows(p.context.Graph, parseSteps(part)))
	}
	for part := range strings.SplitSeq(labels, ",") {
		f := parseLabels(part)
		p.labels = append(p.labels, f)
		p.onlyEndLabels = p.onlyEndLabels || len(f.ends)+len(f.terminators) > 0
	}
	if !atStart {
		p.offset = 1
		p.leadIn = min(1, len(p.steps)-1)
	}
	return nil
}

// splitSequence separates the labels of a sequence from its relationships, which stand between them.
func splitSequence(sequence string, atStart bool) (relationships, labels string) {
	var parts [2][]string
	at := 0
	if !atStart {
		at = 1
	}
	for part := range strings.SplitSeq(sequence, ",") {
		parts[at%2] = append(parts[at%2], part)
		at++
	}
	return strings.Join(parts[1], ","), strings.Join(parts[0], ",")
}

// parseLabels reads a filter in which each label has a sign: + or none, -, > for the end of a path, or / for an end that
// is not passed. "A:B" stands for both labels, and "A\:B" for one with a colon.
func parseLabels(text string) labelFilter {
	var f labelFilter
	for part := range strings.SplitSeq(text, "|") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		list := &f.allowed
		switch part[0] {
		case '-':
			list, part = &f.denied, part[1:]
		case '>':
			list, part = &f.ends, part[1:]
		case '/':
			list, part = &f.terminators, part[1:]
		case '+':
			part = part[1:]
		}
		*list = append(*list, labelSeparators.Replace(strings.TrimPrefix(part, ":")))
	}
	return f
}

// labelSeparators joins the labels that a node must all have by a bar, which no label in a filter can contain.
var labelSeparators = strings.NewReplacer(`\:`, ":", ":", "|")

// matches reports whether a node has one of the labels.
func matches(g *graph.Graph, id graph.NodeID, labels []string) bool {
	return slices.ContainsFunc(labels, func(all string) bool {
		for name := range strings.SplitSeq(all, "|") {
			label, ok := g.Label(strings.Trim(name, "`"))
			if name != "*" && (!ok || !g.HasLabel(id, label)) {
				return false
			}
		}
		return true
	})
}

// choose judges a path by its last node. The labels and the lists of nodes must both agree.
func (p *pathConfig) choose(b *branch) (include, further bool) {
	include, further = p.byLabels(b)
	listed, beyond := p.byNodes(b)
	return include && listed, further && beyond
}

func (p *pathConfig) byLabels(b *branch) (include, further bool) {
	if b.depth == 0 && (!p.filterStart || p.offset > 0) {
		return !p.onlyEndLabels, true
	}
	switch g, filter := p.context.Graph, p.labels[(b.depth-p.offset)%len(p.labels)]; {
	case matches(g, b.node, filter.denied):
		return false, false
	case matches(g, b.node, filter.terminators):
		return true, b.depth < p.min
	case matches(g, b.node, filter.ends):
		return true, true
	case len(filter.allowed) > 0 && !matches(g, b.node, filter.allowed):
		return false, false
	}
	return !p.onlyEndLabels, true
}

func (p *pathConfig) byNodes(b *branch) (include, further bool) {
	anywhere := len(p.ends)+len(p.terminators) == 0
	switch {
	case b.depth == 0 && !p.filterStart:
	case p.denied[b.node]:
		return false, false
	case p.terminators[b.node]:
		return true, b.depth < p.min
	case p.ends[b.node]:
		return true, true
	case len(p.allowed) > 0 && !p.allowed[b.node]:
		return false, false
	}
	return anywhere, true
}

// nodes returns the nodes of the first of some settings that has any. They can also be given by their ids.
func (s *settings) nodes(c *fn.Context, names ...string) map[graph.NodeID]bool {
	found := map[graph.NodeID]bool{}
	for _, name := range names {
		if len(found) > 0 {
			break
		}
		s.fail(eachEntity(value.KindNode)(c, []value.Value{s.get(name, fn.Any)}, func(row []value.Value) error {
			err := c.Charge(seenBytes)
			found[row[0].NodeID()] = true
			return err
		}))
	}
	return found
}
