package graph

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// AllowRebase makes the draft one of a transaction, whose changes may move to later versions. It must be called before the draft is
// used; Track does so. Without a read set, the changes move only if nobody else has written the same entities.
func (d *Draft) AllowRebase() {
	d.adjustNames()
	d.rebases, d.frozen = true, nil
}

// OverwriteError means that another write has changed an entity that a draft without a read set has written.
type OverwriteError struct {
	Entity EntityKind
	ID     uint64
}

// Error implements error.
func (e *OverwriteError) Error() string {
	return fmt.Sprintf("%s %d, which another write has changed too", [...]string{"node", "relationship"}[e.Entity], e.ID)
}

// Rebase returns a draft with the same changes, limits, unused ids and read set on a later version of its base. Nothing that the draft
// has read may differ in that version. What was read since Seal is dropped. It returns Replay's errors, *OverwriteError and *ExpiryError; the
// old draft stays valid then, and must not be used otherwise.
//
// pause and reserver are those of OnLongWork and SetReserver for this work. Their errors are returned too.
//
// It either replays its own operations on the later version, or copies what others have changed into its own. It copies until that
// has cost as much as a replay, so all calls together take time in proportion to the others' changes, and each at most to its own.
func (d *Draft) Rebase(later *Graph, pause func() error, reserver Reserver) (*Draft, error) {
	moved, r := d, d.m.g.reads
	if !d.absorb(later, pause) {
		moved = NewDraft(later, later.meta.Stamp, d.limits)
		moved.OnLongWork(pause)
		moved.SetReserver(reserver)
		defer func() {
			moved.OnLongWork(nil)
			moved.SetReserver(nil)
		}()
		moved.AllowRebase()
		if !d.Empty() {
			if err := replayFrom(moved, d.origin, d.Changes(), r == nil); err != nil {
				return nil, err
			}
		}
		if err := d.guards.check(moved, d.guards.countDue(d)); err != nil {
			return nil, err
		}
		moved.guards = d.guards
	}
	if r != nil {
		r.rebase(later)
	}
	moved.blocks = d.blocks
	moved.m.g.reads = r
	moved.frozen = nil
	return moved, nil
}

// replayFrom is Replay for changes that were made on an earlier version. With guarded, no entity that they write may have changed since.
func replayFrom(d *Draft, earlier *Graph, c Changes, guarded bool) error {
	if err := checkRolesUnchanged(c, earlier.state, d.m.g.state); err != nil {
		return err
	}
	if guarded && earlier.meta.Stamp != d.origin.meta.Stamp {
		if err := checkUnchanged(c, earlier, d.origin); err != nil {
			return err
		}
	}
	return d.Replay(c)
}

func checkUnchanged(changes Changes, earlier, later *Graph) error {
	r, err := readOps(changes)
	for err == nil {
		var o *op
		o, err = r.next()
		if o == nil {
			break
		}
		kind, changes := o.changedEntity()
		if changes && !sameEntity(earlier, later, kind, o.id) {
			return &OverwriteError{kind, o.id}
		}
	}
	return err
}

// changedEntity returns the kind of the entity o.id, if the operation changes or deletes one.
func (o *op) changedEntity() (EntityKind, bool) {
	switch o.code {
	case opSetNodeProperty, opSetNodeProperties, opAddLabels, opRemoveLabels, opDeleteNode:
		return NodeEntity, true
	case opSetRelationshipProperty, opSetRelationshipProperties, opDeleteRelationship:
		return RelationshipEntity, true
	}
	return 0, false
}

// writtenIDs has the entities that the operations of a draft change, by their kind, and may have those of undone ones. Comparing
// versions does not find them all: after SET n.k = 1 and REMOVE n.k the node looks unchanged, but the commit would remove another
// writer's n.k. A draft with a read set needs none, since it has read what it writes.
type writtenIDs [2]idSet

func (w *writtenIDs) has(kind EntityKind, id uint64) bool { return w != nil && w[kind].has(id) }

// with adds the entity that an operation changes, and returns the set, which it allocates if w is nil.
func (w *writtenIDs) with(o *op) *writtenIDs {
	kind, changes := o.changedEntity()
	if !changes || w.has(kind, o.id) {
		return w
	}
	if w == nil {
		w = &writtenIDs{}
	}
	const onlyOwner = 1 // no version shares the pages
	w[kind].add(o.id, onlyOwner)
	return w
}

// sameEntity reports whether an entity has the same labels and properties in a version and a later one, or is missing in both.
func sameEntity(a, b *Graph, kind EntityKind, id uint64) bool {
	if a.hasEntity(kind, id) != b.hasEntity(kind, id) {
		return false
	}
	was := a.relationshipProperties(RelationshipID(id))
	is := b.relationshipProperties(RelationshipID(id))
	if kind == NodeEntity {
		was = a.nodeRecord(NodeID(id))
		is = b.nodeRecord(NodeID(id))
	}
	if a.names[labelNames].freed == b.names[labelNames].freed && a.names[keyNames].freed == b.names[keyNames].freed {
		return bytes.Equal(was, is)
	}
	c := comparison{base: a, current: b} // an id may stand for another name
	if kind == NodeEntity {
		return c.sameLabels(was, is) && c.sameProperties(nodeProperties(was), nodeProperties(is))
	}
	return c.sameProperties(was, is)
}

// visitsPerChange is how many unchanged entities absorb may look at for the cost of one operation.
const visitsPerChange = 2 * pageSize

// absorbedBytesPerChange is the size of the records and index entries that absorb may copy for the cost of one operation. So the
// memory of what a draft has absorbed stays in proportion to its own operations, which are accounted for.
const absorbedBytesPerChange = 256

// errTooMuchToAbsorb refuses the index entries of a large entity.
var errTooMuchToAbsorb = errors.New("the changes are too large to absorb")

// absorb copies what others have changed into the draft's version, and makes later its base. It changes nothing and returns false if
// a replay is due, or if the changes meet the draft's own.
func (d *Draft) absorb(later *Graph, pause func() error) bool {
	base, own := d.origin, d.Graph().Untracked()
	if d.absorbed >= d.count || base.meta.SchemaVersion != later.meta.SchemaVersion || base.meta.SchemaVersion != own.meta.SchemaVersion ||
		base.Schema().UnbuiltMark() != later.Schema().UnbuiltMark() || base.state != later.state || base.meta.Expiry.Pause != later.meta.Expiry.Pause {
		return false
	}
	var changed [2][]uint64
	pace := pacer{pause: pause}
	left := (d.count - d.absorbed) * visitsPerChange
	for _, kind := range [...]EntityKind{NodeEntity, RelationshipEntity} {
		if !pace.eachUnshared(base, later, kind, func(id uint64) bool {
			left--
			if sameEntity(base, later, kind, id) {
				return left >= 0
			}
			changed[kind] = append(changed[kind], id)
			left -= visitsPerChange
			return left >= 0 && !d.written.has(kind, id) && sameEntity(base, own, kind, id)
		}) {
			return false
		}
		slices.Sort(changed[kind])
	}
	most := (d.count - d.absorbed) * absorbedBytesPerChange
	copier := entityCopier{NewDraft(own, later.meta.Stamp, DraftLimits{MaxOperations: math.MaxInt, MaxBytes: most, MaxIndexBytes: uint64(most)})}
	copier.OnLongWork(pause)
	copier.SetReserver(copier)
	copier.m.g.token = d.m.g.token + 1
	if copier.copyEntities(later, changed) != nil {
		return false
	}
	copied := copier.Bytes() + int(copier.m.cost.added)
	if copied > most {
		return false
	}
	g := *copier.Graph().Advanced(later.meta.Stamp, later.meta.NextNode, later.meta.NextRelationship)
	g.token++
	g.meta.Capture = later.meta.Capture
	*d.m.g = g
	d.m.touched.nodes.reset(g.meta.NextNode)
	d.m.touched.relationships.reset(g.meta.NextRelationship)
	d.origin = later
	d.base = later.meta.Stamp
	d.absorbed = max(d.count-left/visitsPerChange, d.absorbed+copied/absorbedBytesPerChange)
	d.mixed = true
	return true
}

// entityCopier is a draft whose operations are thrown away.
type entityCopier struct{ *Draft }

// Reserve implements Reserver.
func (entityCopier) Reserve(int64) error { return errTooMuchToAbsorb }

// copyEntities gives some nodes and relationships the state that they have in another version.
func (d entityCopier) copyEntities(from *Graph, ids [2][]uint64) error {
	for _, step := range [...]struct {
		kind   EntityKind
		exists bool
	}{{RelationshipEntity, false}, {NodeEntity, false}, {NodeEntity, true}, {RelationshipEntity, true}} {
		for _, id := range ids[step.kind] {
			if from.hasEntity(step.kind, id) != step.exists {
				continue
			}
			if err := d.copyEntity(from, step.kind, id); err != nil {
				return err
			}
		}
	}
	return d.Check()
}

func (d entityCopier) copyEntity(from *Graph, kind EntityKind, id uint64) (err error) {
	d.UseIDs(id, id)
	switch exists, existed := from.hasEntity(kind, id), d.m.g.hasEntity(kind, id); {
	case exists && existed:
		return d.copyContent(from, kind, id)
	case exists && kind == NodeEntity:
		_, err = d.CreateNode(LabelsInOrder(from, NodeID(id)), from.propertyMap(kind, id))
	case exists:
		r, _ := from.relationshipAt(RelationshipID(id))
		_, err = d.CreateRelationship(from.TypeName(r.Type), r.Start, r.End, from.propertyMap(kind, id))
	case kind == NodeEntity:
		err = d.DeleteNode(NodeID(id))
	default:
		err = d.DeleteRelationship(RelationshipID(id))
	}
	return err
}

// copyContent is copyEntity for one that both versions have.
func (d entityCopier) copyContent(from *Graph, kind EntityKind, id uint64) error {
	var labels []string
	if kind == NodeEntity {
		labels = LabelsInOrder(from, NodeID(id))
		sorted := from.LabelStrings(NodeID(id))
		lost := slices.DeleteFunc(d.m.g.LabelStrings(NodeID(id)), func(l string) bool { _, has := slices.BinarySearch(sorted, l); return has })
		if _, err := d.RemoveLabels(NodeID(id), lost); err != nil {
			return err
		}
	}
	var writes []PropertyWrite
	d.m.g.visitProperties(kind, id, d.m.g.propertiesOf(kind, id), func(key PropertyKey, _ value.Value) bool {
		writes = append(writes, PropertyWrite{d.m.g.PropertyKeyName(key), value.Null})
		return true
	})
	from.visitProperties(kind, id, from.propertiesOf(kind, id), func(key PropertyKey, v value.Value) bool {
		writes = append(writes, PropertyWrite{from.PropertyKeyName(key), v})
		return true
	})
	if _, done, _ := d.TrySetProperties(kind, id, writes); !done { // only a draft with parts has an error
		return malformed("the properties of another version cannot be set")
	}
	if len(labels) == 0 {
		return nil
	}
	_, err := d.AddLabels(NodeID(id), labels)
	return err
}
