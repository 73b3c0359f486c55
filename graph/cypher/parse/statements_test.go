package parse

import (
	"slices"
	"strings"
	"testing"
)

// split adds a text line by line, or as a whole.
func split(text string, whole bool) (ended []string, open string) {
	var s Statements
	if whole {
		ended = s.Add(text)
	} else {
		for line := range strings.Lines(text) {
			ended = append(ended, s.Add(line)...)
		}
	}
	return ended, s.Open()
}

func TestStatements_SplitAtSemicolons(t *testing.T) {
	for _, c := range []struct {
		text, open string
		ended      []string
	}{
		{"", "", nil},
		{" ; ;; // nothing\n", "", nil},
		{"RETURN 1 AS x; RETURN 2 AS x;", "", []string{"RETURN 1 AS x", "RETURN 2 AS x"}},
		{"RETURN 1 AS x; // done; or not\nRETURN 2 AS x;\n", "", []string{"RETURN 1 AS x", "RETURN 2 AS x"}},
		{"/* a; */ RETURN 1 /* b; */; /* done */\r\nRETURN 2", "RETURN 2", []string{"RETURN 1 /* b; */"}},
		{"/* a;\n*\n b; **/ RETURN /* c;\n d; */ 1;", "", []string{"RETURN /* c;\n d; */ 1"}},
		{"RETURN 1 // a;\rAS x;\rRETURN 2;", "", []string{"RETURN 1 // a;\rAS x", "RETURN 2"}},
		{"RETURN ';' AS a, \";\" AS `b;``c`, $`d;` AS d; RETURN 'it\\'s; fine';", "", []string{"RETURN ';' AS a, \";\" AS `b;``c`, $`d;` AS d", "RETURN 'it\\'s; fine'"}},
		{"RETURN 'a;\n\\';\\\\';RETURN `b;\n``;`;RETURN $`c;\n`;RETURN \"';\n\";", "", []string{"RETURN 'a;\n\\';\\\\'", "RETURN `b;\n``;`", "RETURN $`c;\n`", "RETURN \"';\n\""}},
		{"RETURN 1 != 2; RETURN 07; RETURN 'a\\qb;c\\\\'; RETURN '\\uzz;'; RETURN “x”; RETURN $; RETURN 3", "RETURN 3", []string{"RETURN 1 != 2", "RETURN 07", `RETURN 'a\qb;c\\'`, `RETURN '\uzz;'`, "RETURN “x”", "RETURN $"}},
		{"RETURN s'{f('a')},\n;\nRETURN 1;\n{\"it's\"}\\{'; RETURN s'{\n{a: s\"}\"}\n};'; RETURN 2", "RETURN 2", []string{"RETURN s'{f('a')},\n;\nRETURN 1;\n{\"it's\"}\\{'", "RETURN s'{\n{a: s\"}\"}\n};'"}},
		{"RETURN s'{'a;'};'; RETURN s';\n{1};'; RETURN 2", "RETURN 2", []string{"RETURN s'{'a;'};'", "RETURN s';\n{1};'"}},
		{"RETURN 1; RETURN 'open;\nstill; ", "RETURN 'open;\nstill; ", []string{"RETURN 1"}},
		{"RETURN 1; /* open; ", "/*", []string{"RETURN 1"}},
		{"RETURN 1; /*/ open; ", "/*", []string{"RETURN 1"}},
		{"RETURN 1 /* open; ", "RETURN 1 /* open; ", nil},
		{"RETURN `open;", "RETURN `open;", nil},
		{"$`open;\n", "$`open;\n", nil},
		{"RETURN '\\", "RETURN '\\", nil},
		{"RETURN 'a\\q", "RETURN 'a\\q", nil},
		{"RETURN 1\nAS x // more\n", "RETURN 1\nAS x // more\n", nil},
		{"RETURN \xff; RETURN 2;", "", []string{"RETURN \xff", "RETURN 2"}},
	} {
		for _, whole := range []bool{true, false} {
			if ended, open := split(c.text, whole); !slices.Equal(ended, c.ended) || open != c.open {
				t.Errorf("%q, whole: %t: got the statements %q and %q open, want %q and %q", c.text, whole, ended, open, c.ended, c.open)
			}
		}
	}
}

// FuzzStatements checks that a query that parses is found intact between others, and that splitting line by line gives
// the same as splitting the whole text.
func FuzzStatements(f *testing.F) {
	f.Add("RETURN 1; RETURN ';' /* ; */; // x")
	f.Add("RETURN '\\q;' AS `a;`")
	f.Add("/* a;\n */ RETURN 'a;\n\\'' AS `b\n``;`, $`c\n;`")
	f.Fuzz(func(t *testing.T, text string) {
		ended, open := split(text, true)
		if byLine, openLine := split(text, false); !slices.Equal(ended, byLine) || open != openLine {
			t.Fatalf("%q: split as a whole it gives %q and %q, line by line %q and %q", text, ended, open, byLine, openLine)
		}
		if _, err := Parse(text); err != nil {
			return
		}
		if ended, open = split("RETURN 1;"+text+"\n;RETURN 2;", true); len(ended) != 3 || open != "" {
			t.Fatalf("%q between two other statements is split into %q, with %q open; want 3 statements", text, ended, open)
		}
		if _, err := Parse(ended[1]); err != nil {
			t.Fatalf("%q is split into %q, which does not parse: %v", text, ended[1], err)
		}
	})
}
