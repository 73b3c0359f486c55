package fulltext

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

func TestParseQuery_SaysWhatIsWrongAndWhere(t *testing.T) {
	x := newIndex("", "a", "b")
	for _, c := range []struct {
		query    string
		position int
		message  string
	}{
		{"", 1, "ends"},
		{"  ", 3, "ends"},
		{"red AND", 8, "ends"},
		{"red AND OR blue", 9, "OR"},
		{"(red", 1, "not closed"},
		{"red)", 4, "no group"},
		{"()", 2, "no group"},
		{"é (red (blue)", 3, "not closed"},
		{`red "blue`, 5, "quotation mark"},
		{`red\`, 4, "backslash"},
		{"^2", 1, "^"},
		{"red^", 4, "number"},
		{"red^x", 4, "number"},
		{"~2", 1, "~"},
		{"red~x", 4, "distance"},
		{"red~1.5", 4, "distance"},
		{`"red blue"~x`, 11, "distance"},
		{"red ]", 5, "range"},
		{"[red blue]", 1, "TO"},
		{"[red TO blue", 1, "not closed"},
		{"[red]", 5, "TO"},
		{"and/or", 4, "regular expression"},
		{"/re(d/", 1, "regular expression"},
		{"/re~d/", 4, "operator ~"},
		{"a:", 3, "ends"},
		{"a:b:c", 4, ":"},
		{strings.Repeat("(", 101) + "red", 101, "nested"},
		{strings.Repeat("red ", 3000), 1, "parts"},
	} {
		_, err := x.ParseQuery(c.query, "")
		var wrong *QueryError
		if !errors.As(err, &wrong) || wrong.Position != c.position || !strings.Contains(wrong.Message, c.message) {
			t.Errorf("%.30q: got %v, want an error at %d with %q", c.query, err, c.position, c.message)
		}
	}
	if _, err := x.ParseQuery("red", "klingon"); err == nil || !strings.Contains(err.Error(), `"klingon"`) {
		t.Errorf("unknown analyzer: got %v", err)
	}
}

// part is a random part of a query with the documents that it matches.
type randomPart struct {
	text    string
	matches func(document [][]string) bool
}

var fieldNames = []string{"a", "b"}

// drawPart draws a part that searches some of the fields.
func drawPart(t *rapid.T, depth int, fields []int) randomPart {
	one, other := rapid.SampledFrom(letterWords).Draw(t, "word"), rapid.SampledFrom(letterWords).Draw(t, "other")
	inField := func(text string, find func(words []string) bool) randomPart {
		return randomPart{text, func(document [][]string) bool {
			return slices.ContainsFunc(fields, func(field int) bool { return find(document[field]) })
		}}
	}
	anyWord := func(text string, matches func(word string) bool) randomPart {
		return inField(text, func(words []string) bool { return slices.ContainsFunc(words, matches) })
	}
	switch kind := rapid.IntRange(0, 9).Draw(t, "kind"); {
	case kind < 2 && depth > 0:
		return drawGroup(t, depth-1, fields)
	case kind == 2 && depth > 0:
		field := rapid.IntRange(0, 1).Draw(t, "field")
		part := drawPart(t, 0, []int{field})
		return randomPart{fieldNames[field] + ":" + part.text, part.matches}
	case kind == 3:
		return anyWord(one[:1]+"*", func(word string) bool { return word[0] == one[0] })
	case kind == 4:
		return anyWord("?"+one[1:], func(word string) bool { return word[1:] == one[1:] })
	case kind == 5:
		return anyWord("["+one+" TO "+other+"}", func(word string) bool { return word >= one && word < other })
	case kind == 6:
		return inField(`"`+one+" "+other+`"`, func(words []string) bool {
			return strings.Contains(" "+strings.Join(words, " ")+" ", " "+one+" "+other+" ")
		})
	case kind == 7:
		return anyWord("/"+one[:1]+"[xy]/", func(word string) bool { return word[0] == one[0] })
	}
	return anyWord(one, func(word string) bool { return word == one })
}

func drawGroup(t *rapid.T, depth int, fields []int) randomPart {
	var texts []string
	var by [3][]randomPart
	for range rapid.IntRange(1, 4).Draw(t, "parts") {
		part := drawPart(t, depth, fields)
		how := occur(rapid.IntRange(0, 2).Draw(t, "occur"))
		by[how] = append(by[how], part)
		texts = append(texts, []string{"", "+", "-"}[how]+part.text)
	}
	return randomPart{"(" + strings.Join(texts, " ") + ")", func(document [][]string) bool {
		matches := func(p randomPart) bool { return p.matches(document) }
		if slices.ContainsFunc(by[forbidden], matches) {
			return false
		}
		for _, p := range by[required] {
			if !p.matches(document) {
				return false
			}
		}
		return len(by[required]) > 0 || slices.ContainsFunc(by[optional], matches)
	}}
}

var letterWords = []string{"kx", "ky", "mx", "my", "px", "py"}

// TestSearch_MatchesAsTheSyntaxSays compares random queries with their meaning for random documents.
func TestSearch_MatchesAsTheSyntaxSays(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		x := newIndex("", fieldNames...)
		documents := make([][][]string, rapid.IntRange(1, 12).Draw(rt, "documents"))
		for id := range documents {
			var has []Text
			for field := range fieldNames {
				words := rapid.SliceOfN(rapid.SampledFrom(letterWords), 0, 4).Draw(rt, "words")
				documents[id] = append(documents[id], words)
				has = append(has, Text{field, strings.Join(words, " ")})
			}
			x.Move(uint64(id), nil, has, 1, nil)
		}
		query := drawGroup(rt, 2, []int{0, 1})
		want := []uint64{}
		for id, document := range documents {
			if query.matches(document) {
				want = append(want, uint64(id))
			}
		}
		got := find(rt, &x, query.text)
		slices.Sort(got)
		if !slices.Equal(got, want) {
			rt.Fatalf("%s in %v: got %v, want %v", query.text, documents, got, want)
		}
	})
}

func FuzzParseQuery(f *testing.F) {
	x := library()
	for _, seed := range []string{
		`title:(white +"sea wolf"~3^2) AND NOT [a TO "b c"} || wh?le* mobi~0.5 /d[ia]ck/ *:* \(x\) a - b`,
		"((a) b", "\u3000~", "a:*", "&& ||", `"\"`, "/[/", `\`, "*?*", "a~1^3~2", "+-a",
	} {
		f.Add(seed, "")
	}
	f.Add("les chevaux*", "french")
	f.Fuzz(func(t *testing.T, query, analyzer string) {
		q, err := x.ParseQuery(query, analyzer)
		var wrong *QueryError
		if errors.As(err, &wrong) && (wrong.Position < 1 || wrong.Position > utf8.RuneCountInString(query)+1) {
			t.Fatalf("%q: position %d", query, wrong.Position)
		}
		if err != nil {
			return
		}
		all, err := x.Search(q, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		first, err := x.Search(q, 1, nil)
		if err != nil || fmt.Sprint(first) != fmt.Sprint(all[:min(1, len(all))]) {
			t.Fatalf("%q: the first of %v is %v (%v)", query, all, first, err)
		}
	})
}
