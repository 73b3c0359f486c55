package graph

import (
	"iter"
	"slices"
	"strings"
	"unsafe"

	"github.com/hivellm/nexus/graph/value"
)

// An event record is an EventHead and a piece of its event. The first event of a write begins with the write's EventOrigin
// (docs/specs/records.md#events).

// maxEventPieceBytes keeps a record within a command. An update of a large node has both of its states.
const maxEventPieceBytes = 1 << 20

// EventHead places a record in its write.
type EventHead struct {
	// CommitMs is the Unix time of the write, and Offset the Capture.Bytes before it. All its records have the same.
	CommitMs int64
	Offset   uint64
	// Back counts the write's records before this one, Sequence its events, and Piece the records of this event.
	Back, Sequence, Piece uint64
	// More says that the event goes on in the next record.
	More bool
}

func appendEventHead(dst []byte, h *EventHead) []byte {
	for _, n := range [...]uint64{uint64(h.CommitMs), h.Offset, h.Back, h.Sequence, 2*h.Piece + uint64(oneIf(h.More))} {
		dst = appendUint(dst, n)
	}
	return dst
}

func (r *frameReader) eventHead() EventHead {
	h := EventHead{CommitMs: int64(r.uint()), Offset: r.uint(), Back: r.uint(), Sequence: r.uint()}
	piece := r.uint()
	h.Piece = piece / 2
	h.More = piece%2 == 1
	return h
}

// eventRecord reads a record with its length, and checks its head.
func (r *frameReader) eventRecord() []byte {
	size := r.uint()
	if r.bad || size > uint64(len(r.rest)) {
		r.bad = true
		return nil
	}
	record := frameReader{rest: r.rest[:size:size]}
	whole := record.rest
	record.eventHead()
	r.rest = r.rest[size:]
	r.bad = record.bad
	return whole
}

// Head returns the head of the record, which its operation has checked.
func (e StoredEvent) Head() EventHead { return (&frameReader{rest: e.Record}).eventHead() }

// Piece returns the part of the event that the record has.
func (e StoredEvent) Piece() []byte {
	r := frameReader{rest: e.Record}
	r.eventHead()
	return r.rest
}

// EventOrigin is what the events of one write share.
type EventOrigin struct {
	// StartMs and CommitMs are Unix times.
	StartMs, CommitMs int64
	Mode              CaptureMode
	// User names the API key, Server the node that has run the write, and Connection the client's protocol.
	User, Server, Connection string
	Metadata                 *value.Map
}

func appendEventOrigin(dst []byte, o *EventOrigin) []byte {
	dst = appendUint(appendUint(dst, uint64(o.StartMs)), uint64(o.Mode))
	for _, text := range [...]string{o.User, o.Server, o.Connection} {
		dst = value.AppendEncodedString(dst, text)
	}
	return value.AppendEncoded(dst, value.MapOf(o.Metadata))
}

// EventOperation is what has happened to an entity: 'c', 'u' or 'd'.
type EventOperation byte

// The operations.
const (
	EventCreate EventOperation = 'c'
	EventUpdate EventOperation = 'u'
	EventDelete EventOperation = 'd'
)

// Event is the change of one node or relationship by one write.
type Event struct {
	Entity    EntityKind
	Operation EventOperation
	// Subject describes the entity before the write, or a new one after it.
	Subject EventEntity
	// Start and End are the nodes of a relationship after the write, or before it if that has deleted the relationship.
	Start, End EventEntity
	// OtherLabels has the labels that Start and End have on the other side of the write, if those differ.
	OtherLabels [2][]string
	// Before is nil for a creation, and After for a deletion.
	Before, After *EventState
}

// EventEntity identifies an entity.
type EventEntity struct {
	ID uint64
	// Names are the labels, or the type. Like all lists of names in an event, they are sorted.
	Names []string
	Keys  []EventKey
}

// EventKey has the properties of a key constraint on one of an entity's names.
type EventKey struct {
	Name       string
	Properties []EventProperty
}

// EventState has the labels and properties of an entity. In an update under CaptureDiff, it has only those that the other state lacks.
type EventState struct {
	Labels []string
	// Properties are sorted by name. They stay encoded, since a value may take 24 times the size of its encoding.
	Properties []EventProperty
}

// EventProperty is a property with the canonical encoding of its value.
type EventProperty struct {
	Name    string
	Encoded []byte
}

// Lookup returns the encoding of a property, or nil. A nil state has none.
func (s *EventState) Lookup(name string) []byte {
	if s == nil {
		return nil
	}
	at, found := slices.BinarySearchFunc(s.Properties, name, func(p EventProperty, name string) int { return strings.Compare(p.Name, name) })
	if !found {
		return nil
	}
	return s.Properties[at].Encoded
}

// Value decodes the property. The result shares memory with the encoding.
func (p EventProperty) Value() value.Value { return decodeProperty(p.Encoded) }

// Items returns the number of items if the property is a list, and otherwise 0.
func (p EventProperty) Items() int { return (&frameReader{rest: p.Encoded}).array() }

// Parts returns a property that is a list as lists of up to size items each, so that it can be read in little memory.
func (p EventProperty) Parts(size int) iter.Seq[EventProperty] {
	return func(yield func(EventProperty) bool) {
		r := frameReader{rest: p.Encoded}
		for left := r.array(); left > 0; left -= size {
			count := min(left, size)
			from := r.rest
			for range count {
				r.rest, _ = value.SkipEncoded(r.rest) // the event's decoder has checked it
			}
			if !yield(EventProperty{p.Name, append(appendArray(nil, count), from[:len(from)-len(r.rest)]...)}) {
				return
			}
		}
	}
}

// DecodedBytes returns the most memory that Value takes, with the encoding.
func (p EventProperty) DecodedBytes() int { return listBytes(p.Encoded) + 4*len(p.Encoded) }

// listBytes returns the memory of the items of an encoded list without their texts, and 0 for another value.
func listBytes(encoded []byte) int {
	r := frameReader{rest: encoded}
	return int(unsafe.Sizeof(value.Value{})) * r.array()
}

// DecodeEvent decodes the joined pieces of an event. origin is nil unless the event is the first of its write. The states share
// memory with encoded. reserve is called before memory is allocated, and its error ends the decoding.
func DecodeEvent(head EventHead, encoded []byte, reserve func(bytes int) error) (e Event, origin *EventOrigin, err error) {
	r := &eventReader{frameReader: frameReader{rest: encoded}, reserve: reserve}
	if head.Sequence == 0 {
		origin = &EventOrigin{StartMs: int64(r.uint()), CommitMs: head.CommitMs, Mode: CaptureMode(min(r.uint(), uint64(CaptureFull)))}
		origin.User = r.text()
		origin.Server = r.text()
		origin.Connection = r.text()
		origin.Metadata = r.metadata()
	}
	e.Entity, e.Operation = EntityKind(r.byte()), EventOperation(r.byte())
	e.Subject = r.entity()
	if e.Entity == RelationshipEntity {
		e.Start, e.End = r.entity(), r.entity()
		e.OtherLabels = [2][]string{r.names(), r.names()}
		r.bad = r.bad || len(e.Subject.Names) != 1
	}
	if e.Operation != EventCreate {
		e.Before = &EventState{r.names(), r.properties()}
	}
	if e.Operation != EventDelete {
		e.After = &EventState{r.names(), r.properties()}
	}
	if r.refused != nil {
		return Event{}, nil, r.refused
	}
	if r.bad || len(r.rest) > 0 || e.Entity > RelationshipEntity {
		return Event{}, nil, malformed("an event")
	}
	return e, origin, nil
}

// eventReader reads the fields of an event. It is bad also once a reservation was refused.
type eventReader struct {
	frameReader
	reserve func(bytes int) error
	refused error
}

func (r *eventReader) grow(bytes int) (granted bool) {
	if !r.bad && bytes > 0 {
		r.refused = r.reserve(bytes)
		r.bad = r.refused != nil
	}
	return !r.bad
}

func (r *eventReader) entity() EventEntity {
	e := EventEntity{ID: r.uint(), Names: r.names()}
	for left := r.array(); left > 0 && !r.bad; left-- {
		if r.grow(itemBytes) {
			e.Keys = append(e.Keys, EventKey{r.text(), r.properties()})
		}
	}
	return e
}

// itemBytes is the memory of a name or a property in a list, without its text.
const itemBytes = 48

// names reads an array of names, and sorts it. The ids of labels, and so their order in a version, change with a move.
func (r *eventReader) names() []string {
	count := r.array()
	if !r.grow(itemBytes * count) {
		return nil
	}
	list := make([]string, count)
	for i := range list {
		list[i] = r.text()
	}
	slices.Sort(list)
	return list
}

// properties reads an array of names and values in turn, and sorts it.
func (r *eventReader) properties() []EventProperty {
	count := r.array() / 2
	if !r.grow(itemBytes * count) {
		return nil
	}
	list := make([]EventProperty, count)
	for i := range list {
		list[i] = EventProperty{r.text(), r.encoded()}
	}
	slices.SortFunc(list, func(a, b EventProperty) int { return strings.Compare(a.Name, b.Name) })
	return list
}

func (r *eventReader) encoded() []byte {
	if r.bad {
		return nil
	}
	rest, err := value.SkipEncoded(r.rest)
	r.bad = err != nil
	if r.bad {
		return nil
	}
	size := len(r.rest) - len(rest)
	encoded := r.rest[:size:size]
	r.rest = rest
	return encoded
}

func (r *eventReader) metadata() *value.Map {
	encoded := r.encoded()
	if !r.grow(itemBytes * len(encoded)) {
		return nil
	}
	v, _, err := value.Decode(encoded)
	r.bad = err != nil
	if r.bad || v.Kind() != value.KindMap {
		return nil
	}
	return v.Map()
}
