package apoc

import (
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// apoc.date.format and apoc.date.parse take the patterns of Java's SimpleDateFormat, and the other functions those of its
// DateTimeFormatter. This file has what differs in the former.

// Letters of our own for what S and u mean there: the milliseconds as a number, and the day of the week from 1.
const (
	letterMillis  = 'A'
	letterWeekday = 'U'
)

// simplified returns an element with its meaning in SimpleDateFormat.
func (e dateElement) simplified() dateElement {
	switch e.letter {
	case 'S':
		e.letter = letterMillis
	case 'u':
		e.letter = letterWeekday
	case 'E', 'M', 'L':
		e.count = min(e.count, 4)
	case 'Z':
		e.count = 1
	}
	return e
}

// rolledOver returns the components of a date and time with any excess carried over: the 13th month is the first of the next year.
func rolledOver(parts map[string]int64) map[string]int64 {
	for _, n := range parts {
		if n < -1e9 || n > 1e9 {
			return parts // out of range in any case
		}
	}
	n := func(name string) int { return int(parts[name]) }
	month, day := n("month"), n("day")
	if ordinal, ok := parts["ordinalDay"]; ok {
		month, day = 1, int(ordinal)
	}
	t := time.Date(n("year"), time.Month(month), day, n("hour"), n("minute"), n("second"), n("nanosecond")+n("millisecond")*1e6, time.UTC)
	return map[string]int64{
		"year": int64(t.Year()), "month": int64(t.Month()), "day": int64(t.Day()),
		"hour": int64(t.Hour()), "minute": int64(t.Minute()), "second": int64(t.Second()), "nanosecond": int64(t.Nanosecond()),
	}
}

// inCentury moves a year of two digits into the century that began 80 years before now.
func inCentury(parts map[string]int64, now value.Instant) {
	start := time.Unix(now.EpochSeconds, 0).UTC().AddDate(-80, 0, 0)
	first := int64(start.Year())
	parts["year"] = first + (parts["year"]%100-first%100+100)%100
	if parts["year"] == first && parts["month"]*100+parts["day"] < int64(start.Month())*100+int64(start.Day()) {
		parts["year"] += 100
	}
}

// weekDate is a week, counted from 1, and a day of it, counted from Sunday as 0.
type weekDate struct{ week, day int64 }

// takeWeek removes the components of a week, and reports whether they determine the date. As in Java, the year of a week
// overrides the month and the day.
func takeWeek(parts map[string]int64) (w weekDate, decides bool) {
	year, hasYear := parts["weekYear"]
	week, hasWeek := parts["week"]
	day, hasWeekday := parts["dayOfWeek"]
	_, hasDay := parts["day"]
	if hasYear {
		parts["year"] = year
	}
	delete(parts, "weekYear")
	delete(parts, "week")
	delete(parts, "dayOfWeek")
	bounded := func(n int64) int64 { return min(max(n, -1e10), 1e10) } // still out of range, but without overflow
	return weekDate{when(hasWeek, bounded(week), 1), when(hasWeekday, bounded(day)%7, 0)}, hasYear || hasWeek && !hasDay
}

// setDay sets the date as a day of January, for rolledOver to carry over. The first week is the one with January 1.
func (w weekDate) setDay(parts map[string]int64) {
	sinceSunday := int64(time.Date(int(parts["year"]), time.January, 1, 0, 0, 0, 0, time.UTC).Weekday())
	delete(parts, "ordinalDay")
	parts["month"], parts["day"] = 1, 1-sinceSunday+7*(w.week-1)+w.day
}

// zoneAbbreviations are the offsets of the common abbreviations in a date, and the time zones that Java takes them for.
var zoneAbbreviations = map[string]struct{ offset, region string }{
	"PST": {"-08", "America/Los_Angeles"}, "PDT": {"-07", "America/Los_Angeles"},
	"MST": {"-07", "America/Denver"}, "MDT": {"-06", "America/Denver"},
	"CST": {"-06", "America/Chicago"}, "CDT": {"-05", "America/Chicago"},
	"EST": {"-05", "America/New_York"}, "EDT": {"-04", "America/New_York"},
	"WET": {"Z", "Atlantic/Canary"}, "WEST": {"+01", "Atlantic/Canary"},
	"BST": {"+01", "Europe/London"},
	"CET": {"+01", "Europe/Paris"}, "CEST": {"+02", "Europe/Paris"},
	"EET": {"+02", "Europe/Bucharest"}, "EEST": {"+03", "Europe/Bucharest"},
	"JST":  {"+09", "Asia/Tokyo"},
	"AEST": {"+10", "Australia/Sydney"}, "AEDT": {"+11", "Australia/Sydney"},
}

// shortZones are Java's short names for time zones.
var shortZones = map[string]string{
	"PST": "America/Los_Angeles", "CST": "America/Chicago", "JST": "Asia/Tokyo", "IST": "Asia/Kolkata", "CTT": "Asia/Shanghai",
	"AET": "Australia/Sydney", "ECT": "Europe/Paris",
}

// zoneNamed returns the name of a time zone as Cypher has it. Java also takes short names, and offsets such as GMT+8.
func zoneNamed(name string) string {
	if long, ok := shortZones[name]; ok {
		return long
	}
	offset, ok := strings.CutPrefix(name, "GMT")
	if !ok || len(offset) < 2 || offset[0] != '+' && offset[0] != '-' {
		return name
	}
	if len(offset) == 2 || offset[2] == ':' {
		return offset[:1] + "0" + offset[1:]
	}
	return offset
}
