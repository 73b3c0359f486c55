package packstream

import (
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// Tags of the structures that stand for Cypher's values.
const (
	TagNode                = 'N'
	TagRelationship        = 'R'
	TagUnboundRelationship = 'r'
	TagPath                = 'P'

	tagDate            = 'D'
	tagTime            = 'T'
	tagLocalTime       = 't'
	tagDateTime        = 'I' // with an offset
	tagDateTimeZone    = 'i' // with the name of a zone
	tagDateTimeOld     = 'F' // as tagDateTime, in local seconds
	tagDateTimeZoneOld = 'f'
	tagLocalDateTime   = 'd'
	tagDuration        = 'E'
	tagPoint2D         = 'X'
	tagPoint3D         = 'Y'
	tagVector          = 'V'
)

// maxFields is the largest number of fields that a value's structure has.
const maxFields = 8

// Form says what a version of Bolt lacks. The zero Form is that of the newest one.
type Form struct {
	// LocalSeconds: zoned times are in local seconds, not in UTC. So it is before 5.0 without the "utc" patch.
	LocalSeconds bool
	// NoVectors: a map names the type in the place of a vector. So it is before 6.0.
	NoVectors bool
}

// AppendValue appends a value without entities: nodes, relationships and paths become null.
func AppendValue(dst []byte, v value.Value, form Form) []byte {
	switch v.Kind() {
	case value.KindBool:
		return AppendBool(dst, v.Bool())
	case value.KindInt:
		return AppendInt(dst, v.Int())
	case value.KindFloat:
		return AppendFloat(dst, v.Float())
	case value.KindString:
		return AppendString(dst, v.Str())
	case value.KindBytes:
		return appendBytes(dst, v.Bytes())
	case value.KindList:
		dst = AppendListSize(dst, v.Len())
		if floats := v.Packed(); floats != nil {
			dst = slices.Grow(dst, len(floats))
			for i := range floats.Len() {
				dst = AppendFloat(dst, floats.At(i))
			}
			return dst
		}
		for _, item := range v.List() {
			dst = AppendValue(dst, item, form)
		}
		return dst
	case value.KindMap:
		m := v.Map()
		dst = AppendMapSize(dst, m.Len())
		for i := range m.Len() {
			key, item := m.At(i)
			dst = AppendValue(AppendString(dst, key), item, form)
		}
		return dst
	case value.KindPoint:
		return appendPoint(dst, v.Point())
	case value.KindDateTime:
		return appendDateTime(dst, v.DateTime(), form.LocalSeconds)
	case value.KindVector:
		return appendVector(dst, v.Vector(), form.NoVectors)
	}
	return appendTemporal(dst, v)
}

func appendTemporal(dst []byte, v value.Value) []byte {
	switch v.Kind() {
	case value.KindDate:
		return appendInts(dst, tagDate, v.Date().EpochDays)
	case value.KindLocalTime:
		return appendInts(dst, tagLocalTime, v.LocalTime().NanoOfDay)
	case value.KindTime:
		t := v.Time()
		return appendInts(dst, tagTime, t.NanoOfDay, int64(t.OffsetSeconds))
	case value.KindLocalDateTime:
		t := v.LocalDateTime()
		return appendInts(dst, tagLocalDateTime, t.EpochSeconds, int64(t.Nano))
	case value.KindDuration:
		d := v.Duration()
		return appendInts(dst, tagDuration, d.Months, d.Days, d.Seconds, int64(d.Nanos))
	}
	return appendNull(dst)
}

func appendInts(dst []byte, tag byte, fields ...int64) []byte {
	dst = AppendStruct(dst, tag, len(fields))
	for _, n := range fields {
		dst = AppendInt(dst, n)
	}
	return dst
}

func appendDateTime(dst []byte, t value.DateTime, localSeconds bool) []byte {
	offsetTag := byte(tagDateTime)
	zoneTag := byte(tagDateTimeZone)
	seconds := t.EpochSeconds
	if localSeconds {
		offsetTag = tagDateTimeOld
		zoneTag = tagDateTimeZoneOld
		seconds += int64(t.OffsetSeconds)
	}
	if t.Zone == "" {
		return appendInts(dst, offsetTag, seconds, int64(t.Nano), int64(t.OffsetSeconds))
	}
	dst = AppendInt(AppendInt(AppendStruct(dst, zoneTag, 3), seconds), int64(t.Nano))
	return AppendString(dst, t.Zone)
}

func appendPoint(dst []byte, p value.Point) []byte {
	tag := byte(tagPoint2D)
	fields := 3
	if p.ThreeDimensional() {
		tag, fields = tagPoint3D, 4
	}
	dst = AppendFloat(AppendFloat(AppendInt(AppendStruct(dst, tag, fields), int64(p.SRID)), p.X), p.Y)
	if p.ThreeDimensional() {
		dst = AppendFloat(dst, p.Z)
	}
	return dst
}
