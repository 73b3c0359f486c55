package source

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// drawnTable has an id in its first column. A cell is nil, a string, an int, a float64 or a time.Time.
type drawnTable struct {
	names, types []string
	rows         [][]any
}

var drawnTexts = []string{
	"Oslo", "NA", "NULL", `\N`, " a4711 ", " ", "007", "3.1", "3.10", "12", "a,b", "a;b", "a|b", "a\tb", "one\ntwo", "x\ty\nz\tw", "a\r\nb", "e\u0301",
	`"Unfinished`, `12"`, `"Go" said he`, `"Heroes"`, `"Oh, no"`, "#tea", "Total", "\ufffd", "名前",
}

// savedAs is a dialect of CSV.
type savedAs struct {
	separator, lineEnd, quoting, header, title, date, missing, totals string
	comma, gaps, wide                                                 bool
}

func drawDialect(t *rapid.T) savedAs {
	pick := func(label string, among ...string) string { return rapid.SampledFrom(among).Draw(t, label) }
	d := savedAs{
		separator: pick("separator", ",", ";", "\t", "|"), lineEnd: pick("line end", "\n", "\r\n", "\r"), quoting: pick("quoting", "minimal", "text", "all", "none"),
		header: pick("header", "plain", "plain", "upper", "none", "row names"), title: pick("title", "", "", "Report\n", "Report\n\n", "Report, by month\n", "By,Jane\n\n", "# one\n# two\n"),
		date: pick("date", "2006-01-02", "02.01.2006", "02/01/2006", "1/2/2006", "01.02.2006", "2 Jan 2006"), missing: pick("missing", "", "", "NULL", "NA"),
		comma: rapid.Bool().Draw(t, "comma"), gaps: rapid.Bool().Draw(t, "gaps"), totals: pick("totals", "", "", "Total", "counted", "All"), wide: rapid.Bool().Draw(t, "UTF-16"),
	}
	if d.separator == "," || d.separator == ";" {
		d.quoting = strings.Replace(d.quoting, "none", "minimal", 1)
	}
	if d.header == "none" {
		d.title = ""
	}
	if d.quoting == "all" {
		d.missing = ""
	}
	d.comma = d.comma && d.separator != ","
	return d
}

// needsQuotes reports whether a text without quotes would be read as something else in any dialect of its kind.
func (d savedAs) needsQuotes(text string) bool {
	return strings.ContainsAny(text, d.separator+"\r\n") || strings.TrimSpace(text) != text || slices.Contains([]string{"NULL", `\N`, d.missing}, text)
}

func drawTable(t *rapid.T, d savedAs) (table drawnTable) {
	table.types = append([]string{"long"}, rapid.SliceOfN(rapid.SampledFrom([]string{"string", "string", "long", "double", "date"}), 1, 3).Draw(t, "types")...)
	table.names = []string{"id", "alpha", "beta", "gamma"}[:len(table.types)]
	texts := slices.DeleteFunc(slices.Clone(drawnTexts), func(text string) bool {
		return d.quoting == "none" && d.needsQuotes(text) || d.totals != "" && text == "Total" // no option tells that from the totals
	})
	for i := range rapid.IntRange(3, 7).Draw(t, "rows") {
		row := []any{i + 1}
		for _, typ := range table.types[1:] {
			switch n := rapid.IntRange(1, 40).Draw(t, "number"); {
			case i > 0 && n%5 == 0:
				row = append(row, nil)
			case typ == "string" && i == 0: // which shows the column's type, and that the file has texts
				row = append(row, "Ada")
			case typ == "string":
				row = append(row, rapid.SampledFrom(texts).Draw(t, "text"))
			case typ == "long":
				row = append(row, n*n*n-50)
			case typ == "double":
				row = append(row, float64(n)+[]float64{0.5, 0.25, 0.125}[n%3])
			default:
				row = append(row, time.Date(2024, 1, 9*n, 0, 0, 0, 0, time.UTC))
			}
		}
		table.rows = append(table.rows, row)
	}
	return table
}

func (d savedAs) cell(v any) string {
	text, isText := v.(string)
	switch v := v.(type) {
	case nil:
		text = d.missing
	case int:
		text = strconv.Itoa(v)
	case float64:
		if text = fmt.Sprint(v); d.comma {
			text = strings.Replace(text, ".", ",", 1)
		}
	case time.Time:
		text = v.Format(d.date)
	}
	if d.quoting == "all" || isText && (d.quoting == "text" || d.quoting == "minimal" && (d.needsQuotes(text) || strings.Contains(text, `"`))) {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}

// save returns the file, and the options that describe it.
func (d savedAs) save(table drawnTable) (string, Given) {
	lines := strings.Split(d.title, "\n")
	lines = lines[:len(lines)-1]
	write := func(row []any) {
		var cells []string
		for _, v := range row {
			cells = append(cells, d.cell(v))
		}
		lines = append(lines, strings.Join(cells, d.separator))
	}
	truth := Given{
		"delimiter": {d.separator}, "quotes": {"double"}, "totals": {"keep"}, "null": {d.missing}, "decimal": {"point"}, "dates": {"dmy"}, "names": {strings.Join(table.names, ",")},
	}
	if !slices.ContainsFunc(table.rows, func(row []any) bool { return slices.Contains(row, nil) }) {
		delete(truth, "null")
	}
	var header []any
	for i, name := range table.names {
		if truth["column"] = append(truth["column"], name+":"+table.types[i]); d.header == "upper" {
			name = strings.ToUpper(name)
		}
		header = append(header, name)
	}
	if d.header == "row names" {
		header = header[1:]
	}
	if d.header != "none" {
		write(header)
		truth["header-line"] = []string{strconv.Itoa(len(lines))}
	}
	for i, row := range table.rows {
		if write(row); d.gaps && i == 1 {
			lines = append(lines, "")
		}
	}
	if row := table.totals(d.totals); row != nil {
		write(row)
		truth["totals"] = []string{"skip"}
	}
	for option, choice := range map[string]string{"quotes": d.quoting, "decimal": fmt.Sprint(d.comma), "dates": d.date} {
		if other, differs := map[string]string{"none": "none", "true": "comma", "1/2/2006": "mdy", "01.02.2006": "mdy"}[choice]; differs {
			truth[option] = []string{other}
		}
	}
	text := strings.Join(lines, d.lineEnd) + d.lineEnd
	if d.wide {
		text, _ = unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(text)
	}
	return text, truth
}

// totals returns a row of totals, or nil. It has a known word in place of the id or beside a count, or else has a sum.
func (table drawnTable) totals(name string) []any {
	row, at, text := make([]any, len(table.types)), 1+slices.Index(table.types[1:], "long"), slices.Index(table.types, "string")
	sum, terms := 0, 0
	for _, above := range table.rows {
		if n, found := above[at].(int); found {
			sum, terms = sum+n, terms+1
		}
	}
	switch {
	case name == "counted" && text > 0:
		row[0], row[text] = len(table.rows)+1, "Total"
	case name == "Total" && at > 0:
		row[0], row[at] = name, 99
	case name == "All" && at > 0 && terms > 2 && sum != 0:
		row[0], row[at] = name, sum
	default:
		return nil
	}
	return row
}

func (table drawnTable) listing() string {
	var l listing
	for _, row := range table.rows {
		r := record.Record{Names: []string{"Item"}, Key: record.Key{Text: fmt.Sprint(row[0])}}
		for _, name := range slices.Sorted(slices.Values(table.names)) {
			switch v := row[slices.Index(table.names, name)].(type) {
			case string:
				r.Set(name, value.String(v))
			case int:
				r.Set(name, value.Int(int64(v)))
			case float64:
				r.Set(name, value.Float(v))
			case time.Time:
				r.Set(name, value.DateOf(value.Date{EpochDays: v.Unix() / 86400}))
			}
		}
		_ = l.Record(&r) // a strings.Builder does not fail
	}
	return l.String()
}

// faultless is a listing for which a bad line ends the reading.
type faultless struct{ listing }

func (*faultless) Fault(f *record.Fault) error { return f }

var namedOption = regexp.MustCompile(`--([a-z-]+)`)

// wantOrAsked reads a file, and answers each refusal with the options that it names. In the end the records must be the wanted ones.
func wantOrAsked(t *rapid.T, name, text string, given, truth Given, want string) {
	fileWantedOrAsked(t, textFile(name, text), text, given, truth, want)
}

func textFile(name, text string) File {
	return File{Name: name, Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }}
}

func fileWantedOrAsked(t *rapid.T, file File, text string, given, truth Given, want string) {
	for {
		plan, err := NewPlan([]File{file}, given)
		var got faultless
		for i := 0; err == nil && i < len(plan.Parts); i++ {
			err = plan.Parts[i].Read(&got)
		}
		if err == nil {
			if got.String() != want {
				t.Fatalf("%q with %v: got\n%q\nwant\n%q", text, given, got.String(), want)
			}
			return
		}
		before := len(given)
		for _, named := range namedOption.FindAllStringSubmatch(err.Error(), -1) {
			if values := truth[named[1]]; values != nil {
				given[named[1]] = values
			}
			if named[1] == "column" && truth.one("null") == "NA" { // the type string alone would say that NA is a text
				given["null"] = truth["null"]
			}
		}
		if len(given) == before {
			t.Fatalf("%q with %v: the error names no option that helps: %v", text, given, err)
		}
	}
}

func TestTable_EqualsItsFileOrNamesTheOptionThatMakesItSo(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		for range 10 {
			d := drawDialect(t)
			table := drawTable(t, d)
			text, truth := d.save(table)
			wantOrAsked(t, "items.csv", text, Given{}, truth, table.listing())
		}
	})
}

// The head of the stream has only the first rows, so later ones may contradict what those have decided.
func TestTable_AsAStreamEqualsItsFileOrNamesTheOptionThatMakesItSo(t *testing.T) {
	columns := [][]any{
		{"long", 5, "1.234", 1234}, {"string", "5", "007", "007"}, {"string", "5", `" 7 "`, " 7 "}, {"string", "1.5", "9007199254740993", "9007199254740993"},
		{"string", "3.9", "3.10", "3.10"}, {"string", "Ada", `"Heroes"`, `"Heroes"`}, {"string", "Ada", "NA", nil}, {"long", 5, "NA", nil}, {"long", 5, "6", 6},
		{"long", nil, "6", 6},
	}
	seed.Check(t, func(t *rapid.T) {
		c, rows := rapid.SampledFrom(columns).Draw(t, "column"), rapid.IntRange(1, 30).Draw(t, "rows in the head")
		table, head := drawnTable{names: []string{"id", "x"}}, "id\tx\n"
		for i := range rows {
			table.rows, head = append(table.rows, []any{i + 1, c[1]}), head+fmt.Sprintf("%d\t%v\n", i+1, cmp.Or[any](c[1], ""))
		}
		table.rows = append(table.rows, []any{99, c[3]})
		text := head + fmt.Sprintf("99\t%s\n", c[2])
		file := textFile("items.tsv", text)
		file.Head = func() (io.ReadCloser, error) {
			return io.NopCloser(io.MultiReader(strings.NewReader(head+strings.Repeat(strings.Repeat(" ", 1<<12)+"\n", 1<<7)), iotest.ErrReader(ErrHeadEnd))), nil
		}
		truth := Given{"column": {fmt.Sprint("x:", c[0])}, "quotes": {"none"}, "decimal": {"comma"}}
		if c[3] == nil {
			truth["null"] = []string{"NA"}
		} else if c[3] == " 7 " {
			truth["quotes"] = []string{"double"}
		}
		fileWantedOrAsked(t, file, text, Given{}, truth, table.listing())
	})
}

// Tables of texts have the least to show their header, so each is written below each title, also without a header.
func TestTable_BelowATitleEqualsItsFileOrAsksForItsHeader(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		for range 20 {
			names := rapid.Permutation([]string{"name", "role", "city", "note"}).Draw(t, "names")[:rapid.IntRange(1, 4).Draw(t, "width")]
			lines := strings.Split(pick("", "Report/", "Report//", "Report/Printed,2024-01-02//", "Company,ACME//", "Company,ACME/Author,Bob//", "Account name,Acme/", "Item ID,R-17/", "# by me, today/"), "/")
			truth := Given{"names": {strings.Join(names, ",")}, "header-line": {strconv.Itoa(len(lines))}, "totals": {"keep"}}
			if lines[len(lines)-1] = truth.one("names"); len(lines) == 1 && rapid.Bool().Draw(t, "no header") {
				lines, truth["header-line"] = nil, nil
			}
			var want strings.Builder
			for range rapid.IntRange(1, 4).Draw(t, "rows") {
				var cells []string
				for range names {
					cells = append(cells, pick("alice", "Bob", "KNOWS", "u1", "a@b.org", "New York", "None", "Key", "/type/name", "Account name"))
				}
				lines = append(lines, strings.Split(pick("", "", "\n")+strings.Join(cells, ","), "\n")...)
				want.WriteString("[Item]")
				for _, name := range slices.Sorted(slices.Values(names)) {
					fmt.Fprintf(&want, " %s:string=%s", name, cells[slices.Index(names, name)])
				}
				want.WriteString("\n")
			}
			if pick("padded", "") != "" {
				for i, line := range lines {
					lines[i] += strings.Repeat(",", max(0, len(names)-1-strings.Count(line, ",")))
				}
			}
			wantOrAsked(t, "items.csv", strings.Join(lines, "\n")+"\n", Given{}, truth, want.String())
		}
	})
}

func TestEdgeList_EqualsItsFileOrNamesTheOptionThatMakesItSo(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		separator := rapid.SampledFrom([]string{" ", "\t", "  "}).Draw(t, "separator")
		text := rapid.SampledFrom([]string{"", "# A graph\n", "% sym\n", "#FromNodeId ToNodeId\n"}).Draw(t, "comment")
		truth := Given{"comments": {"keep"}, "quotes": {"none"}, "column": {"source:string", "target:string"}}
		names := []string{"tea", "jam", "7", "3.10", "#tea", "##ing", "%x", `"a`, `b"`, `"tea"`}
		if strings.HasPrefix(text, "#From") {
			truth["comments"], names = []string{"skip"}, names[:4]
		}
		if separator == "\t" {
			truth["delimiter"], names = []string{"tab"}, append(names, "New York")
		}
		if separator == "\t" && truth.one("comments") == "keep" {
			names = append(names, "#", "%")
		}
		var want strings.Builder
		for i := range rapid.IntRange(1, 5).Draw(t, "edges") {
			from, to := rapid.SampledFrom(names).Draw(t, "from"), rapid.SampledFrom(names).Draw(t, "to")
			if i == 0 {
				from, to = "ada", "bob"
			}
			text += from + separator + to + "\n" + rapid.SampledFrom([]string{"", "\n", "# a remark\n"}).Draw(t, "between")
			fmt.Fprintf(&want, "[Node]%s id:string=%[1]s\n[Node]%s id:string=%[2]s\n[LIKES]%[1]s>%[2]s\n", from, to)
		}
		wantOrAsked(t, "likes.txt", text, Given{"format": {"edgelist"}}, truth, want.String())
	})
}

// The first row has what may stand among the other values of its columns, and so it is never their header.
func TestTable_WithoutAHeaderAsksForOne(t *testing.T) {
	columns := [][]string{
		{"Ada", "Bob", "Cy"}, {"12a", "14", "16"}, {"latest", "2.3.1", "1.0.4"}, {"ID", "Passport", "Licence"}, {"ID", "TX", "NV"}, {"id", "en", "de"}, {"None", "Gold", "Silver"}, {"Q1", "Q1", "Q2"}, {"/type/name", "/tv/actor", "/tv/genre"},
		{"#N/A", "34", "45"}, {"n.a.", "3.5", "4.5"}, {"?", "2024-01-02", "2024-01-03"}, {"<5", "7", "8"}, {"", "7", "8"}, {"$5", "$6", "$7"}, {"1999", "450", "500"},
	}
	seed.Check(t, func(t *rapid.T) {
		lines := []string{"Ada", "Bob", "Cy"}
		for _, column := range rapid.SliceOfN(rapid.SampledFrom(columns), 1, 3).Draw(t, "columns") {
			for i := range lines {
				lines[i] += "," + column[i]
			}
		}
		text, options := strings.Join(lines, "\n"), rapid.SampledFrom([]string{"", "id=none", "link=none"}).Draw(t, "options")
		if got := list(text, options); !strings.HasPrefix(got, "refused") || !strings.Contains(got, "--names") {
			t.Fatalf("%q with %q: got\n%s", text, options, got)
		}
	})
}

// An empty cell shows that a row may be data, whatever words stand beside or below it.
func TestTable_WithEmptyCellsInItsFirstRowAsksForItsHeader(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		width := rapid.IntRange(3, 5).Draw(t, "width")
		empty := rapid.SliceOfNDistinct(rapid.IntRange(0, width-1), 1, width-2, rapid.ID).Draw(t, "empty")
		rows := make([][]string, 5)
		for at := range width {
			words := rapid.SampledFrom([]int{1, 2, len(rows)}).Draw(t, "words above the numbers")
			for i := range rows {
				cell := strconv.Itoa(7*i + at + 10)
				if i == 0 && slices.Contains(empty, at) {
					cell = ""
				} else if i < words {
					cell = string(rune('a'+i)) + string(rune('k'+at)) + "sent"
				}
				rows[i] = append(rows[i], cell)
			}
		}
		var text strings.Builder
		for _, row := range rows {
			fmt.Fprintln(&text, strings.Join(row, ","))
		}
		if got := list(text.String(), ""); !strings.HasPrefix(got, "refused") || !strings.Contains(got, "--names") {
			t.Fatalf("%q: got\n%s", text.String(), got)
		}
	})
}

// What follows the mark counts versions, months, weeks or minutes, and every value keeps its spelling.
func TestTable_ChangesNoVersionOrMonth(t *testing.T) {
	type scheme struct {
		format                 string
		whole, lowest, highest int
	}
	schemes := []scheme{
		{"%d.%d", 3, 1, 120}, {"%d.%d", 1, 100, 999}, {"%d.%02d", 2, 0, 59}, {"%d.%02d", 250, 0, 99}, {"%d.%02d", 2020, 1, 53}, {"%d.%d", 10, 1990, 2030}, {"%d,%d", 10, 1990, 2030},
	}
	seed.Check(t, func(t *rapid.T) {
		s := rapid.SampledFrom(schemes).Draw(t, "scheme")
		counts := append(rapid.SliceOfN(rapid.IntRange(s.lowest, s.highest), 1, 6).Draw(t, "counts"), s.highest/10*10)
		text, want := "id;x\n", ""
		for i, count := range counts {
			cell := fmt.Sprintf(s.format, s.whole+i%2, count)
			text += fmt.Sprintf("%d;%s\n", i, cell)
			want += fmt.Sprintf("[Item]%d id:long=%[1]d x:string=%s\n", i, cell)
		}
		if s.format != "%d,%d" && rapid.Bool().Draw(t, "placeholder") {
			text, want = text+"9;-1.0\n", want+"[Item]9 id:long=9 x:string=-1.0\n"
		}
		truth := Given{"column": {"x:string"}, "totals": {"keep"}}
		wantOrAsked(t, "items.csv", text, Given{}, truth, want)
	})
}

// Lists, codes and versions are made of the digits and marks of numbers and dates. Without an option, a cell is stored as it is written.
func TestTable_ChangesNoListOrCode(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		mark := rapid.SampledFrom([]string{",", ".", " ", "'", "-"}).Draw(t, "mark")
		items := rapid.SampledFrom([]string{"1", "7", "12", "101", "205", "310", "999", "1118"})
		text, want := "id;x\n", ""
		for i := range rapid.IntRange(1, 12).Draw(t, "rows") {
			cell := strings.Join(rapid.SliceOfN(items, 1, 4).Draw(t, "items"), mark)
			if i == 0 {
				cell = strings.Join([]string{"12", "101", "205"}[:2+rapid.IntRange(0, 1).Draw(t, "third")], mark)
			}
			if i == 0 && mark == "." {
				cell = "15.2.1118"
			}
			text += fmt.Sprintf("%d;%s\n", i, cell)
			want += fmt.Sprintf("[Item]%d id:long=%[1]d x:string=%s\n", i, cell)
		}
		wantOrAsked(t, "items.csv", text, Given{}, Given{"column": {"x:string"}, "totals": {"keep"}, "delimiter": {";"}}, want)
	})
}

// Texts with commas lack their quotes, and some separators have a space after them too. No such row is imported without an option.
func TestTable_RepairsNoRow(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		row := "2"
		for _, cell := range rapid.SliceOfN(rapid.SampledFrom([]string{"Bob", " Paris", "", " "}), 3, 5).Draw(t, "cells") {
			row += "," + cell
		}
		if got := list("id,name,city\n1,Ada,Rome\n"+row+"\n", ""); strings.Contains(got, "[Item]2") || !strings.Contains(got, "--quotes partial") {
			t.Fatalf("%q: got\n%s", row, got)
		}
	})
}

// A title is as wide as the table, and its second word stands above the table's numbers.
func TestTable_BelowAWideTitleAsksForItsHeader(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		text := "Population,in thousands\n" + pick("", "Unit,\n", "Source,census\n")
		switch pick("years as names", "years as values", "row names") {
		case "years as names":
			text += "country,2023\nFrance,68170\nLatvia," + pick("1910", "1880")
		case "years as values":
			text += "name,born\nAda,1990\nBob," + pick("1985", "1815")
		default:
			text += ",name\n0,Ada\n1,Bob"
		}
		if got := list(text, ""); !strings.HasPrefix(got, "refused") || !strings.Contains(got, "--header-line") {
			t.Fatalf("%q: got\n%s", text, got)
		}
	})
}

func TestTable_LinksTheItemsThatItStores(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		items := rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"java", "null", "NULL", "NA", " a", "a ", "007", "1.0"}), 1, 3, rapid.ID).Draw(t, "items")
		got := list("id,tags\n1,\""+strings.Join(items, ";")+"\"\n", "column=tags:string[]&link=tags:T:Tag&ends=create")
		var linked []string
		for line := range strings.Lines(got) {
			if key, isLink := strings.CutPrefix(line, "[T]>"); isLink {
				linked = append(linked, strings.TrimSuffix(key, "\n"))
			}
		}
		if !slices.Equal(linked, items) {
			t.Fatalf("%q: got\n%s", items, got)
		}
	})
}

// Paths that differ in a directory, a digit or a sign may be those of different tables.
func TestTable_IsNotMergedUnderTheLabelOfAnotherPath(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		paths := map[string]string{} // by label
		for range 30 {
			path := pick("", "", "store17/", "stores/42/", "store=1/", "oslo/csv/") + "sales" + pick("", "_1", "_11", "€", ".old") + pick("", "_1", "_11") + pick("", "_eu", "_eu-", "_eus") + ".csv"
			plan, err := NewPlan([]File{{Name: path, Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("id\n1\n")), nil }}}, Given{"merge": {""}})
			if err != nil {
				if path == "sales.csv" || !strings.Contains(err.Error(), "--label") {
					t.Fatalf("%s: %v", path, err)
				}
				continue
			}
			label := plan.Tables[0].Labels[0]
			if other := paths[label]; other != "" && other != path {
				t.Fatalf("%s and %s both have the label %s", other, path, label)
			}
			paths[label] = path
		}
	})
}
