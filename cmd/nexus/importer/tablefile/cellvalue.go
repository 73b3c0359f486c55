package tablefile

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

// cell converts the text of a cell, given its type and the number of its style.
func (w *workbook) cell(kind, style, text string) (_ source.Cell, err error) {
	switch kind {
	case "s":
		text, err = w.sharedString(strings.TrimSpace(text))
	case "b":
		return source.Cell{Value: value.Bool(isTrue(text))}, nil
	case "d":
		return source.Cell{Value: isoValue(text)}, nil
	case "", "n":
		if x, err := strconv.ParseFloat(strings.TrimSpace(text), 64); err == nil {
			return w.number(x, text, w.format(style)), nil
		}
	}
	return source.Cell{Value: value.String(unescaped(text)), Error: kind == "e"}, err
}

func (w *workbook) format(style string) *numberFormat {
	if n, err := strconv.Atoi(cmp.Or(style, "0")); err == nil && n >= 0 && n < len(w.formats) {
		return w.formats[n]
	}
	return general // a workbook need not have styles
}

// number returns an integer for a whole number, and a date for midnight: a workbook does not tell them apart.
func (w *workbook) number(x float64, text string, format *numberFormat) source.Cell {
	if format.kind != value.KindFloat && x >= firstDay && x <= lastDay {
		return source.Cell{Value: w.temporal(format.kind, x)}
	}
	v := value.Float(x)
	if n, notInteger := strconv.ParseInt(text, 10, 64); notInteger == nil {
		v = value.Int(n)
	} else if x == math.Trunc(x) && math.Abs(x) <= 1<<53 {
		v = value.Int(int64(x))
	}
	return source.Cell{Value: v, Text: format.show(x)}
}

// isoValue reads a date or a time that a workbook has in ISO 8601.
func isoValue(text string) value.Value {
	for _, kind := range []value.Kind{value.KindDate, value.KindLocalDateTime, value.KindDateTime, value.KindLocalTime} {
		if v, err := value.ParseTemporal(kind, text); err == nil {
			return v
		}
	}
	return value.String(text)
}

const (
	secondsPerDay = 86400
	// The numbers of 0001-01-01 and 9999-12-31. LibreOffice has dates before 1900.
	firstDay = -693593
	lastDay  = 2958465
)

// temporal converts a number of days, to the millisecond as spreadsheets do.
func (w *workbook) temporal(kind value.Kind, days float64) value.Value {
	millis := int64(math.Round(days * secondsPerDay * 1000))
	seconds := time.UnixMilli(millis).Unix()
	nanos := int32(time.UnixMilli(millis).Nanosecond())
	switch {
	case kind == value.KindDuration, kind == value.KindLocalTime && (millis < 0 || seconds >= secondsPerDay && days < 366): // a sum of hours, not a day of 1900
		return value.DurationOf(value.Duration{Seconds: seconds, Nanos: nanos})
	case kind == value.KindLocalTime && seconds < secondsPerDay:
		return value.LocalTimeOf(value.LocalTime{NanoOfDay: millis * 1e6})
	case w.epoch.Year() == 1899 && days >= 0 && days < 60: // Excel counts a 29 February 1900
		seconds += secondsPerDay
	}
	seconds += w.epoch.Unix()
	if millis%(secondsPerDay*1000) == 0 {
		return value.DateOf(value.Date{EpochDays: seconds / secondsPerDay})
	}
	return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: seconds, Nano: nanos})
}
