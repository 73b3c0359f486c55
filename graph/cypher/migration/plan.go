package migration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
)

// Kind says why a list cannot be applied.
type Kind uint8

// The kinds.
const (
	// Invalid is a request that no record would accept.
	Invalid Kind = iota
	// Changed means that an applied statement, or a complete script, differs from its text in the list.
	Changed
	// OutOfOrder means that the missing scripts do not follow the applied ones, or that those have run in another order.
	OutOfOrder
	// NeedsBaseline means that the database does not tell which scripts it has had.
	NeedsBaseline
)

// Error is a list, or an export, that does not fit a record.
type Error struct {
	Kind Kind
	// Script is the name of the script at fault, or "".
	Script        string
	Message, Hint string
}

// Error implements error.
func (e *Error) Error() string { return e.Message }

var errorCodes = map[Kind]apierror.Code{
	Invalid: apierror.BadRequest, Changed: apierror.MigrationChanged, OutOfOrder: apierror.MigrationOrder, NeedsBaseline: apierror.MigrationBaseline,
}

// APIError implements apierror.Coded.
func (e *Error) APIError() *apierror.Error {
	return &apierror.Error{Code: errorCodes[e.Kind], Detail: apierror.Sentence(e.Message), Hint: e.Hint}
}

func changed(script string, applied, statements int) *Error {
	return &Error{
		Changed, script, fmt.Sprintf("another script has run under the name %q, %d of its %d statements", script, applied, statements),
		"undo the change, and put what is new into a new script; if the script still does the same, name the last script that has run as the baseline, since later ones would run again",
	}
}

func outOfOrder(script, format string, args ...any) *Error {
	return &Error{OutOfOrder, script, fmt.Sprintf(format, args...), "send the whole list, with new scripts at its end"}
}

func ranBefore(early, late string) *Error {
	return &Error{
		OutOfOrder, early, fmt.Sprintf("the script %q has run before %q, which precedes it in the list", early, late),
		"if the list has the right order, check and correct the data, and name the last script that it has had as the baseline",
	}
}

func needsBaseline(format string, args ...any) *Error {
	return &Error{NeedsBaseline, "", fmt.Sprintf(format, args...), "check which scripts the data has had, and name the last of them as the baseline"}
}

// Options change what a list means.
type Options struct {
	// Baseline is the name of a script. The record is replaced by the list up to that one, and the scripts that have run and that the list lacks.
	Baseline string
	// Unordered applies the only script of the list, whatever others the record has or lacks.
	Unordered bool
}

// Plan is what a database lacks of a list.
type Plan struct {
	// Missing are the scripts that are not complete, in their order.
	Missing []Missing

	record    *Record
	rewrite   []Entry // replace the record or the markers first, unless nil
	positions int
	cursor    *Cursor // that of the first missing statement
}

// Missing is a script that is not complete. It may have no statement left, if one that failed was removed.
type Missing struct {
	*Script
	Applied   int
	position  int // 0 until it is begun
	unordered bool
}

// Rewrites reports whether the plan begins with a baseline, or with the adoption of markers.
func (p *Plan) Rewrites() bool { return p.rewrite != nil }

func (s *Script) entry(position, applied int) Entry {
	return Entry{Name: s.Name, Position: position, Applied: applied, Statements: len(s.Statements), Checksum: s.Statements[applied-1].checksum}
}

// fits reports whether a script can be the one of which some statements are applied. Only an incomplete one may have changed its length.
func fits(s *Script, applied, statements int) bool {
	return applied <= len(s.Statements) && (applied < statements || applied == len(s.Statements))
}

// Plan compares a list that has passed CheckNames with the record. Errors are *Error. The plan takes the record over.
func (r *Record) Plan(list []Script, o Options) (p *Plan, err error) {
	scripts := make(map[string]*Script, len(list))
	for i := range list {
		scripts[list[i].Name] = &list[i]
	}
	p = &Plan{record: r, cursor: r.Cursor}
	switch {
	case o.Unordered && (len(list) != 1 || o.Baseline != "" && o.Baseline != list[0].Name):
		return nil, &Error{Message: "an unordered list has one script, and no other baseline"}
	case o.Unordered && o.Baseline != "" && !r.Importing:
		if p.rewrite, err = r.withUnordered(&list[0]); err != nil {
			return nil, err
		}
	case o.Baseline != "" && !o.Unordered:
		last := slices.IndexFunc(list, func(s Script) bool { return s.Name == o.Baseline })
		if last < 0 {
			return nil, &Error{Message: fmt.Sprintf("the baseline %.200q is not in the list", o.Baseline)}
		}
		p.rewrite, err = r.baseline(list[:last+1], list[last+1:], scripts)
		if err != nil {
			return nil, err
		}
	case r.Importing:
		return nil, &Error{NeedsBaseline, "", "the import of an export into this database has not ended", "if it has stopped, " + resumeHint + "; to keep only what has arrived, name a baseline"}
	case !o.Unordered && slices.ContainsFunc(r.Entries, Entry.isEarlierData):
		return nil, needsBaseline("the database had data or a schema before its first script with --once")
	case r.Exists():
	case o.Unordered:
		if p.rewrite, err = r.beginUnordered(); err != nil {
			return nil, err
		}
	default:
		if p.rewrite, err = adopt(r.markers, scripts, list); err != nil {
			return nil, err
		} else if p.rewrite == nil && r.hasData {
			return nil, needsBaseline("the database has data or a schema, but no record of migrations")
		} else if p.rewrite == nil && len(r.markers) > 0 {
			p.rewrite = []Entry{}
		}
	}
	entries := r.Entries
	if p.Rewrites() {
		entries = p.rewrite
	}
	p.positions = len(entries)
	if err := p.findMissing(entries, list, o); err != nil {
		return nil, err
	}
	if c := p.cursor; c != nil && o.Baseline != "" && scripts[c.Script] != nil && !slices.ContainsFunc(p.Missing, func(m Missing) bool { return m.Name == c.Script }) {
		p.cursor = nil // the baseline says that its script is done
	}
	return p, cmp.Or(p.cursor.check(p.Missing), p.checkUnlisted(entries, scripts, o))
}

// earlierData names the first entry of a record that an unordered script has begun on existing data. It stands for the unknown
// scripts that made the data. As an ordinary entry it travels with exports, and stops a list also on a node of 0.23.0.
const earlierData = "(earlier data)"

func (e Entry) isEarlierData() bool { return e.Name == earlierData && !e.Unordered }

// beginUnordered returns the entries with which an unordered script begins a record, or nil for an empty database.
func (r *Record) beginUnordered() (entries []Entry, err error) {
	if !r.hasData && len(r.markers) == 0 {
		return nil, nil
	}
	entries = []Entry{} // the rewrite also deletes markers of which no statement has run
	if r.hasData {
		entries = append(entries, Entry{Name: earlierData, Applied: 1, Statements: 1, Checksum: strings.Repeat("00", checksumBytes)})
	}
	adopted, err := adoptUnordered(r.markers)
	entries = append(entries, adopted...)
	for i := range entries {
		entries[i].Position = i + 1
	}
	return entries, err
}

// withUnordered returns the entries of the record, with a script noted as if it had run unordered.
func (r *Record) withUnordered(s *Script) (entries []Entry, err error) {
	entries = slices.Clone(r.Entries)
	if !r.Exists() {
		if entries, err = r.beginUnordered(); err != nil {
			return nil, err
		}
	}
	noted := s.entry(len(entries)+1, len(s.Statements))
	noted.Unordered = true
	at := slices.IndexFunc(entries, func(e Entry) bool { return e.Name == s.Name })
	if at < 0 {
		return append(entries, noted), nil
	}
	noted.Position = entries[at].Position
	noted.Unordered = entries[at].Unordered
	entries[at] = noted
	return entries, nil
}

// keptUnordered is how many unordered entries a baseline keeps, so that it can make room in a full record.
const keptUnordered = 1000

// baseline returns the entries for the applied scripts of a list. The newest scripts that have run and are not in the list stay, as
// unordered ones: without their entries, a job that still sends one would run it again. A later script that has stopped
// halfway keeps its progress, since no name of a baseline could say that.
func (r *Record) baseline(applied, later []Script, listed map[string]*Script) (entries []Entry, err error) {
	for i, s := range applied {
		entries = append(entries, s.entry(i+1, len(s.Statements)))
	}
	known := slices.Concat(r.Entries, entriesOfMarkers(r.markers))
	for _, e := range known {
		if e.Complete() {
			continue
		}
		switch at := slices.IndexFunc(later, func(s Script) bool { return s.Name == e.Name }); {
		case at == 0 && e.hasRun(&later[0]):
			entries = append(entries, later[0].entry(len(entries)+1, e.Applied))
		case at >= 0:
			return nil, &Error{
				NeedsBaseline, e.Name, fmt.Sprintf("the script %q has stopped after %d of its statements, which would run again after this baseline", e.Name, e.Applied),
				"restore their text and name the script before it; or finish it by hand and name it; or, to run it anew, change its name and those statements",
			}
		}
	}
	unlisted := slices.DeleteFunc(known, func(e Entry) bool { return listed[e.Name] != nil || e.Name == earlierData })
	for _, e := range unlisted[max(0, len(unlisted)-min(keptUnordered, MaxScripts-len(listed))):] {
		e.Position = len(entries) + 1
		e.Unordered = true
		entries = append(entries, e)
	}
	return entries, nil
}

// hasRun reports whether the applied statements of an entry are the first of a script. One that was made of a marker may have its checksum.
func (e Entry) hasRun(s *Script) bool {
	return e.Applied <= len(s.Statements) &&
		(s.Statements[e.Applied-1].checksum == e.Checksum || e.Unordered && strings.HasPrefix(s.MarkerChecksum(e.Applied), e.Checksum))
}

func (p *Plan) findMissing(entries []Entry, list []Script, o Options) error {
	byName := make(map[string]Entry, len(entries))
	for _, e := range entries {
		byName[e.Name] = e
	}
	var previous Entry
	for i := range list {
		s := &list[i]
		e, begun := byName[s.Name]
		if begun {
			if e.Position < previous.Position {
				return ranBefore(e.Name, previous.Name)
			}
			previous = e
		}
		switch {
		case begun && (!fits(s, e.Applied, e.Statements) || !e.hasRun(s)) && !(e.Complete() && slices.Contains(s.Replaces, e.Checksum)):
			misfit := changed(s.Name, e.Applied, e.Statements)
			if e.Complete() {
				misfit.Hint = "undo the change, and put what is new into a new script; or, " + CorrectionHint(e.Checksum)
			} else if len(s.Replaces) > 0 {
				misfit.Hint = "this database has applied statements that the correction changes: first deploy a correction of the later statements alone, and then this one"
			}
			return misfit
		case begun && len(p.Missing) > 0:
			return outOfOrder(p.Missing[0].Name, "the script %q is not applied, but %q, which follows it, has run", p.Missing[0].Name, s.Name)
		case !begun || !e.Complete():
			p.Missing = append(p.Missing, Missing{s, e.Applied, e.Position, o.Unordered && (!begun || e.Unordered)})
		}
	}
	return nil
}

// checkUnlisted accepts any entries if nothing is missing: the list may come from an older program.
func (p *Plan) checkUnlisted(entries []Entry, scripts map[string]*Script, o Options) error {
	added := 0
	for _, m := range p.Missing {
		if m.position == 0 {
			added++
		}
	}
	if len(entries)+added > MaxScripts {
		return &Error{Message: fmt.Sprintf("a record has at most %d scripts", MaxScripts), Hint: "join the oldest ones, and name a baseline"}
	}
	replacing := map[string]string{} // the names of the missing scripts, by the checksums that they replace
	for _, m := range p.Missing {
		for _, checksum := range m.Replaces {
			replacing[checksum] = m.Name
		}
	}
	for _, e := range entries {
		if name := replacing[e.Checksum]; name != "" && name != e.Name {
			return &Error{Changed, name, fmt.Sprintf("the text that the script %q replaces has run under the name %q", name, e.Name), "give it that name"}
		}
		if scripts[e.Name] != nil || len(p.Missing) == 0 || o.Unordered && e.Unordered {
			continue
		}
		if !e.Unordered && !o.Unordered {
			return outOfOrder(p.Missing[0].Name, "the script %q is not applied, but %q, which is not in the list, has run", p.Missing[0].Name, e.Name)
		}
		for _, m := range p.Missing {
			if fits(m.Script, e.Applied, e.Statements) && e.hasRun(m.Script) {
				return &Error{Changed, m.Name, fmt.Sprintf("the script %q has run under the name %q", m.Name, e.Name), "give it that name; if it is to run once more, change its statements, such as the name of a variable"}
			}
		}
	}
	return nil
}
