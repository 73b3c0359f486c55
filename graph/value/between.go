package value

// DurationBetween is duration.between(): whole months, then whole days, then the rest in seconds.
func DurationBetween(a, b Value) (Value, error) {
	return between(a, b, func(s span) Duration {
		if !s.dated {
			return s.seconds()
		}
		months := s.months()
		d := Duration{Months: months, Days: s.afterMonths(months).days()}
		rest := s.afterMonths(months).afterDays(d.Days).seconds()
		d.Seconds = rest.Seconds
		d.Nanos = rest.Nanos
		return d
	})
}

// DurationInMonths is duration.inMonths(): whole months only.
func DurationInMonths(a, b Value) (Value, error) {
	return between(a, b, func(s span) Duration {
		if !s.dated {
			return Duration{}
		}
		return Duration{Months: s.months()}
	})
}

// DurationInDays is duration.inDays(): whole days only.
func DurationInDays(a, b Value) (Value, error) {
	return between(a, b, func(s span) Duration {
		if !s.dated {
			return Duration{}
		}
		return Duration{Days: s.days()}
	})
}

// DurationInSeconds is duration.inSeconds(): elapsed seconds and nanoseconds.
func DurationInSeconds(a, b Value) (Value, error) { return between(a, b, span.seconds) }

func between(a, b Value, measure func(span) Duration) (Value, error) {
	if a.kind == KindNull || b.kind == KindNull {
		return Null, nil
	}
	s, err := spanOf(a, b)
	if err != nil {
		return Null, err
	}
	return DurationOf(measure(s)), nil
}

// span is the time between two moments, both as local times in the same zone: that of the first if it has one,
// otherwise that of the second.
type span struct {
	from, to LocalDateTime
	// preferredFrom and preferredTo are the original offsets, which select one of two instants when clocks are set
	// back.
	preferredFrom, preferredTo int32
	zone                       zone
	dated                      bool // both have a date; otherwise only times of day are compared
}

// spanOf fills in what one value lacks from the other: a date or a zone. A missing time is midnight.
func spanOf(a, b Value) (span, error) {
	x, err := partsOf(a)
	if err != nil {
		return span{}, err
	}
	y, err := partsOf(b)
	if err != nil {
		return span{}, err
	}
	s := span{dated: x.day.given && y.day.given}
	if !x.day.given {
		x.day = y.day
	}
	if !y.day.given {
		y.day = x.day
	}
	switch {
	case x.zoned && !y.zoned:
		y.zone, y.zoned = x.zone, true
	case y.zoned && !x.zoned:
		x.zone, x.zoned = y.zone, true
	}
	s.zone = x.zone
	s.from = x.local()
	s.preferredFrom = x.offset
	to := y.dateTime()
	shown := s.zone.ofInstant(to.EpochSeconds, to.Nano)
	s.to = shown.local()
	s.preferredTo = shown.OffsetSeconds
	return s, nil
}

func (t LocalDateTime) split() (day, nanos int64) {
	day = floorDiv(t.EpochSeconds, SecondsPerDay)
	return day, (t.EpochSeconds-day*SecondsPerDay)*NanosPerSecond + int64(t.Nano)
}

// lastDay returns both days. The end is moved one day towards the start if the last day is not complete.
func (s span) lastDay() (from, to int64) {
	from, fromNanos := s.from.split()
	to, toNanos := s.to.split()
	switch {
	case to > from && toNanos < fromNanos:
		to--
	case to < from && toNanos > fromNanos:
		to++
	}
	return from, to
}

func (s span) days() int64 {
	from, to := s.lastDay()
	return to - from
}

func (s span) months() int64 {
	from, to := s.lastDay()
	const perMonth = 32 // more than a month has days
	position := func(days int64) int64 {
		year, month, day := civil(days)
		return (year*monthsInYear+int64(month))*perMonth + int64(day)
	}
	return (position(to) - position(from)) / perMonth
}

// afterMonths moves the start by n months, which are within the span, so the result is in range.
func (s span) afterMonths(n int64) span {
	if n == 0 {
		return s
	}
	day, nanos := s.from.split()
	if moved, err := addMonths(day, n); err == nil {
		day = moved
	}
	s.from = LocalDateTime{day*SecondsPerDay + nanos/NanosPerSecond, s.from.Nano}
	return s
}

func (s span) afterDays(n int64) span {
	s.from.EpochSeconds += n * SecondsPerDay
	return s
}

// seconds returns the time between the two instants.
func (s span) seconds() Duration {
	from := s.zone.at(s.from, s.preferredFrom)
	to := s.zone.at(s.to, s.preferredTo)
	seconds := to.EpochSeconds - from.EpochSeconds
	nanos := to.Nano - from.Nano
	if nanos < 0 {
		seconds--
		nanos += NanosPerSecond
	}
	return Duration{Seconds: seconds, Nanos: nanos}
}
