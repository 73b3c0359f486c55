package apoc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const defaultFormat = "yyyy-MM-dd HH:mm:ss"

func dateFunctions() []*fn.Function {
	time := need("time", fn.Integer)
	unit := or("unit", fn.Text, value.String("ms"))
	format := or("format", fn.Text, value.String(defaultFormat))
	zone := or("timezone", fn.Text, value.String(""))
	given := func(name string) param { return fill(name, fn.Text, unit.otherwise) }
	dated := need("temporal", fn.Temporal|fn.Duration)
	return []*fn.Function{
		same("apoc.date.currentTimestamp", "the time when the query began, in milliseconds since 1970", "timestamp"),
		define("apoc.date.systemTimezone", "`UTC`", fn.Text, func(*fn.Context, []value.Value) (value.Value, error) { return value.String("UTC"), nil }),
		define("apoc.date.format", "a time since 1970 as a text, by a pattern of Java's `SimpleDateFormat`. Units: `ms`, `s`, `m`, `h`, `d`", fn.Text, formatDate, time, unit, format, zone),
		define("apoc.date.parse", "the time since 1970 of a text. A year of two digits lies in the 80 years before or the 20 after now", fn.Integer, parseDate, need("time", fn.Text), unit, format, zone),
		define("apoc.date.convert", "a time in another unit", fn.Integer, convertUnit, time, given("unit"), given("toUnit")),
		define("apoc.date.add", "a time plus a number of units", fn.Integer, addUnits, time, given("unit"), must("addValue", fn.Integer), given("addUnit")),
		define("apoc.date.field", "a part of a time in milliseconds: `year`, `month`, `d`, `w`, `h`, `m`, `s` or `ms`", fn.Integer, dateField,
			time, or("unit", fn.Text, value.String("d")), or("timezone", fn.Text, value.String("UTC"))),
		define("apoc.date.fields", "a map of `years`, `months`, `days`, `weekdays`, `hours`, `minutes`, `seconds` and `zoneid`, as far as the format has them", fn.Map, dateFields, may("date", fn.Text), format),
		define("apoc.date.toISO8601", "a time since 1970 as an ISO 8601 text", fn.Text, toISO8601, time, unit),
		define("apoc.date.fromISO8601", "the milliseconds since 1970 of an ISO 8601 text", fn.Integer, fromISO8601, need("time", fn.Text)),
		define("apoc.date.convertFormat", "a date in another format: a pattern such as `yyyy-MM-dd`, or a name such as `iso_offset_date_time`", fn.Text, convertFormat,
			need("temporal", fn.Text), need("currentFormat", fn.Text), or("convertTo", fn.Text, value.String("yyyy-MM-dd"))),
		define("apoc.temporal.format", "a date, time or duration as a text, by a pattern or a name such as `basic_date`", fn.Text, formatTemporal, dated, or("format", fn.Text, value.String("yyyy-MM-dd"))),
		define("apoc.temporal.formatDuration", "a duration as a text. `H` and `d` are all of its hours and days", fn.Text, formatDurationComponents, need("input", fn.Duration), need("format", fn.Text)),
		define("apoc.temporal.toZonedTemporal", "the date and time in a text", fn.DateTime, toZonedTemporal,
			need("time", fn.Text), format, or("timezone", fn.Text, value.String("UTC"))),
	}
}

// unitOf returns the milliseconds of a unit.
func unitOf(name value.Value) (int64, error) {
	switch strings.ToLower(name.Str()) {
	case "ms", "milli", "millis", "milliseconds":
		return 1, nil
	case "s", "second", "seconds":
		return 1000, nil
	case "m", "minute", "minutes":
		return 60 * 1000, nil
	case "h", "hour", "hours":
		return 3600 * 1000, nil
	case "d", "day", "days":
		return 24 * 3600 * 1000, nil
	}
	return 0, invalid("the unit must be ms, s, m, h or d, found %q", name.Str())
}

// instant returns a time since 1970 as a date and time in a time zone.
func instant(time, unit, zone value.Value) (value.Value, error) {
	scale, err := unitOf(unit)
	if err != nil {
		return value.Null, err
	}
	millis, err := value.Mul(time, value.Int(scale))
	if err != nil {
		return value.Null, invalid("the time is out of range")
	}
	v, err := value.DateTimeFromEpochMillis(millis.Int())
	if err != nil || zone.Str() == "" {
		return v, outOfRange(err)
	}
	if len(zone.Str()) > maxPattern {
		return value.Null, invalid("there is no time zone %q", zone.Str())
	}
	moved, err := value.MakeTemporal(value.KindDateTime, record("datetime", v, "timezone", value.String(zoneNamed(zone.Str()))), value.Instant{})
	return moved, outOfRange(err)
}

func outOfRange(err error) error {
	if err == nil {
		return nil
	}
	return invalid("%v", err)
}

// since returns the time of a date and time since 1970, in a unit.
func since(v, unit value.Value) (value.Value, error) {
	scale, err := unitOf(unit)
	if err != nil {
		return value.Null, err
	}
	millis, _ := value.Component(v, "epochMillis")
	return value.Int(millis.Int() / scale), nil
}

func formatDate(c *fn.Context, args []value.Value) (value.Value, error) {
	v, err := instant(args[0], args[1], args[3])
	if err != nil {
		return value.Null, err
	}
	return written(c, v, args[2].Str(), true)
}

// written returns a temporal value in a format; with simple, one of SimpleDateFormat.
func written(c *fn.Context, v value.Value, format string, simple bool) (value.Value, error) {
	pattern, err := writingPattern(format, simple)
	if err != nil {
		return value.Null, err
	}
	text, err := pattern.format(v)
	return value.String(text), err
}

func readParts(text, format string, simple bool) (*dateReader, error) {
	if len(text) > maxPattern {
		return nil, invalid("a date can have at most %d characters", maxPattern)
	}
	pattern, err := parsePattern(format, simple)
	if err != nil {
		return nil, err
	}
	return pattern.parse(text)
}

func parseDate(c *fn.Context, args []value.Value) (value.Value, error) {
	if strings.TrimSpace(args[0].Str()) == "" {
		return value.Null, nil
	}
	r, err := readParts(strings.TrimSpace(args[0].Str()), args[2].Str(), true)
	if err != nil {
		return value.Null, err
	}
	v, err := r.value(args[0].Str(), args[3].Str(), &c.Clock.Statement)
	if err != nil {
		return value.Null, err
	}
	return since(v, args[1])
}

func convertUnit(_ *fn.Context, args []value.Value) (value.Value, error) {
	from, err := unitOf(args[1])
	if err != nil {
		return value.Null, err
	}
	to, err := unitOf(args[2])
	if err != nil {
		return value.Null, err
	}
	if from <= to {
		return value.Int(args[0].Int() / (to / from)), nil
	}
	v, err := value.Mul(args[0], value.Int(from/to))
	return v, outOfRange(err)
}

func addUnits(c *fn.Context, args []value.Value) (value.Value, error) {
	more, err := convertUnit(c, []value.Value{args[2], args[3], args[1]})
	if err != nil {
		return value.Null, err
	}
	v, err := value.Add(args[0], more)
	return v, outOfRange(err)
}

func dateField(_ *fn.Context, args []value.Value) (value.Value, error) {
	name, ok := map[string]string{
		"ms": "millisecond", "milli": "millisecond", "millis": "millisecond", "milliseconds": "millisecond", "s": "second", "second": "second", "seconds": "second",
		"m": "minute", "minute": "minute", "minutes": "minute", "h": "hour", "hour": "hour", "hours": "hour", "d": "day", "day": "day", "days": "day",
		"w": "dayOfWeek", "weekday": "dayOfWeek", "weekdays": "dayOfWeek", "month": "month", "months": "month", "year": "year", "years": "year",
	}[strings.ToLower(args[1].Str())]
	if !ok {
		return value.Null, invalid("a time has no part %q", args[1].Str())
	}
	v, err := instant(args[0], value.String("ms"), args[2])
	if err != nil {
		return value.Null, err
	}
	part, _ := value.Component(v, name)
	return part, nil
}

// dateFields returns only the fields that the pattern determines.
func dateFields(_ *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() {
		return noEntries, nil
	}
	r, err := readParts(args[0].Str(), cmp.Or(args[1].Str(), defaultFormat), false)
	if err != nil {
		return value.Null, err
	}
	has := r.has
	date := has("year") && (has("ordinalDay") || has("month") && has("day"))
	fields := []struct {
		name, component string
		known           bool
	}{
		{"years", "year", has("year")}, {"months", "month", date || has("month")}, {"days", "day", date || has("day")}, {"weekdays", "dayOfWeek", date},
		{"hours", "hour", has("hour")}, {"minutes", "minute", has("hour") || has("minute")}, {"seconds", "second", has("hour") || has("second")}, {"zoneid", "timezone", true},
	}
	v, err := r.value(args[0].Str(), "", nil)
	if err != nil {
		return value.Null, err
	}
	var b value.MapBuilder
	for _, field := range fields {
		if part, _ := value.Component(v, field.component); field.known {
			b.Set(field.name, when(field.name == "zoneid" && r.abbreviated != "", value.String(r.abbreviated), part))
		}
	}
	return value.MapOf(b.Map()), nil
}

func toISO8601(c *fn.Context, args []value.Value) (value.Value, error) {
	v, err := instant(args[0], args[1], value.String(""))
	if err != nil {
		return value.Null, err
	}
	return written(c, v, "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", false)
}

func fromISO8601(_ *fn.Context, args []value.Value) (value.Value, error) {
	v, err := value.ParseTemporal(value.KindDateTime, args[0].Str())
	if err != nil {
		return value.Null, outOfRange(err)
	}
	return since(v, value.String("ms"))
}

func convertFormat(_ *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].Str() == "" {
		return value.Null, nil
	}
	r, err := readParts(args[0].Str(), args[1].Str(), false)
	if err != nil {
		return value.Null, err
	}
	v, err := r.value(args[0].Str(), "", nil)
	if err != nil {
		return value.Null, err
	}
	pattern, err := parsePattern(args[2].Str(), false)
	switch {
	case err != nil:
		return value.Null, err
	case formatName(args[2].Str()) == "iso_instant":
		return asInstant(v), nil
	case !r.hasZone():
		pattern = slices.DeleteFunc(pattern, dateElement.optional)
	}
	text, err := pattern.format(v)
	return value.String(text), err
}

func formatTemporal(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].Kind() == value.KindDuration {
		return formatDurationComponents(c, args)
	}
	if args[0].Kind() == value.KindDateTime && formatName(args[1].Str()) == "iso_instant" {
		return asInstant(args[0]), nil
	}
	return written(c, args[0], args[1].Str(), false)
}

func toZonedTemporal(c *fn.Context, args []value.Value) (value.Value, error) {
	r, err := readParts(args[0].Str(), args[1].Str(), false)
	if err != nil {
		return value.Null, err
	}
	return r.value(args[0].Str(), args[2].Str(), &c.Clock.Statement)
}
