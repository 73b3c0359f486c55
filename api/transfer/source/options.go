package source

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// Option is something that can be said about all files or, after "FILE=", about one.
type Option struct {
	Name, Help string
	choices    []string // nil if any text will do
	applies    string   // to what, for the message that no file has that
}

// Options is the table of options.
var Options = []Option{
	{"format", "`FORMAT`: csv, edgelist, json, jsonl, cypher, graphml, parquet or xlsx (default: by the content, else by the name)",
		[]string{"csv", "edgelist", "json", "jsonl", "cypher", "graphml", "parquet", "xlsx"}, "files that can have this format"},
	{"sheet", "`NAME` of a workbook's sheet to import; may be repeated (default: all visible ones)", nil, "workbooks that have this sheet"},
	{"encoding", "`NAME` of the encoding, such as windows-1252 or shift_jis (default: by the byte order mark, else UTF-8)", nil, "text files"},
	{"delimiter", "`CHARACTER` between fields, tab, or space for any run of spaces and tabs (default: as found)", nil, "CSV"},
	{"quotes", "`KIND` of quotes around fields: double, none if a quote is an ordinary character, or partial if every comma before a space is text (default: double; a file that may have none is refused)",
		[]string{"double", "none", "partial"}, "CSV and edge lists"},
	{"comments", "`WHAT` to do about a line of an edge list such as \"#tea #cake\": skip it as a comment, or keep it as a row", []string{"skip", "keep"}, "tables with spaces between their fields"},
	{"totals", "`WHAT` to do about a row that may hold totals or a remark: skip or keep (default: it is a bad line)", []string{"skip", "keep"}, "CSV and worksheets"},
	{"array-delimiter", "`TEXT` between the items of a list (default: a semicolon)", nil, "columns of labels and of lists, such as --column tags:string[]"},
	{"header-line", "`NUMBER` of the line with the column names (default: the first below a title)", nil, "CSV and worksheets"},
	{"names", "`NAME,NAME`: the header of a file that has none", nil, "CSV, edge lists and worksheets"},
	{"decimal", "decimal `MARK`: point or comma (default: point; a number that may have a comma for one is refused)", []string{"point", "comma"}, "numbers in the text of a table"},
	{"dates", "`ORDER` of dates such as 01/02/2024: dmy or mdy (default: as found)", []string{"dmy", "mdy"}, "dates in the text of a table"},
	{"null", "`TEXT` that means no value; may be repeated (default: NULL, null and \\N without quotes)", nil, "tables"},
	{"label", "nodes get `LABEL[:LABEL]` (default: from the file's name)", nil, "nodes that a file lists; --from and --to give the labels of ends"},
	{"label-column", "`COLUMN` or property that has the labels of the nodes", nil, "nodes with this column or property"},
	{"id", "`COLUMN` by which relationships find these nodes, or none", nil, "tables of nodes"},
	{"link", "`COLUMN:TYPE:LABEL[.KEY]`: a relationship from each row's node to the node that the column names, or none; may be repeated", nil, "tables of nodes"},
	{"type", "relationships without a type of their own get this `TYPE`", nil, "relationships without a type of their own"},
	{"type-column", "`COLUMN` or property that has the types of the relationships", nil, "relationships with this column or property"},
	{"from", "`[COLUMN:]LABEL[.KEY]`: where a row's relationship starts", nil, "tables of relationships that have the column"},
	{"to", "`[COLUMN:]LABEL[.KEY]`: where a row's relationship ends", nil, "tables of relationships that have the column"},
	{"ends", "`WHAT` to do about an end of a relationship that no file has: match it in the database, or create it (default: match; create for an edge list alone)",
		[]string{"match", "create"}, "tables with relationships"},
	{"column", "`COLUMN:TYPE[:PROPERTY]`: a column's type, auto or ignore, and its property; may be repeated", nil, "columns, and no table has this column"},
	{"merge", "update the nodes that have the same label and `KEY`, and the relationships between them, instead of adding them (default key: the id)", nil,
		"nodes and relationships with this column or property, and not to scripts"},
	{"relationship-key", "`PROPERTY` by which --merge finds a relationship, or none if its ends and type identify it; may be repeated (default: the key of --merge)", nil,
		"relationships with this column or property, together with --merge"},
	{"empty", "`WHAT` --merge does with a stored value for which the file has an empty cell or a null: keep or delete (default: stop before writing)",
		[]string{"keep", "delete"}, "nodes and relationships, together with --merge"},
	{"old-links", "`WHAT` --merge does with a node's links that its row no longer has: keep or delete (default: stop before writing)",
		[]string{"keep", "delete"}, "tables of nodes that have links, together with --merge"},
	{"old-labels", "`WHAT` --merge does with a node's labels that its row no longer has: keep or delete (default: stop before writing)",
		[]string{"keep", "delete"}, "nodes whose labels are in the file, together with --merge"},
}

// repeatable are the options of which each value counts; of the others only the last does.
var repeatable = []string{"null", "link", "column", "sheet", "relationship-key"}

// Given has the values of options by their names.
type Given map[string][]string

// OptionError says that an option is wrong.
type OptionError struct{ Name, Value, Why string }

// Error implements error.
func (e *OptionError) Error() string { return fmt.Sprintf("--%s %s: %s", e.Name, e.Value, e.Why) }

// of returns the options that concern one of the files: first those for all, then its own. written has them with their FILE=.
func (g Given) of(file File) (found, written Given, err error) {
	found = Given{}
	written = Given{}
	for _, option := range Options {
		var all, own, scopedTexts []string
		for _, text := range g[option.Name] {
			switch rest, named := file.scope(text); {
			case !strings.Contains(text, "="):
				all = append(all, text)
			case named:
				own = append(own, rest)
				scopedTexts = append(scopedTexts, text)
			}
		}
		found[option.Name], written[option.Name] = slices.Concat(all, own), slices.Concat(all, scopedTexts)
		if last := found.one(option.Name); last != "" && option.choices != nil && !slices.Contains(option.choices, last) {
			return nil, nil, &OptionError{option.Name, last, "use one of " + strings.Join(option.choices, ", ")}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(g)) {
		if _, known := found[name]; !known {
			return nil, nil, &OptionError{name, g.one(name), "there is no such option"}
		}
	}
	return found, written, nil
}

// checkScopes refuses a FILE= that names none of the files.
func (g Given) checkScopes(files []File) error {
	for _, option := range Options {
		for _, text := range g[option.Name] {
			name, _, scoped := strings.Cut(text, "=")
			if scoped && !slices.ContainsFunc(files, func(f File) bool { _, own := f.scope(text); return own }) {
				return &OptionError{option.Name, text, fmt.Sprintf("%q is none of the files", name)}
			}
		}
	}
	return nil
}

// scope returns the value after a FILE= that names the file. The path of a partition has that sign too.
func (f File) scope(text string) (rest string, own bool) {
	for at := range len(text) {
		if text[at] == '=' && at <= len(f.Name)+2 && f.called(text[:at]) {
			return text[at+1:], true
		}
	}
	return "", false
}

// called reports whether a name is that of the file, or of a folder, archive or workbook that contains it.
func (f File) called(name string) bool {
	return name == f.Name || name == filepath.Base(f.Name) || name != "" && strings.Contains("/"+filepath.ToSlash(f.Name)+"/", "/"+strings.Trim(name, "/")+"/")
}

// givenValue is an option with one of its values, as the user wrote it.
type givenValue struct{ name, text string }

// use notes that an option takes effect on the file.
func (in *input) use(name string) {
	values := in.written[name]
	if !slices.Contains(repeatable, name) {
		values = values[max(0, len(values)-1):]
	}
	for _, text := range values {
		in.plan.used[givenValue{name, text}] = true
	}
}

// useAll is for a file without records, which no option is wrong for.
func (in *input) useAll() {
	for name := range in.written {
		if name != "sheet" {
			in.use(name)
		}
	}
}

// checkUsed refuses an option that takes effect on no file.
func (p *Plan) checkUsed(given Given) error {
	for _, option := range Options {
		values := given[option.Name]
		for i, text := range values {
			switch {
			case p.used[givenValue{option.Name, text}], option.Name == "merge" && text == "false":
			case option.Name == "merge" && !isMergeKey(text) && len(p.tables)+p.graphs > 0:
			case text == "" && option.Name != "merge":
			case i < len(values)-1 && !slices.Contains(repeatable, option.Name) && !strings.Contains(text+values[len(values)-1], "="):
				return &OptionError{option.Name, text, "a later value replaces it; FILE= before a value limits it to one file"}
			default:
				return &OptionError{option.Name, text, "it would have no effect: it applies to " + option.applies}
			}
		}
	}
	return nil
}

// merges reports whether the import merges, which it does with all its files or with none.
func (g Given) merges() bool {
	return slices.ContainsFunc(g["merge"], func(text string) bool { return text != "false" })
}

// useMergeOptions notes the options of a merge that apply to the file. Only the head of a stream is compared with the database, so there they must be given.
func (in *input) useMergeOptions(hasLabels, hasFirstLabel, hasLinks bool) error {
	if hasLabels && !hasFirstLabel && in.given.one("old-labels") != "keep" {
		return fmt.Errorf("a merge finds a node by its first label, and would add a second node for one whose label has changed: "+
			"say --label %sLABEL with a label that all its stored nodes have, or --old-labels keep if no first label has changed", in.optionScope())
	}
	in.useRelationshipKey(none)
	for _, name := range []string{"empty", "old-links", "old-labels"} {
		choice := in.given.one(name)
		if in.Head != nil && choice == "" && (hasLabels || name != "old-labels") {
			return fmt.Errorf("the body is too large to be compared with the database before it is written: say --%s keep or --%[1]s delete", name)
		}
		if choice == "keep" || name == "empty" || name == "old-links" && hasLinks || name == "old-labels" && hasLabels {
			in.use(name)
		}
	}
	return nil
}

// applyMergeOptions applies them to a record. hasLabels says that the file gives the node labels.
func (in *input) applyMergeOptions(r *record.Record, hasLabels bool) {
	empty := in.given.one("empty")
	labels := in.given.one("old-labels")
	r.KeepsLinks = in.given.one("old-links") == "keep"
	r.OnlyLinks = slices.Contains(in.given["link"], none)
	r.ByEnds = slices.Contains(in.given["relationship-key"], none)
	r.ChecksLabels = hasLabels && labels == ""
	r.DeletesLabels = hasLabels && labels == "delete"
	r.DeletesEmpty = empty == "delete"
	if !in.plan.Merge || empty == "keep" {
		r.Empty = r.Empty[:0]
	}
}

// relationshipKeys returns the names of which the first that a relationship has is its key.
func (in *input) relationshipKeys() []string {
	return slices.DeleteFunc(append(slices.Clone(in.given["relationship-key"]), in.mergeKey()), func(name string) bool { return name == "" || name == none })
}

// useRelationshipKey notes that the options which name a key take effect on the file.
func (in *input) useRelationshipKey(name string) {
	if at := slices.Index(in.given["relationship-key"], name); at >= 0 && in.plan.Merge {
		in.plan.used[givenValue{"relationship-key", in.written["relationship-key"][at]}] = true
	}
	if in.plan.Merge && name == in.mergeKey() {
		in.use("merge")
	}
}

// firstKey returns the first of some properties that a record has; "" for none.
func firstKey(r *record.Record, properties []string) string {
	if at := slices.IndexFunc(properties, func(name string) bool { return slices.Contains(r.Keys, name) }); at >= 0 {
		return properties[at]
	}
	return ""
}

func isMergeKey(text string) bool { return text != "" && text != "true" && text != "false" }

// mergeKey returns the column or property that --merge names for the file, or "".
func (in *input) mergeKey() string {
	if key := in.given.one("merge"); isMergeKey(key) {
		return key
	}
	return ""
}

func (in *input) givenLabels() []string {
	return append([]string(nil), strings.FieldsFunc(in.given.one("label"), func(r rune) bool { return r == ':' })...)
}

// ownOption reports whether an option was given for this table alone.
func (in *input) ownOption(name string) bool {
	if in.document != nil {
		return in.given.one(name) != "" && !slices.Contains(in.document.written[name], in.written.one(name))
	}
	return in.given.one(name) != "" && (len(in.plan.tables) == 1 || in.given.one(name) != in.written.one(name))
}

// one returns the last value of an option, "" if it has none.
func (g Given) one(name string) string {
	if values := g[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

func (g Given) layout() (l sheet.Layout, err error) {
	l.NamesColumns = func(words []string) bool { return len(words) > 1 && namesEnds(words[0], words[1]) }
	l.Quotes = map[string]sheet.Choice{"double": sheet.Yes, "partial": sheet.Yes, "none": sheet.No}[g.one("quotes")]
	l.CommasInText = g.one("quotes") == "partial"
	l.Comments = g.comments()
	switch text := g.one("delimiter"); {
	case strings.EqualFold(text, "tab"), text == `\t`:
		l.Separator = '\t'
	case strings.EqualFold(text, "space"), text == " ":
		l.Separator = sheet.Spaces
	case len(text) > 1, strings.ContainsAny(text, "\" \r\n"):
		return l, &OptionError{"delimiter", text, "use tab, space, or one ASCII character other than a quote"}
	case text != "":
		l.Separator = text[0]
	}
	if text := g.one("header-line"); text != "" {
		if l.HeaderLine, err = strconv.Atoi(text); err != nil || l.HeaderLine < 1 {
			return l, &OptionError{"header-line", text, "use a number from 1"}
		}
	}
	if text := g.one("names"); text != "" {
		if l.Names, err = sheet.SplitNames(text); err != nil {
			return l, &OptionError{"names", text, "write the names as a line of CSV: " + err.Error()}
		}
	}
	return l, nil
}

func (g Given) comments() sheet.Choice {
	return map[string]sheet.Choice{"skip": sheet.Yes, "keep": sheet.No}[g.one("comments")]
}

func (g Given) style() sheet.Style {
	return sheet.Style{
		Decimal: map[string]byte{"point": '.', "comma": ','}[g.one("decimal")],
		Order:   map[string]sheet.Order{"dmy": sheet.DayFirst, "mdy": sheet.MonthFirst}[g.one("dates")],
	}
}
