package value

import (
	"strings"
)

// ParseDate parses a string as date() does.
func ParseDate(s string) (Value, error) { return ParseTemporal(KindDate, s) }

// ParseTemporal parses a string as the constructor of the kind does: ISO 8601, basic or extended. For durations see
// ParseDuration.
func ParseTemporal(k Kind, s string) (Value, error) {
	if k == KindDuration {
		return ParseDuration(s)
	}
	if iso, zone, named := strings.Cut(s, "["); len(iso) <= maxISOBytes && strings.ContainsAny(iso, "tzwq") {
		s = strings.ToUpper(iso)
		if named {
			s += "[" + zone
		}
	}
	p := parts{offset: noPreference}
	dateText := s
	clockText := ""
	hasClock := false
	switch k {
	case KindLocalTime, KindTime:
		dateText = ""
		clockText = strings.TrimPrefix(s, "T")
		hasClock = true
	case KindLocalDateTime, KindDateTime:
		dateText, clockText, hasClock = strings.Cut(s, "T")
	}
	if dateText != "" || k != KindLocalTime && k != KindTime {
		fields, ok := scanDate(dateText)
		if !ok {
			return Null, unreadable(k, s)
		}
		day, err := fields.resolve(field{})
		if err != nil {
			return Null, err
		}
		if _, week := isoWeek(day); fields.week.given && int64(week) != fields.week.value { // a map may give it, but a string may not
			return Null, missingWeekError{temporalFault("the year %d has no week %d", fields.year.value, fields.week.value)}
		}
		p.day.set(day)
	}
	if hasClock {
		if err := p.parseClock(k, s, clockText); err != nil {
			return Null, err
		}
	}
	return p.to(k)
}

// maxISOBytes is longer than any date with a time and an offset.
const maxISOBytes = 64

func unreadable(k Kind, s string) error {
	return temporalFault("%q cannot be read as a %s", clip(s), k)
}

// parseClock parses a time of day and, for the kinds that have one, a time zone.
func (p *parts) parseClock(k Kind, whole, s string) error {
	nanos, rest, ok := scanClock(padClock(s), true)
	if !ok {
		return unreadable(k, whole)
	}
	p.clock.set(nanos)
	if rest == "" {
		return nil
	}
	if k != KindTime && k != KindDateTime {
		return unreadable(k, whole)
	}
	offset, rest, hasOffset := scanOffset(rest)
	if hasOffset {
		p.zone = zone{offset: offset}
		p.zoned = true
		p.offset = offset
	}
	if rest == "" {
		return nil
	}
	if k != KindDateTime || rest[0] != '[' || rest[len(rest)-1] != ']' {
		return unreadable(k, whole)
	}
	z, err := parseZone(rest[1 : len(rest)-1])
	if err != nil {
		return err
	}
	p.zone, p.zoned = z, true
	if hasOffset && p.dateTime().OffsetSeconds != offset {
		return temporalFault("%q: the offset of time zone %s at that time is not %s", clip(whole), z.name, formatOffset(offset))
	}
	return nil
}
