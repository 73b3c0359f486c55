package bench

import (
	"context"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// The code in workload*.go is what `nexus bench` and scripts/bench send: generated data, statements, and their right answers.
//
// A walk:
//
//	NewWorkload   makes a workload of the table in workload.go, from fixed seeds: workloadpeople.go, workloadwrites.go, workloadsearches.go
//	Data          the statements that fill an empty database for it
//	Connect       a Crowd of clients with its requests
//	Crowd         Verify compares answers with the generator's; Run measures
//
// A new workload is a row in that table and a line in docs/COMMANDS.md.
//
// It must never know which server answers, or over which protocol.

// Size is how much data is generated.
type Size struct {
	// People each know five others.
	People int
	// Documents is the number of vectors, and of texts, to search in.
	Documents, Dimensions int
}

// DefaultSize returns the size of the published figures.
func DefaultSize() Size { return Size{People: 10_000, Documents: 30_000, Dimensions: 128} }

// Check returns an error for a size that cannot be generated.
func (s Size) Check() error {
	const least, most, maxDimensions = 100, 10_000_000, 4096
	switch {
	case min(s.People, s.Documents) < least || max(s.People, s.Documents) > most:
		return fmt.Errorf("people and documents must be between %d and %d", least, most)
	case s.Dimensions < 2 || s.Dimensions > maxDimensions:
		return fmt.Errorf("dimensions must be between 2 and %d", maxDimensions)
	}
	return nil
}

// Workload is one kind of request.
type Workload struct {
	Name string
	// Clients is how many usually send it at once.
	Clients int
	// Each is how many operations one request counts as.
	Each int
	Data Data

	statements []load.Statement
	// variety is the number of different reads.
	variety uint64
	// score returns how much of the answer to a read is right, 0 to 1; tolerance is what may be missing on average.
	score     func(number uint64, rows [][]string) float64
	tolerance float64
	// count counts what writes have left.
	count load.Statement
}

// Data is what a database holds before a workload runs.
type Data struct {
	// Name is equal for workloads that can share a database.
	Name string
	// Fill stores it; Index then builds what searches need.
	Fill, Index []load.Statement
}

var table = []struct {
	name    string
	clients int
	make    func(Size) *Workload
}{
	{"point", 16, point},
	{"hop1", 16, oneHop},
	{"hop2", 16, func(s Size) *Workload { return hops(s, 2) }},
	{"hop3", 16, func(s Size) *Workload { return hops(s, 3) }},
	{"group", 16, group},
	{"paths", 16, paths},
	{"create", 64, create},
	{"update", 16, update},
	{"link", 64, link},
	{"star", 64, linkOfStar},
	{"unwind", 8, unwindRows},
	{"range", 8, unwindRange},
	{"embedding", 64, func(Size) *Workload { return embedded(turned) }},
	{"embedding32", 64, func(Size) *Workload { return embedded("vector(" + turned + ", 768, FLOAT32)") }},
	{"vectors", 4, byVector},
	{"words", 4, byWords},
}

// WorkloadNames lists the workloads.
func WorkloadNames() []string {
	names := make([]string, len(table))
	for i, row := range table {
		names[i] = row.name
	}
	return names
}

// NewWorkload generates a workload.
func NewWorkload(name string, size Size) (*Workload, error) {
	if err := size.Check(); err != nil {
		return nil, err
	}
	for _, row := range table {
		if row.name != name {
			continue
		}
		w := row.make(size)
		w.Name = name
		w.Clients = row.clients
		w.Each = max(1, w.Each)
		for i := range w.statements {
			w.statements[i].Name = name
		}
		return w, nil
	}
	return nil, fmt.Errorf("unknown workload %q: there are %s", name, strings.Join(WorkloadNames(), ", "))
}

// Writes reports whether the workload changes its database.
func (w *Workload) Writes() bool { return w.score == nil }

// Send runs statements one after another.
func Send(ctx context.Context, conn load.Conn, statements []load.Statement) error {
	for _, s := range statements {
		if _, err := load.Ask(ctx, conn, s); err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	return nil
}

// numbered returns a statement whose $id is the number of each request.
func numbered(text string) []load.Statement {
	return []load.Statement{{Text: text, Parameters: map[string]any{"id": load.FirstNumber}}}
}

// Row is an item of the parameter $rows.
type Row = map[string]any

// batches returns statements that run a clause for each of count rows, size of them at a time.
func batches(name, clause string, count, size int, row func(i int) Row) (statements []load.Statement) {
	for from := 0; from < count; from += size {
		rows := make([]Row, min(size, count-from))
		for i := range rows {
			rows[i] = row(from + i)
		}
		statements = append(statements, load.Statement{Name: name, Text: "UNWIND $rows AS row " + clause, Parameters: map[string]any{"rows": rows}})
	}
	return statements
}
