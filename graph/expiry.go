package graph

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// An expiry rule is a range index on one property with the setting expiry.after. An entity is due that long after the time in the
// property. The index is sorted by that time, so its first entry is the next one to be due.
//
// The leader must know when to delete without loading a database. Meta.Expiry therefore has the earliest due time of all rules.
//
// Invariants:
//   - Meta.Expiry.DueMs is exact after each write, since its write queue calls NoteExpiry last. The index of a rule is complete in every
//     draft for that, like the index of a constraint.
//   - The property has a type constraint for as long as the rule exists, so every entry is a zoned datetime.
//   - Meta.Expiry belongs to one database, and is outside its digest. A Copy does not carry it, and pauses its target instead.
//
// An example: sessions expire after 8 h, and were last seen at 9:00 and 9:30. DueMs is 17:00. Renewing the first one makes it 17:30,
// so nothing happens at 17:00.

// ExpirySetting is the setting that makes an index an expiry rule.
const ExpirySetting = "expiry.after"

// Expiry is the state of a database's expiry rules.
type Expiry struct {
	// DueMs is the Unix time at which the next entity is due, or 0 if no rule covers any.
	DueMs int64
	Rules uint32
	Pause ExpiryPause
	// Import tells which import has set PausedDuringImport; otherwise 0.
	Import uint32
}

// pauseNumber returns Pause and Import as records and operations have them.
func (e *Expiry) pauseNumber() uint64 { return uint64(e.Pause) | uint64(e.Import)<<8 }

// setPauseNumber reverses pauseNumber, and reports whether the number is valid.
func (e *Expiry) setPauseNumber(n uint64) bool {
	e.Pause = ExpiryPause(n)
	e.Import = uint32(n >> 8)
	return e.pauseNumber() == n && e.Pause < expiryPauses
}

// ExpiryPause is the cause for which nothing expires in a database. Records and operations contain the numbers.
type ExpiryPause uint8

// The causes of a pause.
const (
	ExpiryRuns         ExpiryPause = iota
	PausedByHand                   // by db.expiry.pause()
	PausedByCopy                   // the data was copied or restored
	PausedByImport                 // an import has brought a rule, or data that is due
	PausedByMove                   // the tenant came from a cluster in which expiry was paused
	PausedDuringImport             // an import has steps to come. Its last one ends this pause
	expiryPauses
)

// ExpiryError says that a change of the schema would leave an expiry rule without what it needs.
type ExpiryError struct{ Message string }

// Error implements error.
func (e *ExpiryError) Error() string { return e.Message }

// maxExpirySeconds bounds the period of a rule, and the times that it is added to.
const maxExpirySeconds = 10_000 * 366 * 24 * 60 * 60

func expiryPeriod(v value.Value) (value.Value, string) {
	const allowed = "a duration from zero to 10 000 years, without months or years, such as duration('P30D')"
	if v.Kind() != value.KindDuration {
		return v, allowed
	}
	d := v.Duration()
	if d.Months != 0 || min(d.Days, d.Seconds) < 0 || max(d.Days, d.Seconds) > maxExpirySeconds || secondsOf(d) > maxExpirySeconds {
		return v, allowed
	}
	return v, ""
}

func secondsOf(d value.Duration) int64 { return d.Days*24*60*60 + d.Seconds }

// isRule reports whether an index is an expiry rule, which is the only range index with settings.
func (d *IndexDefinition) isRule() bool { return d.Kind == RangeIndex && d.Settings.Len() > 0 }

// guards reports whether a constraint is the one that a rule needs.
func (c *ConstraintDefinition) guards(rule *IndexDefinition) bool {
	return c.Kind == Typed && c.PropertyType == typeOf(value.DateTimeOf(value.DateTime{})) &&
		c.Entity == rule.Entity && c.LabelOrType == rule.LabelsOrTypes[0] && slices.Equal(c.Properties, rule.Properties)
}

// checkRule returns an error if a rule lacks its constraint.
func checkRule(g *Graph, rule *IndexDefinition) error {
	g.Schema().readSchema()
	for c := range requiringConstraints(g, rule.Entity, rule.LabelsOrTypes[0]) {
		if c.guards(rule) {
			return nil
		}
	}
	pattern := "(e:`%s`)"
	if rule.Entity == RelationshipEntity {
		pattern = "()-[e:`%s`]-()"
	}
	return &ExpiryError{fmt.Sprintf("an expiry rule needs a type constraint first: CREATE CONSTRAINT FOR "+pattern+" REQUIRE e.`%s` IS :: ZONED DATETIME",
		rule.LabelsOrTypes[0], rule.Properties[0])}
}

// checkNoRuleNeeds returns an error if a rule needs a constraint.
func checkNoRuleNeeds(g *Graph, c *ConstraintDefinition) error {
	for _, rule := range ExpiryRules(g) {
		if c.guards(&rule.index.definition) {
			return &ExpiryError{fmt.Sprintf("the expiry rule `%s` needs the constraint `%s`: drop that index first", rule.index.definition.Name, c.Name)}
		}
	}
	return nil
}

// createRule is the end of copyIndex for a rule. It builds the index now.
func createRule(d *Draft, rule *IndexDefinition) error {
	if err := checkRule(d.m.g, rule); err != nil {
		return err
	}
	built, err := d.buildOwned(*rule)
	if err != nil {
		return err
	}
	if err := d.defineIndex(rule, built.storageBytes()); err != nil {
		return err
	}
	s := &d.m.g.schema
	s.complete(s.index(rule.Name), built, d.m.g.token)
	d.m.cost.built(built.builtBytes())
	return nil
}

// SetExpiryPause pauses a database's expiry, or with ExpiryRuns resumes it. A pause keeps its first cause, unless that is an unfinished import.
func SetExpiryPause(d *Draft, cause ExpiryPause) error {
	d.m.g.reads.readPause()
	now := d.m.g.meta.Expiry
	if cause != ExpiryRuns && now.Pause.Lasts() {
		cause = now.Pause
	}
	if cause == now.Pause && !(d.rebases && cause.Lasts()) { // a transaction's pause must also hold in the version at its commit
		return nil
	}
	return setExpiry(d, uint64(cause), now.DueMs)
}

// PauseDuringImport pauses a database's expiry, which must be running, for the import with a number.
func PauseDuringImport(d *Draft, number uint32) error {
	paused := Expiry{Pause: PausedDuringImport, Import: number}
	return setExpiry(d, paused.pauseNumber(), d.m.g.meta.Expiry.DueMs)
}

// NoteExpiry brings Meta.Expiry.DueMs up to date. It must follow the last change of a write.
func NoteExpiry(d *Draft) error {
	now := d.m.g.meta.Expiry
	if now.Rules == 0 && now.DueMs == 0 {
		return nil
	}
	for x := range d.m.g.schema.unbuilt {
		if x.definition.isRule() {
			return ErrBuilding
		}
	}
	earliest := earliestOfDraft(d)
	if earliest == never {
		earliest = 0
	}
	if earliest == now.DueMs {
		return nil
	}
	return setExpiry(d, now.pauseNumber(), earliest)
}

// never is the due time of rules that cover nothing, which Expiry.DueMs has as 0.
const never = math.MaxInt64

// earliestOfDraft returns the earliest due time of a draft's rules. The rules that it shares with its base are due no earlier than the
// base was. So they are read only if the base's earliest entity may have been among the others, and has gone. A write without
// changes reads all rules, so the leader's look for due data would correct a wrong time.
func earliestOfDraft(d *Draft) int64 {
	g := d.View().Untracked()
	base := d.origin.Untracked()
	if was := cmp.Or(base.meta.Expiry.DueMs, never); d.count > 0 && g.schema.tail != nil && base.schema.tail != nil && !d.copied {
		if changed := earliestOf(d, rulesBeyond(g, base)); changed <= was {
			return changed
		}
		if earliestOf(d, rulesBeyond(base, g)) > was {
			return was
		}
	}
	return earliestOf(d, eachRule(g))
}

// earliestOf returns the earliest due time of some rules of a draft or its base. A rule that is not built may be due at any time.
func earliestOf(d *Draft, rules iter.Seq[ExpiryRule]) (earliest int64) {
	earliest = never
	for rule := range rules {
		if !rule.Built() {
			return 0
		}
		earliest = min(earliest, cmp.Or(rule.rememberedDueMs(d), never))
	}
	return earliest
}

func setExpiry(d *Draft, pauseNumber uint64, dueMs int64) error {
	o := d.begin(opSetExpiry, pauseNumber)
	o.bytes = uint64(dueMs)
	_, err := d.run(o, len(d.table.strings))
	return err
}

// apply applies the operation that sets the state.
func (e *Expiry) apply(o *op) {
	e.DueMs = int64(o.bytes)
	e.setPauseNumber(o.id) // the decoder has checked it
}

// WithExpiry returns a version with the same contents, and another state of expiry.
func WithExpiry(g *Graph, e Expiry) *Graph {
	next := *g
	next.meta.Expiry = e
	return &next
}

// Lasts reports whether only a user ends the pause.
func (p ExpiryPause) Lasts() bool { return p != ExpiryRuns && p != PausedDuringImport }

// String describes the cause to a user.
func (p ExpiryPause) String() string {
	return [...]string{
		"it runs", "db.expiry.pause() was called", "the database was copied or restored", "an import has brought a rule or overdue data, or has met another import or a move",
		"it was paused in the cluster that the tenant came from", "an import is unfinished",
	}[p]
}
