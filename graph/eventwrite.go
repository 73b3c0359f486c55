package graph

import (
	"bytes"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// eventOrder is the order of a write's events. A consumer that repeats them one by one never has a relationship without its nodes,
// and frees a key before a new entity takes it.
var eventOrder = [...]eventGroup{
	{RelationshipEntity, EventDelete}, {NodeEntity, EventDelete}, {NodeEntity, EventUpdate}, {NodeEntity, EventCreate},
	{RelationshipEntity, EventUpdate}, {RelationshipEntity, EventCreate},
}

type eventGroup struct {
	entity    EntityKind
	operation EventOperation
}

const (
	// maxKeptEventBytes is how much of a write's records is kept while their size is added up. A larger write encodes them again.
	maxKeptEventBytes = 1 << 20
	// eventBytesPerPause is how many bytes of events are encoded, or of wide nodes searched, between two calls of the draft's pause.
	eventBytesPerPause = 32 << 10
	// spareKeyBytes is by how much the keys of an entity may exceed twice its properties. Each of its labels may repeat them.
	spareKeyBytes = 8 << 20
	// eventCopies is how often an event is in memory while it is appended to a buffer that grows.
	eventCopies = 2
)

// ErrWithoutEvents is the error of a Reserver that lets a write go without its events, instead of failing it.
var ErrWithoutEvents = errors.New("graph: there is no room for the events")

// eventWriter encodes the differences between two versions.
type eventWriter struct {
	before, after eventSide
	origin        EventOrigin
	offset        uint64
	pause         func() error
	ids           [len(eventOrder)][]uint64
	event, record []byte   // scratch
	reserver      Reserver // may be nil
	reserved      int
}

// reserve makes sure that there is memory for so many bytes of events.
func (w *eventWriter) reserve(bytes int) error {
	if w.reserver == nil || bytes < w.reserved+reserveFromBytes {
		return nil
	}
	more := bytes - w.reserved
	w.reserved = bytes
	return w.reserver.Reserve(eventCopies * int64(more))
}

// appendEvents appends the events of a draft, unless their records have more than maxBytes.
func appendEvents(d *Draft, origin EventOrigin, maxBytes uint64) (fits bool, err error) {
	now := d.m.g.meta.Capture
	w := &eventWriter{before: eventSide{Graph: d.origin.Untracked()}, after: eventSide{Graph: d.Graph().Untracked()}, origin: origin, offset: now.Bytes, pause: d.m.pause}
	w.origin.Mode = now.Mode
	w.reserver = d.m.cost.reserver
	w.findChanged()
	var kept [][]byte
	size := uint64(0)
	err = w.eachRecord(func(record []byte) (bool, error) {
		size += uint64(len(record))
		if size <= maxKeptEventBytes {
			kept = append(kept, bytes.Clone(record))
		}
		return size <= maxBytes, nil
	})
	if err == nil && size <= maxBytes {
		err = w.reserve(cap(w.event) + int(size))
	}
	if errors.Is(err, ErrWithoutEvents) {
		return false, nil
	} else if err != nil || size > maxBytes {
		return false, err
	}
	w.reserver = nil // all is reserved
	add := func(record []byte) (bool, error) {
		o := d.begin(opAppendEvent, 0)
		o.event = record
		_, err := d.run(o, len(d.table.strings))
		return true, err
	}
	if size > maxKeptEventBytes {
		return true, w.eachRecord(add)
	}
	for i := 0; i < len(kept) && err == nil; i++ {
		_, err = add(kept[i])
	}
	return true, err
}

func (w *eventWriter) findChanged() {
	for _, entity := range [...]EntityKind{NodeEntity, RelationshipEntity} {
		eachUnsharedEntity(w.before.Graph, w.after.Graph, entity, func(id uint64) bool {
			if sameEntity(w.before.Graph, w.after.Graph, entity, id) {
				return true
			}
			group := eventGroup{entity, EventUpdate}
			if !w.before.hasEntity(entity, id) {
				group.operation = EventCreate
			} else if !w.after.hasEntity(entity, id) {
				group.operation = EventDelete
			}
			i := slices.Index(eventOrder[:], group)
			w.ids[i] = append(w.ids[i], id)
			return true
		})
	}
	for _, ids := range w.ids {
		slices.Sort(ids)
	}
}

// eachRecord visits the records in order, until visit returns false or an error. A record is valid only during the call.
func (w *eventWriter) eachRecord(visit func(record []byte) (bool, error)) error {
	head := EventHead{CommitMs: w.origin.CommitMs, Offset: w.offset}
	unpaused := 0
	for i, group := range eventOrder {
		for _, id := range w.ids[i] {
			w.event = w.event[:0]
			if head.Sequence == 0 {
				w.event = appendEventOrigin(w.event, &w.origin)
			}
			if err := w.reserve(w.before.textBytes(group.entity, id) + w.after.textBytes(group.entity, id)); err != nil {
				return err
			}
			w.encode(group, id)
			if w.before.tooManyKeys || w.after.tooManyKeys {
				return ErrWithoutEvents
			}
			if err := w.reserve(len(w.event)); err != nil { // with its keys
				return err
			}
			head.Piece = 0
			for rest := w.event; len(rest) > 0; head.Piece++ {
				n := min(len(rest), maxEventPieceBytes)
				head.More = n < len(rest)
				w.record = append(appendEventHead(w.record[:0], &head), rest[:n]...)
				if more, err := visit(w.record); err != nil || !more {
					return err
				}
				rest = rest[n:]
				head.Back++
			}
			head.Sequence++
			unpaused += len(w.event)
			if unpaused+w.before.read+w.after.read >= eventBytesPerPause && w.pause != nil {
				unpaused = 0
				w.before.read = 0
				w.after.read = 0
				if err := w.pause(); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (w *eventWriter) encode(group eventGroup, id uint64) {
	subject := &w.before
	ends := &w.after
	other := &w.before
	switch group.operation {
	case EventCreate:
		subject = &w.after
	case EventDelete:
		ends, other = other, ends
	}
	w.event = subject.appendEntity(append(w.event, byte(group.entity), byte(group.operation)), group.entity, id)
	if group.entity == RelationshipEntity {
		r, _ := subject.relationshipAt(RelationshipID(id))
		w.event = ends.appendEntity(ends.appendEntity(w.event, NodeEntity, uint64(r.Start)), NodeEntity, uint64(r.End))
		w.event = appendTexts(appendTexts(w.event, other.differentLabels(ends, r.Start)), other.differentLabels(ends, r.End))
	}
	switch {
	case group.operation != EventUpdate:
		w.event = subject.appendState(w.event, group.entity, id, nil)
	case w.origin.Mode == CaptureFull:
		w.event = w.after.appendState(w.before.appendState(w.event, group.entity, id, nil), group.entity, id, nil)
	default:
		w.event = w.after.appendState(w.before.appendState(w.event, group.entity, id, &w.after), group.entity, id, &w.before)
	}
}

// eventSide is the version before a write, or after it.
type eventSide struct {
	*Graph
	// keys has the properties of the keys of each name that was looked up.
	keys map[eventName][][]string
	// wide has the fields of some wide nodes, since each event of a relationship searches its ends.
	wide map[uint64]fields
	// read adds up the sizes of the wide nodes that were searched anew since the last pause.
	read int
	// tooManyKeys says that the keys of an entity were cut off: see spareKeyBytes.
	tooManyKeys bool
}

type eventName struct {
	entity EntityKind
	name   string
}

// namesOf returns the labels of a node, or the type of a relationship.
func (s *eventSide) namesOf(entity EntityKind, id uint64) []string {
	if entity == NodeEntity {
		return s.LabelStrings(NodeID(id))
	}
	r, _ := s.relationshipAt(RelationshipID(id))
	return []string{s.TypeName(r.Type)}
}

// textBytes returns the size of an entity with its names as text, and with the labels of a relationship's ends; 0 if it is missing.
func (s *eventSide) textBytes(entity EntityKind, id uint64) int {
	if !s.hasEntity(entity, id) {
		return 0
	}
	properties := s.propertiesOf(entity, id)
	size, scan := len(properties), scanProperties(properties)
	for p, more := scan.next(); more; p, more = scan.next() {
		size += len(s.PropertyKeyName(p.key))
	}
	if entity == NodeEntity {
		return size + s.labelBytes(NodeID(id))
	}
	r, _ := s.relationshipAt(RelationshipID(id))
	return size + s.labelBytes(r.Start) + s.labelBytes(r.End)
}

func (s *eventSide) labelBytes(id NodeID) (size int) {
	labels := scanLabels(s.nodeRecord(id))
	for l, more := labels.next(); more; l, more = labels.next() {
		size += len(s.LabelName(l))
	}
	return size
}

// differentLabels returns the labels of a node, unless it is missing or has the same on the other side.
func (s *eventSide) differentLabels(other *eventSide, id NodeID) []string {
	if !s.hasEntity(NodeEntity, uint64(id)) {
		return nil
	}
	if labels := s.LabelStrings(id); !slices.Equal(labels, other.LabelStrings(id)) {
		return labels
	}
	return nil
}

// keysOf returns the properties of each key of a label or type. As in Neo4j, a uniqueness constraint on required properties is one.
func (s *eventSide) keysOf(entity EntityKind, name string) [][]string {
	catalog := s.schema.defined()
	if len(catalog.requirements.items) == 0 {
		return nil
	}
	keys, known := s.keys[eventName{entity, name}]
	if known {
		return keys
	}
	required := s.Schema().RequiredProperties(entity, name)
	optional := func(property string) bool {
		_, found := slices.BinarySearch(required, property)
		return !found
	}
	for _, i := range s.Schema().usersOf(&catalog.indexUses, entity, name) {
		if x := s.schema.at(i); x.constraint != "" && !slices.ContainsFunc(x.definition.Properties, optional) {
			keys = append(keys, x.definition.Properties)
		}
	}
	if s.keys == nil {
		s.keys = map[eventName][][]string{}
	}
	s.keys[eventName{entity, name}] = keys
	return keys
}

// property returns an encoded property by its name, or nil.
func (s *eventSide) property(properties fields, name string) []byte {
	if key, known := s.names[keyNames].id(name); known {
		return properties.find(PropertyKey(key))
	}
	return nil
}

// maxWideEnds bounds eventSide.wide.
const maxWideEnds = 8

// fieldsOf returns an entity's fields, with the hash table that earlier events have built for them.
func (s *eventSide) fieldsOf(entity EntityKind, id uint64) fields {
	if known, found := s.wide[id]; found && entity == NodeEntity {
		return known
	}
	f := fieldsOf(s.Graph, entity, id)
	if f.table != nil && entity == NodeEntity {
		s.read += len(f.properties)
		if s.wide == nil || len(s.wide) == maxWideEnds {
			s.wide = map[uint64]fields{}
		}
		s.wide[id] = f
	}
	return f
}

func (s *eventSide) appendEntity(dst []byte, entity EntityKind, id uint64) []byte {
	names := s.namesOf(entity, id)
	properties := s.fieldsOf(entity, id)
	dst = appendTexts(appendUint(dst, id), names)
	count := 0
	for _, name := range names {
		count += len(s.keysOf(entity, name))
	}
	dst = appendArray(dst, count)
	end := len(dst) + 2*len(properties.properties) + spareKeyBytes
	for _, name := range names {
		for _, key := range s.keysOf(entity, name) {
			dst = appendArray(value.AppendEncodedString(dst, name), 2*len(key))
			for _, property := range key {
				dst = value.AppendEncodedString(dst, property)
				if raw := s.property(properties, property); raw != nil {
					dst = append(dst, raw...)
				} else { // the draft is about to be refused
					dst = value.AppendEncoded(dst, value.Null)
				}
				if len(dst) > end {
					s.tooManyKeys = true
					return dst
				}
			}
		}
	}
	return dst
}

// appendState appends an entity's labels and properties, without those that it also has on the other side, if that is not nil.
func (s *eventSide) appendState(dst []byte, entity EntityKind, id uint64, other *eventSide) []byte {
	var labels []string
	if entity == NodeEntity {
		labels = s.namesOf(entity, id)
	}
	var shared map[string][]byte
	if other != nil {
		theirs := fieldsOf(other.Graph, entity, id)
		labels = slices.DeleteFunc(slices.Clone(labels), func(label string) bool {
			l, known := other.names[labelNames].id(label)
			return known && theirs.hasLabel(Label(l))
		})
		scan := scanProperties(other.propertiesOf(entity, id))
		shared = make(map[string][]byte, scan.left)
		for p, more := scan.next(); more; p, more = scan.next() {
			shared[other.PropertyKeyName(p.key)] = p.value
		}
	}
	var room [8]property
	listed, scan := room[:0], scanProperties(s.propertiesOf(entity, id))
	for p, more := scan.next(); more; p, more = scan.next() {
		if other == nil || !bytes.Equal(p.value, shared[s.PropertyKeyName(p.key)]) {
			listed = append(listed, p)
		}
	}
	dst = appendArray(appendTexts(dst, labels), 2*len(listed))
	for _, p := range listed {
		dst = append(value.AppendEncodedString(dst, s.PropertyKeyName(p.key)), p.value...)
	}
	return dst
}
