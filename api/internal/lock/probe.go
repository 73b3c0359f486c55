package lock

import "slices"

// A commit waits for the nodes whose relationships it changes, and keeps its own locks meanwhile. Two transactions that each update one
// end of a new relationship, as in CREATE (a)-[:FOLLOWS]->(b) SET a.n = a.n + 1 and its mirror, would then deadlock. So a statement that
// takes a lock which excludes others also probes the ends that it and the statements before it have changed: it waits until nobody else has
// locked them, but does not take them. The second transaction then waits before it has locked a node, and the first one commits.

// probeBit turns the key of a node into a probe. No id is that high.
const probeBit = Key(1) << 60

// probedLocks bounds the earlier locks of a transaction among which a statement looks for ends, so that a long transaction does not take
// quadratic time. An end that is left out can only cause a deadlock at the commit.
const probedLocks = 256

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
	if !o.strict || o.sharing || !slices.ContainsFunc(o.wanted, excludesOthers) {
		return
	}
	for _, keys := range [...][]Key{o.wanted, o.held[max(0, o.kept-probedLocks):o.kept]} {
		for _, key := range keys {
			if node, isEnd := key.End(); isEnd {
				o.wanted = append(o.wanted, node|probeBit)
			}
		}
	}
}
