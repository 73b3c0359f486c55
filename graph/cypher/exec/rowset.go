package exec

import "github.com/hivellm/nexus/graph/value"

// rowSet is a set of rows under equivalence, in insertion order: a hash table with open addressing.
type rowSet struct {
	width  int
	places []int32 // 1 + the row's index; 0 is free. The length is a power of two, at most three quarters used
	hashes []uint64
	values []value.Value
	held   int64
	sizes  holdings
	// last has, for each column, its latest large value. A collected list comes with many rows in turn, and is hashed only once.
	last []hashedValue
}

type hashedValue struct {
	value value.Value
	hash  uint64
}

func newRowSet(width int) *rowSet { return &rowSet{width: width} }

const (
	// hashSeed is the initial hash of a row.
	hashSeed = 0x6e65787573
	// leastPlaces is the initial size of the table.
	leastPlaces = 16
	// rowSetOverhead is the estimated size of a row without its values.
	rowSetOverhead = rowOverhead + 32
)

func (s *rowSet) count() int { return len(s.hashes) }

// at returns value i of a row.
func (s *rowSet) at(row, i int) value.Value { return s.values[row*s.width+i] }

// find returns the index of the current row, or -1, and its hash.
func (s *rowSet) find(r *run, slots []int) (int32, uint64) {
	hash := uint64(hashSeed)
	for i, slot := range slots {
		v := r.row[slot]
		if kind := v.Kind(); kind == value.KindList || kind == value.KindMap || kind == value.KindString && len(v.Str()) >= minShared {
			v = value.Int(int64(s.hashOfLarge(i, v)))
		}
		hash = value.Hash(v, hash)
	}
	if len(s.places) == 0 {
		return -1, hash
	}
	mask := uint64(len(s.places) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		row := s.places[i] - 1
		if row < 0 {
			return -1, hash
		}
		if s.hashes[row] == hash && s.equal(r, slots, row) {
			return row, hash
		}
	}
}

func (s *rowSet) hashOfLarge(column int, v value.Value) uint64 {
	if s.last == nil {
		s.last = make([]hashedValue, s.width)
	}
	last := &s.last[column]
	if last.value != v { // not the same memory
		*last = hashedValue{v, value.Hash(v, hashSeed)}
	}
	return last.hash
}

func (s *rowSet) equal(r *run, slots []int, row int32) bool {
	base := int(row) * s.width
	for i, slot := range slots {
		if !value.Equivalent(s.values[base+i], r.row[slot]) {
			return false
		}
	}
	return true
}

// insert adds the current row after find has not found it.
func (s *rowSet) insert(r *run, slots []int, hash uint64) (int32, error) {
	row := int32(len(s.hashes))
	for _, slot := range slots {
		s.values = value.Append(s.values, r.row[slot])
	}
	own, nested := s.sizes.add(r, s.values[len(s.values)-len(slots):])
	size := rowSetOverhead + own + nested
	s.hashes = value.Append(s.hashes, hash)
	if 4*len(s.hashes) > 3*len(s.places) {
		s.grow()
	} else {
		s.put(row)
	}
	s.held += size
	return row, r.hold(size)
}

// grow doubles the size of the table.
func (s *rowSet) grow() {
	s.places = make([]int32, max(leastPlaces, 2*len(s.places)))
	for row := range s.hashes {
		s.put(int32(row))
	}
}

func (s *rowSet) put(row int32) {
	mask := uint64(len(s.places) - 1)
	i := s.hashes[row] & mask
	for s.places[i] != 0 {
		i = (i + 1) & mask
	}
	s.places[i] = row + 1
}

// add adds the current row and reports whether it is new.
func (s *rowSet) add(r *run, slots []int) (bool, error) {
	if err := r.step(); err != nil {
		return false, err
	}
	at, hash := s.find(r, slots)
	if at >= 0 {
		return false, nil
	}
	_, err := s.insert(r, slots, hash)
	return true, err
}

func (s *rowSet) release(r *run) { r.release(s.held) }
