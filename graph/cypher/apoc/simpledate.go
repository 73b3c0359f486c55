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
	letterWeekday = 'e'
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

// zoneAbbreviations are the offsets of the common abbreviations in a date.
var zoneAbbreviations = map[string]string{
	"PST": "-08", "PDT": "-07", "MST": "-07", "MDT": "-06", "CST": "-06", "CDT": "-05", "EST": "-05", "EDT": "-04",
	"WET": "Z", "WEST": "+01", "BST": "+01", "CET": "+01", "CEST": "+02", "EET": "+02", "EEST": "+03", "JST": "+09", "AEST": "+10", "AEDT": "+11",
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
