package source

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/transfer/sheet"
)

// A column shows up to maxSamples different values of its first sampledRows rows, each with up to sampleLength characters.
const maxSamples, sampledRows, sampleLength = 3, 100, 60

// preview is what a table keeps only to show it.
type preview struct {
	samples [][]string // by column; nil if the plan has too many columns
	sampled int        // rows
	problem error      // why the table cannot be imported as it is
}

// sample notes the values of a row.
func (t *table) sample(cells []sheet.Cell) {
	p := &t.preview
	p.sampled++
	if p.sampled > sampledRows || !t.plain || !t.listsColumns() {
		return
	}
	for at, samples := range p.samples {
		if len(samples) == maxSamples {
			continue
		}
		whole := cells[at].Text
		if t.typed != nil {
			whole = t.cells[at].written()
		}
		text := fmt.Sprintf("%.*s", sampleLength, whole) // a copy, which does not keep the row in memory
		if len(text) < len(whole) {
			text += "…"
		}
		if text != "" && !slices.Contains(samples, text) {
			p.samples[at] = append(samples, text)
		}
	}
}

// samplesOf returns the first values of a column; none if the plan has too many columns.
func (t *table) samplesOf(c *column) []string {
	if t.preview.samples == nil {
		return nil
	}
	return t.preview.samples[c.at]
}

// listsColumns reports whether the plan has room to show the table's columns, and takes that room.
func (t *table) listsColumns() bool {
	if t.preview.samples == nil && t.plan.mappedColumns+len(t.columns) <= maxMappedColumns {
		t.plan.mappedColumns += len(t.columns)
		t.preview.samples = slices.Repeat([][]string{{}}, len(t.columns))
	}
	return t.preview.samples != nil
}

// planError is an error of NewPlan with what had been decided.
type planError struct {
	error
	draft *Plan
}

// Unwrap returns the cause.
func (e *planError) Unwrap() error { return e.error }

// withDraft adds the plan's tables to the error that ends it.
func (p *Plan) withDraft(err error) error {
	draft := &Plan{Notes: p.Notes}
	for _, t := range p.tables {
		if t.plain || t.columns == nil {
			draft.Tables = append(draft.Tables, t.mapping())
		}
		if t.plain && t.preview.problem == nil {
			draft.Mapping = append(draft.Mapping, t.titled(t.describe()))
		}
	}
	return &planError{err, draft}
}

// DraftOf returns what NewPlan had decided when it failed with an error, so that the user can correct it: Tables, Mapping and
// Notes, and no Parts. It is empty if no table had been read.
func DraftOf(err error) *Plan {
	if failed, ok := errors.AsType[*planError](err); ok {
		return failed.draft
	}
	return &Plan{}
}
