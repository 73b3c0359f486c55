package fn

import (
	"errors"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// The code in datepattern*.go reads dates, times and durations by a pattern, as date('31.01.2027', 'dd.MM.yyyy') and its relatives do.
//
// The patterns of dates and times follow Java's DateTimeFormatter, with English names and weeks that begin on Sunday. Parse
// compiles a pattern into elements (datepatterncompile.go), lets each read a field from the text (datepatternscan.go, datepatternzone.go), and resolves the fields
// into a date and a time of day (datepattern.go). Durations have simpler patterns of their own (duration.go).
//
// Invariants: a pattern has at most maxDatePatternBytes, and bounds the memory; the time is linear in the pattern and the text.
//
// It must not depend on queries, a clock or the system's time zones.

var (
	errRange    = errors.New("a field is out of range")
	errConflict = errors.New("its fields contradict each other")
	errNoDate   = errors.New("it needs a whole date, such as a year, a month and a day")
	errNoDay    = errors.New("that month has no such day")
	errRegion   = errors.New("a time without a date needs an offset, and not the name of a region")
	errNoTime   = errors.New("it needs a time of day without gaps: HH for the hour from 0 to 23, or hh with a for AM or PM")
)

// julianDayOf1970 is the modified Julian day of 1 January 1970.
const julianDayOf1970 = 40587

// resolve makes a value of the fields. If the value has a time of day, the fields must have a whole one, or none.
func (f *fields) resolve(kind value.Kind) (value.Value, error) {
	date, hasDate, err := f.date()
	if err != nil {
		return value.Null, err
	}
	nanos, hasTime, err := f.timeOfDay()
	switch isTime := kind == value.KindTime || kind == value.KindLocalTime; {
	case err != nil:
		return value.Null, err
	case !hasTime && (isTime || kind != value.KindDate && slices.Contains(f.given[afternoon:offset], true)):
		return value.Null, errNoTime
	case kind == value.KindTime && !f.given[offset] && !f.zone.abbreviated && !slices.Contains([]string{"", "UTC", "GMT"}, f.zone.name):
		return value.Null, errRegion
	case isTime:
		return f.timeOf(kind, nanos%value.NanosPerDay), nil
	case !hasDate:
		return value.Null, errNoDate
	}
	moment := date.Add(time.Duration(nanos))
	if moment.Year() < value.MinYear || moment.Year() > value.MaxYear {
		return value.Null, errRange
	}
	local := value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: moment.Unix(), Nano: int32(moment.Nanosecond())})
	if kind == value.KindDateTime {
		return f.zoned(local)
	}
	return value.MakeTemporal(kind, local, value.Instant{})
}

// timeOf returns a time of day.
func (f *fields) timeOf(kind value.Kind, nanos int64) value.Value {
	if kind == value.KindLocalTime {
		return value.LocalTimeOf(value.LocalTime{NanoOfDay: nanos})
	}
	seconds := f.values[offset]
	if !f.given[offset] {
		seconds = f.zone.offset
	}
	return value.TimeOf(value.Time{NanoOfDay: nanos, OffsetSeconds: int32(seconds)})
}

func (f *fields) has(all ...field) bool {
	for _, which := range all {
		if !f.given[which] {
			return false
		}
	}
	return true
}

// within reports whether a field is in a range, or was not given.
func (f *fields) within(which field, least, most int64) bool {
	return !f.given[which] || f.values[which] >= least && f.values[which] <= most
}

// mergeEra turns the year of an era into a year.
func (f *fields) mergeEra() error {
	if !f.given[yearOfEra] {
		return nil
	}
	n := f.values[yearOfEra]
	if f.given[era] && f.values[era] == 0 || !f.given[era] && f.given[year] && f.values[year] < 1 {
		n = 1 - n
	}
	if !f.within(yearOfEra, 1, value.MaxYear+1) {
		return errRange
	} else if !f.set(year, n) {
		return errConflict
	}
	return nil
}

// date returns the midnight of the date in UTC, if the fields have one. All its fields must agree with it.
func (f *fields) date() (date time.Time, found bool, err error) {
	if err := f.mergeEra(); err != nil {
		return date, false, err
	}
	if !f.within(weekday, 1, 7) {
		return date, false, errRange
	}
	date, used := f.firstDate()
	if used == nil {
		return date, false, nil
	}
	const farthest = 366 * value.MaxYear
	if !f.within(year, value.MinYear, value.MaxYear) || !f.within(weekYear, value.MinYear, value.MaxYear) || !f.within(julianDay, -farthest, farthest) ||
		!f.within(month, 1, 12) || !f.within(day, 1, 31) || !f.within(week, 1, 53) || !f.within(weekOfMonth, 0, 6) || !f.within(alignedWeek, 1, 5) {
		return date, false, errRange
	}
	if f.has(year, month, day) && f.values[day] > int64(time.Date(int(f.values[year]), time.Month(f.values[month])+1, 0, 0, 0, 0, 0, time.UTC).Day()) {
		return date, false, errNoDay
	}
	for _, which := range used {
		f.given[which] = false
	}
	for which, n := range fieldsOf(date) {
		if !f.set(field(which), n) {
			return date, false, errConflict
		}
	}
	return date, true, nil
}

// firstDate returns the date by the first set of fields that is complete, and the fields in that set that need not agree with it: the week
// of a month may reach beyond it. used is nil if no set is complete.
func (f *fields) firstDate() (date time.Time, used []field) {
	get := func(which field) int { return int(f.values[which]) }
	dayIn := func(year, month, day int) time.Time {
		return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	}
	inWeek := func(first time.Time, week int) time.Time {
		return first.AddDate(0, 0, 7*(week-1)+get(weekday)-1-int(first.Weekday()))
	}
	switch {
	case f.has(julianDay):
		return dayIn(1970, 1, 1+get(julianDay)-julianDayOf1970), []field{}
	case f.has(weekYear, week, weekday):
		return inWeek(dayIn(get(weekYear), 1, 1), get(week)), []field{}
	case f.has(year, month, weekOfMonth, weekday):
		return inWeek(dayIn(get(year), get(month), 1), get(weekOfMonth)), []field{year, month, weekOfMonth}
	case f.has(year, month, day):
		return dayIn(get(year), get(month), get(day)), []field{}
	case f.has(year, month, alignedWeek, weekday):
		first := dayIn(get(year), get(month), 1+7*(get(alignedWeek)-1))
		return first.AddDate(0, 0, (get(weekday)+6-int(first.Weekday()))%7), []field{year, month, alignedWeek}
	case f.has(year, ordinalDay):
		return dayIn(get(year), 1, int(min(max(f.values[ordinalDay], 0), 367))), []field{}
	}
	return date, nil
}

// fieldsOf returns the fields of a date. The first week of a year or month is the one with its first day.
func fieldsOf(date time.Time) (all [weekday + 1]int64) {
	sinceSunday := int(date.Weekday())
	saturday := date.AddDate(0, 0, 6-sinceSunday)
	for which, n := range [...]int{
		era: min(max(date.Year(), 0), 1), yearOfEra: max(date.Year(), 1-date.Year()), year: date.Year(), weekYear: saturday.Year(),
		quarter: (int(date.Month()) + 2) / 3, month: int(date.Month()), week: (saturday.YearDay() + 6) / 7,
		weekOfMonth: (date.Day() - sinceSunday + 12) / 7, alignedWeek: (date.Day() + 6) / 7,
		ordinalDay: date.YearDay(), day: date.Day(), weekday: sinceSunday + 1,
	} {
		all[which] = int64(n)
	}
	all[julianDay] = date.Unix()/value.SecondsPerDay + julianDayOf1970
	return all
}

// mergeClock turns the other fields of a time of day into hour, minute, second and nanosecond.
func (f *fields) mergeClock() error {
	if !f.within(clockHour, 0, 24) || !f.within(halfClockHour, 0, 12) || !f.within(nanoOfDay, 0, value.NanosPerDay-1) ||
		!f.within(milliOfDay, 0, value.NanosPerDay/1_000_000-1) || f.given[afternoon] && !f.within(halfHour, 0, 11) {
		return errRange
	}
	agree := !f.given[clockHour] || f.set(hour, f.values[clockHour]%24)
	agree = agree && (!f.given[halfClockHour] || f.set(halfHour, f.values[halfClockHour]%12))
	agree = agree && (!f.has(afternoon, halfHour) || f.set(hour, 12*f.values[afternoon]+f.values[halfHour]))
	setSeconds := func(n int64) bool { return f.set(hour, n/3600) && f.set(minute, n/60%60) && f.set(second, n%60) }
	if n := f.values[nanoOfDay]; f.given[nanoOfDay] {
		agree = agree && setSeconds(n/value.NanosPerSecond) && f.set(nanosecond, n%value.NanosPerSecond)
	}
	if n := f.values[milliOfDay]; f.given[milliOfDay] {
		agree = agree && setSeconds(n/1000)
		f.values[nanosecond] = n%1000*1_000_000 + f.values[nanosecond]%1_000_000
		f.given[nanosecond] = true
	}
	if !agree {
		return errConflict
	}
	return nil
}

// timeOfDay returns the nanoseconds since midnight, which are a whole day for 24:00.
func (f *fields) timeOfDay() (nanos int64, found bool, err error) {
	if err := f.mergeClock(); err != nil {
		return 0, false, err
	}
	if !f.given[hour] || f.given[second] && !f.given[minute] || f.given[nanosecond] && !f.given[second] {
		return 0, false, nil
	}
	nanos = ((f.values[hour]*60+f.values[minute])*60+f.values[second])*value.NanosPerSecond + f.values[nanosecond]
	if !f.within(hour, 0, 24) || !f.within(minute, 0, 59) || !f.within(second, 0, 59) || !f.within(nanosecond, 0, value.NanosPerSecond-1) || nanos > value.NanosPerDay {
		return 0, false, errRange
	}
	if h := f.values[hour] % 24; !f.set(afternoon, h/12) || !f.set(halfHour, h%12) {
		return 0, false, errConflict
	}
	return nanos, true, nil
}
