package fn

import "github.com/hivellm/nexus/graph/value"

// distinctEntryBytes is the approximate size of a set entry without its value.
const distinctEntryBytes = 64

// distinctSet is a set of values under value.Equivalent.
type distinctSet struct {
	nodes nodeSet // apart from the rest, as they are the most common and need only their ids
	first map[uint64]value.Value
	// more holds the values whose hash is already taken in first.
	more  map[uint64][]value.Value
	bytes int64
}

// add adds v and reports whether it was new.
func (s *distinctSet) add(v value.Value) bool {
	if v.Kind() == value.KindNode {
		fresh := s.nodes.add(v.NodeID())
		if fresh {
			s.bytes += nodeEntryBytes
		}
		return fresh
	}
	if s.first == nil {
		s.first = map[uint64]value.Value{}
	}
	h := value.Hash(v, 0)
	known, taken := s.first[h]
	if !taken {
		s.first[h] = v
		s.bytes += distinctEntryBytes + v.Spread()
		return true
	}
	if value.Equivalent(known, v) {
		return false
	}
	for _, other := range s.more[h] {
		if value.Equivalent(other, v) {
			return false
		}
	}
	if s.more == nil {
		s.more = map[uint64][]value.Value{}
	}
	s.more[h] = append(s.more[h], v)
	s.bytes += distinctEntryBytes + v.Spread()
	return true
}

// addNodes adds nodes and returns how many were new.
func (s *distinctSet) addNodes(ids []value.NodeID) (fresh int64) {
	s.nodes.reserve(len(ids))
	for _, id := range ids {
		if s.nodes.add(id) {
			fresh++
		}
	}
	s.bytes += fresh * nodeEntryBytes
	return fresh
}

// valueBytes is the size of a Value without what it points to.
const valueBytes = 24
