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

// inCentury moves a year of two digits into the century that began 80 years before now.
func inCentury(parts map[string]int64, now value.Instant) {
	start := time.Unix(now.EpochSeconds, 0).UTC().AddDate(-80, 0, 0)
	first := int64(start.Year())
	parts["year"] = first + (parts["year"]%100-first%100+100)%100
	if parts["year"] == first && parts["month"]*100+parts["day"] < int64(start.Month())*100+int64(start.Day()) {
		parts["year"] += 100
	}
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
