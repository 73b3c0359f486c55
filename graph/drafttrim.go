package graph

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// keptScratch is the capacity, in elements, up to which Trim keeps a buffer.
const keptScratch = 512

// Trim is for a draft that outlives a request. It frees what Bytes does not count: the room of undone operations, large scratch
// buffers, and the strings of which its names may be parts.
func (d *Draft) Trim() {
	d.table.detach()
	if cap(d.ops) > 2*len(d.ops)+keptScratch {
		d.ops = append([]byte(nil), d.ops...)
	}
	m := d.m
	d.op = op{names: trimmed(d.op.names), properties: trimmed(d.op.properties)}
	d.values = trimmed(d.values)
	d.offsets = trimmed(d.offsets)
	d.order = trimmed(d.order)
	m.resolvedProperties = trimmed(m.resolvedProperties)
	m.labels = trimmed(m.labels)
	m.resolved = trimmed(m.resolved)
	m.digests.buffer = trimmed(m.digests.buffer)
	m.record = trimmed(m.record)
	m.packed = trimmed(m.packed)
	m.values = trimmed(m.values)
	m.others = trimmed(m.others)
	clear(d.buffers.properties[:])
	clear(m.buffers.resolvedProperties[:])
	if cap(d.table.strings) > len(d.buffers.strings) {
		clear(d.buffers.strings[:])
	}
	for _, l := range []*idList{&m.touched.nodes, &m.touched.relationships} {
		if len(l.ids) == 0 {
			l.ids = trimmed(l.ids)
		}
	}
}

// trimmed returns an empty buffer that is small and refers to nothing.
func trimmed[T any](buffer []T) []T {
	if cap(buffer) > keptScratch {
		return nil
	}
	clear(buffer[:cap(buffer)])
	return buffer[:0]
}

// detach replaces the strings that were added since the last call with copies.
func (t *stringTable) detach() {
	for ; t.detached < len(t.strings); t.detached++ {
		s := strings.Clone(t.strings[t.detached])
		t.strings[t.detached] = s
		if t.refs != nil {
			delete(t.refs, s)
			t.refs[s] = uint32(t.detached)
		}
	}
}

// detached returns the definition with copies of its strings, for a version to keep.
func (d IndexDefinition) detached() IndexDefinition {
	d.Name = strings.Clone(d.Name)
	d.LabelsOrTypes = cloneStrings(d.LabelsOrTypes)
	d.Properties = cloneStrings(d.Properties)
	d.Settings = value.MapOf(d.Settings).Detach().Map()
	return d
}

func cloneStrings(all []string) []string {
	all = slices.Clone(all)
	for i, s := range all {
		all[i] = strings.Clone(s)
	}
	return all
}
