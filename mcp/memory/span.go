package memory

import (
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// Span is the time from From up to, but without, To. A zero time leaves its side open.
type Span struct{ From, To time.Time }

func (s Span) open() bool { return s.From.IsZero() && s.To.IsZero() }

func (s Span) endedBy(t time.Time) bool { return !s.To.IsZero() && !s.To.After(t) }

func (s Span) has(t time.Time) bool { return !s.From.After(t) && !s.endedBy(t) }

func (s Span) overlaps(o Span) bool { return !s.endedBy(o.From) && !o.endedBy(s.From) }

func moment(t time.Time) Span { return Span{t, t.Add(time.Nanosecond)} }

// ParseSpan reads a year, month, day or moment in ISO 8601 as the span that it covers. Without a zone it is in UTC.
func ParseSpan(text string) (Span, bool) {
	text = strings.TrimSpace(text)
	if text == "" {
		return Span{}, false
	}
	for _, unit := range []struct {
		layout       string
		months, days int
	}{{"2006", 12, 0}, {"2006-01", 1, 0}, {time.DateOnly, 0, 1}} {
		if t, err := time.Parse(unit.layout, text); err == nil {
			return Span{t, t.AddDate(0, unit.months, unit.days)}, true
		}
	}
	v, err := value.ParseTemporal(value.KindDateTime, strings.Replace(text, " ", "T", 1))
	if err != nil {
		return Span{}, false
	}
	t, _ := timeOf(v)
	return moment(t), true
}

func timeOf(v value.Value) (time.Time, bool) {
	if v.Kind() != value.KindDateTime {
		return time.Time{}, false
	}
	return time.Unix(v.DateTime().EpochSeconds, int64(v.DateTime().Nano)).UTC(), true
}

func timeValue(t time.Time) value.Value {
	if t.IsZero() {
		return value.Null
	}
	return value.DateTimeOf(value.DateTime{EpochSeconds: t.Unix(), Nano: int32(t.Nanosecond())})
}

// timeText writes a time so that ParseSpan covers it.
func timeText(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return strings.TrimSuffix(t.UTC().Format(time.RFC3339Nano), "T00:00:00Z")
}
