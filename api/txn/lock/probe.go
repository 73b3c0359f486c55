package lock

import "slices"

// A commit waits for the nodes whose relationships it changes, and keeps its own locks meanwhile. Two transactions that each update one
// end of a new relationship, as in CREATE (a)-[:FOLLOWS]->(b) SET a.n = a.n + 1 and its mirror, would then deadlock. So a statement that
// takes a lock which excludes others also probes the ends that it and the statements before it have changed: it waits until nobody else has
// locked them, but does not take them. The second transaction then waits before it has locked a node, and the first one commits.

// probeBit turns the key of a node into a probe. No id is that high.
const probeBit = Key(1) << 60

// probedEnds bounds the ends of earlier statements that a statement probes, so that a long transaction does not take quadratic time. An
// end that is left out can only cause a deadlock at the commit.
const probedEnds = 256

func isProbe(key Key) bool { return key&^(probeBit-1) == probeBit }

// subjectOf returns the key under which the holders of a key, and the requests for it, are listed.
func subjectOf(key Key) Key {
	if isProbe(key) {
		return key &^ probeBit
	}
	return key.Subject()
}

// addProbes adds the probes of a strict transaction's statement to its wanted keys. It needs mu.
func (t *Table) addProbes(o *Owner) {
	excludesOthers := func(key Key) bool {
		_, _, isEntity := key.Entity()
		return (key.Paired() && key != key.Subject() || !key.Paired() && isEntity) && !t.holds(o, key)
	}
	if !o.strict || o.sharing || o.hurried || !slices.ContainsFunc(o.wanted, excludesOthers) {
		return
	}
	o.wanted = append(appendProbes(o.wanted, o.wanted), o.probes...)
}

func appendProbes(probes, keys []Key) []Key {
	for _, key := range keys {
		if node, isEnd := key.End(); isEnd {
			probes = append(probes, node|probeBit)
		}
	}
	return probes
}

// keepProbes remembers the ends of a statement that has succeeded. It needs the table's mu.
func (o *Owner) keepProbes() {
	o.probes = appendProbes(o.probes, o.held[min(o.kept, len(o.held)):])
	if len(o.probes) > probedEnds {
		o.probes = slices.Clone(o.probes[len(o.probes)-probedEnds:])
	}
}

// Hurry leaves the probes out of this attempt, which has no time for another one: a deadlock is less certain than that failure.
func (o *Owner) Hurry() { o.hurried = true }
