package packstream

import (
	"fmt"
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// fromStructure returns the value that a structure stands for. Errors are *ValueError.
func (r *Reader) fromStructure(tag byte, fields []value.Value) (value.Value, error) {
	switch tag {
	case TagNode, TagRelationship, TagUnboundRelationship, TagPath:
		return value.Null, &ValueError{"A node, a relationship or a path cannot be a parameter: send its elementId"}
	case tagVector:
		if r.NoVectors {
			return value.Null, &ValueError{"A vector can be a parameter from Bolt 6.0 on, once all nodes run this release and `nexus upgrade finalize` was called: send a list of numbers"}
		}
		return vector(fields)
	case tagPoint2D, tagPoint3D:
		return point(tag, fields)
	case tagDateTimeZone, tagDateTimeZoneOld:
		return zoned(tag, fields)
	}
	var n [4]int64
	if len(fields) > len(n) {
		return value.Null, unfit(tag)
	}
	for i, field := range fields {
		if field.Kind() != value.KindInt {
			return value.Null, unfit(tag)
		}
		n[i] = field.Int()
	}
	if v, ok := ofIntegers(tag, len(fields), n); ok {
		return v, nil
	}
	return value.Null, unfit(tag)
}

func unfit(tag byte) error {
	return &ValueError{fmt.Sprintf("A parameter has a structure %q with fields that are unknown or out of range", tag)}
}

// ofIntegers returns a temporal value with integer fields. ok is false if it is none or out of range.
func ofIntegers(tag byte, count int, n [4]int64) (v value.Value, ok bool) {
	for _, small := range n[1:] { // all fields but the first fit into 32 bits, except those of a duration
		if tag != tagDuration && (small < math.MinInt32 || small > math.MaxInt32) {
			return value.Null, false
		}
	}
	switch {
	case tag == tagDate && count == 1:
		d := value.Date{EpochDays: n[0]}
		return value.DateOf(d), d.InRange()
	case tag == tagLocalTime && count == 1:
		t := value.LocalTime{NanoOfDay: n[0]}
		return value.LocalTimeOf(t), t.InRange()
	case tag == tagTime && count == 2:
		t := value.Time{NanoOfDay: n[0], OffsetSeconds: int32(n[1])}
		return value.TimeOf(t), t.InRange()
	case tag == tagLocalDateTime && count == 2:
		t := value.LocalDateTime{EpochSeconds: n[0], Nano: int32(n[1])}
		return value.LocalDateTimeOf(t), t.InRange()
	case (tag == tagDateTime || tag == tagDateTimeOld) && count == 3:
		t := value.DateTime{EpochSeconds: n[0], Nano: int32(n[1]), OffsetSeconds: int32(n[2])}
		if tag == tagDateTimeOld && t.InRange() {
			t.EpochSeconds -= n[2]
		}
		return value.DateTimeOf(t), t.InRange()
	case tag == tagDuration && count == 4 && n[3] > -value.NanosPerSecond && n[3] < value.NanosPerSecond:
		return duration(n)
	}
	return value.Null, false
}

// duration accepts negative nanoseconds, which some drivers send.
func duration(n [4]int64) (v value.Value, ok bool) {
	if n[3] < 0 {
		if n[2] == math.MinInt64 {
			return value.Null, false
		}
		n[2], n[3] = n[2]-1, n[3]+value.NanosPerSecond
	}
	return value.DurationOf(value.Duration{Months: n[0], Days: n[1], Seconds: n[2], Nanos: int32(n[3])}), true
}

func zoned(tag byte, fields []value.Value) (value.Value, error) {
	if len(fields) != 3 || fields[0].Kind() != value.KindInt || fields[1].Kind() != value.KindInt || fields[2].Kind() != value.KindString {
		return value.Null, unfit(tag)
	}
	local := value.LocalDateTime{EpochSeconds: fields[0].Int(), Nano: int32(fields[1].Int())}
	if int64(local.Nano) != fields[1].Int() || !local.InRange() {
		return value.Null, unfit(tag)
	}
	var t value.DateTime
	var err error
	if tag == tagDateTimeZoneOld {
		t, err = local.In(fields[2].Str())
	} else {
		t, err = value.Instant(local).In(fields[2].Str())
	}
	if err != nil {
		return value.Null, &ValueError{"A parameter cannot be used: " + err.Error()}
	}
	return value.DateTimeOf(t), nil
}

func point(tag byte, fields []value.Value) (value.Value, error) {
	count := 3
	if tag == tagPoint3D {
		count = 4
	}
	if len(fields) != count || fields[0].Kind() != value.KindInt {
		return value.Null, unfit(tag)
	}
	var at [3]float64
	for i, field := range fields[1:] {
		if field.Kind() != value.KindFloat {
			return value.Null, unfit(tag)
		}
		at[i] = field.Float()
	}
	p := value.Point{SRID: int32(fields[0].Int()), X: at[0], Y: at[1], Z: at[2]}
	if int64(p.SRID) != fields[0].Int() || p.CRS() == "" || p.ThreeDimensional() != (tag == tagPoint3D) {
		return value.Null, &ValueError{fmt.Sprintf("A point cannot have the SRID %d with %d coordinates", fields[0].Int(), count-1)}
	}
	return value.PointOf(p), nil
}
