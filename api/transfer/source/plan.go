package source

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// File is something to import.
type File struct {
	// Name is "" for the body of a request and for standard input.
	Name string
	// Open reads the file from its beginning.
	Open func() (io.ReadCloser, error)
	// Head is set for a stream, which can be opened only once. It reads the beginning, and then fails with ErrHeadEnd.
	Head func() (io.ReadCloser, error)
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
	// Notes tell what was decided about the files.
	Notes []string

	memory *recordMemory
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
	lastScripts
)

// File returns the name of the part's file.
func (p Part) File() string { return p.input.Name }

// Read gives the sink the records of the part.
func (p Part) Read(sink Sink) error {
	return p.input.with(p.input.Open, func(text io.Reader) error { return p.read(text, sink) })
}

// Look is Read as far as it can be repeated: of a stream it reads the head.
func (p Part) Look(sink Sink) error {
	return p.input.look(func(text io.Reader) error { return p.read(text, sink) })
}

// input is a file with its options.
type input struct {
	File
	given Given
	plan  *Plan
}

// NewPlan is NewPlanWithin without a bound on memory.
func NewPlan(files []File, given Given) (*Plan, error) { return NewPlanWithin(files, given, nil) }

// NewPlanWithin reads the files as far as is needed to know how to import them. Now and when its parts are read, one at a
// time, grow is asked for the memory of a record before it is parsed. Its error ends the reading.
func NewPlanWithin(files []File, given Given, grow func(bytes int64) error) (*Plan, error) {
	p := &Plan{memory: newRecordMemory(grow)}
	var tables []*table
	scripts := firstScripts
	for _, file := range files {
		own, err := given.of(file, files)
		if err != nil {
			return nil, err
		}
		in := &input{file, own, p}
		format, start, err := in.format()
		if err != nil {
			return nil, err
		}
		switch format {
		case "":
			in.note("the file is empty")
		case "cypher":
			p.Parts = append(p.Parts, Part{in, scripts, p.readScript})
			continue
		case "graphml":
			p.Parts = append(p.Parts, Part{in, nodes, p.readGraphML})
		case "jsonl":
			p.Parts = append(p.Parts, in.jsonParts(start)...)
		case "csv":
			tables = append(tables, &table{input: in})
		}
		scripts = lastScripts
	}
	if err := p.addTables(tables, given); err != nil {
		return nil, err
	}
	slices.SortStableFunc(p.Parts, func(a, b Part) int { return cmp.Compare(a.phase, b.phase) })
	return p, nil
}

var (
	extensions = map[string]string{
		".csv": "csv", ".tsv": "csv", ".jsonl": "jsonl", ".ndjson": "jsonl", ".json": "jsonl",
		".cypher": "cypher", ".cql": "cypher", ".cyp": "cypher", ".graphml": "graphml", ".xml": "graphml",
	}
	scriptStart = regexp.MustCompile(`^(?i://|/\*|:begin\b|(create|merge|match|unwind|call|with|drop|foreach)[\s(])`)
)

// startBytes is how much of a file shows its format.
const startBytes = 4 << 10

// format returns the file's format, "" if it is empty, and its beginning.
func (in *input) format() (format string, start []byte, err error) {
	err = in.look(func(text io.Reader) (err error) {
		start, err = io.ReadAll(io.LimitReader(text, startBytes))
		if bytes.HasPrefix(start, []byte("PK\x03\x04")) {
			return errors.New("this is a workbook or a ZIP archive: save each sheet as CSV, or unpack it")
		}
		return err
	})
	whole := len(start) < startBytes
	switch start = bytes.TrimSpace(start); {
	case err != nil, whole && len(start) == 0:
		return "", nil, err
	case bytes.HasPrefix(start, []byte("{")):
		format = "jsonl"
	case bytes.HasPrefix(start, []byte("<")):
		format = "graphml"
	case scriptStart.Match(start):
		format = "cypher"
	}
	return cmp.Or(in.given.one("format"), FormatOf(in.Name), format, "csv"), start, nil
}

// FormatOf returns the format that a file's name stands for, or "".
func FormatOf(name string) string {
	return extensions[filepath.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))]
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
	raw, err := open()
	if err != nil {
		return err
	}
	defer raw.Close()
	text, err := sheet.Decode(raw, in.given.one("encoding"), func(note string) { in.note("%s", note) })
	if err == nil {
		err = read(in.plan.memory.watch(text))
	}
	return in.named(err)
}

// named adds the file's name to an error; io.EOF is none.
func (in *input) named(err error) error {
	var fault *record.Fault
	switch {
	case err == nil, err == io.EOF:
		return nil
	case errors.As(err, &fault):
		fault.File = cmp.Or(fault.File, in.Name)
	case in.Name != "":
		return fmt.Errorf("%s: %w", in.Name, err)
	}
	return err
}

// maxNotes bounds the notes of a plan.
const maxNotes = 1000

func (in *input) note(format string, args ...any) {
	note := in.titled(fmt.Sprintf(format, args...))
	if len(in.plan.Notes) < maxNotes && !slices.Contains(in.plan.Notes, note) {
		in.plan.Notes = append(in.plan.Notes, note)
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
