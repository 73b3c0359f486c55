package graph

import (
	"iter"

	"github.com/hivellm/nexus/graph/value"
)

// ExpiryRule reads a rule's index in one version.
type ExpiryRule struct {
	g     *Graph
	index *Index
}

// ExpiryRules returns the rules of a version, sorted by id. A read set does not record what is read through them.
func ExpiryRules(g *Graph) (rules []ExpiryRule) {
	if g.meta.Expiry.Rules == 0 {
		return nil
	}
	g = g.Untracked()
	for _, i := range g.schema.defined().indexUses.of(kindName(RangeIndex)) {
		rules = append(rules, ExpiryRule{g, g.schema.at(i)})
	}
	return rules
}

// Definition returns the rule's index. It must not be changed.
func (r ExpiryRule) Definition() *IndexDefinition { return &r.index.definition }

// Period returns how long after its time an entity is due, as a duration.
func (r ExpiryRule) Period() value.Value {
	return settingOf(r.index.definition.Settings, ExpirySetting)
}

// Built reports whether this node has the entries of the index. Until then the rule seems to cover nothing.
func (r ExpiryRule) Built() bool { return r.index.whole() }

// NextDueMs returns the Unix time at which the rule's next entity is due, or 0 if it covers none.
func (r ExpiryRule) NextDueMs() int64 {
	for _, dueMs := range r.entries() {
		return dueMs
	}
	return 0
}

// Due returns the ids of the entities that are due at a Unix time, the oldest first.
func (r ExpiryRule) Due(nowMs int64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for id, dueMs := range r.entries() {
			if dueMs > nowMs || !yield(id) {
				return
			}
		}
	}
}

// entries returns the rule's entities with their due times, in that order. A time is rounded up, and is at least 1.
func (r ExpiryRule) entries() iter.Seq2[uint64, int64] {
	return func(yield func(id uint64, dueMs int64) bool) {
		if !r.Built() {
			return
		}
		period, ids := r.Period().Duration(), r.index.span(nil, nil, nil, false)
		for id, more := ids.next(); more; id, more = ids.next() {
			v := decodeFound(r.g.findProperty(r.index.definition.Entity, id, r.index.keys[0]))
			if v.Kind() != value.KindDateTime { // the constraint is about to refuse the draft
				continue
			}
			t := v.DateTime()
			seconds := min(max(t.EpochSeconds, -maxExpirySeconds), maxExpirySeconds) + secondsOf(period)
			if !yield(id, max(1, seconds*1000+(int64(t.Nano)+int64(period.Nanos)+999_999)/1_000_000)) {
				return
			}
		}
	}
}

// Expired counts what DeleteExpired has deleted.
type Expired struct{ Nodes, Relationships uint64 }

// DeleteExpired deletes up to limit entities that are due at a Unix time, nodes with their relationships. If the first node has more
// relationships than that, it deletes just that node. It passes over the first skipped ones, and ignores a pause.
func DeleteExpired(d *Draft, nowMs int64, limit, skipped uint64) (deleted Expired, err error) {
	base := d.View()
	for _, rule := range ExpiryRules(base) {
		entity := rule.index.definition.Entity
		for id := range rule.Due(nowMs) {
			if skipped > 0 {
				skipped--
				continue
			}
			size := uint64(1)
			if entity == NodeEntity {
				size += base.Degree(NodeID(id), Both, nil)
			}
			switch done := deleted.Nodes + deleted.Relationships; {
			case done > 0 && done+size > limit:
				return deleted, nil
			case entity == NodeEntity:
				err = deleted.node(d, base, NodeID(id))
			default:
				err = deleted.relationship(d, RelationshipID(id))
			}
			if err != nil {
				return deleted, err
			}
		}
	}
	return deleted, nil
}

// node deletes a node of base with its relationships, unless another rule has done so.
func (e *Expired) node(d *Draft, base *Graph, id NodeID) error {
	if !d.m.g.hasEntity(NodeEntity, uint64(id)) {
		return nil
	}
	for around := base.Expand(id, Both, nil); around.Next(); {
		if err := e.relationship(d, around.Relationship()); err != nil {
			return err
		}
	}
	e.Nodes++
	return d.DeleteNode(id)
}

func (e *Expired) relationship(d *Draft, id RelationshipID) error {
	if !d.m.g.hasEntity(RelationshipEntity, uint64(id)) {
		return nil
	}
	e.Relationships++
	return d.DeleteRelationship(id)
}
