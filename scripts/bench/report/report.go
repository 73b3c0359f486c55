// Package report writes the results of all benchmarks as Markdown, and puts them into the pages of the manual.
//
// It does not know how anything is measured.
package report

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// Report is the outcome of one suite. It is not safe for concurrent use.
type Report struct {
	// Results are what the manual shows; Details are only printed.
	Results, Details Section
	// Headlines are the suite's rows in the README. All numbers of one must stand in one row or paragraph of Results.
	Headlines []Headline
}

// Headline is a row of the README's table.
type Headline struct{ Measurement, Result, Verdict string }

// New returns a report that also writes each row and note to progress when it is added.
func New(progress io.Writer) *Report {
	return &Report{Results: Section{progress: progress}, Details: Section{progress: progress}}
}

// Headline adds a row for the README.
func (r *Report) Headline(measurement, result, verdict string) {
	r.Headlines = append(r.Headlines, Headline{measurement, result, verdict})
}

// Target records whether a figure is what the project aims for.
func (r *Report) Target(what, found, wanted string, met bool) {
	verdict := "**missed**"
	if met {
		verdict = "met"
	}
	r.Details.Row("target | found: | wanted: | verdict", what, found, wanted, verdict)
}

// Columns identify a table: its headings, separated by " | ". A colon after a heading aligns the column to the right.
type Columns string

// Section is tables, in the order of their first rows, and notes below them.
type Section struct {
	tables   []Columns
	rows     map[Columns]string
	notes    []string
	peers    []string
	progress io.Writer
}

// Row adds a row to the table with these columns.
func (s *Section) Row(table Columns, cells ...string) {
	if s.rows == nil {
		s.rows = map[Columns]string{}
	}
	if s.rows[table] == "" {
		s.tables = append(s.tables, table)
	}
	s.rows[table] += row(cells...)
	fmt.Fprint(s.progress, row(cells...))
}

// Note adds a sentence, unless the section has it already.
func (s *Section) Note(format string, args ...any) {
	if note := fmt.Sprintf(format, args...) + "\n"; !slices.Contains(s.notes, note) {
		s.notes = append(s.notes, note)
		fmt.Fprint(s.progress, note)
	}
}

// Peer records the version of a system that was measured beside Nexus.
func (s *Section) Peer(version string) {
	if !slices.Contains(s.peers, version) {
		s.peers = append(s.peers, version)
	}
}

// String returns Markdown in which an empty line follows each table and paragraph.
func (s *Section) String() string { return s.Tables() + s.Summary() }

// Tables returns the first part of String: the tables.
func (s *Section) Tables() string {
	var out strings.Builder
	for _, table := range s.tables {
		headings, rule := strings.Split(string(table), " | "), "|"
		for i, heading := range headings {
			headings[i] = strings.TrimSuffix(heading, ":")
			rule += "---" + heading[len(headings[i]):] + "|"
		}
		out.WriteString(row(headings...) + rule + "\n" + s.rows[table] + "\n")
	}
	return out.String()
}

// Summary returns the rest of String: the notes and the peers.
func (s *Section) Summary() string {
	var out strings.Builder
	if len(s.notes) > 0 {
		out.WriteString(strings.Join(s.notes, "") + "\n")
	}
	if len(s.peers) > 0 {
		out.WriteString("Compared with " + strings.Join(s.peers, "; ") + ".\n\n")
	}
	return out.String()
}

func row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// Count writes a number that is not negative in groups of three digits.
func Count(n int) string {
	text := strconv.Itoa(n)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + " " + text[at:]
	}
	return text
}

// Number writes a figure that is not negative: with two significant digits below 1, three below 100, and whole above.
func Number(x float64) string {
	switch {
	case x > 0 && x < 0.1:
		return strconv.FormatFloat(x, 'f', 1-int(math.Floor(math.Log10(x))), 64)
	case x < 10:
		return strconv.FormatFloat(x, 'f', 2, 64)
	case x < 100:
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	return Count(int(x + 0.5))
}

// Time writes nanoseconds in a unit that suits them.
func Time(nanoseconds float64) string {
	for _, unit := range []string{" ns", " µs", " ms"} {
		if nanoseconds < 1000 {
			return Number(nanoseconds) + unit
		}
		nanoseconds /= 1000
	}
	return Number(nanoseconds) + " s"
}

// Range writes a median with its range.
func Range(s load.Spread) string {
	return fmt.Sprintf("%s (%s – %s)", Number(s.Median), Number(s.Min), Number(s.Max))
}

// Percent writes a median percentage with its range.
func Percent(s load.Spread) string {
	return fmt.Sprintf("%.1f %% (%.1f – %.1f)", s.Median, s.Min, s.Max)
}

// Ratios within levelBand of 1 are within the noise of a run. An advantage below clearLead is a slight one.
const levelBand, clearLead = 0.05, 1.2

// Speed returns the verdict on ratios of Nexus's speed to another's: that of the worst, unless there are wins and losses.
func Speed(ratios ...float64) string {
	switch worst := slices.Min(ratios); {
	case worst >= clearLead:
		return "faster"
	case worst >= 1+levelBand:
		return "slightly faster"
	case worst > 1-levelBand:
		return "level"
	case slices.Max(ratios) >= 1+levelBand:
		return "mixed"
	}
	return "slower"
}

// Size returns the verdict on the ratio of Nexus's size to another's.
func Size(ratio float64) string {
	switch {
	case ratio >= 1+levelBand:
		return "larger"
	case ratio > 1-levelBand:
		return "level"
	}
	return "smaller"
}
