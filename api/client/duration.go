package client

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

const nanosPerSecond = 1_000_000_000

// Duration is a Cypher duration. Months and days are kept apart from seconds, because their length varies. In a result,
// Nanos is from 0 to 999 999 999: half a second back is -1 second and 500 000 000 nanoseconds.
type Duration struct {
	Months, Days, Seconds int64
	Nanos                 int
}

// durationFormat matches the server's format, in which each component has its own sign.
var durationFormat = regexp.MustCompile(`^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?\d+)(?:\.(\d{1,9}))?S)?)?$`)

var errNotDuration = errors.New("the string is not a duration")

// String returns the duration in ISO 8601.
func (d Duration) String() string {
	seconds := d.Seconds + int64(d.Nanos/nanosPerSecond)
	nanos := d.Nanos % nanosPerSecond
	switch { // give both the same sign
	case seconds < 0 && nanos > 0:
		seconds++
		nanos -= nanosPerSecond
	case seconds > 0 && nanos < 0:
		seconds--
		nanos += nanosPerSecond
	}
	text := strconv.FormatInt(seconds, 10)
	if nanos < 0 && seconds == 0 {
		text = "-0"
	}
	if nanos != 0 {
		text += strings.TrimRight(fmt.Sprintf(".%09d", max(nanos, -nanos)), "0")
	}
	return fmt.Sprintf("P%dM%dDT%sS", d.Months, d.Days, text)
}

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(text []byte) error {
	match := durationFormat.FindStringSubmatch(string(text))
	if match == nil || strings.Join(match[1:], "") == "" {
		return errNotDuration
	}
	var parts [6]int64 // years, months, days, hours, minutes, seconds
	for i := range parts {
		var err error
		if parts[i], err = strconv.ParseInt(match[i+1], 10, 64); err != nil && match[i+1] != "" {
			return errNotDuration
		}
	}
	*d = Duration{Months: 12*parts[0] + parts[1], Days: parts[2], Seconds: 3600*parts[3] + 60*parts[4] + parts[5], Nanos: nanosOf(match[7])}
	if d.Nanos != 0 && strings.HasPrefix(match[6], "-") {
		d.Seconds--
		d.Nanos = nanosPerSecond - d.Nanos
	}
	return nil
}
