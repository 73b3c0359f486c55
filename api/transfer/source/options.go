package source

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/sheet"
)

// Option is something that can be said about all files or, after "FILE=", about one.
type Option struct {
	Name, Help string
	choices    []string // nil if any text will do
}

// Options is the table of options.
var Options = []Option{
	{"format", "`FORMAT`: csv, jsonl, cypher or graphml (default: by the file's name, else by its beginning)", []string{"csv", "jsonl", "cypher", "graphml"}},
	{"encoding", "`NAME` of the encoding, such as windows-1251 (default: UTF-8, UTF-16 or Windows-1252, as found)", nil},
	{"delimiter", "`CHARACTER` between fields, or tab (default: as found)", nil},
	{"array-delimiter", "`TEXT` between the items of a list (default: a semicolon)", nil},
	{"header-line", "`NUMBER` of the line with the column names (default: the first below a title)", nil},
	{"decimal", "decimal `MARK`: point or comma (default: as found)", []string{"point", "comma"}},
	{"dates", "`ORDER` of dates such as 01/02/2024: dmy or mdy (default: as found)", []string{"dmy", "mdy"}},
	{"null", "`TEXT` that means no value; may be repeated (default: NULL, null and \\N)", nil},
	{"label", "rows are nodes with `LABEL[:LABEL]` (default: from the file's name)", nil},
	{"id", "`COLUMN` by which relationships find these nodes, or none", nil},
	{"link", "`COLUMN:TYPE:LABEL[.KEY]`: a relationship from each row's node to the node that the column names, or none; may be repeated", nil},
	{"type", "rows are relationships of this `TYPE`", nil},
	{"from", "`[COLUMN:]LABEL[.KEY]`: where a row's relationship starts", nil},
	{"to", "`[COLUMN:]LABEL[.KEY]`: where a row's relationship ends", nil},
	{"column", "`COLUMN:TYPE[:PROPERTY]`: a column's type, auto or ignore, and its property; may be repeated", nil},
}

// Given has the values of options by their names.
type Given map[string][]string

// OptionError says that an option is wrong.
type OptionError struct{ Name, Value, Why string }

// Error implements error.
func (e *OptionError) Error() string { return fmt.Sprintf("--%s %s: %s", e.Name, e.Value, e.Why) }

// of returns the options that concern one of the files: first those for all, then its own.
func (g Given) of(file File, files []File) (Given, error) {
	found := Given{}
	for _, option := range Options {
		var all, own []string
		for _, text := range g[option.Name] {
			name, rest, scoped := strings.Cut(text, "=")
			switch {
			case !scoped:
				all = append(all, text)
			case file.called(name):
				own = append(own, rest)
			case !slices.ContainsFunc(files, func(f File) bool { return f.called(name) }):
				return nil, &OptionError{option.Name, text, fmt.Sprintf("%q is none of the files", name)}
			}
		}
		found[option.Name] = append(all, own...)
		if last := found.one(option.Name); last != "" && option.choices != nil && !slices.Contains(option.choices, last) {
			return nil, &OptionError{option.Name, last, "use one of " + strings.Join(option.choices, ", ")}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(g)) {
		if _, known := found[name]; !known {
			return nil, &OptionError{name, g.one(name), "there is no such option"}
		}
	}
	return found, nil
}

func (f File) called(name string) bool { return name == f.Name || name == filepath.Base(f.Name) }

// one returns the last value of an option, "" if it has none.
func (g Given) one(name string) string {
	if values := g[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

func (g Given) layout() (l sheet.Layout, err error) {
	l.IsHeader = hasRole
	switch text := g.one("delimiter"); {
	case strings.EqualFold(text, "tab"), text == `\t`:
		l.Separator = '\t'
	case len(text) > 1, strings.ContainsAny(text, "\" \r\n"):
		return l, &OptionError{"delimiter", text, "use tab, or one ASCII character other than a quote or a space"}
	case text != "":
		l.Separator = text[0]
	}
	if text := g.one("header-line"); text != "" {
		if l.HeaderLine, err = strconv.Atoi(text); err != nil || l.HeaderLine < 1 {
			return l, &OptionError{"header-line", text, "use a number from 1"}
		}
	}
	return l, nil
}

func (g Given) style() sheet.Style {
	return sheet.Style{
		Decimal: map[string]byte{"point": '.', "comma": ','}[g.one("decimal")],
		Order:   map[string]sheet.Order{"dmy": sheet.DayFirst, "mdy": sheet.MonthFirst}[g.one("dates")],
	}
}
