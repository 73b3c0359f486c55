package ledger

import (
	"fmt"
	"strconv"
	"time"
)

// Period is a monthly billing period, written as the number YYYYMM so that periods compare as integers. Zero means no
// period.
type Period uint32

// periodLength is the length of a period formatted as a string.
const periodLength = len("2006-01")

// PeriodOf returns the UTC month that contains a time given in Unix milliseconds.
func PeriodOf(logTimeMs int64) Period {
	at := time.UnixMilli(logTimeMs).UTC()
	if at.Year() < 1 || at.Year() > 9999 {
		return 0
	}
	return Period(at.Year()*100 + int(at.Month()))
}

// ParsePeriod parses a billing period in the form "YYYY-MM".
func ParsePeriod(s string) (Period, error) {
	if len(s) == periodLength && s[4] == '-' {
		year, yearErr := strconv.ParseUint(s[:4], 10, 16)
		month, monthErr := strconv.ParseUint(s[5:], 10, 8)
		if p := Period(year*100 + month); yearErr == nil && monthErr == nil && p.Valid() {
			return p, nil
		}
	}
	if len(s) > 16 {
		s = s[:16] + "…"
	}
	return 0, fmt.Errorf("%q is not a period: expected a year and a month, such as 2026-11", s)
}

// Valid reports whether the period is a month of the years 1 to 9999.
func (p Period) Valid() bool {
	year, month := p/100, p%100
	return year >= 1 && year <= 9999 && month >= 1 && month <= 12
}

// Next returns the following month. p must be valid.
func (p Period) Next() Period {
	if p%100 == 12 {
		return (p/100+1)*100 + 1
	}
	return p + 1
}

// EndsAtMs returns the end of the calendar month in Unix milliseconds. HiveHub may end a tenant's billing period at a
// different time.
func (p Period) EndsAtMs() int64 {
	next := p.Next()
	return time.Date(int(next/100), time.Month(next%100), 1, 0, 0, 0, 0, time.UTC).UnixMilli()
}

// String formats the period as "YYYY-MM".
func (p Period) String() string { return fmt.Sprintf("%04d-%02d", p/100, p%100) }
