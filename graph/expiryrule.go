package graph

import (
	"iter"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/hivellm/nexus/graph/value"
)

// ExpiryRule reads a rule's index in one version.
type ExpiryRule struct {
	g     *Graph
	index *Index
}

// ExpiryRules returns the rules of a version, sorted by id. A read set records what is read through them only after ReadExpiry.
func ExpiryRules(g *Graph) []ExpiryRule { return slices.Collect(eachRule(g)) }

func eachRule(g *Graph) iter.Seq[ExpiryRule] {
	return func(yield func(ExpiryRule) bool) {
		if g.meta.Expiry.Rules == 0 {
			return
		}
		g := g.Untracked()
		for _, i := range g.schema.defined().indexUses.of(kindName(RangeIndex)) {
			if !yield(ExpiryRule{g, g.schema.at(i)}) {
				return
			}
		}
	}
}

// rulesBeyond returns at least the rules of a version that another one does not share. Both have a tail of indexes.
func rulesBeyond(g, other *Graph) iter.Seq[ExpiryRule] {
	return func(yield func(ExpiryRule) bool) {
		each := func(indexes []*Index) bool {
			return !slices.ContainsFunc(indexes, func(x *Index) bool { return x != nil && x.definition.isRule() && !yield(ExpiryRule{g, x}) })
		}
		if each(g.schema.head) {
			rootOf(&g.schema.tail.indexes.pages.radix).eachUnshared(&other.schema.tail.indexes.pages.radix, func(page unsafe.Pointer) bool {
				return each((*tablePage[*Index])(page).items[:])
			})
		}
	}
}

// ExpiryRuleNamed returns the rule with a name, which the version must have.
func ExpiryRuleNamed(g *Graph, name string) ExpiryRule {
	return ExpiryRule{g.Untracked(), g.schema.at(g.schema.index(name))}
}

// ReadExpiry records in the read set of a version its pause and its rules, with what is due at a Unix time and what is next.
func ReadExpiry(g *Graph, nowMs int64) {
	if g.reads == nil {
		return
	}
	g.reads.readPause()
	g.Schema().readSchema()
	for _, rule := range ExpiryRules(g) {
		var next *Bound
		for id, dueMs := range rule.entries() {
			if dueMs > nowMs {
				next = &Bound{Value: rule.timeOf(id), Inclusive: true}
				break
			}
		}
		rule.index.tracked(g.reads).span(nil, nil, next, false)
	}
}

// BringsDue reports whether an entity is due at a Unix time in a later version, and is not under the same rule in an earlier one. It takes
// time in proportion to the changes, however much is overdue.
func BringsDue(earlier, later *Graph, nowMs int64) bool {
	known := ExpiryRules(earlier)
	return slices.ContainsFunc(ExpiryRules(later), func(rule ExpiryRule) bool {
		if next := rule.NextDueMs(); next == 0 || next > nowMs {
			return false
		}
		i := slices.IndexFunc(known, func(r ExpiryRule) bool { return r.Definition().ID == rule.Definition().ID })
		return i < 0 || !eachUnsharedEntity(known[i].g, rule.g, rule.Definition().Entity, func(id uint64) bool {
			return !rule.isDue(id, nowMs) || known[i].isDue(id, nowMs)
		})
	})
}

func (r ExpiryRule) isDue(id uint64, nowMs int64) bool {
	covered := false
	if r.index.definition.Entity == NodeEntity {
		covered = r.index.coversNode(nodeFields(r.g.nodeRecord(NodeID(id))))
	} else if found, exists := r.g.relationshipAt(RelationshipID(id)); exists {
		covered = r.index.coversType(found.Type)
	}
	if !covered {
		return false
	}
	dueMs, timed := r.dueMs(id, r.Period().Duration())
	return timed && dueMs <= nowMs
}

func (r ExpiryRule) timeOf(id uint64) value.Value {
	return decodeFound(r.g.findProperty(r.index.definition.Entity, id, r.index.keys[0]))
}

// dueMs returns when an entity is due: rounded up, and at least 1. It has no time if it lacks the property, or if the constraint is
// about to refuse the draft.
func (r ExpiryRule) dueMs(id uint64, period value.Duration) (ms int64, timed bool) {
	v := r.timeOf(id)
	if v.Kind() != value.KindDateTime {
		return 0, false
	}
	t := v.DateTime()
	seconds := min(max(t.EpochSeconds, -maxExpirySeconds), maxExpirySeconds) + secondsOf(period)
	return max(1, seconds*1000+(int64(t.Nano)+int64(period.Nanos)+999_999)/1_000_000), true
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

func newNextDue(d *IndexDefinition) *atomic.Int64 {
	if !d.isRule() {
		return nil
	}
	return new(atomic.Int64)
}

// rememberedDueMs is NextDueMs for a built rule of a draft or its base. It reads only the indexes that have changed since it was asked.
func (r ExpiryRule) rememberedDueMs(d *Draft) int64 {
	x := r.index
	if x.nextDue == nil || x.token == d.m.g.token { // the draft may still change it in place
		return r.NextDueMs()
	}
	if x.nextDue.Load() == 0 {
		x.nextDue.Store(r.NextDueMs() + 1)
	}
	return x.nextDue.Load() - 1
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

// entries returns the rule's entities with their due times, in that order.
func (r ExpiryRule) entries() iter.Seq2[uint64, int64] {
	return func(yield func(id uint64, dueMs int64) bool) {
		if !r.Built() {
			return
		}
		period := r.Period().Duration()
		ids := r.index.span(nil, nil, nil, false)
		for id, more := ids.next(); more; id, more = ids.next() {
			if dueMs, timed := r.dueMs(id, period); timed && !yield(id, dueMs) {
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
