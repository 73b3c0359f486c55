package graph

import (
	"errors"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// A record has the ids of its labels and keys, but a command has their names. So an entity that was written by many commands may
// not fit into one. A copy creates such a wide entity with some of its names, and adds the others by further operations.

// namesShare is the part of a piece that the names of one such operation take. Its values are at most a record, which is half a piece.
const namesShare = 4

// tooWide reports whether an entity was not created because of its size, in a piece of its own.
func tooWide(d *Draft, err error) bool {
	limit, full := errors.AsType[*LimitError](err)
	return full && d.Empty() && limit.Limit == limitCommandBytes
}

// splitNames divides names into the shares of one operation each.
func (c *Copy) splitNames(names []string) (shares [][]string) {
	size := 0
	for _, name := range names {
		size += len(name) + stringOverhead
		if shares == nil || size > c.limits.MaxBytes/namesShare {
			shares = append(shares, nil)
			size = len(name) + stringOverhead
		}
		shares[len(shares)-1] = append(shares[len(shares)-1], name)
	}
	return shares
}

// splitProperties divides the properties of an entity. The first share has the required ones, since each piece must satisfy the
// constraints. The other shares become pending operations.
func (c *Copy) splitProperties(entity EntityKind, id uint64, all *value.Map, required map[string]bool) (first *value.Map, rest []copyWrite) {
	var keys, optional []string
	for i := range all.Len() {
		if key, _ := all.At(i); required[key] {
			keys = append(keys, key)
		} else {
			optional = append(optional, key)
		}
	}
	for i, share := range c.splitNames(append(keys, optional...)) {
		if i == 0 {
			first = pick(all, share)
		} else {
			rest = append(rest, setProperties(opSetNodeProperties+byte(entity), id, pick(all, share)))
		}
	}
	return first, rest
}

func pick(all *value.Map, keys []string) *value.Map {
	values := make([]value.Value, len(keys))
	for i, key := range keys {
		values[i], _ = all.Lookup(key)
	}
	return value.NewMap(keys, values)
}

func setProperties(code byte, id uint64, properties *value.Map) copyWrite {
	return func(d *Draft) error {
		strings := len(d.table.strings)
		o := d.begin(code, id)
		if err := d.encodeProperties(properties); err != nil {
			d.table.truncate(strings)
			return err
		}
		_, err := d.run(o, strings)
		return err
	}
}

// createWideNode adds the labels last, so that no constraint covers the node before it has all its properties.
func (c *Copy) createWideNode(d *Draft, id NodeID) error {
	first, rest := c.splitProperties(NodeEntity, uint64(id), c.source.NodeProperties(id), nil)
	d.UseIDs(uint64(id), 0)
	if _, err := d.CreateNode(nil, first); err != nil {
		return err
	}
	c.pending = rest
	for _, labels := range c.splitNames(LabelsInOrder(c.source, id)) {
		c.pending = append(c.pending, func(d *Draft) error {
			_, err := d.AddLabels(id, labels)
			return err
		})
	}
	return nil
}

func (c *Copy) createWideRelationship(d *Draft, id RelationshipID, r Relationship) error {
	typ := c.source.TypeName(r.Type)
	first, rest := c.splitProperties(RelationshipEntity, uint64(id), c.source.RelationshipProperties(id), c.requiredKeys()[typ])
	for _, end := range []NodeID{r.Start, r.End} {
		if !d.m.g.hasNode(end) { // Meta counts it already, so an empty node can stand for it
			d.m.g.putNode(end, appendNodeRecord(nil, nil, nil))
		}
	}
	d.UseIDs(0, uint64(id))
	if _, err := d.CreateRelationship(typ, r.Start, r.End, first); err != nil {
		return err
	}
	c.pending = rest
	return nil
}

// requiredKeys returns the keys that relationships must have, by type.
func (c *Copy) requiredKeys() map[string]map[string]bool {
	byType := map[string]map[string]bool{}
	for _, r := range c.source.schema.defined().requirements.items {
		if r.entity != RelationshipEntity || r.allowed != 0 {
			continue
		}
		if byType[r.over] == nil {
			byType[r.over] = map[string]bool{}
		}
		for _, key := range r.properties {
			byType[r.over][key] = true
		}
	}
	return byType
}

// requiresTooMuch reports whether the required keys of a type of relationships exceed one share.
func (c *Copy) requiresTooMuch() bool {
	required := c.requiredKeys()
	for _, over := range slices.Sorted(maps.Keys(required)) {
		if len(c.splitNames(slices.Sorted(maps.Keys(required[over])))) > 1 {
			return true
		}
	}
	return false
}
