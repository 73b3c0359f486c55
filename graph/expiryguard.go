package graph

import (
	"fmt"
	"maps"
)

// A rule is created only if nothing is due, unless its user accepts that. A transaction checks that on its own version, and others may
// commit overdue data before it ends. So whenever its changes move to a later version, the rule must not have more that is due there.
//
// An example: a transaction creates a rule at 9:00 for a label without nodes. Another client commits 100 nodes of last year. At the
// commit the rule has 100 entities that were due at 9:00, and had 0 in the draft. The commit conflicts, and a retry gets the usual refusal.

// ruleGuards has, by name, the Unix times at which the new rules of a draft were checked. It is replaced and never changed.
type ruleGuards map[string]int64

// GuardRule notes that a new rule of the draft has nothing due at a Unix time.
func GuardRule(d *Draft, name string, nowMs int64) {
	guards := ruleGuards{}
	maps.Copy(guards, d.guards)
	guards[name] = nowMs
	d.guards = guards
}

// countDue returns how many entities of each guarded rule were due when it was checked.
func (guards ruleGuards) countDue(d *Draft) map[string]int {
	if len(guards) == 0 {
		return nil
	}
	counts := map[string]int{}
	for rule := range eachRule(d.View()) {
		if checkedMs, guarded := guards[rule.Definition().Name]; guarded {
			for range rule.Due(checkedMs) {
				counts[rule.Definition().Name]++
			}
		}
	}
	return counts
}

// check returns an *ExpiryError if a guarded rule has more that is due in a draft than countDue has returned for the original one.
func (guards ruleGuards) check(moved *Draft, own map[string]int) error {
	counts := guards.countDue(moved)
	if len(counts) == 0 {
		return nil
	}
	for _, rule := range ExpiryRules(moved.View()) {
		if name := rule.Definition().Name; counts[name] > own[name] {
			return &ExpiryError{fmt.Sprintf("the new rule `%s` would delete at once what others have written meanwhile", name)}
		}
	}
	return nil
}
