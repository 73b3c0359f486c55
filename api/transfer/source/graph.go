package source

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// graphFile is a file that says itself what its nodes and relationships are.
type graphFile struct {
	*input
	read func(io.Reader, Sink) error
	// defaultType is for relationships without one, and defaultKey is what --merge finds nodes by. Both may be "".
	defaultType, defaultKey string
}

// graphOptions are those that apply to a graphFile.
var graphOptions = []string{"label", "type", "label-column", "type-column", "merge", "relationship-key"}

// add adds the file's parts: two if a node follows a relationship, which may refer to it. ordered says that this is known not
// to happen.
func (g graphFile) add(ordered bool) error {
	g.plan.graphs++
	if g.plan.Merge {
		if err := g.useMergeOptions(true, g.givenLabels() != nil, false); err != nil {
			return g.named(err)
		}
	}
	order := &orderWatcher{}
	if !ordered || slices.ContainsFunc(graphOptions, func(name string) bool { return g.given[name] != nil }) {
		if err := g.look(func(text io.Reader) error { return g.shaped(text, order) }); err != nil {
			return err
		}
	}
	if g.Head != nil { // the rest of the stream may need them
		for _, name := range graphOptions {
			g.use(name)
		}
	}
	g.addParts(g.shaped, order.mixed, order.relationships && !order.nodes)
	return nil
}

// addParts adds one part, or one for the nodes and one for the relationships.
func (in *input) addParts(read func(io.Reader, Sink) error, split, onlyRelationships bool) {
	switch p := in.plan; {
	case split && in.Head == nil:
		p.Parts = append(p.Parts,
			Part{in, nodes, func(text io.Reader, sink Sink) error { return read(text, only{sink, false}) }},
			Part{in, relationships, func(text io.Reader, sink Sink) error { return read(text, only{sink, true}) }})
	case onlyRelationships:
		p.Parts = append(p.Parts, Part{in, relationships, read})
	default:
		p.Parts = append(p.Parts, Part{in, nodes, read})
	}
}

// orderWatcher is a Sink that notes the order of the kinds of records.
type orderWatcher struct{ nodes, relationships, mixed bool }

// Record implements Sink.
func (o *orderWatcher) Record(r *record.Record) error {
	if r.Kind == record.Relationship {
		o.relationships = true
	} else {
		o.nodes = true
		o.mixed = o.relationships
	}
	return nil
}

// Fault implements Sink.
func (*orderWatcher) Fault(*record.Fault) error { return nil }

// only passes on either the relationships, or all else.
type only struct {
	sink          Sink
	relationships bool
}

// Record implements Sink.
func (o only) Record(r *record.Record) error {
	if (r.Kind == record.Relationship || r.Implied) != o.relationships {
		return nil
	}
	return o.sink.Record(r)
}

// Fault implements Sink.
func (o only) Fault(f *record.Fault) error {
	if o.relationships {
		return nil
	}
	return o.sink.Fault(f)
}

// shaped reads the file, and applies the options to its records.
func (g graphFile) shaped(text io.Reader, sink Sink) error {
	s := &shaper{
		Sink: sink, file: g, labels: g.givenLabels(), relationshipType: g.given.one("type"), mergeKey: g.mergeKey(),
		labelProperty: g.given.one("label-column"), typeProperty: g.given.one("type-column"), relationshipKeys: g.relationshipKeys(),
	}
	return g.read(text, s)
}

// shaper applies the options of a graphFile.
type shaper struct {
	Sink
	file                                                    graphFile
	labels, relationshipKeys                                []string
	relationshipType, labelProperty, typeProperty, mergeKey string
}

// Record implements Sink.
func (s *shaper) Record(r *record.Record) error {
	switch r.Kind {
	case record.Node:
		if key := s.file.defaultKey; s.file.plan.Merge && s.mergeKey == "" && key != "" && slices.Contains(r.Keys, "_"+key) {
			return fmt.Errorf("either %s or _%[1]s may be the key of the nodes: say --merge=%[1]s or --merge=_%[1]s", key)
		}
		s.node(r)
		if s.file.plan.Merge && s.mergeKey == "" && r.MergeKey == "id" {
			r.KeyAdvice = "--merge=id if id is the key, or else declare a key called id in the file, as the earlier one did, and say --merge=_id"
		}
	case record.Relationship:
		s.relationship(r)
		if r.Names[0] == "" {
			return s.Fault(record.Faultf(r.Line, 0, `the relationship has no type: give it a "label", or say --type TYPE`))
		}
	}
	for i := 0; i < len(r.Empty) && s.file.given.one("empty") == "keep"; i++ {
		takeProperty(r, r.Empty[i])
	}
	s.file.applyMergeOptions(r, r.Kind == record.Node && !r.Implied) // these formats write nothing for a node without labels
	r.OnlyLinks = true                                               // the file itself has the relationships
	return s.Sink.Record(r)
}

func (s *shaper) node(r *record.Record) {
	r.MergeKey = cmp.Or(s.mergeKey, s.file.defaultKey)
	if s.file.plan.Merge && slices.Contains(r.Keys, s.mergeKey) {
		s.file.use("merge")
	}
	if s.labels != nil {
		s.file.use("label")
		r.Names = slices.Insert(r.Names, 0, s.labels...)
	}
	if v := takeProperty(r, s.labelProperty); !v.IsNull() {
		s.file.use("label-column")
		r.Names = appendLabels(r.Names, cellText(v), record.Separator)
	}
}

func (s *shaper) relationship(r *record.Record) {
	if v := takeProperty(r, s.typeProperty); !v.IsNull() {
		s.file.use("type-column")
		r.Names[0] = cellText(v)
	}
	r.MergeKey = firstKey(r, s.relationshipKeys)
	if r.MergeKey != "" {
		s.file.useRelationshipKey(r.MergeKey)
	}
	r.HasAnyType = true
	switch {
	case r.Names[0] != "":
	case s.relationshipType != "":
		s.file.use("type")
		r.Names[0] = s.relationshipType
	default:
		r.Names[0] = s.file.defaultType
	}
}

// takeProperty removes a property and returns its value; null if the record has none.
func takeProperty(r *record.Record, key string) value.Value {
	at, found := slices.BinarySearch(r.Keys, key)
	if !found || key == "" {
		return value.Null
	}
	v := r.Values[at]
	r.Keys = slices.Delete(r.Keys, at, at+1)
	r.Values = slices.Delete(r.Values, at, at+1)
	return v
}
