package fn

import (
	"math/bits"

	"github.com/hivellm/nexus/graph/value"
)

const (
	// leastNodePlaces is the initial size of a nodeSet.
	leastNodePlaces = 32
	// nodeEntryBytes is the memory of a node in a set that has just grown.
	nodeEntryBytes = 32
)

// nodeSet is a set of nodes: a hash table with open addressing, at most half full.
type nodeSet struct {
	places []value.NodeID // 1 + the id; 0 is free. The length is a power of two
	count  int
}

// add adds a node and reports whether it was new.
func (s *nodeSet) add(id value.NodeID) bool {
	if 2*s.count >= len(s.places) {
		s.resize(max(leastNodePlaces, 2*len(s.places)))
	}
	place := s.place(id + 1)
	if *place != 0 {
		return false
	}
	*place = id + 1
	s.count++
	return true
}

// place returns where an entry is, or else belongs.
func (s *nodeSet) place(entry value.NodeID) *value.NodeID {
	high, low := bits.Mul64(uint64(entry), 0x9e3779b97f4a7c15)
	for i := high ^ low>>32; ; i++ {
		if place := &s.places[i&uint64(len(s.places)-1)]; *place == 0 || *place == entry {
			return place
		}
	}
}

// reserve gives an empty set room for so many nodes at once.
func (s *nodeSet) reserve(count int) {
	if s.places == nil && 2*count > leastNodePlaces {
		s.resize(1 << bits.Len(uint(2*count-1)))
	}
}

func (s *nodeSet) resize(places int) {
	old := s.places
	s.places = make([]value.NodeID, places)
	for _, entry := range old {
		if entry != 0 {
			*s.place(entry) = entry
		}
	}
}
