package step

import (
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// MediaType is the Content-Type of a step.
const MediaType = "application/vnd.nexus.step"

// Bounds of a step.
const (
	MaxRecords = 8192
	MaxBytes   = 4 << 20
)

const (
	format = 1
	// Bits of a record's first byte, beside its kind.
	kindBits             = 0b11
	sameShape            = 1 << 2 // the names and keys are those of the record before
	createsRelationships = 1 << 3
)

// Step is a part of an import.
type Step struct {
	// Number counts from 0. Last says that the import ends with it.
	Number uint32
	Last   bool
	// More says that steps with data follow, until which nothing expires in the database.
	More bool
	// Skip leaves out the records that the database refuses; otherwise the first one fails the step.
	Skip bool
	Data []byte
}

// Receipt is the outcome of a step.
type Receipt struct {
	// FreeNode is the lowest node id that was free. Each node of the step, written or not, took record.ID.Or of the next one.
	FreeNode      uint64   `json:"free_node" doc:"The lowest node id that was free before the step."`
	Nodes         uint64   `json:"nodes" doc:"The number of nodes written."`
	Relationships uint64   `json:"relationships" doc:"The number of relationships written."`
	Statements    uint64   `json:"statements" doc:"The number of statements that have run."`
	PausedExpiry  bool     `json:"paused_expiry,omitempty" doc:"Expiry is paused in the database after this step."`
	Skipped       []int    `json:"skipped,omitempty" doc:"The positions of the records that were left out, from 0."`
	Reasons       []string `json:"reasons,omitempty" doc:"Why the first of them were left out."`
	Replayed      bool     `json:"replayed,omitempty" doc:"The step had been written before."`
	Bookmark      string   `json:"bookmark,omitempty" doc:"Marks the state after the step."`
}

// End is an end of a relationship.
type End uint64

// Stored is the node with an id.
func Stored(id uint64) End { return End(id << 1) }

// Local is the nth node of the same step.
func Local(n uint64) End { return End(n<<1 | 1) }

// Missing is a node that does not exist.
const Missing = End(1<<48-1) << 1

// Builder encodes a step. The zero value is ready for use.
type Builder struct {
	records     []byte
	names, keys []string
}

// Add adds a record, without its ends.
func (b *Builder) Add(r *record.Record) {
	first := byte(r.Kind)
	if r.Creates == record.Relationship {
		first |= createsRelationships
	}
	if slices.Equal(b.names, r.Names) && slices.Equal(b.keys, r.Keys) {
		b.records = append(b.records, first|sameShape)
	} else {
		b.names = append(b.names[:0], r.Names...)
		b.keys = append(b.keys[:0], r.Keys...)
		b.records = appendTexts(appendTexts(append(b.records, first), r.Names), r.Keys)
	}
	b.records = binary.AppendUvarint(b.records, uint64(r.ID))
	for _, v := range r.Values {
		b.records = value.AppendEncoded(b.records, v)
	}
}

// Grow makes room for records of a size.
func (b *Builder) Grow(bytes int) { b.records = slices.Grow(b.records, bytes) }

// Records returns the encoded records.
func (b *Builder) Records() []byte { return b.records }

// BuilderOf returns a builder that has the Records of another. Nothing may be added to it.
func BuilderOf(records []byte) Builder { return Builder{records: records} }

// Len returns the size of the records.
func (b *Builder) Len() int { return len(b.records) }

// Data returns the step's bytes, given start and end of each relationship. They come last because they are known last: once
// the step before is written.
func (b *Builder) Data(ends []End) []byte {
	data := append(make([]byte, 0, 8+len(b.records)+4*len(ends)), format)
	data = append(binary.AppendUvarint(data, uint64(len(b.records))), b.records...)
	for _, end := range ends {
		data = binary.AppendUvarint(data, uint64(end))
	}
	return data
}

func appendTexts(dst []byte, texts []string) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(texts)))
	for _, text := range texts {
		dst = value.AppendEncodedString(dst, text)
	}
	return dst
}

var errMalformed = apierror.New(apierror.BadRequest, "The body is not a step of an import")

// decoder reads a step. Once something is wrong, bad is set and all results are zero.
type decoder struct {
	records, ends []byte
	bad           bool
}

func newDecoder(data []byte) (*decoder, error) {
	if len(data) == 0 || len(data) > MaxBytes || data[0] != format {
		return nil, errMalformed
	}
	d := &decoder{records: data[1:]}
	size := d.number(&d.records)
	if d.bad || size > uint64(len(d.records)) {
		return nil, errMalformed
	}
	d.records, d.ends = d.records[:size], d.records[size:]
	return d, nil
}

// next reads a record over the one before it.
func (d *decoder) next(r *record.Record) (ends [2]End) {
	first := d.records[0]
	d.records = d.records[1:]
	r.Kind = record.Kind(first & kindBits)
	r.Creates = record.Node
	r.Values = r.Values[:0]
	if first&createsRelationships != 0 {
		r.Creates = record.Relationship
	}
	if first&sameShape == 0 {
		r.Names, r.Keys = d.texts(r.Names[:0]), d.texts(r.Keys[:0])
		for i := 1; i < len(r.Keys); i++ {
			d.bad = d.bad || r.Keys[i-1] >= r.Keys[i]
		}
	}
	r.ID = record.ID(d.number(&d.records))
	for range r.Keys {
		r.Values = append(r.Values, d.value(value.DecodeAliasing))
	}
	if r.Kind == record.Relationship {
		ends = [2]End{End(d.number(&d.ends)), End(d.number(&d.ends))}
	}
	d.bad = d.bad || r.Kind != record.Node && len(r.Names) != 1
	return ends
}

func (d *decoder) number(from *[]byte) uint64 {
	n, size := binary.Uvarint(*from)
	d.bad = d.bad || size <= 0
	if d.bad {
		return 0
	}
	*from = (*from)[size:]
	return n
}

func (d *decoder) value(decode func([]byte) (value.Value, []byte, error)) value.Value {
	if d.bad {
		return value.Null
	}
	v, rest, err := decode(d.records)
	d.records = rest
	d.bad = err != nil
	return v
}

func (d *decoder) texts(texts []string) []string {
	for range d.number(&d.records) {
		text := d.value(value.Decode)
		d.bad = d.bad || text.Kind() != value.KindString
		if d.bad {
			return nil
		}
		texts = append(texts, text.Str())
	}
	return texts
}
