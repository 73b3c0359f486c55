package output

import (
	"strings"
	"testing"
)

func printResult(t *testing.T, format, rows string) string {
	t.Helper()
	var out strings.Builder
	if err := (&Printer{Out: &out, Notes: &out, Format: format}).Result([]byte(`{"columns":["=a","b"],"rows":` + rows + `}`)); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestResult_TableTellsNullFromStrings(t *testing.T) {
	const want = "=a      b\nnull    \"\"\n\"null\"  \" \"\nx       [null]\n"
	if got := printResult(t, FormatTable, `[[null,""],["null"," "],["x",[null]]]`); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestResult_TableShortensLongValues(t *testing.T) {
	rows := `[[{"elementId":"n:1","labels":["A"],"properties":{"v":[` + strings.Repeat("0.5,", 1535) + `1]}},"` + strings.Repeat("é", 5000) + `"]]`
	got := printResult(t, FormatTable, rows)
	for _, want := range []string{"(:A {v: [0.5,0.5,0.5,… 1533 more]})", "é… (5000 characters)", "note: long values"} {
		if !strings.Contains(got, want) || len(got) > 2500 {
			t.Errorf("got %d bytes without %q", len(got), want)
		}
	}
	if strings.Contains(printResult(t, FormatCSV, rows), "…") {
		t.Error("CSV is shortened")
	}
}

func TestResult_CSVKeepsTextAsText(t *testing.T) {
	const want = "'=a,b\n,\"\"\n-1,'-1\n' @x,\"a,\"\"b\"\"\nc\"\n\"[1,\"\"=\"\"]\",true\n"
	if got := printResult(t, FormatCSV, `[[null,""],[-1,"-1"],[" @x","a,\"b\"\nc"],[[1,"="],true]]`); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
