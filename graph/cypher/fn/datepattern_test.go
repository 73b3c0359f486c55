package fn

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

// datePatternCases have a part of the error after "!". The values are those of Neo4j 2026.08, unless it drops a part of the text.
var datePatternCases = []struct {
	kind                value.Kind
	text, pattern, want string
}{
	{value.KindDate, "31.01.2027", "dd.MM.yyyy", "2027-01-31"},
	{value.KindDate, "20270131", "yyyyMMdd", "2027-01-31"},
	{value.KindDate, "3 Sep 21", "d MMM yy", "2021-09-03"},
	{value.KindDate, "3 sep 21", "d MMM yy", "!does not match"},
	{value.KindDate, "2021-02-31", "yyyy-MM-dd", "!no such day"},
	{value.KindDate, "2024-02-29", "yyyy-MM-dd", "2024-02-29"},
	{value.KindDate, "2021-02-03 03:15", "yyyy-MM-dd hh:mm", "2021-02-03"},
	{value.KindLocalDateTime, "2021-02-03 03:15", "yyyy-MM-dd hh:mm", "!needs a time of day"},
	{value.KindDateTime, "2021-02-03 03 20", "yyyy-MM-dd HH ss", "!needs a time of day"},
	{value.KindDateTime, "2021-02-03 PM", "yyyy-MM-dd a", "!needs a time of day"},
	{value.KindDate, "2021-02-32", "yyyy-MM-dd", "!out of range"},
	{value.KindDate, "2021-2-03", "yyyy-MM-dd", `!at "2-03"`},
	{value.KindDate, "2021 366", "yyyy D", "!contradict"},
	{value.KindDate, "Monday 2021-02-03", "EEEE yyyy-MM-dd", "!contradict"},
	{value.KindDate, "2021 1 1", "YYYY w e", "2020-12-27"},
	{value.KindDate, "2027 53 3", "YYYY w e", "!contradict"},
	{value.KindDate, "S 99 1 Feb", "EEEEE uu F MMM", "2099-02-01"},
	{value.KindDate, "45-03-15 BC", "y-MM-dd G", "-0044-03-15"},
	{value.KindDate, "2020-03", "yyyy-MM", "!needs a whole date"},
	{value.KindDate, "2021-02- 3", "yyyy-MM-ppd[ HH[:mm]]", "2021-02-03"},
	{value.KindDate, "2021", "yyyy]", "!] without ["},
	{value.KindDate, "2021", "yyyy'", "!quote"},
	{value.KindDate, "2021T", "yyyyT", `!"T", which has no meaning`},
	{value.KindDate, "", strings.Repeat("[", maxDatePatternBytes+1), "!at most"},
	{value.KindLocalTime, "10 o'clock PM", "hh 'o''clock' a", "22:00"},
	{value.KindLocalTime, "10", "hh", "!needs a time of day"},
	{value.KindLocalTime, "10 in the morning", "h B", `!"B" in a pattern is not supported`},
	{value.KindLocalTime, "101112123", "HHmmssSSS", "10:11:12.123"},
	{value.KindTime, "10 GMT-5:30", "HH O", "10:00-05:30"},
	{value.KindTime, "10 Asia/Tokyo", "HH VV", "!needs an offset"},
	{value.KindLocalDateTime, "2021-02-03 24:00", "yyyy-MM-dd HH:mm", "2021-02-04T00:00"},
	{value.KindLocalDateTime, "2021-02-03 24:01", "yyyy-MM-dd HH:mm", "!out of range"},
	{value.KindDateTime, "2021-02-03 +01", "yyyy-MM-dd X", "2021-02-03T00:00+01:00"},
	{value.KindDateTime, "2021-02-03 10 +05 Europe/Berlin", "yyyy-MM-dd HH X VV", "2021-02-03T06:00+01:00[Europe/Berlin]"},
	{value.KindDateTime, "2021-07-03 10 PDT", "yyyy-MM-dd HH z", "2021-07-03T10:00-07:00[America/Los_Angeles]"},
	{value.KindDateTime, "2021-10-31 02:30 CET", "yyyy-MM-dd HH:mm z", "2021-10-31T02:30+01:00[Europe/Paris]"},
	{value.KindDuration, "1 2 3 4 5 6 7", "y M w d h m s", "P1Y2M25DT5H6M7S"},
	{value.KindDuration, "100:200", "hh:mm", "PT103H20M"},
	{value.KindDuration, "-1.5", "s.SSS", "!a sign of its own"},
	{value.KindDuration, "-1:-30", "h:m", "PT-1H-30M"},
	{value.KindDuration, "1 2", "d D", "!the days twice"},
	{value.KindDuration, "1m", "h'h'", "!does not match"},
	{value.KindDuration, "1", "E", "!no unit"},
	{value.KindDuration, "999999999999999999", "y", "!does not fit"},
}

func TestParse_ReadsOrSaysWhyNot(t *testing.T) {
	for _, c := range datePatternCases {
		got, err := parseByPattern(c.kind, c.text, c.pattern)
		if part, fails := strings.CutPrefix(c.want, "!"); fails {
			if err == nil || !strings.Contains(err.Error(), part) {
				t.Errorf("%q by %.40q: got the error %v, want one with %q", c.text, c.pattern, err, part)
			}
		} else if want, _ := value.ParseTemporal(c.kind, c.want); err != nil || !value.Equivalent(got, want) {
			t.Errorf("%q by %q: got %v, %v, want %s", c.text, c.pattern, got, err, c.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range datePatternCases {
		f.Add(c.text, c.pattern)
	}
	f.Fuzz(func(t *testing.T, text, pattern string) {
		for _, kind := range []value.Kind{value.KindDate, value.KindLocalTime, value.KindTime, value.KindLocalDateTime, value.KindDateTime, value.KindDuration} {
			v, err := parseByPattern(kind, text, pattern)
			if err != nil {
				continue
			}
			if again, _, err := value.Decode(value.AppendEncoded(nil, v)); v.Kind() != kind || err != nil || !value.Equivalent(again, v) {
				t.Errorf("%q by %q gives %v, which is no valid %s: %v", text, pattern, v, kind, err)
			}
		}
	})
}
