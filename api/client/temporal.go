package client

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Cypher's temporal types besides datetime, which is a time.Time. Convert them to time.Time to use its methods; the parts
// that a type lacks are January 1 of year 0, midnight and UTC.
type (
	// Date is a date without a time zone.
	Date time.Time
	// LocalTime is a time of day without a time zone.
	LocalTime time.Time
	// Time is a time of day with a UTC offset.
	Time time.Time
	// LocalDateTime is a date and a time of day without a time zone.
	LocalDateTime time.Time
)

const clockLayout = "15:04:05.999999999"

// The server's formats. time.Parse cannot read them, because years have up to nine digits and a sign.
const (
	datePattern   = `(?P<year>[+-]?\d{4,9})-(?P<month>\d\d)-(?P<day>\d\d)`
	clockPattern  = `(?P<hour>\d\d):(?P<minute>\d\d):(?P<second>\d\d)(?:\.(?P<fraction>\d{1,9}))?`
	offsetPattern = `(?:Z|(?P<sign>[+-])(?P<offsetHour>\d\d):(?P<offsetMinute>\d\d)(?::(?P<offsetSecond>\d\d))?)`
)

var (
	dateFormat          = regexp.MustCompile(`^` + datePattern + `$`)
	localTimeFormat     = regexp.MustCompile(`^` + clockPattern + `$`)
	timeFormat          = regexp.MustCompile(`^` + clockPattern + offsetPattern + `$`)
	localDateTimeFormat = regexp.MustCompile(`^` + datePattern + `T` + clockPattern + `$`)
	dateTimeFormat      = regexp.MustCompile(`^` + datePattern + `T` + clockPattern + offsetPattern + `(?:\[(?P<zone>[^\]]+)\])?$`)
)

// parseTemporal parses text into target. name is the Cypher type, for the error.
func parseTemporal(format *regexp.Regexp, name, text string, target *time.Time) error {
	match := format.FindStringSubmatch(text)
	if match == nil {
		return fmt.Errorf("the string is not a %s", name)
	}
	group := func(name string) string {
		if i := format.SubexpIndex(name); i >= 0 {
			return match[i]
		}
		return ""
	}
	number := func(name string, absent int) int {
		if n, err := strconv.Atoi(group(name)); err == nil {
			return n
		}
		return absent
	}
	location := time.UTC
	offset := number("offsetHour", 0)*3600 + number("offsetMinute", 0)*60 + number("offsetSecond", 0)
	if group("sign") == "-" {
		offset = -offset
	}
	if offset != 0 || group("zone") != "" {
		location = time.FixedZone(group("zone"), offset)
	}
	month := time.Month(number("month", 1))
	day := number("day", 1)
	hour := number("hour", 0)
	minute := number("minute", 0)
	second := number("second", 0)
	t := time.Date(number("year", 0), month, day, hour, minute, second, nanosOf(group("fraction")), location)
	if t.Month() != month || t.Day() != day || t.Hour() != hour || t.Minute() != minute { // time.Date has normalized it
		return fmt.Errorf("the string is not a valid %s", name)
	}
	*target = t
	return nil
}

// nanosOf converts at most nine digits after a decimal point.
func nanosOf(fraction string) int {
	nanos, _ := strconv.Atoi(fraction + strings.Repeat("0", 9-len(fraction))) // the caller's pattern allows only digits
	return nanos
}

// parseDateTime returns the time in its named zone, or at its fixed offset if this machine does not know the zone.
func parseDateTime(text string) (t time.Time, err error) {
	if err := parseTemporal(dateTimeFormat, "datetime", text, &t); err != nil || !strings.HasSuffix(text, "]") {
		return t, err
	}
	name, _ := t.Zone()
	if location, err := time.LoadLocation(name); err == nil {
		return t.In(location), nil
	}
	return t, nil
}

func formatDate(t time.Time) string {
	year, sign := t.Year(), ""
	switch {
	case year < 0:
		year, sign = -year, "-"
	case year > 9999:
		sign = "+"
	}
	return fmt.Sprintf("%s%04d-%02d-%02d", sign, year, t.Month(), t.Day())
}

func formatOffset(t time.Time) string {
	if _, offset := t.Zone(); offset%60 != 0 {
		return t.Format("Z07:00:00")
	}
	return t.Format("Z07:00")
}

// formatDateTime writes the offset, but not the name of the zone.
func formatDateTime(t time.Time) string { return LocalDateTime(t).String() + formatOffset(t) }

// String returns the date in ISO 8601.
func (d Date) String() string { return formatDate(time.Time(d)) }

// String returns the time in ISO 8601.
func (t LocalTime) String() string { return time.Time(t).Format(clockLayout) }

// String returns the time in ISO 8601.
func (t Time) String() string { return LocalTime(t).String() + formatOffset(time.Time(t)) }

// String returns the date and time in ISO 8601.
func (t LocalDateTime) String() string { return Date(t).String() + "T" + LocalTime(t).String() }

// MarshalText implements encoding.TextMarshaler.
func (d Date) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// MarshalText implements encoding.TextMarshaler.
func (t LocalTime) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// MarshalText implements encoding.TextMarshaler.
func (t Time) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// MarshalText implements encoding.TextMarshaler.
func (t LocalDateTime) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Date) UnmarshalText(text []byte) error {
	return parseTemporal(dateFormat, "date", string(text), (*time.Time)(d))
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *LocalTime) UnmarshalText(text []byte) error {
	return parseTemporal(localTimeFormat, "local time", string(text), (*time.Time)(t))
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *Time) UnmarshalText(text []byte) error {
	return parseTemporal(timeFormat, "time", string(text), (*time.Time)(t))
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *LocalDateTime) UnmarshalText(text []byte) error {
	return parseTemporal(localDateTimeFormat, "local datetime", string(text), (*time.Time)(t))
}
