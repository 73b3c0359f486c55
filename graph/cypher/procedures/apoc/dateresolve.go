package apoc

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// The fields of a text become a date and time in two steps. Some of them choose a candidate, which is then accepted only if it has
// every field of the text. So a field that is out of range, or contradicts another, is never carried over or dropped.

// has reports whether the text has a component.
func (r *dateReader) has(component string) bool {
	return slices.ContainsFunc(r.fields, func(f textField) bool { return f.component == component })
}

func (r *dateReader) hasZone() bool { return len(r.offsets)+len(r.regions) > 0 }

// value returns the date and time of a text, in the given time zone unless the text has one. What the pattern lacks is as in
// 1970-01-01T00:00. With now, it reads short years and weeks as SimpleDateFormat does.
func (r *dateReader) value(text, zone string, now *value.Instant) (value.Value, error) {
	if len(zone) > maxPattern {
		return value.Null, invalid("there is no time zone %q", zone)
	}
	v, err := r.candidate(now)
	if err == nil {
		err = r.checkFields(v)
	}
	if err == nil {
		v, err = r.inZone(v, cmp.Or(zoneNamed(zone), "UTC"))
	}
	if err != nil {
		return value.Null, invalid("%q is not a date and time: %v", text, err)
	}
	return v, nil
}

// byWeek reports whether a week of the year decides the date.
func (r *dateReader) byWeek() bool {
	return r.has("week") && !(r.has("year") && (r.has("day") || r.has("ordinalDay")))
}

// checkPattern refuses the patterns that leave a field's meaning open.
func (r *dateReader) checkPattern(now *value.Instant) error {
	switch {
	case r.has("weekYear") && !r.has("week") && !r.has("year"):
		return errors.New("YYYY is the year of a week, so write yyyy")
	case r.byWeek() && now == nil:
		return errors.New("only apoc.date.parse and apoc.temporal.toZonedTemporal can read weeks and their years")
	case r.has("year") && r.has("day") && !r.has("month") && !r.has("ordinalDay"):
		return errors.New("the pattern has a year and a day, but no month, which is MM")
	case !r.has("afternoon") && slices.ContainsFunc(r.fields, func(f textField) bool { return f.element.letter == 'h' && f.n == 12 }):
		return errors.New("hh without a does not say whether 12 is noon or midnight, so write HH")
	}
	return nil
}

// candidate returns the local date and time that the last field of each component makes.
func (r *dateReader) candidate(now *value.Instant) (value.Value, error) {
	if err := r.checkPattern(now); err != nil {
		return value.Null, err
	}
	parts := map[string]int64{"year": 1970, "month": 1, "day": 1}
	short := false
	yearFrom := when(r.byWeek() && r.has("weekYear"), "weekYear", "year")
	for _, f := range r.fields {
		switch {
		case f.component == yearFrom:
			parts["year"] = when(f.short, 2000+f.n, f.n)
			short = f.short
		case f.element.letter == 'k' && f.n == 24:
			parts["hour"] = 0
		default:
			parts[f.component] = f.n
		}
	}
	if short && now != nil {
		inCentury(parts, *now)
	}
	if hour := parts["hour"]; r.has("afternoon") && hour >= 0 && hour <= 12 {
		parts["hour"] = hour%12 + 12*parts["afternoon"]
	}
	r.chooseDay(parts)
	var b value.MapBuilder
	for _, name := range []string{"year", "month", "day", "ordinalDay", "hour", "minute", "second", "millisecond", "nanosecond"} {
		if n, ok := parts[name]; ok {
			b.Set(name, value.Int(n))
		}
	}
	return value.MakeTemporal(value.KindLocalDateTime, value.MapOf(b.Map()), value.Instant{})
}

// chooseDay leaves either the month and its day, or the day of the year.
func (r *dateReader) chooseDay(parts map[string]int64) {
	small := func(name string) int { return int(parts[name] % 1e9) } // checkFields refuses a number that this changes
	switch {
	case r.byWeek():
		first := time.Date(small("year"), time.January, 1, 0, 0, 0, 0, time.UTC)
		t := first.AddDate(0, 0, 7*(small("week")-1)+small("dayOfWeek")%7-int(first.Weekday()))
		parts["year"] = int64(t.Year())
		parts["month"] = int64(t.Month())
		parts["day"] = int64(t.Day())
		delete(parts, "ordinalDay")
	case r.has("ordinalDay"):
		delete(parts, "month")
		delete(parts, "day")
	case r.has("dayOfWeek") && !r.has("day"): // the first such day of the month
		first := time.Date(small("year"), time.Month(small("month")), 1, 0, 0, 0, 0, time.UTC)
		parts["day"] = int64(1 + (small("dayOfWeek")%7-int(first.Weekday())+14)%7)
	}
}

// checkFields returns an error unless a date and time has every field of the text.
func (r *dateReader) checkFields(v value.Value) error {
	week, weekYear, _ := weekOf(v)
	byWeek := r.byWeek()
	halves := r.has("afternoon")
	yearIsOfWeek := byWeek && !r.has("weekYear")
	weekdayIsOpen := !byWeek && !r.has("year") && (r.has("day") || r.has("ordinalDay"))
	for _, f := range r.fields {
		var has int64
		switch {
		case f.component == "dayOfWeek" && weekdayIsOpen:
			continue
		case f.component == "afternoon":
			has = componentOf(v, "hour") / 12
		case f.component == "week":
			has = week
		case f.component == "weekYear", f.component == "year" && yearIsOfWeek:
			has = weekYear
		default:
			has = componentOf(v, f.component)
		}
		switch {
		case f.short:
			has %= 100
		case f.element.letter == 'k' && f.n == 24:
			f.n = 0
		case f.component == "hour" && halves && f.n >= 0 && f.n <= 12:
			has %= 12
			f.n %= 12
		}
		if has != f.n {
			return fmt.Errorf("its field %s is out of range, or contradicts another", f.element)
		}
	}
	return nil
}

// inZone places a local date and time in the text's time zones, which must agree on its offset.
func (r *dateReader) inZone(local value.Value, otherwise string) (value.Value, error) {
	zones := slices.Concat(r.offsets, r.regions)
	if len(zones) == 1 {
		if v, ok := abbreviatedIn(otherwise, local, r.zoneWord); ok {
			return v, nil
		}
	}
	if len(zones) == 0 {
		zones = []string{otherwise}
	}
	v := local
	for i, zone := range zones {
		moved, err := value.MakeTemporal(value.KindDateTime, record("datetime", v, "timezone", value.String(zone)), value.Instant{})
		if err != nil {
			return value.Null, err
		}
		if i > 0 && componentOf(moved, "offsetSeconds") != componentOf(v, "offsetSeconds") {
			return value.Null, errors.New("its time zones contradict each other")
		}
		v = moved
	}
	return v, nil
}

// abbreviatedIn returns a local time in a zone that has an abbreviation at that time. Many stand for several zones, as CST does for
// Chicago, Havana and Shanghai, so the zone that the call names comes first.
func abbreviatedIn(zone string, local value.Value, abbreviation string) (value.Value, bool) {
	v, err := value.MakeTemporal(value.KindDateTime, record("datetime", local, "timezone", value.String(zone)), value.Instant{})
	if err != nil || zone == "UTC" {
		return value.Null, false
	}
	if v.DateTime().ZoneAbbreviation() == abbreviation {
		return v, true
	}
	again := value.DateTime{EpochSeconds: v.DateTime().EpochSeconds + 3600, Nano: v.DateTime().Nano} // the hour may repeat when the clocks are set back
	later, err := value.MakeTemporal(value.KindDateTime, record("datetime", value.DateTimeOf(again), "timezone", value.String(zone)), value.Instant{})
	return later, err == nil && componentOf(later, "hour") == componentOf(v, "hour") && later.DateTime().ZoneAbbreviation() == abbreviation
}
