package source

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// imported returns the sorted records of some files of one table, in a database that has kinds for the property beside id.
func imported(options string, stored []value.Kind, texts ...string) (lines []string, err error) {
	var files []File
	for i, text := range texts {
		files = append(files, File{Name: fmt.Sprintf("items_%d.csv", i), Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }})
	}
	given, _ := url.ParseQuery(options)
	plan, err := NewPlan(files, Given(given))
	if err == nil {
		err = plan.AdoptTypes(func(_ Owner, names []string) (map[string][]value.Kind, error) {
			return map[string][]value.Kind{cmp.Or(slices.DeleteFunc(names, func(name string) bool { return name == "id" })...): stored}, nil
		})
	}
	var l listing
	for i := 0; err == nil && i < len(plan.Parts); i++ {
		err = plan.Parts[i].Read(&l)
	}
	if err == nil && strings.Contains("\n"+l.String(), "\nline ") {
		err = fmt.Errorf("bad lines: %s", &l)
	}
	return slices.Sorted(strings.Lines(l.String())), err
}

func TestFiles_SplitReorderedOrMergedGiveTheSameRecords(t *testing.T) {
	cells := []string{"", "7", "12345", "01581", "2.5", "3.1", "3.10", "80.00", "9007199254740993", "true", "2024-01-31", "2024-01-31T10:00", "x"}
	seed.Check(t, func(t *rapid.T) {
		header := "id," + rapid.SampledFrom([]string{"v", "zip", "rev", "version"}).Draw(t, "name") + "\n"
		used := rapid.SliceOfN(rapid.SampledFrom(cells), 1, 3).Draw(t, "used")
		whole, parts := header, slices.Repeat([]string{header}, rapid.IntRange(2, 3).Draw(t, "files"))
		for i, cell := range rapid.SliceOfN(rapid.SampledFrom(used), 2, 6).Draw(t, "cells") {
			row := fmt.Sprintf("%d,%s\n", i+1, cell)
			whole += row
			parts[rapid.IntRange(0, len(parts)-1).Draw(t, "file")] += row
		}
		want, refused := imported("totals=keep", nil, whole)
		if got, err := imported("totals=keep", nil, parts...); refused == nil && err == nil && !slices.Equal(got, want) {
			t.Fatalf("%q gives %q, but as one file %q", parts, got, want)
		}
		// A merge of some of the rows must find the values as they are.
		if found := regexp.MustCompile(`id:long=\d+ \w+:(\w+)=`).FindStringSubmatch(strings.Join(want, "")); refused == nil && found != nil {
			stored, _ := record.ParseType(found[1])
			got, err := imported("totals=keep&merge=true&label=Item", []value.Kind{stored.Kind}, parts[0])
			if err == nil && slices.ContainsFunc(got, func(line string) bool { return !slices.Contains(want, line) }) {
				t.Fatalf("merging %q gives %q, but the database has %q", parts[0], got, want)
			}
		}
	})
}

func TestAdoptTypes_ConvertsOnlyWithoutLoss(t *testing.T) {
	kinds := func(kinds ...value.Kind) []value.Kind { return kinds }
	for _, c := range []struct {
		cell, options string
		stored        []value.Kind
		want          string
	}{
		{"12345", "", kinds(value.KindString), "v:string=12345"},
		{"-12.00", "decimal=point", kinds(value.KindString), "v:string=-12.00"},
		{"31.01.2024", "", kinds(value.KindString), "v:string=31.01.2024"},
		{"12", "", kinds(value.KindFloat), "v:double=12.0"},
		{"12.0", "", kinds(value.KindInt), "v:long=12"},
		{"2024-01-31", "", kinds(value.KindLocalDateTime), "v:localdatetime=2024-01-31T00:00"},
		{"12", "", kinds(value.KindString, value.KindInt), "v:long=12"},
		{"12", "column=v:long", kinds(value.KindString), "v:long=12"},
		{"01581", "", kinds(value.KindInt), `would change "01581": say --column v:long`},
		{"12.0", "merge=v&label=A", kinds(value.KindInt), "--column v:long or"},
		{"12.5", "", kinds(value.KindInt), "--column v:double"},
		{"9007199254740993", "", kinds(value.KindFloat), "--column v:long"},
		{"12\n2,NA", "", kinds(value.KindString), "--null NA"},
		{"a;b", "", kinds(value.KindList), "--column v:TYPE[]"},
	} {
		if got, err := imported(c.options, c.stored, "id,v\n1,"+c.cell+"\n"); !strings.Contains(fmt.Sprint(got, err), c.want) {
			t.Errorf("%s beside %v: got %q, %v, want %s", c.cell, c.stored, got, err, c.want)
		}
	}
}

func TestWorksheet_AsksAboutAHeaderWithMergedCells(t *testing.T) {
	read := func(given Given, rows ...string) string { // ^ is merged with the cell above, < with the one to the left
		table := &Table{Format: "xlsx", Width: 5, ReadCells: func(row func(int, []Cell) error) error {
			above := make([]Cell, 5)
			for i, text := range rows {
				cells := make([]Cell, 5)
				for at, word := range strings.Split(text, ",") {
					switch word {
					case "":
					case "^":
						cells[at] = Cell{Value: above[at].Value, FromAbove: true}
					case "<":
						cells[at] = Cell{Value: cells[at-1].Value, FromLeft: true}
					default:
						cells[at].Value = value.String(word)
					}
				}
				above = slices.Clone(cells)
				if err := row(i+1, cells); err != nil {
					return err
				}
			}
			return nil
		}}
		plan, err := NewPlan([]File{{Name: "items.xlsx", Table: table}}, given)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(plan.Tables[0].Rows, " rows, ", plan.Tables[0].Columns[1].Name)
	}
	for _, c := range []struct {
		line, want string
		rows       []string
	}{
		{"1", "4 rows, team", []string{"name,team,city,,Remark", "Ann,Ops,Oslo,,^", "Bo,Dev,Rome,,^", "Cy,QA,Bern", "Di,HR,Graz"}},
		{"2", "2 rows, street", []string{"name,address,<", "^,street,city", "Ann,High,Oslo", "Bo,Low,Rome"}},
		{"2", "1 rows, street", []string{"name,address,<,job", "who,street,city,what", "Ann,High,Oslo,QA"}},
	} {
		if got := read(nil, c.rows...); !strings.Contains(got, "--header-line "+c.line) {
			t.Errorf("%q: got %s, want the question for the header", c.rows, got)
		}
		if got := read(Given{"header-line": {c.line}}, c.rows...); got != c.want {
			t.Errorf("%q: got %s, want %s", c.rows, got, c.want)
		}
	}
}

func TestWorksheet_TrimsTheNamesOfItsHeader(t *testing.T) {
	table := &Table{Format: "xlsx", Width: 1, ReadCells: func(row func(int, []Cell) error) error { return row(1, []Cell{{Value: value.String(" id ")}}) }}
	plan, err := NewPlan([]File{{Name: "items.xlsx", Table: table}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := plan.Tables[0].Columns[0].Property; got != "id" {
		t.Errorf("got the property %q, want id", got)
	}
}

func TestWorksheet_AFormulaWithoutAResultIsABadLine(t *testing.T) {
	rows := [][]Cell{{{Value: value.String("id")}}, {{Value: value.Int(1)}}, {{Value: value.String(Uncomputed), Error: true}}}
	table := &Table{Format: "xlsx", Width: 1, ReadCells: func(row func(int, []Cell) error) (err error) {
		for i := 0; i < len(rows) && err == nil; i++ {
			err = row(i+1, rows[i])
		}
		return err
	}}
	for _, given := range []Given{{}, {"column": {"id:string"}}} {
		var l listing
		plan, err := NewPlan([]File{{Name: "items.xlsx", Table: table}}, given)
		if err == nil {
			err = plan.Parts[0].Read(&l)
		}
		if err != nil || !strings.Contains(l.String(), "id has no value but "+Uncomputed) {
			t.Errorf("with %v: got %s and error %v", given, &l, err)
		}
	}
}

func TestTable_AsksAboutEveryColumnThatAnAnswerDecides(t *testing.T) {
	for text, column := range map[string]string{
		"id;kg;python\n1;1.234;3.10\n2;2.345;3.11\n":                     "python",
		"id,day,release\n1,01/02/2024,1.2.2024\n2,03/04/2024,1.3.2024\n": "release",
		"id,v\n1,３.１\n2,３.１０\n":                                          "v",
	} {
		if lines, err := imported("", nil, text); err == nil || !strings.Contains(err.Error(), "--column "+column+":string") {
			t.Errorf("%q: got %q and error %v, want a question about %s", text, lines, err, column)
		}
	}
}

func TestWorksheet_ACellOfSpacesAmongNumbersIsEmpty(t *testing.T) {
	rows := [][]Cell{
		{{Value: value.String("id")}, {Value: value.String("n")}}, {{Value: value.Int(1)}, {Value: value.String(" ")}}, {{Value: value.Int(2)}, {Value: value.Int(5)}},
	}
	table := &Table{Format: "xlsx", Width: 2, ReadCells: func(row func(int, []Cell) error) (err error) {
		for i := 0; err == nil && i < len(rows); i++ {
			err = row(i+1, slices.Clone(rows[i]))
		}
		return err
	}}
	plan, err := NewPlan([]File{{Name: "items.xlsx", Table: table}}, Given{"merge": {"true"}, "label": {"Item"}})
	if err != nil {
		t.Fatal(err)
	}
	var got emptyListing
	if err := plan.Parts[0].Read(&got); err != nil || got.String() != "[n]\n[]\n" {
		t.Errorf("got the empty cells %q and %v, want that of the first row", got.String(), err)
	}
}

// emptyListing writes the names of each record's empty cells.
type emptyListing struct{ listing }

func (l *emptyListing) Record(r *record.Record) error {
	_, err := fmt.Fprintln(l, r.Empty)
	return err
}

func TestWorksheet_NumbersWithTheSameDecimalsCauseNoQuestion(t *testing.T) {
	rows := [][]Cell{
		{{Value: value.String("id")}, {Value: value.String("price")}},
		{{Value: value.Int(1)}, {Value: value.Float(9.8), Text: "9.80"}},
		{{Value: value.Int(2)}, {Value: value.Float(12.25), Text: "12.25"}},
	}
	table := &Table{Format: "xlsx", Width: 2, ReadCells: func(row func(int, []Cell) error) (err error) {
		for i := 0; err == nil && i < len(rows); i++ {
			err = row(i+1, slices.Clone(rows[i]))
		}
		return err
	}}
	var l listing
	plan, err := NewPlan([]File{{Name: "items.xlsx", Table: table}}, nil)
	if err == nil {
		err = plan.Parts[0].Read(&l)
	}
	if err != nil || !strings.Contains(l.String(), "price:double=9.8") {
		t.Errorf("got %s and the error %v, want the price 9.8", l.String(), err)
	}
}
