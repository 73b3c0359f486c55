package cypher

import (
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/value"
)

// The codes of the warnings of Options.WarnOfUnknownNames.
const (
	NotificationUnknownLabel       = "UNKNOWN_LABEL_WARNING"
	NotificationUnknownType        = "UNKNOWN_RELATIONSHIP_TYPE_WARNING"
	NotificationUnknownPropertyKey = "UNKNOWN_PROPERTY_KEY_WARNING"
)

// nameKinds describes each kind of name.
var nameKinds = [...]struct{ code, word string }{
	bind.LabelName: {NotificationUnknownLabel, "label"},
	bind.TypeName:  {NotificationUnknownType, "relationship type"},
	bind.KeyName:   {NotificationUnknownPropertyKey, "property key"},
}

const (
	// maxUnknownNames bounds the warnings of a run.
	maxUnknownNames = 16
	// maxNearestSteps bounds the search for similar names in one run, to about a millisecond. A step looks at a name, or
	// compares two bytes.
	maxNearestSteps = 1 << 17
	// maxNearestBytes is the length up to which names are compared, and shown in full.
	maxNearestBytes = 64
	// maxPositionBytes is how far into the text a warning has a position, which takes reading the text up to there.
	maxPositionBytes = 16 << 10
)

// appendUnknownNames appends a warning for each name in a query that a graph does not have, and has not had recently. d is
// the graph's draft, or nil.
func appendUnknownNames(list []Notification, q *Query, g *graph.Graph, d *graph.Draft) []Notification {
	if len(q.bound.Names) == 0 {
		return list
	}
	g = g.Untracked() // a warning is no reason for a conflict
	most := len(list) + maxUnknownNames
	steps := maxNearestSteps
	for _, use := range q.bound.Names {
		if len(list) < most && !knows(g, d, use) {
			list = append(list, unknownName(q, use, nearestName(g, use, &steps)))
		}
	}
	return list
}

func knows(g *graph.Graph, d *graph.Draft, use bind.NameUse) (known bool) {
	switch use.Kind {
	case bind.LabelName:
		_, known = g.Label(use.Name.Text)
	case bind.TypeName:
		_, known = g.Type(use.Name.Text)
	case bind.KeyName:
		_, known = g.PropertyKey(use.Name.Text)
	}
	return known && (d == nil || !d.Introduced(use.Name.Text)) || g.RecentlyFreed(use.Name.Text)
}

func unknownName(q *Query, use bind.NameUse, nearest string) Notification {
	kind, name := nameKinds[use.Kind], use.Name.Text
	if len(name) > maxNearestBytes {
		name = strings.ToValidUTF8(name[:maxNearestBytes], "") + "…"
	}
	n := Notification{
		Code: kind.code, Severity: "WARNING", Title: "The provided " + kind.word + " is not in the database",
		Description: "The " + kind.word + " " + ast.Backtick(name) + " does not exist.",
	}
	if nearest != "" {
		n.Description += " Did you mean " + ast.Backtick(nearest) + "?"
	}
	if text, start := q.Text(), q.offset(use.Name.Start); start <= maxPositionBytes {
		n.Position.Line, n.Position.Column = ast.Position(text, start)
		n.Position.Offset = utf8.RuneCountInString(text[:start])
	}
	return n
}

// nearestName returns the name in use that is most like an unknown one, or "" if none is close. It stops when the steps
// are used up.
func nearestName(g *graph.Graph, use bind.NameUse, steps *int) (nearest string) {
	name := use.Name.Text
	if len(name) > maxNearestBytes {
		return ""
	}
	within := min(len(name)/3, 3)
	lowered := appendLower(make([]byte, 0, maxNearestBytes), name)
	buffer := make([]byte, 0, maxNearestBytes)
	var names [len(nameKinds)]iter.Seq2[string, bool]
	names[bind.LabelName], names[bind.TypeName], names[bind.KeyName] = g.Names()
	for known, used := range names[use.Kind] {
		*steps--
		if *steps < 0 || within < 0 {
			break
		}
		if !used || len(known) > min(len(name)+within, maxNearestBytes) || len(known) < len(name)-within {
			continue
		}
		d, compared := value.EditDistance(lowered, appendLower(buffer, known), within)
		*steps -= compared
		if d <= within {
			nearest, within = known, d-1
		}
	}
	return nearest
}

// appendLower appends a name with its ASCII letters in lower case.
func appendLower(to []byte, name string) []byte {
	for _, c := range []byte(name) {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		to = append(to, c)
	}
	return to
}
