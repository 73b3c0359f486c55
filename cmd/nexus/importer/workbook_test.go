package importer

import (
	"testing"

	"github.com/xuri/excelize/v2"
)

// formatted is a cell with a number format.
type formatted struct {
	value any
	code  string
}

func workbookOf(t *testing.T, rows [][]any, merged [][2]string) []byte {
	const sheet = "Sheet1"
	book := excelize.NewFile()
	defer book.Close()
	for line, row := range rows {
		for at, v := range row {
			cell, err := excelize.CoordinatesToCellName(at+1, line+1)
			check(t, err)
			if f, ok := v.(formatted); ok {
				style, err := book.NewStyle(&excelize.Style{CustomNumFmt: &f.code})
				check(t, err)
				check(t, book.SetCellStyle(sheet, cell, cell, style))
				v = f.value
			}
			check(t, book.SetCellValue(sheet, cell, v))
		}
	}
	for _, corners := range merged {
		check(t, book.MergeCell(sheet, corners[0], corners[1]))
	}
	file, err := book.WriteToBuffer()
	check(t, err)
	return file.Bytes()
}

func TestFiles_WorkbooksAsPeopleSaveThem(t *testing.T) {
	for name, test := range map[string]struct {
		rows   [][]any
		merged [][2]string
		want   []string
	}{
		"text among numbers": {
			rows: [][]any{{"house"}, {1}, {2}, {3}, {"4"}, {"12a"}},
			want: []string{"house:long=3", "house:string=4", "house:string=12a", "house has values of several types"},
		},
		"stored as text": {
			rows: [][]any{{"day", "price"}, {"31.01.2024", "1.234,50"}},
			want: []string{"day:string=31.01.2024 price:string=1.234,50", "--column day:date", "--column price:double"},
		},
		"codes": {
			rows: [][]any{{"a", "b", "c", "d"}, {formatted{1581, "00000"}, formatted{7, `"No. "000`}, formatted{171, `"0"General`}, formatted{0, "000"}}},
			want: []string{"a:string=01581 b:string=No. 007 c:string=0171 d:string=000"},
		},
		"quantities": {
			rows: [][]any{{"a", "b", "c"}, {formatted{0, `0 "m2"`}, formatted{0.5, `"Fr. "0.00`}, formatted{0.125, "0%"}}},
			want: []string{"a:long=0 b:double=0.5 c:double=0.125"},
		},
		"era": {rows: [][]any{{"a"}, {formatted{45000, `[$-411]ggge"年"m"月"`}}}, want: []string{"a:date=2023-03-15"}},
		"merged": {
			rows:   [][]any{{"Staff"}, {"team", "name"}, {"Sales", "Ada"}, {nil, "Bo"}},
			merged: [][2]string{{"A1", "B1"}, {"A3", "A4"}},
			want:   []string{"name:string=Bo team:string=Sales"},
		},
		"subtotal":       {rows: [][]any{{"a", "n"}, {"x", 1}, {"Subtotal", 1}, {"y", 2}}, want: []string{`line 3 begins with "Subtotal"`}},
		"title as wide":  {rows: [][]any{{"Staff"}, {}, {"name"}, {"Ada"}}, want: []string{"--header-line 3"}},
		"title with gap": {rows: [][]any{{"Staff", nil, "draft"}, {"a", "b", "c"}, {1, 2, 3}}, want: []string{"refused", "--header-line"}},
		"side by side":   {rows: [][]any{{"a", "b", nil, "c"}, {1, 2, nil, 3}}, want: []string{"column 3 is empty"}},
	} {
		t.Run(name, func(t *testing.T) {
			wantListed(t, map[string][]byte{"b.xlsx": workbookOf(t, test.rows, test.merged)}, "b.xlsx", test.want...)
		})
	}
}
