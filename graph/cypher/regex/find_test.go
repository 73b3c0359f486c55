package regex

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestFinder_FindsWhatJavaFinds(t *testing.T) {
	long := strings.Repeat("é ", 1<<18)
	for _, c := range []struct{ expression, text, want string }{
		{`a*`, "baaac", "0-0 1-4 4-4 5-5"},
		{`(?=b)`, "abab", "1-1 3-3"},
		{`^a`, "aaa", "0-1"},
		{`\ba`, "aa a", "0-1 3-4"},
		{`(\w)(x)?`, "éa", "2-3[a -]"},
		{`(\p{L})(x)?(?<!y)`, "éa", "0-2[é -] 2-3[a -]"},
		{`[a-z](?=\p{L}*?(a)\1)?`, "a\u2028b", "0-1[-] 4-5[-]"},
		{`[a-z](?=\p{L}*?(a)\1)?`, "café", "0-1[-] 1-2[-] 2-3[-]"},
		{`a|b`, "", ""},
		{`$`, "é", "2-2"},
		{`\bz$`, long + "zz z", fmt.Sprintf("%d-%d", len(long)+3, len(long)+4)},
	} {
		f, err := compileFinder(c.expression)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		err = f.Each(c.text, func() error { return nil }, func(m Match) error {
			one := fmt.Sprintf("%d-%d", m.Start, m.End)
			for i, g := range m.Groups[1:] {
				one += map[bool]string{true: "[", false: " "}[i == 0] + map[bool]string{true: g.Text, false: "-"}[g.Found]
			}
			if len(m.Groups) > 1 {
				one += "]"
			}
			got = append(got, one)
			return nil
		})
		if strings.Join(got, " ") != c.want || err != nil {
			t.Errorf("%s in %.10q: got %v, %v, want %s", c.expression, c.text, got, err, c.want)
		}
	}
}

func TestFinder_Stops(t *testing.T) {
	stop := errors.New("stop")
	for _, expression := range []string{`zz`, `a`, `(?=a)`} {
		f, err := compileFinder(expression)
		if err != nil {
			t.Fatal(err)
		}
		checks := 0
		err = f.Each(strings.Repeat("a", 1<<20), func() error {
			if checks++; checks > 100 {
				return stop
			}
			return nil
		}, func(Match) error { return nil })
		if !errors.Is(err, stop) {
			t.Errorf("%s: got %v after %d checks, want the error of check", expression, err, checks)
		}
	}
	if _, err := compileFinder(strings.Repeat("()", maxGroups+1)); err == nil {
		t.Error("an expression with too many groups compiles")
	}
}
