package memory

import (
	"cmp"
	"crypto/rand"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Programs send their transcript again, which would bring an erased turn back. So it leaves a tombstone: a node with its position and
// its id, and nothing from which its text or speaker could be guessed. In Go a tombstone is a fact without a subject.
//
// A conversation without an episode has a random prefix. In earlier releases its prefix was a hash of its texts, so such a conversation
// moves to a random prefix with its first tombstone.

const (
	// labelTombstone is the same in all scopes. Positions differ between them.
	labelTombstone      = "MemoryForgotten"
	tombstoneIndex      = "nexus_memory_forgotten"
	tombstoneScopeIndex = "nexus_memory_forgotten_scopes"
)

func (f *fact) isTombstone() bool { return f.subject == nil }

func byPosition(a, b *fact) int { return cmp.Compare(a.turn, b.turn) }

// The two parts of a random prefix are together as long as a hash, so that erasing needs no room in the quota.
const unnamedScopeLength, unnamedRandomLength = 14, 9

// unnamedConversations returns what the prefixes of a scope's conversations without an episode begin with.
func unnamedConversations(scope string) position {
	return episodeKey(scope, "")[:unnamedScopeLength] + "-"
}

// newConversation returns a random prefix.
func newConversation(scope string) position {
	return unnamedConversations(scope) + position(rand.Text()[:unnamedRandomLength]+"/")
}

// tombstones are sorted by position.
type tombstones []*fact

// tombstonesAt returns the tombstones whose positions have a prefix.
func (v *view) tombstonesAt(prefix position) (found tombstones) {
	ids := v.labelled(labelTombstone)
	if index := v.rangeIndex(labelTombstone, propertyTurn); index != nil {
		ids = positionsBetween(v, index, prefix, prefix+positionEnd, false)
	}
	for id := range ids {
		if at := v.conversations().positionOf(id); at > prefix && at < prefix+positionEnd {
			found = append(found, &fact{id: uint64(id), turn: at, message: v.text(id, propertyMessage)})
			v.bytes += itemBytes
		}
	}
	slices.SortFunc(found, byPosition)
	return found
}

// between returns those from one position up to, but without, another.
func (t tombstones) between(low, high position) tombstones {
	from, _ := slices.BinarySearchFunc(t, &fact{turn: low}, byPosition)
	to, _ := slices.BinarySearchFunc(t, &fact{turn: high}, byPosition)
	return t[from:max(from, to)]
}

// missingTombstoneIndexes returns the statements that create the indexes of tombstones, once there are any. Erasing creates no
// index, because it must work at a full quota.
func (v indexPlanner) missingTombstoneIndexes() (wanted []string) {
	if v.labelCount(labelTombstone) == 0 {
		return nil
	}
	if !v.hasRangeIndex(labelTombstone, propertyTurn) {
		wanted = append(wanted, createRange(tombstoneIndex, labelTombstone, propertyTurn))
	}
	if v.scope != "" && !v.hasRangeIndex(labelTombstone, propertyScope) {
		wanted = append(wanted, createRange(tombstoneScopeIndex, labelTombstone, propertyScope))
	}
	return wanted
}

// tombstoneChanges is the part of a plan that concerns tombstones.
type tombstoneChanges struct {
	added   []*fact // each has the id of the erased turn's node
	deleted []graph.NodeID
	moved   map[graph.NodeID]position // the turns that get a position without a hash
	// guards are rows of tombstonesChanged, and turnGuards of turnsChanged.
	guards, turnGuards []value.Value
}

// countRow returns the row of a check that so many positions have a prefix.
func countRow(prefix position, count int) value.Value {
	return Properties{"low": value.String(string(prefix)), "high": value.String(string(prefix + positionEnd)), "count": value.Int(int64(count))}.value()
}

// relyOnTombstones is tombstonesAt for a plan that a further one would make wrong.
func (p *plan) relyOnTombstones(prefix position) tombstones {
	found := p.tombstonesAt(prefix)
	p.tombstones.guards = append(p.tombstones.guards, countRow(prefix, len(found)))
	return found
}

// deleteTombstones deletes those whose positions have a prefix.
func (p *plan) deleteTombstones(prefix position) {
	for _, t := range p.relyOnTombstones(prefix) {
		p.tombstones.deleted = append(p.tombstones.deleted, graph.NodeID(t.id))
	}
}

// leaveTombstones adds one for each turn that the plan erases.
func (p *plan) leaveTombstones() {
	erased := map[position][]*fact{}
	for _, f := range p.erased {
		if conversation := f.turn.conversation(); conversation != "" && !f.joined {
			erased[conversation] = append(erased[conversation], f)
		}
	}
	for _, conversation := range slices.Sorted(maps.Keys(erased)) {
		turns, prefix := erased[conversation], conversation
		if random := strings.HasPrefix(string(conversation), string(unnamedConversations(p.scope))); random || p.isHashed(conversation, turns) {
			if !random {
				prefix = newConversation(p.scope)
			}
			if p.moveTurns(conversation, prefix, turns) == 0 {
				turns = p.keepOnlyIDs(conversation, turns)
			}
		}
		for _, f := range turns {
			p.tombstones.added = append(p.tombstones.added, &fact{id: f.id, turn: prefix + f.turn[len(conversation):], message: f.message})
		}
	}
}

// isHashed reports whether the prefix of a conversation may be a hash of its texts. In earlier releases, a turn also lost an episode that named a
// forgotten entity; its id, or an earlier tombstone, then shows that it had one.
func (p *plan) isHashed(conversation position, turns []*fact) bool {
	return !slices.ContainsFunc(turns, func(f *fact) bool {
		return f.Episode != "" || strings.HasPrefix(f.message, string(conversation))
	}) && len(p.tombstonesAt(conversation)) == 0
}

// moveTurns gives the turns that stay in a conversation a prefix, which may be the one that they have, and returns their number.
func (p *plan) moveTurns(from, to position, erased []*fact) (staying int) {
	gone := map[graph.NodeID]bool{}
	count := 0
	for _, f := range erased {
		gone[graph.NodeID(f.id)] = true
	}
	if p.tombstones.moved == nil {
		p.tombstones.moved = map[graph.NodeID]position{}
	}
	for id := range p.conversations().turnsBetween(from, from+positionEnd, false) {
		count++
		if gone[id] {
			continue
		}
		staying++
		if from != to {
			p.tombstones.moved[id] = to + p.conversations().positionOf(id)[len(from):]
			p.bytes += itemBytes
		}
	}
	for _, f := range p.added {
		if f.turn.conversation() == from {
			f.turn = to + f.turn[len(from):]
			staying++
		}
	}
	p.tombstones.turnGuards = append(p.tombstones.turnGuards, countRow(from, count))
	return staying
}

// keepOnlyIDs drops the turns and tombstones without an id from a conversation that has neither an episode nor a turn that stays.
// No call could be recognized as resending them.
func (p *plan) keepOnlyIDs(conversation position, turns []*fact) []*fact {
	for _, t := range p.tombstonesAt(conversation) {
		if t.message == "" {
			p.tombstones.deleted = append(p.tombstones.deleted, graph.NodeID(t.id))
		}
	}
	return slices.DeleteFunc(turns, func(f *fact) bool { return f.message == "" })
}

// writeTombstones must follow the changes of facts, whose rows have the old positions.
func (p *plan) writeTombstones(s update) {
	t := &p.tombstones
	for _, row := range t.guards {
		s.check(tombstonesChanged, row)
	}
	for _, row := range t.turnGuards {
		s.check(turnsChanged, row)
	}
	for _, id := range t.deleted {
		p.guardShape(s, id)
		s.do(deleteNode, idValue(id))
	}
	for _, id := range slices.Sorted(maps.Keys(t.moved)) {
		s.do(setNode, Properties{"id": idValue(id), "set": Properties{propertyTurn: value.String(string(t.moved[id]))}.value()}.value())
	}
	for _, f := range t.added {
		s.check(entityGone, idValue(f.id)) // another call may have erased the whole episode
		s.do(createTombstone, p.marked(Properties{propertyTurn: value.String(string(f.turn)), propertyMessage: optional(f.message)}))
	}
}
