package source

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// Nothing in a plain table marks its header, and the first row may as well be data or a title. So a row is the header only if something
// shows that, and the user is asked about any other.

var (
	// noValue matches the words and codes that may stand among numbers. It only causes a question.
	noValue = regexp.MustCompile(`(?i)^([^\pL_].*|(?-i:[^\p{Ll}]*\d[^\p{Ll}]*)|nat|undefined|n[./]?[ad]\.?|nil|null|none|unknown|missing|tb[ad])$`)
	year    = regexp.MustCompile(`^(?:19|20)\d\d$`)
)

// columnOptions are those whose values begin with the name of a column.
var columnOptions = []string{"id", "from", "to", "link", "merge", "relationship-key", "column", "label-column", "type-column"}

// headerProof looks at what the survey of a table has shown about its first rows.
type headerProof struct{ *table }

func checkHeader(t *table) error { return headerProof{t}.check() }

// check refuses a table whose header is not proven, and one whose first rows may be a header too.
func (t headerProof) check() error {
	switch {
	case t.given.one("header-line") != "" || t.typed != nil && !t.worksheet:
		return nil
	case t.layout.HeaderLine == 0 || t.given.one("names") != "" || t.exported:
		return t.findSecondHeader()
	}
	ask := func(column int, format string, arguments ...any) error {
		fault := record.Faultf(t.layout.HeaderLine, column, format, arguments...)
		fault.Message += ": say --header-line with the line of the header, or give the names of all columns with --names"
		if t.typed == nil && (len(t.names) == 1 || t.layout.Separator == '\t') {
			fault.Message += "; a list of edges needs --format edgelist, and other columns between spaces --delimiter space"
		}
		return fault
	}
	proven := !t.plain || t.hasUsedName()
	var aboveFigures []string
	for at, name := range t.names {
		var alone sheet.Tally
		alone.Add(1, name)
		switch c := t.columns[at]; {
		case !t.plain && alone.Figure.Line == 0:
		case name == "" && c.empty < t.rows && !t.hasRowNames(c):
			return ask(at+1, "the column has no name, so the row may be data or a title, or lack a name as above the row names of R or of an adjacency matrix")
		case name == "" && t.worksheet && c.empty == t.rows && cmp.Or(t.names[:at]...) != "" && cmp.Or(t.names[at:]...) != "":
			return ask(at+1, "column %d is empty, so the sheet may have two tables, of which each needs a sheet of its own", at+1)
		case name == "":
		case alone.Figure.Line > 0, name == t.echo.Text, t.resemblesValues(c, name), at == 0 && strings.HasPrefix(name, "# "), t.hasFigures(c) && slices.Contains(t.nulls, name):
			return ask(at+1, "%.40q looks like data or a comment, not like a column's name", name)
		case t.hasFigures(c) && !noValue.MatchString(name) && !t.beginsShort:
			aboveFigures = append(aboveFigures, name)
		}
	}
	proven = proven || len(aboveFigures) > 1 || len(aboveFigures) == 1 && !t.isSpelledLikeData()
	if err := t.findSecondHeader(); err != nil || proven {
		return err
	}
	return ask(0, "nothing shows that the row with %.40q is the header, and not data or a title", cmp.Or(t.names...))
}

// isSpelledLikeData reports whether the row's cells begin in different letter cases, and each above a text as that text does. The names
// in a header are usually spelled alike, while Ada and pending above Bob and 31 are a row with one odd cell.
func (t headerProof) isSpelledLikeData() bool {
	isCapital := func(text string) bool { return strings.IndexFunc(text, unicode.IsUpper) == 0 }
	texts := 0
	capitals := 0
	for at, name := range t.names {
		c := t.columns[at]
		if isCapital(name) {
			capitals++
		}
		if below := t.samplesOf(c); !t.hasFigures(c) && len(below) > 0 {
			if isCapital(name) != isCapital(below[0]) {
				return false
			}
			texts++
		}
	}
	return texts > 0 && capitals > 0 && capitals < len(t.names)
}

// resemblesValues reports whether a name and the text below it both have the signs of a code or an address, as user1 above user2 has.
func (t headerProof) resemblesValues(c *column, name string) bool {
	const signs = "0123456789@"
	below := t.samplesOf(c)
	return c.tally.Text.Line > 0 && len(below) > 0 && strings.ContainsAny(name, signs) && strings.ContainsAny(below[0], signs) && !t.hasUsedName()
}

// hasFigures reports whether a column has only numbers, only dates or only truth values. If it begins with a lone year, or is the first and begins with
// an empty cell, that row may be the real header.
func (t headerProof) hasFigures(c *column) bool {
	first := t.samplesOf(c)
	return c.tally.Figure.Line > 0 && c.tally.IsUniform() && (c.at > 0 || c.empty == 0 || c.tally.Figure.Line == t.firstLine) &&
		(len(first) < 2 || !year.MatchString(first[0]) || year.MatchString(first[1]))
}

// findSecondHeader asks about a column whose words all stand above the table's first figure, or in the first row of a table without a header.
func (t headerProof) findSecondHeader() error {
	begin := math.MaxInt
	for _, c := range t.columns {
		begin = min(begin, cmp.Or(c.tally.Figure.Line, begin))
	}
	for _, c := range t.columns {
		if line := c.tally.LastWord; !c.declared && line > 0 && c.tally.Figure.Line > 0 && (line < begin || t.layout.HeaderLine == 0 && line == t.firstLine) {
			advice := fmt.Sprintf("--header-line %d or --header-line %d; --names gives a header to a file that has none", t.layout.HeaderLine, line)
			if t.layout.HeaderLine == 0 {
				advice = fmt.Sprintf("--header-line %d, or --column %s:string", line, c.name)
			}
			return record.Faultf(line, c.at+1, "only figures follow the word in %s, so this row may be a header: say %s", c.name, advice)
		}
	}
	return nil
}

// hasRowNames reports whether a column is the one that pandas and R leave without a name: it counts the rows, or all names stand in quotes.
func (t headerProof) hasRowNames(c *column) bool {
	first := strings.Join(t.samplesOf(c), " ") + " "
	return c.at == 0 && c.empty == 0 && (t.quotedHeader || strings.HasPrefix("0 1 2 ", first) || strings.HasPrefix("1 2 3 ", first))
}

// hasUsedName reports whether the import looks for one of the names: an option has it, or it is that of the key in the first column, or those of the ends of edges.
func (t headerProof) hasUsedName() bool {
	for _, option := range columnOptions {
		for _, text := range t.given[option] {
			name, _, qualified := strings.Cut(text, ":")
			if text != none && t.column(name) != nil && (qualified || option != "from" && option != "to") {
				return true
			}
		}
	}
	from, _ := t.roles().endColumns()
	key := t.roles().likelyKey()
	if from != nil || key == nil || key.at > 0 {
		return from != nil && !strings.Contains(from.name, "1") // node1 may be a node
	}
	isLike := func(text string) bool {
		return len(text) == 2 && !strings.ContainsAny(text, "0123456789") && (text == strings.ToLower(text)) == (key.name == strings.ToLower(key.name))
	}
	isCode := len(key.name) == 2 && slices.ContainsFunc(t.samplesOf(key), isLike) // ID, TX
	isTitle := len(t.names) > 1 && strings.ContainsAny(t.names[1], "0123456789")  // Report ID,R-17
	return !isCode && !isTitle && !t.beginsApart
}
