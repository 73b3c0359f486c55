package parse

import (
	"fmt"
	"strings"
	"testing"
)

func TestReader_AutoAndParametersOfSeveralLines(t *testing.T) {
	for text, want := range map[string]string{
		":auto RETURN\n1;": "{RETURN\n1 1 7 false}",
		":AUTO\nRETURN 1":  "{RETURN 1 2 1 false}",
		":automatic":       "{:automatic 1 1 true}",
		":param {\n// it's {\na: '};//'\n}; // x\n:help": "{:param {\n\na: '};//'\n} 1 1 true}{:help 5 1 true}",
		":param a => [1;\nRETURN 1":                      "{:param a => [1 1 1 true}{RETURN 1 2 1 false}",
		":param a => it's\n:params {":                    "{:param a => it's 1 1 true}{:params { 2 1 true}",
	} {
		got, r := "", NewScriptReader(strings.NewReader(text))
		for s, err := r.Next(); err == nil; s, err = r.Next() {
			got += fmt.Sprintf("{%s %d %d %t}", s.Text, s.Line, s.Column, s.Command)
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
