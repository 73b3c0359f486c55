package value

// field is an optional component.
type field struct {
	value int64
	given bool
}

func (f *field) set(n int64) { f.value, f.given = n, true }

// or returns the component, or n if it was not given.
func (f field) or(n int64) int64 {
	if f.given {
		return f.value
	}
	return n
}

// dateFields are the components from which a date can be created: the year with month and day, with week and day of
// week, with quarter and day of quarter, or with the day of the year.
type dateFields struct {
	year, month, day, week, dayOfWeek, quarter, dayOfQuarter, ordinalDay field
}

func (f *dateFields) any() bool { return *f != (dateFields{}) }

// resolve returns the day. Components that were not given come from base or, without a base, are 1.
func (f *dateFields) resolve(base field) (int64, error) {
	if err := f.check(base.given); err != nil {
		return 0, err
	}
	days, err := f.resolveSystem(base)
	if err != nil {
		return 0, err
	}
	if !dayInRange(days) {
		return 0, errDateRange
	}
	return days, nil
}

func (f *dateFields) resolveSystem(base field) (int64, error) {
	switch {
	case f.week.given || f.dayOfWeek.given:
		return f.ofWeek(base)
	case f.quarter.given || f.dayOfQuarter.given:
		return f.ofQuarter(base)
	case f.ordinalDay.given:
		return f.ofYear(base)
	}
	return f.ofMonth(base)
}

// check returns an error if components of different systems are combined, or if a larger component is missing.
func (f *dateFields) check(hasBase bool) error {
	systems := 0
	for _, given := range [...]bool{
		f.month.given || f.day.given, f.week.given || f.dayOfWeek.given,
		f.quarter.given || f.dayOfQuarter.given, f.ordinalDay.given,
	} {
		if given {
			systems++
		}
	}
	switch {
	case systems > 1:
		return temporalFault("a date can have a month, a week, a quarter or an ordinal day, but only one of them")
	case f.year.given && (f.year.value < MinYear || f.year.value > MaxYear):
		return errDateRange
	case hasBase:
		return nil
	case !f.year.given:
		return temporalFault("a date needs a year")
	case f.day.given && !f.month.given:
		return temporalFault("day needs month")
	case f.dayOfWeek.given && !f.week.given:
		return temporalFault("dayOfWeek needs week")
	case f.dayOfQuarter.given && !f.quarter.given:
		return temporalFault("dayOfQuarter needs quarter")
	}
	return nil
}

func (f *dateFields) ofMonth(base field) (int64, error) {
	year := int64(0)
	month := 1
	day := 1
	if base.given {
		year, month, day = civil(base.value)
	}
	year = f.year.or(year)
	m, err := within("month", f.month.or(int64(month)), 1, 12)
	if err != nil {
		return 0, err
	}
	last := int64(daysInMonth(year, int(m)))
	if !f.day.given {
		return daysOf(year, int(m), int(min(int64(day), last))), nil
	}
	d, err := within("day", f.day.value, 1, last)
	return daysOf(year, int(m), int(d)), err
}

const maxWeek = 53

func (f *dateFields) ofWeek(base field) (int64, error) {
	year := int64(0)
	week := 1
	day := 1
	if base.given {
		year, week = isoWeek(base.value)
		day = weekDay(base.value)
	}
	monday := weekOne(f.year.or(year))
	weeks := (weekOne(f.year.or(year)+1) - monday) / 7
	if !f.week.given {
		week = min(week, int(weeks))
	}
	w, err := within("week", f.week.or(int64(week)), 1, maxWeek) // in a year with 52, the last is the first of the next
	if err != nil {
		return 0, err
	}
	d, err := within("dayOfWeek", f.dayOfWeek.or(int64(day)), 1, 7)
	return monday + (w-1)*7 + d - 1, err
}

func (f *dateFields) ofQuarter(base field) (int64, error) {
	year := int64(0)
	quarter := 1
	day := 1
	if base.given {
		year, _, _ = civil(base.value)
		quarter, day = dayOfQuarter(base.value)
	}
	year = f.year.or(year)
	q, err := within("quarter", f.quarter.or(int64(quarter)), 1, 4)
	if err != nil {
		return 0, err
	}
	first := daysOf(year, int(q)*3-2, 1)
	length := daysOf(year, int(q)*3, daysInMonth(year, int(q)*3)) - first + 1
	if !f.dayOfQuarter.given {
		return first + min(int64(day), length) - 1, nil
	}
	d, err := within("dayOfQuarter", f.dayOfQuarter.value, 1, length)
	return first + d - 1, err
}

func (f *dateFields) ofYear(base field) (int64, error) {
	year := int64(0)
	if base.given {
		year, _, _ = civil(base.value)
	}
	year = f.year.or(year)
	d, err := within("ordinalDay", f.ordinalDay.value, 1, int64(daysInYear(year)))
	return daysOf(year, 1, 1) + d - 1, err
}

func within(name string, n, least, most int64) (int64, error) {
	if n < least || n > most {
		return least, temporalFault("%s must be between %d and %d, not %d", name, least, most, n)
	}
	return n, nil
}

// clockFields are the components from which a time of day can be created.
type clockFields struct {
	hour, minute, second, millisecond, microsecond, nanosecond field
}

func (f *clockFields) any() bool { return *f != (clockFields{}) }

func (f *clockFields) subsecond() bool {
	return f.millisecond.given || f.microsecond.given || f.nanosecond.given
}

// resolve returns the nanoseconds of the day. Fractions of a second replace those of base. If keep is set, they are
// instead added and must be smaller than keep: truncation to milliseconds and microseconds needs that.
func (f *clockFields) resolve(base field, keep int64) (int64, error) {
	if !base.given {
		if err := f.check(); err != nil {
			return 0, err
		}
	}
	nanos := base.or(0)
	hour, err := within("hour", f.hour.or(nanos/(3600*NanosPerSecond)), 0, 23)
	if err != nil {
		return 0, err
	}
	minute, err := within("minute", f.minute.or(nanos/(60*NanosPerSecond)%60), 0, 59)
	if err != nil {
		return 0, err
	}
	second, err := within("second", f.second.or(nanos/NanosPerSecond%60), 0, 59)
	if err != nil {
		return 0, err
	}
	fraction := nanos % NanosPerSecond
	if f.subsecond() {
		given, err := f.fraction()
		if err != nil {
			return 0, err
		}
		if keep == 0 {
			fraction = given
		} else if fraction += given; given >= keep {
			return 0, temporalFault("%d nanoseconds do not fit into the unit of truncation", given)
		}
	}
	return (hour*3600+minute*60+second)*NanosPerSecond + fraction, nil
}

func (f *clockFields) check() error {
	chain := [...]struct {
		name  string
		given bool
	}{{"hour", f.hour.given}, {"minute", f.minute.given}, {"second", f.second.given}, {"a fraction of a second", f.subsecond()}}
	for i := 1; i < len(chain); i++ {
		if chain[i].given && !chain[i-1].given {
			return temporalFault("%s needs %s", chain[i].name, chain[i-1].name)
		}
	}
	return nil
}

// fraction adds milliseconds, microseconds and nanoseconds. Each must be smaller than the next larger unit that was
// given.
func (f *clockFields) fraction() (int64, error) {
	milli, err := within("millisecond", f.millisecond.or(0), 0, 999)
	if err != nil {
		return 0, err
	}
	microMost := int64(999_999)
	nanoMost := int64(999_999_999)
	if f.millisecond.given {
		microMost, nanoMost = 999, 999_999
	}
	if f.microsecond.given {
		nanoMost = 999
	}
	micro, err := within("microsecond", f.microsecond.or(0), 0, microMost)
	if err != nil {
		return 0, err
	}
	nano, err := within("nanosecond", f.nanosecond.or(0), 0, nanoMost)
	return milli*1_000_000 + micro*1_000 + nano, err
}
