package source

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// styled are the kinds whose spelling depends on the country.
var styled = []value.Kind{value.KindInt, value.KindFloat, value.KindDate, value.KindLocalDateTime, value.KindDateTime}

// totals are the words with which a row of totals begins.
var totals = []string{"total", "totals", "grandtotal", "sum", "summe", "gesamt"}

// survey reads the header, and all rows if the type or the style of a column depends on them.
func (t *table) survey() (err error) {
	if t.layout, err = t.given.layout(); err != nil {
		return err
	}
	var r *sheet.Reader
	err = t.look(func(text io.Reader) (err error) {
		if r, err = sheet.Open(text, t.layout); err != nil {
			return err
		}
		if err := t.readHeader(r); err != nil {
			return err
		}
		return t.tally(r)
	})
	switch {
	case err != nil:
		return err
	case r == nil:
		return errors.New("the beginning of the stream has no header")
	case r.Joined > 0:
		t.note("%d rows, from line %d on, have a text with a comma but no quotes: there a comma before a space is read as text", r.Joined, r.FirstJoined)
	}
	return t.named(t.settleTypes())
}

func (t *table) tally(r *sheet.Reader) error {
	open := slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool {
		return c.property == "" || c.declared && !slices.Contains(styled, c.typ.Kind)
	})
	for first, line := "", 0; len(open) > 0 || t.plain; t.plan.memory.next() {
		cells, err := r.Next()
		if _, bad := err.(*record.Fault); bad {
			continue
		} else if err != nil {
			if slices.Contains(totals, sheet.Fold(first)) {
				t.note("line %d begins with %q, and is read like any other: delete it if it holds totals", line, first)
			}
			return err
		}
		first, line = cells[0].Text, r.Line
		for _, c := range open {
			switch text := strings.TrimSpace(cells[c.at].Text); {
			case text == "" || slices.Contains(t.nulls, text):
			case c.typ.List:
				for item := range strings.SplitSeq(t.text(text), t.separator) {
					c.tally.Add(r.Line, item)
				}
			default:
				c.tally.Add(r.Line, text)
			}
		}
	}
	return nil
}

// settleTypes gives each column its style: the one that was given, else its own, else that of the other columns.
func (t *table) settleTypes() error {
	var file sheet.Style
	for _, c := range t.columns {
		if own := c.tally.Evidence(); c.tally.Kind(own) != value.KindString {
			file = file.Or(own)
		}
	}
	for _, c := range t.columns {
		style := t.given.style().Or(c.tally.Evidence()).Or(file)
		if c.plain = style.Plain; !c.declared {
			c.typ = record.Type{Kind: c.tally.Kind(style)}
		}
		if !c.declared && c.typ.Kind == value.KindFloat && c.tally.AllWhole() {
			t.note("%s is a double, because its whole numbers are written like 12.0; --column %[1]s:long reads them as integers", c.name)
		}
		if c.typ.Kind == value.KindString {
			if why := c.tally.WhyText(); why != "" {
				t.note("%s is text, because %s", c.name, why)
			}
		} else if line, why := c.tally.Doubt(style, t.layout.Separator == ';' && (t.plain || c.typ.Kind == value.KindInt)); line > 0 {
			return record.Faultf(line, c.at+1, "%s: %s", c.name, why)
		}
	}
	return nil
}
