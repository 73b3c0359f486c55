package tablefile

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/hivellm/nexus/graph/value"
)

// value converts a value. A number that is not exact as a long or a double is returned as text.
func (l *leafType) value(v parquet.Value) (_ value.Value, exact bool) {
	switch {
	case v.IsNull():
		return value.Null, true
	case l.period != nil:
		return value.String(l.period(v.Int64())), true
	case l.boolean:
		return value.Bool(integer(v) != 0), true
	case l.interval:
		return interval(v.ByteArray()), true
	case l.unit != 0:
		span := timestamp(v.Int64(), l.unit, false).LocalDateTime()
		return value.DurationOf(value.Duration{Seconds: span.EpochSeconds, Nanos: span.Nano}), true
	}
	switch t := l.logical.(type) {
	case *format.StringType, *format.EnumType, *format.JsonType:
		if utf8.Valid(v.ByteArray()) {
			return value.String(string(v.ByteArray())), true
		}
	case *format.UUIDType:
		b := v.ByteArray()
		return value.String(fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])), true
	case *format.DateType:
		return value.DateOf(value.Date{EpochDays: int64(v.Int32())}), true
	case *format.TimeType:
		return value.LocalTimeOf(value.LocalTime{NanoOfDay: integer(v) * int64(unitOf(t.Unit))}), true
	case *format.TimestampType:
		return timestamp(v.Int64(), unitOf(t.Unit), t.IsAdjustedToUTC), true
	case *format.DecimalType:
		return decimal(v, int(t.Scale))
	case *format.Float16Type:
		return value.Float(half(binary.LittleEndian.Uint16(v.ByteArray()))), true
	case *format.IntType:
		switch {
		case !t.IsSigned && v.Kind() == parquet.Int32:
			return value.Int(int64(v.Uint32())), true
		case !t.IsSigned && v.Int64() < 0:
			return value.String(strconv.FormatUint(v.Uint64(), 10)), false
		}
	}
	return physicalValue(v), true
}

// interval converts months, days and milliseconds.
func interval(b []byte) value.Value {
	months := binary.LittleEndian.Uint32(b)
	days := binary.LittleEndian.Uint32(b[4:])
	millis := binary.LittleEndian.Uint32(b[8:])
	return value.DurationOf(value.Duration{Months: int64(months), Days: int64(days), Seconds: int64(millis / 1000), Nanos: int32(millis % 1000 * 1e6)})
}

// unixJulianDay is the Julian day of 1970-01-01.
const unixJulianDay = 2440588

func physicalValue(v parquet.Value) value.Value {
	switch v.Kind() {
	case parquet.Boolean:
		return value.Bool(v.Boolean())
	case parquet.Int32, parquet.Int64:
		return value.Int(integer(v))
	case parquet.Int96: // a timestamp of Spark and Impala: the nanoseconds of a Julian day
		words := v.Int96()
		nanos := int64(words[1])<<32 | int64(words[0])
		at := time.Unix((int64(int32(words[2]))-unixJulianDay)*secondsPerDay, nanos)
		return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: at.Unix(), Nano: int32(at.Nanosecond())})
	case parquet.Float:
		return value.Float(float64(v.Float()))
	case parquet.Double:
		return value.Float(v.Double())
	}
	return value.Bytes(slices.Clone(v.ByteArray()))
}

func integer(v parquet.Value) int64 {
	if v.Kind() == parquet.Int32 {
		return int64(v.Int32())
	}
	return v.Int64()
}

func unitOf(unit format.TimeUnit) time.Duration {
	switch unit.Value.(type) {
	case *format.MilliSeconds:
		return time.Millisecond
	case *format.MicroSeconds:
		return time.Microsecond
	}
	return time.Nanosecond
}

func timestamp(count int64, unit time.Duration, utc bool) value.Value {
	perSecond := int64(time.Second / unit)
	at := time.Unix(count/perSecond, count%perSecond*int64(unit))
	if utc {
		return value.DateTimeOf(value.DateTime{EpochSeconds: at.Unix(), Nano: int32(at.Nanosecond())})
	}
	return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: at.Unix(), Nano: int32(at.Nanosecond())})
}

// maxScale is above the digits of any decimal type in use.
const maxScale = 1000

// decimal returns a long for a scale of 0, else the double that is written with the same digits.
func decimal(v parquet.Value, scale int) (_ value.Value, exact bool) {
	unscaled := new(big.Int)
	if v.Kind() == parquet.Int32 || v.Kind() == parquet.Int64 {
		unscaled.SetInt64(integer(v))
	} else if b := v.ByteArray(); len(b) > 0 && b[0] >= 0x80 { // two's complement
		unscaled.Sub(unscaled.SetBytes(b), new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
	} else {
		unscaled.SetBytes(b)
	}
	switch {
	case scale == 0 && unscaled.IsInt64():
		return value.Int(unscaled.Int64()), true
	case scale < 0 || scale > maxScale:
		return value.String(fmt.Sprintf("%de%d", unscaled, -scale)), false
	}
	number := new(big.Rat).SetFrac(unscaled, new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil))
	nearest, _ := number.Float64()
	if written, ok := new(big.Rat).SetString(strconv.FormatFloat(nearest, 'e', -1, 64)); ok && scale > 0 && written.Cmp(number) == 0 {
		return value.Float(nearest), true
	}
	return value.String(number.FloatString(scale)), false
}

// half converts a number in IEEE 754's binary16.
func half(bits uint16) float64 {
	exponent := int(bits >> 10 & 0x1f)
	fraction := float64(bits & 0x3ff)
	x := math.Ldexp(1024+fraction, exponent-25)
	switch {
	case exponent == 0:
		x = math.Ldexp(fraction, -24)
	case exponent == 0x1f && fraction == 0:
		x = math.Inf(1)
	case exponent == 0x1f:
		return math.NaN()
	}
	if bits >= 0x8000 {
		return -x
	}
	return x
}
