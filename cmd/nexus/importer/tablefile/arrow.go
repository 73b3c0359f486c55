package tablefile

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"iter"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
)

// Writers that are built on Arrow add its schema, a FlatBuffer. Only that tells a duration or a period from an integer.

// The numbers of fields in Arrow's Message.fbs and Schema.fbs.
const (
	messageHeader = 2
	schemaFields  = 1
	fieldName     = 0
	fieldTypeTag  = 2
	fieldType     = 3
	fieldChildren = 5
	fieldMetadata = 6
	entryKey      = 0
	entryValue    = 1
	durationUnit  = 0
)

// durationTag is the number of Duration in the union Type.
const durationTag = 18

// arrowUnits is the enumeration TimeUnit.
var arrowUnits = [...]time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}

// annotateFromArrow adds what Arrow's schema says to the types. Both schemas have their leaves in the same order.
func annotateFromArrow(file *parquet.File, types []leafType) (err error) {
	defer recovered(&err)
	encoded, found := file.Lookup("ARROW:schema")
	if !found {
		return nil
	}
	message, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(encoded, "="))
	if err != nil {
		return err
	}
	if int32(binary.LittleEndian.Uint32(message)) == -1 { // old writers lack this mark before the length
		message = message[4:]
	}
	for field := range (flatTable{data: message[4:]}).follow(0).child(messageHeader).children(schemaFields) {
		c := file.Root().Column(field.text(fieldName))
		if c == nil { // a program has dropped the column, and kept the metadata
			continue
		}
		leaves := leavesOf(c)
		budget := 2 * len(file.Metadata().Schema)
		described := arrowLeaves(field, &budget)
		if budget < 0 {
			return errors.New("it has more fields than the file")
		}
		for i := 0; i < len(leaves) && len(leaves) == len(described); i++ {
			types[leaves[i].Index()].annotate(described[i], leaves[i].Type().Kind())
		}
	}
	return nil
}

func leavesOf(c *parquet.Column) (leaves []*parquet.Column) {
	if c.Leaf() {
		return []*parquet.Column{c}
	}
	for _, child := range c.Columns() {
		leaves = append(leaves, leavesOf(child)...)
	}
	return leaves
}

// arrowLeaves returns the leaves of a field. Each field that it visits takes one from the budget.
func arrowLeaves(field flatTable, budget *int) (leaves []flatTable) {
	for child := range field.children(fieldChildren) {
		*budget--
		if *budget < 0 {
			return nil
		}
		leaves = append(leaves, arrowLeaves(child, budget)...)
	}
	if leaves == nil {
		return []flatTable{field}
	}
	return leaves
}

func (l *leafType) annotate(field flatTable, kind parquet.Kind) {
	if field.number(fieldTypeTag, 0) == durationTag && kind == parquet.Int64 {
		l.unit = arrowUnits[field.child(fieldType).number(durationUnit, 1)]
	}
	metadata := map[string]string{}
	for entry := range field.children(fieldMetadata) {
		metadata[entry.text(entryKey)] = entry.text(entryValue)
	}
	var period struct{ Freq string }
	switch name := metadata["ARROW:extension:name"]; {
	case name == "pandas.period" && kind == parquet.Int64 && json.Unmarshal([]byte(metadata["ARROW:extension:metadata"]), &period) == nil:
		l.frequency, l.period = period.Freq, periodWriter(period.Freq)
	case name == "arrow.bool8" && kind == parquet.Int32:
		l.boolean = true
	case l.logical == nil || name != "arrow.uuid" && name != "arrow.json":
		l.extension = name
	}
}

// flatTable is a table of a FlatBuffer. Its methods panic if the buffer is damaged.
type flatTable struct {
	data []byte
	at   int
}

func (t flatTable) word(at int) int { return int(int32(binary.LittleEndian.Uint32(t.data[at:]))) }

// follow returns what an offset points to.
func (t flatTable) follow(at int) flatTable { return flatTable{t.data, at + t.word(at)} }

// position returns where a field is, or 0 if it is absent.
func (t flatTable) position(field int) int {
	layout := t.data[t.at-t.word(t.at):]
	slot := 4 + 2*field
	if slot >= int(binary.LittleEndian.Uint16(layout)) || binary.LittleEndian.Uint16(layout[slot:]) == 0 {
		return 0
	}
	return t.at + int(binary.LittleEndian.Uint16(layout[slot:]))
}

// number returns a field whose values are below 256.
func (t flatTable) number(field int, absent byte) byte {
	if at := t.position(field); at != 0 {
		return t.data[at]
	}
	return absent
}

func (t flatTable) child(field int) flatTable { return t.follow(t.position(field)) }

// vector returns where the items of a vector or a string begin, and their number.
func (t flatTable) vector(field int) (at, length int) {
	if t.position(field) == 0 {
		return 0, 0
	}
	at = t.child(field).at
	return at + 4, t.word(at)
}

func (t flatTable) text(field int) string {
	at, length := t.vector(field)
	return string(t.data[at : at+length])
}

func (t flatTable) children(field int) iter.Seq[flatTable] {
	return func(yield func(flatTable) bool) {
		at, length := t.vector(field)
		for i := range length {
			if !yield(t.follow(at + 4*i)) {
				return
			}
		}
	}
}
