package exec

import (
	"encoding/binary"
	"unsafe"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// A scan gathers its matches in a table of groups, and passes the first match of each on. Splitting a group changes no result, so the
// scan may give the table up at any point, and pass on every later match by itself. It does so if the groups are too many or too
// large. The first matches of all groups keep their order either way, so the result does not depend on the memory that a run has.
//
// An example: MATCH ()-[r]->() RETURN type(r), count(*) meets KNOWS, KNOWS, LIKES and KNOWS. The scan passes on the first KNOWS with a
// weight of 3, and LIKES with 1. Had it given up after two matches, it would pass on weights of 2, 1 and 1, with the same sums.

const (
	// maxScanGroups bounds the table. A full one is emptied, and given up unless its groups had minGroupMatches on average.
	maxScanGroups   = 4096
	minGroupMatches = 2
	// maxGroupValueBytes bounds the property of a group.
	maxGroupValueBytes = 256
	// matchesPerStep is how many matches are added to groups between two steps.
	matchesPerStep = 64
	scanGroupBytes = 2*int64(unsafe.Sizeof(scanGroup{})) + maxGroupValueBytes + 4*4 // with spare capacity and places
)

// groupKey is what the matches of a group agree in. from and to are the numbers of sets of labels.
type groupKey struct {
	from, to uint32
	typ      graph.Type
	property value.Value
}

// same is stricter than equivalence, since an expression may tell 1 from 1.0.
func (k *groupKey) same(o *groupKey) bool {
	return k.from == o.from && k.to == o.to && k.typ == o.typ && (k.property == o.property ||
		k.property.Kind() == value.KindString && o.property.Kind() == value.KindString && k.property.Str() == o.property.Str())
}

func (k *groupKey) hash() uint64 {
	hash := uint64(k.from)<<40 ^ uint64(k.to)<<20 ^ uint64(k.typ)
	if !k.property.IsNull() {
		hash = value.Hash(k.property, hash)
	}
	return scatter(graph.NodeID(hash^hash>>32), 32)
}

type scannedMatch struct {
	from, to     graph.NodeID
	relationship graph.RelationshipID
}

type scanGroup struct {
	groupKey
	first   scannedMatch
	matches uint64
}

// groupScanning is the compiled form of a plan.ScanGroups.
type groupScanning struct {
	planned    *plan.ScanGroups
	choice     typeChoice
	label, key int
	place      int
}

// groupScan is one execution.
type groupScan struct {
	*groupScanning
	run      *run
	pipe     *pipe
	next     operator
	graph    *graph.Graph
	cache    *cache
	property graph.PropertyKey
	reads    bool // whether there is a property to read

	groups    []scanGroup
	places    []int32 // 1 + the index of a group, or 0
	last      int     // the group of the previous match
	ungrouped bool
	seen      uint64 // matches in all
	emptiedAt uint64
	labelSets labelSets
}

func (c *compiler) scanGroups(o *plan.ScanGroups) stage {
	shared := &groupScanning{planned: o, place: c.cachePlace()}
	if o.Relationship != nil {
		shared.choice = c.typeChoice(o.Relationship.Types)
	}
	if o.Label != "" {
		shared.label = c.label(o.Label)
	}
	if o.Property != "" {
		shared.key = c.key(o.Property)
	}
	return func(next operator, p *pipe) operator {
		return &pushFunc{through{next}, func(r *run) error {
			s := &groupScan{groupScanning: shared, run: r, pipe: p, next: next, graph: r.graph(), cache: r.caching().cacheAt(shared.place)}
			defer r.caching().empty(s.cache)
			if o.Property != "" {
				s.property, s.reads = r.key(shared.key)
			}
			if err := s.scan(); err != nil {
				return err
			}
			return s.flush()
		}}
	}
}

func (s *groupScan) scan() error {
	o := s.planned
	types, any := s.choice.types(s.run, nil)
	switch {
	case o.Relationship != nil && !any:
		return nil
	case o.Label != "":
		return s.scanNodes(labelled(s.run, s.label), types)
	case o.Relationship == nil:
		return s.scanNodes(s.graph.Nodes(), nil)
	case !o.ByFrom && !o.ByTo && o.Property == "" && (o.Direction != graph.Both || o.Exists):
		return s.readTypeCounts(types)
	case types == nil:
		return s.scanRelationships(s.graph.Relationships())
	}
	for _, t := range types {
		if err := s.scanRelationships(s.graph.RelationshipsOfType(t)); err != nil {
			return err
		}
	}
	return nil
}

func (s *groupScan) scanNodes(cursor graph.NodeCursor, types []graph.Type) (err error) {
	for id, ok := cursor.Next(); ok && err == nil; id, ok = cursor.Next() {
		if s.planned.Relationship == nil {
			err = s.add(scannedMatch{from: id}, 0)
			continue
		}
		e := s.graph.Expand(id, s.planned.Direction, types)
		for err = s.run.visit(); err == nil && e.Next(); {
			err = s.add(scannedMatch{id, e.Other(), e.Relationship()}, e.Type())
		}
	}
	return err
}

func (s *groupScan) scanRelationships(cursor graph.RelationshipCursor) (err error) {
	// a transaction has read the scan, and a relationship keeps its nodes
	g := s.graph.Untracked()
	direction := s.planned.Direction
	for id, ok := cursor.Next(); ok && err == nil; id, ok = cursor.Next() {
		found, _ := g.Relationship(id)
		if direction != graph.Incoming {
			err = s.add(scannedMatch{found.Start, found.End, id}, found.Type)
		}
		if err == nil && (direction == graph.Incoming || direction == graph.Both && found.Start != found.End) {
			err = s.add(scannedMatch{found.End, found.Start, id}, found.Type)
		}
	}
	return err
}

// readTypeCounts takes the groups from the counts of the version. Nothing is read of their nodes, so the direction does not matter.
func (s *groupScan) readTypeCounts(types []graph.Type) error {
	if types == nil {
		for _, name := range s.graph.TypeNames() {
			t, _ := s.graph.Type(name)
			types = append(types, t)
		}
	}
	for _, t := range types {
		cursor := s.graph.RelationshipsOfType(t)
		id, exists := cursor.Next()
		s.run.hit()
		if !exists {
			continue
		}
		found, _ := s.graph.Relationship(id)
		if err := s.pass(scannedMatch{found.Start, found.End, id}, s.graph.TypeCount(t)); err != nil {
			return err
		}
	}
	return nil
}

func (s *groupScan) add(m scannedMatch, t graph.Type) error {
	s.run.hit()
	if s.ungrouped {
		return s.pass(m, 1)
	}
	s.seen++
	if s.seen%matchesPerStep == 0 {
		if err := s.run.steps(matchesPerStep / edgesPerSearch); err != nil {
			return err
		}
	}
	key := groupKey{typ: t}
	if s.planned.ByFrom {
		key.from = s.labelSetOf(m.from)
	}
	if s.planned.ByTo {
		key.to = s.labelSetOf(m.to)
	}
	if s.reads {
		key.property = s.graph.RelationshipProperty(m.relationship, s.property)
	}
	if len(s.groups) == 0 || !s.groups[s.last].same(&key) && !s.find(&key) {
		return s.addGroup(key, m)
	}
	s.groups[s.last].matches++
	return nil
}

// find makes the group with a key the last one, and reports whether there is one.
func (s *groupScan) find(key *groupKey) bool {
	place := *s.placeOf(key)
	s.last = max(0, int(place)-1)
	return place != 0
}

func (s *groupScan) placeOf(key *groupKey) *int32 {
	for at := key.hash(); ; at++ {
		place := &s.places[at&uint64(len(s.places)-1)]
		if *place == 0 || s.groups[*place-1].same(key) {
			return place
		}
	}
}

func (s *groupScan) addGroup(key groupKey, m scannedMatch) error {
	full := len(s.groups) == maxScanGroups
	s.ungrouped = full && s.seen-s.emptiedAt < minGroupMatches*maxScanGroups || !isGroupable(key.property) ||
		s.cache.off || s.emptiedAt == 0 && !s.run.caching().enlarge(s.cache, scanGroupBytes)
	if full || s.ungrouped {
		if err := s.flush(); err != nil {
			return err
		}
	}
	if s.ungrouped {
		s.groups = nil
		s.places = nil
		s.labelSets = labelSets{}
		s.run.caching().empty(s.cache)
		return s.pass(m, 1)
	}
	if 2*len(s.groups) == len(s.places) {
		s.places = make([]int32, max(4, 2*len(s.places)))
		for i := range s.groups {
			*s.placeOf(&s.groups[i].groupKey) = int32(i + 1)
		}
	}
	s.last = len(s.groups)
	*s.placeOf(&key) = int32(s.last + 1)
	s.groups = append(s.groups, scanGroup{key, m, 1})
	if s.planned.Exists { // a LIMIT may end the scan
		return s.pass(m, 1)
	}
	return nil
}

// isGroupable reports whether groupKey.same finds a value again when it is read anew.
func isGroupable(v value.Value) bool {
	switch v.Kind() {
	case value.KindNull, value.KindBool, value.KindInt, value.KindFloat, value.KindDate:
		return true
	}
	return v.Kind() == value.KindString && len(v.Str()) <= maxGroupValueBytes
}

// flush passes on what the table holds back, and empties it.
func (s *groupScan) flush() error {
	for i := 0; i < len(s.groups) && !s.planned.Exists; i++ {
		if err := s.pass(s.groups[i].first, s.groups[i].matches); err != nil {
			return err
		}
	}
	clear(s.places)
	s.groups = s.groups[:0]
	s.emptiedAt = s.seen
	return nil
}

func (s *groupScan) pass(m scannedMatch, n uint64) error {
	r, o := s.run, s.planned
	if err := r.step(); err != nil {
		return err
	}
	r.row[o.From.Symbol.Slot] = value.Node(m.from)
	if o.Relationship != nil {
		r.row[o.Relationship.Symbol.Slot] = value.Relationship(m.relationship)
		r.row[o.To.Symbol.Slot] = value.Node(m.to)
	}
	if o.Exists {
		return r.pass(s.next)
	}
	return s.pipe.passWeighted(r, s.next, matches{n, n})
}

// labelSets numbers the sets of labels that nodes have. 1 is the empty set, and the sets of one label follow.
type labelSets struct {
	several map[string]uint32
	// byNode has the number for each node id, or 0. It is made when the scan has read enough nodes to pay for it.
	byNode []uint32
	read   uint64
	labels []graph.Label
	key    []byte
}

const (
	firstOfSeveralLabels = 2 + graph.MaxNames
	// idsPerQuestion is how many ids a dense table may have for each question that was asked without it.
	idsPerQuestion = 64
	labelSetBytes  = 64
)

func (s *groupScan) labelSetOf(node graph.NodeID) uint32 {
	if known := s.labelSets.byNode; uint64(node) < uint64(len(known)) && known[node] != 0 {
		return known[node]
	}
	return s.readLabelSet(node)
}

func (s *groupScan) readLabelSet(node graph.NodeID) uint32 {
	l := &s.labelSets
	number := uint32(1)
	l.labels = s.graph.NodeLabels(node, l.labels[:0])
	if len(l.labels) == 1 {
		number = 2 + uint32(l.labels[0])
	} else if len(l.labels) > 1 {
		number = s.numberOfSeveral()
	}
	l.read++
	if l.read&(l.read-1) == 0 && l.byNode == nil && s.planned.Relationship != nil {
		ids := s.graph.Untracked().Meta().NextNode
		if ids <= l.read*idsPerQuestion && s.run.caching().hasRoomFor(s.cache, 4*int64(ids)) && s.run.caching().enlarge(s.cache, 4*int64(ids)) {
			l.byNode = make([]uint32, ids)
		}
	}
	if uint64(node) < uint64(len(l.byNode)) {
		l.byNode[node] = number
	}
	return number
}

// numberOfSeveral returns the number of the labels that were read last. Without memory it returns 0, which no group has.
func (s *groupScan) numberOfSeveral() uint32 {
	l := &s.labelSets
	l.key = l.key[:0]
	for _, label := range l.labels {
		l.key = binary.LittleEndian.AppendUint32(l.key, uint32(label))
	}
	number, known := l.several[string(l.key)]
	if !known && s.run.caching().enlarge(s.cache, labelSetBytes+int64(len(l.key))) {
		if l.several == nil {
			l.several = map[string]uint32{}
		}
		number = firstOfSeveralLabels + uint32(len(l.several))
		l.several[string(l.key)] = number
	}
	return number
}
