package record

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Kind says what a record is. Steps contain the numbers.
type Kind byte

// The kinds.
const (
	Node Kind = iota
	Relationship
	Statement
	// Schema is a statement that creates or drops an index or a constraint.
	Schema
)

// Key is what a file calls a node.
type Key struct {
	// Space is the group within which Text is unique.
	Space, Text string
	// Column is where the key stands, from 1; 0 if the format has no columns.
	Column int
}

// StoredSpace returns the space of the nodes in the database that stand in for those which another space lacks.
func StoredSpace(space string) string { return space + " in the database" }

// ID is the id that something had in the database from which it was exported. The zero ID is none.
type ID uint64

// IDOf returns the ID for a number.
func IDOf(number uint64) ID { return ID(number + 1) }

// Bounds of the ids that an import keeps: a database's memory grows with its highest id.
const (
	maxID  = 1 << 32
	maxGap = 1 << 24
)

// Or returns the id that a record gets where free is the lowest one that was never given: its own, if possible.
func (id ID) Or(free uint64) uint64 {
	if own := uint64(id) - 1; own < maxID && own >= free && own-free < maxGap {
		return own
	}
	return free
}

// Record is one thing to write. Readers reuse it and its slices.
type Record struct {
	Kind Kind
	Line int
	// ID is that of the entity or index. For a statement it is that of the first entity of the kind Creates.
	ID      ID
	Creates Kind
	// BeginsStep marks the first statement in a transaction or after one. Whole marks the statements of a transaction that must not be divided.
	BeginsStep, Whole bool
	// OnlyReads marks a statement that changes nothing.
	OnlyReads bool
	// Key names a node, if its Text is not empty. From and To name the ends of a relationship.
	Key, From, To Key
	// Table is set where one row makes a node and its relationships. These start at the node of the same Table and Line, and
	// are left out with it.
	Table string
	// Row stands for Line in that match, unless it is 0: several rows can share a line.
	Row int
	// Implied marks a node that a relationship only refers to. It is left out if an earlier node has its key.
	Implied bool
	// MergeKey is the property by which the entity is found in the database, to merge it or to tell that it is there already.
	MergeKey string
	// KeyAdvice is set for a merged node whose key is the id of its format, which an earlier import may have stored as _id. It names the options
	// that say where the id is.
	KeyAdvice string
	// Replaces makes a relationship a request to compare the links of a row with those that its node has. Nothing is written for it.
	Replaces *OldLinks
	// LinkCells has pairs of a property and its value, for the columns of a merged row that have links. Its node has them unless the database
	// has refused the row, whose links then stay as they are.
	LinkCells []value.Value
	// Empty names the properties for which a merged entity has an empty cell or a null. DeletesEmpty deletes their stored values, or
	// replaces them if the record has the empty string. Without it, a stored value stops the import.
	Empty        []string
	DeletesEmpty bool
	// Blank names the properties that get the empty string unless a value is stored.
	Blank []string
	// KeepsLinks says that a merged node keeps the links which were made from a property that changes. Without it, such a link stops the import.
	KeepsLinks bool
	// Links are those of a merged node's row, and the types of the import's tables of relationships. OnlyLinks says that no other link was made from one of its properties.
	Links     []*OldLinks
	OnlyLinks bool
	// A stored label that a merged node lacks stops the import with ChecksLabels, and is removed with DeletesLabels.
	ChecksLabels, DeletesLabels bool
	// HasAnyType says that the file has the type of a merged relationship, so that the stored one may have another. ByEnds allows one without a
	// MergeKey to be found by its ends and type.
	HasAnyType, ByEnds bool
	// Names are the labels, the type, or the text of a statement.
	Names []string
	// Keys are sorted; with Values they are the properties, or a statement's parameters.
	Keys   []string
	Values []value.Value
}

// SetCapture begins a statement before the data in the export of a database that captures its changes.
const SetCapture = "CALL db.cdc.setMode"

// PauseExpiry precedes the schema in the export of a database with expiry rules. Otherwise nodes would expire before their relationships arrive.
const PauseExpiry = "CALL db.expiry.pause()"

// OldLinks selects, among the relationships of a link's start and type, those that its row no longer has.
type OldLinks struct {
	// Label is the label of the nodes at their ends; "" if those have no common one.
	Type, Label string
	// Kept are the ends of the row's links of that type, and Properties store the columns that name them.
	Kept       []Key
	Properties []string
	// Partial is set if the row says nothing about a further column with such links. No relationship tells its column, so none is selected.
	Partial bool
	// Delete deletes them. Otherwise one of them stops the import.
	Delete bool
}

// Reset empties the record for another line.
func (r *Record) Reset(kind Kind, line int) {
	*r = Record{Kind: kind, Line: line, Names: r.Names[:0], Keys: r.Keys[:0], Values: r.Values[:0], Empty: r.Empty[:0], Blank: r.Blank[:0]}
}

// Set adds a property, in the order of the keys. Null is left out.
func (r *Record) Set(key string, v value.Value) {
	if !v.IsNull() {
		r.Keys = append(r.Keys, key)
		r.Values = append(r.Values, v)
	}
}

// Fault says what is wrong with a line. The lines after it can still be read.
type Fault struct {
	File    string `json:"file,omitempty" doc:"The file that has the fault."`
	Line    int    `json:"line" doc:"The line, from 1."`
	Column  int    `json:"column,omitempty" doc:"From 1: the field of a table, otherwise the character. Absent, or 0, for the whole line."`
	Message string `json:"message" doc:"What is wrong."`
}

// Faultf returns a fault with a formatted message.
func Faultf(line, column int, format string, args ...any) *Fault {
	return &Fault{Line: line, Column: column, Message: fmt.Sprintf(format, args...)}
}

// Error implements error.
func (f *Fault) Error() string {
	at := fmt.Sprintf("line %d", f.Line)
	if f.Column > 0 {
		at += fmt.Sprintf(", column %d", f.Column)
	}
	if f.File != "" {
		at = f.File + ", " + at
	}
	return at + ": " + f.Message
}

// GraphMLSchemaKey declares a key that only an export has.
const GraphMLSchemaKey = `<key id="nexus.schema" for="graph" attr.name="nexus.schema" attr.type="string"/>`

// The columns that only an export has. neo4j-admin ignores them.
const (
	ColumnID     = "_id:IGNORE"
	ColumnSchema = "_schema:IGNORE"
)

// The marks by which an import knows that an export is whole. They change nothing for a reader of the format: in JSON Lines they are
// white space before the closing brace of the first and of the last line, in a script comments. In CSV they are quotes around
// ColumnID in the header and around its cell in the last row.
const (
	JSONFirst   = " \t\t"
	JSONLast    = "\t\t "
	ScriptFirst = "// Written by nexus export. nexus import keeps the ids in the comments, and expects the comment in the last line."
	ScriptLast  = "// End of nexus export."
)

// ScriptEnd returns the last lines of an exported script, with the XXH64 hash of all bytes before them.
func ScriptEnd(checksum uint64) string {
	return fmt.Sprintf("// Checksum: %016x\n%s\n", checksum, ScriptLast)
}

// Directive begins the comment, after the first word of an exported statement, that holds its ids and parameters as JSON.
const Directive = "/*nexus "

// Defuse puts an apostrophe before a cell that a spreadsheet would take for a formula, or that has one there already.
func Defuse(cell string) string {
	if rest := strings.TrimLeft(cell, " "); rest != "" && strings.ContainsRune("=+-@\t\r\n'", rune(rest[0])) {
		return "'" + cell
	}
	return cell
}

// Undefuse reverses Defuse.
func Undefuse(cell string) string { return strings.TrimPrefix(cell, "'") }
