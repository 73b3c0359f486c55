package report

import (
	"io"
	"testing"
)

func TestSection_GroupsRowsByTableAndNotesOnce(t *testing.T) {
	s := &New(io.Discard).Results
	s.Note("Once.")
	s.Peer("X 1")
	s.Row("a | b:", "1", "2")
	s.Row("c", "3")
	s.Row("a | b:", "4", "5")
	s.Note("Once.")
	s.Peer("X 1")
	if want := "| a | b |\n|---|---:|\n| 1 | 2 |\n| 4 | 5 |\n\n| c |\n|---|\n| 3 |\n\nOnce.\n\nCompared with X 1.\n\n"; s.String() != want {
		t.Errorf("got %q, want %q", s, want)
	}
}

func TestFigures_AreWrittenAndJudged(t *testing.T) {
	for i, c := range [][2]string{
		{Number(0.0000761), "0.000076"}, {Number(1.644), "1.64"}, {Number(13.62), "13.6"}, {Number(1_139_702.6), "1 139 703"},
		{Time(800), "800 ns"}, {Time(9.17e6), "9.17 ms"}, {Time(1.57e9), "1.57 s"},
		{Speed(1.64), "faster"}, {Speed(1.1), "slightly faster"}, {Speed(1.04), "level"}, {Speed(0.88), "slower"},
		{Speed(3, 0.4), "mixed"}, {Speed(1, 0.8), "slower"}, {Size(2), "larger"}, {Size(1), "level"}, {Size(0.5), "smaller"},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: got %q, want %q", i, c[0], c[1])
		}
	}
}

func TestSetBlock_ReplacesOnlyAWellFormedBlock(t *testing.T) {
	const a, b = "<!-- figures: a -->\n", "<!-- figures: b -->\nother\n" + blockEnd
	p := Page("text\n" + a + "old\n" + blockEnd + b)
	if err := p.SetBlock("a", "new\n"); err != nil || p != "text\n"+a+"\nnew\n\n"+blockEnd+b {
		t.Errorf("got %q, %v", p, err)
	}
	for _, broken := range []Page{b, a, a + "text\n" + b, a + blockEnd + a + blockEnd} {
		if p = broken; p.SetBlock("a", "new") == nil || p != broken {
			t.Errorf("%q became %q, want an error", broken, p)
		}
	}
}

func TestSetHeadlines_ReplacesExactlyTheRowsOfALink(t *testing.T) {
	const others = "| [other](b#xy) | [1](b#x) | |\n\nSee [this](b#x).\n"
	p, h := Page("| [old](b#x) | 1 | slower |\n"+others), Headline{"new", "2", "faster"}
	if p.SetHeadlines("b#x", nil) == nil || p.SetHeadlines("b#z", []Headline{h}) == nil {
		t.Error("a row without a headline, or a headline without a place, was accepted")
	}
	if err := p.SetHeadlines("b#x", []Headline{h}); err != nil || p != "| [new](b#x) | 2 | faster |\n"+others {
		t.Errorf("got %q, %v", p, err)
	}
	if err := p.SetHeadlines("b#x", []Headline{{"first", "3", "level"}, h}); err != nil || p != "| [first](b#x) | 3 | level |\n| [new](b#x) | 2 | faster |\n"+others {
		t.Errorf("with a further headline, got %q, %v", p, err)
	}
}
