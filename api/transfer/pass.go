package transfer

import (
	"cmp"
	"context"
	"maps"
	"strconv"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// entry is a record that can be written.
type entry struct {
	*record.Record
	file         string
	ends         [2]node // of a relationship
	kept         []node  // by Record.Replaces
	storageBytes int
	// merges is the node or relationship that a statement merges; nil for any other record.
	merges *record.Record
}

// pass is one reading of all files. It numbers the nodes and finds the ends of relationships.
type pass struct {
	*Import
	ctx    context.Context
	good   func(entry) error
	bad    func(*record.Fault) error
	file   string
	spaces map[string]*space
	// recent are the last two that were looked up: those of the starts and of the ends of a file's relationships.
	recent [2]struct {
		name  string
		space *space
	}
	nodes  node
	bytes  int64   // of the spaces and the merger
	merger *merger // nil unless the import merges
	// conflicts is nil unless the pass compares a merge with the database.
	conflicts *conflicts
	// holdsMarkers is set from the first node of "nexus tenant each --once" on.
	holdsMarkers bool
	// formChecked says, by fn.IDForm, that an element id of that form was found.
	formChecked [2]bool
}

func (im *Import) read(ctx context.Context, read func(source.Part, source.Sink) error, c *conflicts, good func(entry) error, bad func(*record.Fault) error) error {
	defer im.config.Rest()
	p := &pass{Import: im, ctx: ctx, conflicts: c, good: good, bad: bad, spaces: maps.Clone(im.stored)}
	if im.plan.Merge {
		p.merger = newMerger()
	}
	for _, part := range im.plan.Parts {
		p.file = part.File()
		if err := read(part, p); err != nil {
			return err
		}
	}
	if p.holdsMarkers {
		return p.takeStatement(freeMarkers, 0)
	}
	return nil
}

// Fault implements source.Sink.
func (p *pass) Fault(f *record.Fault) error {
	f.File = p.file
	return p.bad(f)
}

// growBytes is how much memory is asked for at once.
const growBytes = 64 << 10

// take checks a record, and passes it on as good or bad.
func (p *pass) take(r *record.Record) error {
	if p.ctx.Err() != nil {
		return context.Cause(p.ctx)
	}
	if more := p.bytes - p.grown; more > growBytes {
		if err := p.config.Grow(more); err != nil {
			return err
		}
		p.grown = p.bytes
	}
	if r.Implied {
		if _, known := p.space(r.Key.Space).find(r.Key.Text); known {
			return nil
		}
	}
	if err := p.checkElementIDs(r); err != nil {
		return err
	}
	e := entry{Record: r, file: p.file}
	fault, err := p.checkMarker(r)
	if err != nil {
		return err
	} else if fault == nil {
		fault = e.measure()
	}
	if p.conflicts != nil {
		if err := p.conflicts.checkOrder(r); err != nil {
			return err
		}
	}
	switch {
	case fault != nil:
	case r.Kind > record.Relationship:
		if fault, err = p.checkUse(r); err != nil {
			return err
		}
	case r.Kind == record.Node:
		fault = p.checkKey(r)
	case r.Kind == record.Relationship && r.Table != "":
		var found bool
		if e.ends[0], found = p.space(r.Table).find(rowOf(r)); !found {
			return nil
		}
		if r.Replaces != nil {
			return p.takeOldLinks(e)
		}
		if e.ends[1], fault = p.find(r.Line, r.To); fault != nil && p.stored[r.To.Space] == nil && p.stored[record.StoredSpace(r.To.Space)] == nil {
			fault.Message += "; --ends match also looks in the database"
		}
	case r.Kind == record.Relationship:
		if e.ends[0], fault = p.find(r.Line, r.From); fault == nil {
			e.ends[1], fault = p.find(r.Line, r.To)
		}
	}
	merged := p.merger != nil && r.Kind <= record.Relationship
	if fault == nil && merged && r.Kind == record.Relationship && r.Table == "" && r.MergeKey == "" && !r.ByEnds {
		return &record.Fault{File: p.file, Line: r.Line, Message: "the relationship has no key, so it may be a stored one or another: name its key with --relationship-key PROPERTY; " +
			"or say --relationship-key none if its ends and type identify it, so that it overwrites any that has them"}
	}
	if fault == nil && merged {
		fault = p.merger.check(&e)
	}
	if fault != nil && r.Whole { // to leave the statement out would write the rest of its transaction
		return fault
	} else if fault != nil {
		return p.Fault(fault)
	}
	if r.Kind == record.Node {
		p.addNode(r)
	}
	if !merged {
		return p.good(e)
	}
	if p.conflicts != nil {
		if err := p.conflicts.addEntity(p.merger, e); err != nil {
			return err
		}
	}
	bytes, err := p.merger.merge(e, p.good)
	p.bytes += int64(bytes)
	return err
}

// rowOf returns the key of a row among those of its table.
func rowOf(r *record.Record) string { return strconv.Itoa(cmp.Or(r.Row, r.Line)) }

func (p *pass) space(name string) *space {
	for _, recent := range p.recent {
		if recent.space != nil && recent.name == name {
			return recent.space
		}
	}
	s := p.spaces[name]
	if s == nil {
		s = newSpace()
		p.spaces[name] = s
	}
	p.recent[1] = p.recent[0]
	p.recent[0].name = name
	p.recent[0].space = s
	return s
}

func (p *pass) checkKey(r *record.Record) *record.Fault {
	if key := r.Key; key.Text != "" {
		if _, twice := p.space(key.Space).find(key.Text); twice {
			return record.Faultf(r.Line, key.Column, "an earlier node has the id %.60q%s too: correct it, or for a plain table say --id with another column or none", key.Text, among(key))
		}
	}
	return nil
}

func (p *pass) addNode(r *record.Record) {
	if key := r.Key; key.Text != "" {
		p.bytes += int64(p.space(key.Space).set(key.Text, p.nodes))
	}
	if r.Table != "" {
		p.bytes += int64(p.space(r.Table).set(rowOf(r), p.nodes))
	}
	p.nodes++
}

func (p *pass) find(line int, key record.Key) (node, *record.Fault) {
	n, found := p.space(key.Space).find(key.Text)
	if !found {
		n, found = p.space(record.StoredSpace(key.Space)).find(key.Text)
	}
	switch {
	case key.Text == "":
		return 0, record.Faultf(line, key.Column, "the relationship lacks the id of its start or end")
	case !found:
		return 0, record.Faultf(line, key.Column, "no node so far has the id %.60q%s", key.Text, among(key))
	case n == several:
		return 0, record.Faultf(line, key.Column, "several nodes have the id %.60q%s", key.Text, among(key))
	default:
		return n, nil
	}
}

// takeOldLinks deletes the links that a row no longer has, or has them looked for.
func (p *pass) takeOldLinks(e entry) error {
	for _, key := range e.Replaces.Kept {
		n, fault := p.find(e.Line, key)
		if fault != nil && p.config.Skip { // the row would be written, and any stored link may be the one that it means
			return record.Faultf(e.Line, key.Column, "%s, so the row's old links can neither stay nor go: correct it, or say --ends match or %s", fault.Message, keepLinks)
		} else if fault != nil { // it is a bad line of its own
			return nil
		}
		e.kept = append(e.kept, n)
	}
	switch {
	case e.Replaces.Delete:
		return p.good(p.merger.deleteOldLinks(e))
	case p.conflicts != nil:
		return p.conflicts.addLinks(p.merger, e)
	}
	return nil
}

func among(key record.Key) string {
	if key.Space == "" {
		return ""
	}
	return " (" + key.Space + ")"
}

// leastBytes is the storage of an entity without names and properties (docs/specs/records.md).
var leastBytes = [...]int{record.Node: 13, record.Relationship: 14}

// measure checks what a database would refuse whatever it holds.
func (e *entry) measure() *record.Fault {
	if e.Kind > record.Relationship {
		return nil
	}
	for i, names := range [][]string{e.Names, e.Keys} {
		for _, name := range names {
			if name == "" && i == 0 || len(name) > graph.MaxNameBytes { // Cypher can store a property under the empty key
				return record.Faultf(e.Line, 0, "the name %.40q must have 1 to %d bytes", name, graph.MaxNameBytes)
			}
		}
	}
	e.storageBytes = leastBytes[e.Kind] + min(1, len(e.Names))
	for i, v := range e.Values {
		if err := value.Storable(v); err != nil {
			return record.Faultf(e.Line, 0, "%s: %v", e.Keys[i], err)
		}
		e.storageBytes += 1 + value.EncodedLen(v)
	}
	if e.storageBytes > graph.MaxRecordBytes+leastBytes[e.Kind] {
		return record.Faultf(e.Line, 0, "the properties have %d bytes together, and the limit is %d", e.storageBytes, graph.MaxRecordBytes)
	}
	return nil
}
