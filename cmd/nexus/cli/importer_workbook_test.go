package cli_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hivellm/nexus/api/transfer/source"
)

// workbook returns a directory that has a workbook of testdata/workbooks as b.xlsx. Excelize 2.11 wrote them.
func workbook(t *testing.T, name string) map[string][]byte {
	content, err := os.ReadFile(filepath.Join("testdata", "workbooks", name+".xlsx"))
	check(t, err)
	return map[string][]byte{"b.xlsx": content}
}

// The comments give each workbook's rows, and in brackets the number format of a cell.
func TestFiles_WorkbooksAsPeopleSaveThem(t *testing.T) {
	for name, want := range map[string][]string{
		// house / 1 / 2 / 3 / "4" / "12a"
		"text-among-numbers": {"refused", "--header-line"},
		// day, price / "31.01.2024", "1.234,50"
		"stored-as-text": {"day:string=31.01.2024 price:string=1.234,50", "--column day:date", "--column price:double"},
		// a, b, c, d / 1581 [00000], 7 ["No. "000], 171 ["0"General], 0 [000]
		"codes": {"a:string=01581 b:string=No. 007 c:string=0171 d:string=000"},
		// a, b, c / 0 [0 "m2"], 0.5 ["Fr. "0.00], 0.125 [0%]
		"quantities": {"a:long=0 b:double=0.5 c:double=0.125"},
		// a / 45000 [[$-411]ggge"年"m"月"]
		"era": {"a:date=2023-03-15"},
		// Staff / team, name / Sales, Ada / , Bo; with A1:B1 and A3:A4 merged
		"merged": {"refused", "--header-line 2"},
		// a, n / x, 1 / Subtotal, 1 / y, 2
		"subtotal": {`the row has "Subtotal"`},
		// Staff / / name / Ada
		"title-as-wide": {"refused", "--header-line"},
		// Staff, , draft / a, b, c / 1, 2, 3
		"title-with-gap": {"refused", "--header-line"},
		// a, b, , c / 1, 2, , 3
		"side-by-side": {"refused", "column 3 is empty"},
	} {
		t.Run(name, func(t *testing.T) { wantListed(t, workbook(t, name), "b.xlsx", want...) })
	}
	wantListedWith(t, workbook(t, "text-among-numbers"), "b.xlsx", source.Given{"header-line": {"1"}}, "house:long=3", "house:string=4", "house:string=12a", "house has values of several types")
	wantListedWith(t, workbook(t, "merged"), "b.xlsx", source.Given{"header-line": {"2"}}, "name:string=Bo team:string=Sales")
}
