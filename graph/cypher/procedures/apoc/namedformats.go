package apoc

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// isoPatterns are the formats of Java's DateTimeFormatter that have a name.
var isoPatterns = map[string]string{
	"iso_date": "yyyy-MM-ddooo", "iso_local_date": "yyyy-MM-dd", "iso_offset_date": "yyyy-MM-ddXXX",
	"basic_iso_date": "yyyyMMddoo", "iso_ordinal_date": "yyyy-DDDooo", "iso_week_date": "jjjj-'W'JJ-Uooo",
	"iso_time": "HH:mm:ssfooo", "iso_local_time": "HH:mm:ssf", "iso_offset_time": "HH:mm:ssfXXX",
	"iso_local_date_time": "yyyy-MM-dd'T'HH:mm:ssf", "iso_offset_date_time": "yyyy-MM-dd'T'HH:mm:ssfXXX",
	"iso_date_time": "yyyy-MM-dd'T'HH:mm:ssfoooN", "iso_zoned_date_time": "yyyy-MM-dd'T'HH:mm:ssfXXXN", "iso_instant": "yyyy-MM-dd'T'HH:mm:ssfXXX",
	"rfc_1123_date_time": "EEE, d MMM yyyy HH:mm:ss g",
}

// plainPatterns take their place where a value is written as by SimpleDateFormat, and for durations.
var plainPatterns = map[string]string{
	"iso_date": "yyyy-MM-dd", "basic_iso_date": "yyyyMMdd", "iso_ordinal_date": "yyyy-DDD", "iso_time": "HH:mm:ssf",
	"rfc_1123_date_time": "EEE, d MMM yyyy HH:mm:ss Z",
}

// writingPattern compiles a pattern or a named format to write with.
func writingPattern(format string, simple bool) (datePattern, error) {
	if plain, ok := plainPatterns[formatName(format)]; ok && simple {
		return compilePattern(plain, patternLetters+ownLetters, simple)
	}
	return parsePattern(format, simple)
}

// asInstant writes a date and time in UTC.
func asInstant(v value.Value) value.Value {
	t := v.DateTime()
	return value.String(value.FormatTemporal(value.DateTimeOf(value.DateTime{EpochSeconds: t.EpochSeconds, Nano: t.Nano})))
}

// elasticPatterns are Elasticsearch's named formats, which APOC takes in place of a pattern. Those of weeks are left out.
var elasticPatterns = makeElasticPatterns()

func makeElasticPatterns() map[string]string {
	all := map[string]string{"year": "yyyy", "year_month": "yyyy-MM", "year_month_day": "yyyy-MM-dd"}
	days := map[string]string{"date": "yyyy-MM-dd", "ordinal_date": "yyyy-DDD"}
	times := map[string]string{"time": "HH:mm:ss.SSSZ", "time_no_millis": "HH:mm:ssZ"}
	withBasic := func(name, pattern string) {
		all[name], all["basic_"+name] = pattern, strings.NewReplacer("-", "", ":", "").Replace(pattern)
	}
	for day, date := range days {
		withBasic(day, date)
		for name, time := range times {
			withBasic(day+"_"+name, date+"'T'"+time)
			withBasic("t_"+name, "'T'"+time)
			withBasic(name, time)
		}
	}
	for suffix, rest := range map[string]string{
		"": "", "_minute": ":mm", "_minute_second": ":mm:ss", "_minute_second_millis": ":mm:ss.SSS", "_minute_second_fraction": ":mm:ss.SSS",
	} {
		all["hour"+suffix], all["date_hour"+suffix] = "HH"+rest, "yyyy-MM-dd'T'HH"+rest
	}
	return all
}

// maxFormatName is longer than the name of any format.
const maxFormatName = 48

// formatName returns a format as the tables of names have it.
func formatName(format string) string {
	return strings.ToLower(format[:min(len(format), maxFormatName)])
}

// durationComponents maps letters to the components of a duration. Unlike in format(), they do not depend on each other.
var durationComponents = map[rune]string{
	'y': "years", 'Y': "years", 'u': "years", 'q': "quartersOfYear", 'Q': "quartersOfYear", 'M': "monthsOfYear", 'L': "monthsOfYear",
	'w': "weeks", 'W': "weeks", 'd': "days", 'D': "days", 'h': "hours", 'H': "hours", 'k': "hours", 'K': "hours",
	'm': "minutesOfHour", 's': "secondsOfMinute", 'A': "milliseconds", 'N': "nanoseconds",
}

func formatDurationComponents(c *fn.Context, args []value.Value) (value.Value, error) {
	text := args[1].Str()
	name := formatName(args[1].Str())
	if name == "iso_date_time" {
		name = "iso_local_date_time"
	}
	text = cmp.Or(plainPatterns[name], isoPatterns[name], elasticPatterns[name], text)
	if err := c.Charge(perPatternByte * min(len(text), maxPattern)); err != nil {
		return value.Null, err
	}
	pattern, err := compilePattern(text, durationLetters+"I"+string(letterFraction), false)
	if err != nil {
		return value.Null, err
	}
	b := c.NewTextBuilder()
	for _, e := range pattern {
		switch e.letter {
		case 0:
			b.Add(e.literal)
		case 'I':
			e.letter = letterFraction
			fallthrough
		case 'n', 'S', letterFraction:
			b.Add(e.fraction(int64(args[0].Duration().Nanos)))
		default:
			part, ok := value.Component(args[0], durationComponents[e.letter])
			if !ok || part.Kind() != value.KindInt {
				return value.Null, invalid("the %s of the duration do not fit in an integer", durationComponents[e.letter])
			}
			b.Add(fmt.Sprintf("%0*d", e.count, part.Int()))
		}
	}
	return b.Value()
}
