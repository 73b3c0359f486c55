package parse

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

func TestReader_SplitsAndNumbers(t *testing.T) {
	r := NewScriptReader(strings.NewReader(":begin\r\n/* a;\n */ RETURN ';'; MATCH (`a;`\n:A) // ;\nRETURN 1;;\n:commit;\nRETURN 2"))
	want := []ScriptStatement{
		{":begin", 1, 1, true, false}, {"RETURN ';'", 3, 5, false, false}, {"MATCH (`a;`\n:A) // ;\nRETURN 1", 3, 17, false, false},
		{":commit", 6, 1, true, false}, {"RETURN 2", 7, 1, false, false},
	}
	var got []ScriptStatement
	for s, err := r.Next(); err == nil; s, err = r.Next() {
		got = append(got, s)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got %+v, want %+v", got, want)
	}
}

func TestReader_KeepsBackWhatWasCutOff(t *testing.T) {
	r := NewScriptReader(io.MultiReader(strings.NewReader("MATCH (n) DELETE n"), iotest.ErrReader(io.ErrUnexpectedEOF)))
	if s, err := r.Next(); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Fatalf("got %+v, %v", s, err)
	}
}

func TestSplitter_TellsWhatIsUnfinished(t *testing.T) {
	for line, want := range map[string]bool{"RETURN 1;": false, "// ;": false, "RETURN 1": true, "RETURN ';": true, "/* ;": true} {
		var s Splitter
		if s.Add(line); s.Unfinished() != want {
			t.Errorf("%s: unfinished is %v", line, !want)
		}
	}
}

func TestStatement_UseNeedsAQuery(t *testing.T) {
	for text, refused := range map[string]bool{
		"USE shop;": true, "use database shop;": true, "/* next */ USE shop;": true, "USE shop // from here on\n;": true,
		"USE /* now */ shop /* only */;": true, "USE `my shop`;": true, "USE`shop`;": true, "USE graph.byName( 'shop' );": true,
		"USE shop CREATE ();": false, "USE `shop`CREATE();": false, "USE shop /* a */ CREATE () /* b */;": false,
		"USE shop // a\nFINISH;": false, "USE graph.byName('shop')CREATE();": false, "USE database CREATE();": false, "USER;": false,
	} {
		s, err := NewScriptReader(strings.NewReader(text)).Next()
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if err := s.CheckUse(); (err != nil) != refused {
			t.Errorf("%q: got the error %v, want one: %t", text, err, refused)
		}
	}
}

func TestReader_KeepsCarriageReturnsOfNamesUnlessAllLinesHaveThem(t *testing.T) {
	const text = "RETURN '`\r\n' AS `a\r\n\r\nb`\r\nLIMIT 1"
	for first, want := range map[string]string{"\n": "RETURN '`\n' AS `a\r\n\r\nb`\nLIMIT 1", "\r\n": strings.ReplaceAll(text, "\r", "")} {
		if s, err := NewScriptReader(strings.NewReader(first + text)).Next(); err != nil || s.Text != want {
			t.Errorf("after %q: got %q (%v), want %q", first, s.Text, err, want)
		}
	}
}
