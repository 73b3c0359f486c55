package source

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	textinput "github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// File is something to import.
type File struct {
	// Name is "" for the body of a request and for standard input.
	Name string
	// Open reads the file from its beginning.
	Open func() (io.ReadCloser, error)
	// Head is set for a stream, which can be opened only once. It reads the beginning, and then fails with ErrHeadEnd.
	Head func() (io.ReadCloser, error)
	// Table is set instead of Open for a file that the caller has decoded.
	Table *Table
	// Sheet is the name of the file within its workbook.
	Sheet string
	// Found marks a file that the user has not named, but its folder or archive. Unless its name says that it holds data, it is
	// left out with a note where another would be refused.
	Found bool
	// LeftOut is set instead of Open for a file that is only to be listed as left out, and says why.
	LeftOut string
}

// ErrHeadEnd ends the head of a stream.
var ErrHeadEnd = errors.New("the beginning of the stream has been read")

// Sink takes what a file holds. Its errors end the reading.
type Sink interface {
	Record(*record.Record) error
	Fault(*record.Fault) error
}

// Plan says what will be read, and how.
type Plan struct {
	// Parts are in the order in which they must be written.
	Parts []Part
	// Lookups name the nodes that relationships refer to and no file has.
	Lookups []Lookup
	// Mapping has, for each plain table, the options that say what it becomes. Guessed is set if not all of it was given.
	Mapping []string
	Guessed bool
	// Tables has the same as Mapping, for programs.
	Tables []TableMapping
	// Notes tell what was decided about the files.
	Notes []string

	// Merge says that nodes and relationships update those that the database has under their keys.
	Merge bool
	// IgnoredLink names a column that has links and is not stored; "" for none.
	IgnoredLink string

	memory *recordMemory
	tables []*table
	index  tableIndex
	// files counts all of them, graphs those of GraphML and of APOC's JSON.
	files, graphs int
	leftOut       int // files
	mappedColumns int // in Tables
	used          map[givenValue]bool
	given         Given
	noted         map[string]bool // those in Notes
	// named has all that FILE= can name: the files, and the arrays of documents.
	named []File
	// written has, by the label of their starts, the relationships that are rows of tables, and so were made from no column of those nodes.
	written    map[string][]*record.OldLinks
	partitions map[partitionColumn]value.Kind
}

// Lookup asks for the keys of nodes in the database.
type Lookup struct {
	Space string
	// Label is "" for all nodes. Property is "" for the one called id, or like the label with id after it.
	Label, Property string
}

// Part is one pass over a file.
type Part struct {
	input *input
	phase phase
	read  func(io.Reader, Sink) error
}

// phase orders the parts.
type phase int

const (
	firstScripts phase = iota
	nodes
	relationships
	oldLinks
	lastScripts
)

// File returns the name of the part's file.
func (p Part) File() string { return p.input.Name }

// Read gives the sink the records of the part.
func (p Part) Read(sink Sink) error {
	return p.input.with(p.input.Open, func(text io.Reader) error { return p.read(text, advisingSink{sink, p.input}) })
}

// IsStream reports whether the part's file can be read only once.
func (p Part) IsStream() bool { return p.input.Head != nil }

// Look is Read as far as it can be repeated: of a stream it reads the head.
func (p Part) Look(sink Sink) error {
	return p.input.look(func(text io.Reader) error { return p.read(text, advisingSink{sink, p.input}) })
}

// input is a file with its options.
type input struct {
	File
	given Given
	// written has the values of given as the user wrote them, with their FILE=.
	written Given
	plan    *Plan
	// document is set for one of several tables in a file.
	document *input
	// array is the member of a document in JSON that has the records; unwrapped is set if they are the data of elements.
	array     string
	unwrapped bool
	// saved says how the bytes of the file become text. start sets it.
	saved textinput.Format
	// exported is set for a file of nexus export, at the latest before its first record.
	exported bool
}

// NewPlan is NewPlanWithin without a bound on memory.
func NewPlan(files []File, given Given) (*Plan, error) { return NewPlanWithin(files, given, nil) }

// NewPlanWithin reads the files as far as is needed to know how to import them. Now and when its parts are read, one at a
// time, grow is asked for the memory of a record before it is parsed, and for none as a checkpoint within a long one. Its error ends the reading.
func NewPlanWithin(files []File, given Given, grow func(bytes int64) error) (*Plan, error) {
	p := &Plan{memory: newRecordMemory(grow), files: len(files), used: map[givenValue]bool{}, noted: map[string]bool{}, written: map[string][]*record.OldLinks{}, Merge: given.merges()}
	p.given = given
	p.named = slices.Clone(files)
	p.partitions = partitionKinds(files)
	for _, file := range files {
		in := &input{File: file, plan: p}
		var err error
		if in.given, in.written, err = given.of(file); err != nil {
			return nil, err
		}
		if err := in.add(); err != nil {
			return nil, err
		}
	}
	if err := given.checkScopes(p.named); err != nil {
		return nil, err
	}
	if p.leftOut > 0 && p.leftOut == len(files) {
		return nil, fmt.Errorf("none of the files can be imported: %.500s", strings.Join(p.Notes, "; "))
	}
	if err := p.addTables(); err != nil {
		return nil, p.withDraft(err)
	}
	if err := p.checkUsed(given); err != nil {
		return nil, p.withDraft(err)
	}
	slices.SortStableFunc(p.Parts, func(a, b Part) int { return cmp.Compare(a.phase, b.phase) })
	return p, nil
}

// add adds the file to the plan.
func (in *input) add() error {
	p := in.plan
	switch chosen := in.chooseSheet(); {
	case chosen && in.LeftOut != "":
		return &OptionError{"sheet", in.Sheet, in.LeftOut}
	case in.Sheet != "" && in.given["sheet"] != nil && !chosen:
		in.leaveOut("the sheet is not among the chosen ones")
		return nil
	case in.LeftOut != "":
		in.leaveOut(in.LeftOut)
		return nil
	case in.Table != nil:
		t, err := in.typedTable()
		p.tables = append(p.tables, t)
		return err
	}
	format, start, err := in.format()
	if in.Found && FormatOf(in.Name) == "" && in.given.one("format") == in.written.one("format") && in.leaveOutUnclear(err) {
		return nil
	} else if err != nil {
		return err
	}
	in.use("encoding")
	switch format {
	case "":
		in.note("the file is empty")
		in.useAll()
	case "cypher":
		return in.addScript()
	case "graphml":
		return in.addGraphML(start)
	case "jsonl":
		return in.addJSON()
	case "edgelist":
		p.tables = append(p.tables, &table{input: in, edgeListed: true, names: in.edgeListNames(start)})
	default:
		p.tables = append(p.tables, &table{input: in})
	}
	return nil
}

// chooseSheet reports whether --sheet names the file. Spreadsheets ignore the letter case of such names.
func (in *input) chooseSheet() (chosen bool) {
	for i, name := range in.given["sheet"] {
		if in.Sheet != "" && strings.EqualFold(name, in.Sheet) {
			chosen = true
			in.plan.used[givenValue{"sheet", in.written["sheet"][i]}] = true
		}
	}
	return chosen
}

// leaveOutUnclear leaves out a file whose name does not say that it holds data, unless its content does. err is that of
// recognizing it.
func (in *input) leaveOutUnclear(err error) bool {
	var other foreign
	switch {
	case errors.As(err, &other):
		in.leaveOut(other.Error())
	case !slices.Contains(neutralExtensions, extension(in.Name)):
		in.leaveOut("its name is not that of a file of data; name it by itself to import it")
	case errors.Is(err, errUnclear):
		in.leaveOut(errUnclear.Error() + "; name it by itself to import it")
	default:
		return false
	}
	return true
}

func (in *input) leaveOut(why string) {
	in.plan.leftOut++
	in.plan.addNote(fmt.Sprintf("left out: %s: %s", in.Name, why))
}

// look reads the file, or the head of a stream.
func (in *input) look(read func(text io.Reader) error) error {
	if in.Head == nil {
		return in.with(in.Open, read)
	}
	if err := in.with(in.Head, read); !errors.Is(err, ErrHeadEnd) {
		return err
	}
	return nil
}

func (in *input) with(open func() (io.ReadCloser, error), read func(text io.Reader) error) error {
	if in.Table != nil {
		return in.named(read(nil))
	}
	raw, err := open()
	if err != nil {
		return in.named(err)
	}
	defer raw.Close()
	text, err := in.saved.NewReader(raw)
	if err == nil {
		err = read(in.plan.memory.watch(text))
	}
	return in.named(err)
}

// named adds the file's name to an error, and to the options in its message; io.EOF is none.
func (in *input) named(err error) error {
	var fault *record.Fault
	switch {
	case err == nil, err == io.EOF:
		return nil
	case errors.As(err, &fault):
		fault.File = cmp.Or(fault.File, in.Name)
		if fault.File == in.Name {
			fault.Message = in.scopeAdvice(fault.Message)
		}
	case errors.As(err, new(*OptionError)) && in.Name != "":
		return fmt.Errorf("%s: %w", in.Name, err)
	case in.Name != "":
		return advisedError{err, in.Name + ": " + in.scopeAdvice(err.Error())}
	}
	return err
}

// maxNotes bounds the notes of a plan.
const maxNotes = 1000

func (in *input) note(format string, args ...any) {
	in.plan.addNote(in.titled(in.scopeAdvice(fmt.Sprintf(format, args...))))
}

func (p *Plan) addNote(note string) {
	switch {
	case len(p.Notes) > maxNotes || p.noted[note]:
	case len(p.Notes) == maxNotes:
		p.Notes = append(p.Notes, "there are more notes, which may tell of more that is left out: import fewer files at once to see them")
	default:
		p.Notes = append(p.Notes, note)
		p.noted[note] = true
	}
}

func (in *input) titled(text string) string {
	if in.Name == "" {
		return text
	}
	return filepath.Base(in.Name) + ": " + text
}

// give passes on a record, or the fault of its line.
func give(sink Sink, r *record.Record, fault *record.Fault) error {
	if fault != nil {
		return sink.Fault(fault)
	}
	return sink.Record(r)
}
