package algorithm

import "math"

// NoSeed marks a node without a value in a slice of seeds. Every negative value means the same.
const NoSeed = -1

// firstFreeID returns the identifier above all seeds. A community without a seed is named by adding one of its nodes to it.
func firstFreeID(m *meter, seeds []int64) (int64, error) {
	largest := int64(NoSeed)
	for i := 0; i < len(seeds) && !m.spend(1); i++ {
		largest = max(largest, seeds[i])
	}
	if largest > math.MaxInt64-int64(len(seeds)) {
		return 0, overflow("the community identifiers above the largest seed")
	}
	return largest + 1, m.err
}

// seeding is the initial assignment of nodes to communities. Without seeds each node is alone, and named by its number.
type seeding struct {
	seeds     []int64
	firstFree int64
	// order lists the nodes by ascending identifier, if there are seeds.
	order []uint32
}

func seedingBytes(seeds []int64) int { return 4 * len(seeds) }

func newSeeding(m *meter, seeds []int64) (*seeding, error) {
	firstFree, err := firstFreeID(m, seeds)
	if err != nil {
		return nil, err
	}
	s := &seeding{seeds, firstFree, make([]uint32, len(seeds))}
	identity(m, s.order)
	sortAll(m, s.order, func(a, b uint32) bool { return s.id(a) < s.id(b) })
	return s, m.err
}

// id returns the identifier of a node's initial community.
func (s *seeding) id(u uint32) int64 {
	if len(s.seeds) > 0 && s.seeds[u] >= 0 {
		return s.seeds[u]
	}
	return s.firstFree + int64(u)
}

// assign gives each node a label below the number of nodes. Labels are ordered as the identifiers are.
func (s *seeding) assign(m *meter, labels []uint32) {
	if len(s.seeds) == 0 {
		identity(m, labels)
	}
	label := 0
	for i := 0; i < len(s.order) && !m.spend(2); i++ {
		if s.id(s.order[i]) != s.id(s.order[label]) {
			label = i
		}
		labels[s.order[i]] = uint32(label)
	}
}

// labelID returns the identifier of a label that assign gave out.
func (s *seeding) labelID(label uint32) int64 {
	if len(s.seeds) == 0 {
		return int64(label)
	}
	return s.id(s.order[label])
}

// name returns the identifier of each node's community. A seed goes to the community that has most of its nodes, and a
// community that gets several keeps the one with most nodes. The others are named after their smallest node.
// The slices names and votes are scratch space, with an element for each community.
func (s *seeding) name(m *meter, community []uint32, t *tally, names []int64, votes []float64) []int64 {
	fill(m, names, NoSeed)
	fill(m, votes, 0)
	for i := 0; i < len(s.order) && s.seeds[s.order[i]] >= 0 && !m.spend(2); i++ {
		seed := s.seeds[s.order[i]]
		t.add(community[s.order[i]], 1)
		if i+1 == len(s.order) || s.seeds[s.order[i+1]] != seed {
			if best := t.heaviest(m); best.sum > votes[best.key] {
				names[best.key] = seed
				votes[best.key] = best.sum
			}
			t.reset(m)
		}
	}
	ids := make([]int64, len(community))
	for u := 0; u < len(ids) && !m.spend(1); u++ {
		if names[community[u]] == NoSeed {
			names[community[u]] = s.firstFree + int64(u)
		}
		ids[u] = names[community[u]]
	}
	return ids
}
