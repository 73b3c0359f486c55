package boltcopy

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
	_ "time/tzdata" // the driver needs the zones of the source's values, which a container or Windows may lack

	"github.com/neo4j/neo4j-go-driver/v6/neo4j/dbtype"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// properties converts the properties of an entity, and lists those that cannot be carried.
func (d *Download) properties(kind string, id int64, sent any) *value.Map {
	all, _ := sent.(map[string]any)
	var kept value.MapBuilder
	for _, key := range slices.Sorted(maps.Keys(all)) {
		v, err := d.property(all[key])
		find := func(list *Findings, what string) {
			list.add(fmt.Sprintf("the property %.60q of a %s %s", key, kind, what), fmt.Sprintf("%s %d", kind, id))
		}
		if form := formOf(v); err == nil && form != "" && d.AsJSON {
			find(&d.Notes, "is "+form+", and becomes JSON text")
			v = value.String(string(value.AppendJSON(nil, v)))
		} else if err == nil && form != "" {
			err = errors.New("it is " + form + ", which --as-json keeps as text")
		}
		switch {
		case err != nil:
			find(&d.Omitted, "is left out: "+err.Error())
		case value.EncodedLen(v) > value.MaxPropertyBytes:
			find(&d.Omitted, fmt.Sprintf("is left out: it has more than %d bytes", value.MaxPropertyBytes))
		case len(key) > graph.MaxNameBytes:
			find(&d.Omitted, fmt.Sprintf("is left out: a name has at most %d bytes", graph.MaxNameBytes))
		case !v.IsNull():
			kept.Set(key, v)
		}
	}
	return d.fitted(kind, id, kept.Map())
}

// fitted leaves out the largest properties of an entity that is too large for a database.
func (d *Download) fitted(kind string, id int64, properties *value.Map) *value.Map {
	const recordOverhead, keyOverhead = 64, 3
	size := func(i int) int { _, v := properties.At(i); return keyOverhead + value.EncodedLen(v) }
	total := recordOverhead
	for i := range properties.Len() {
		total += size(i)
	}
	if total <= graph.MaxRecordBytes {
		return properties
	}
	order := make([]int, properties.Len())
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return size(b) - size(a) })
	var kept value.MapBuilder
	for _, i := range order {
		if key, v := properties.At(i); total > graph.MaxRecordBytes {
			total -= size(i)
			d.Omitted.add(fmt.Sprintf("a %s has more than %d MiB, so its property %.60q is left out", kind, graph.MaxRecordBytes>>20, key), fmt.Sprintf("%s %d", kind, id))
		} else {
			kept.Set(key, v)
		}
	}
	return kept.Map()
}

// formOf names a value that Memgraph stores and Nexus does not; "" for any other.
func formOf(v value.Value) string {
	var refused *value.NotStorableError
	switch {
	case v.Kind() == value.KindMap:
		return "a map or an enum"
	case errors.As(value.Storable(v), &refused) && refused.Size == 0:
		return "a list with lists, maps or null"
	}
	return ""
}

// property converts one property. A value of a type that the source's protocol lacks arrives as a map that names the type.
func (d *Download) property(sent any) (value.Value, error) {
	placeholder, _ := sent.(map[string]any)
	if name, unknown := placeholder["originalType"].(string); unknown && !d.memgraph {
		return value.Null, fmt.Errorf("its type %.40q is not supported", name)
	}
	return convert(sent)
}

func vector[T dbtype.VectorElement](t value.CoordinateType, sent dbtype.Vector[T]) (value.Value, error) {
	packed, err := binary.Append(nil, binary.BigEndian, sent.Elems)
	if err != nil {
		return value.Null, err
	}
	v, err := value.UnpackVector(t, packed)
	if err != nil {
		return value.Null, err
	}
	return value.VectorOf(v), nil
}

// convert returns the Cypher value for one of the driver's.
func convert(sent any) (_ value.Value, err error) {
	switch v := sent.(type) {
	case nil:
		return value.Null, nil
	case bool:
		return value.Bool(v), nil
	case int64:
		return value.Int(v), nil
	case float64:
		return value.Float(v), nil
	case string:
		return value.String(v), nil
	case []byte:
		return value.Bytes(v), nil
	case []any:
		items := make([]value.Value, len(v))
		for i := 0; i < len(v) && err == nil; i++ {
			items[i], err = convert(v[i])
		}
		return value.List(items), err
	case map[string]any:
		var entries value.MapBuilder
		for key, item := range v {
			converted, err := convert(item)
			if err != nil {
				return value.Null, err
			}
			entries.Set(key, converted)
		}
		return value.MapOf(entries.Map()), nil
	case dbtype.Point2D:
		return point(value.Point{SRID: int32(v.SpatialRefId), X: v.X, Y: v.Y}, value.SRIDWGS84_2D, value.SRIDCartesian_2D)
	case dbtype.Point3D:
		return point(value.Point{SRID: int32(v.SpatialRefId), X: v.X, Y: v.Y, Z: v.Z}, value.SRIDWGS84_3D, value.SRIDCartesian_3D)
	case dbtype.Vector[int8]:
		return vector(value.Integer8, v)
	case dbtype.Vector[int16]:
		return vector(value.Integer16, v)
	case dbtype.Vector[int32]:
		return vector(value.Integer32, v)
	case dbtype.Vector[int64]:
		return vector(value.Integer64, v)
	case dbtype.Vector[float32]:
		return vector(value.Float32, v)
	case dbtype.Vector[float64]:
		return vector(value.Float64, v)
	case *dbtype.InvalidValue:
		return value.Null, fmt.Errorf("the driver cannot read it: %w", v.Err)
	}
	return temporal(sent)
}

func point(p value.Point, systems ...int32) (value.Value, error) {
	if !slices.Contains(systems, p.SRID) {
		return value.Null, fmt.Errorf("points of the SRID %d are not supported", p.SRID)
	}
	return value.PointOf(p), nil
}

const secondsPerDay = 24 * 60 * 60

func temporal(sent any) (value.Value, error) {
	switch v := sent.(type) {
	case dbtype.Date:
		return value.DateOf(value.Date{EpochDays: v.Time().Unix() / secondsPerDay}), nil
	case dbtype.LocalTime:
		return value.LocalTimeOf(value.LocalTime{NanoOfDay: nanoOfDay(v.Time())}), nil
	case dbtype.Time:
		_, offset := v.Time().Zone()
		return value.TimeOf(value.Time{NanoOfDay: nanoOfDay(v.Time()), OffsetSeconds: int32(offset)}), nil
	case dbtype.LocalDateTime:
		return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: v.Time().Unix(), Nano: int32(v.Time().Nanosecond())}), nil
	case time.Time:
		return dateTime(v)
	case dbtype.Duration: // Memgraph's nanoseconds can be negative
		seconds := v.Seconds + int64(v.Nanos)/value.NanosPerSecond
		nanos := int64(v.Nanos) % value.NanosPerSecond
		if nanos < 0 {
			seconds--
			nanos += value.NanosPerSecond
		}
		return value.DurationOf(value.Duration{Months: v.Months, Days: v.Days, Seconds: seconds, Nanos: int32(nanos)}), nil
	}
	return value.Null, fmt.Errorf("the driver's type %T is not supported", sent)
}

func nanoOfDay(t time.Time) int64 {
	hour, minute, second := t.Clock()
	return int64((hour*60+minute)*60+second)*value.NanosPerSecond + int64(t.Nanosecond())
}

// offsetOnly is the driver's name for the location of a time without a named zone.
const offsetOnly = "Offset"

// dateTime keeps instant and zone. The offset of a named zone is that of Nexus's time zone database, not this machine's.
func dateTime(t time.Time) (value.Value, error) {
	_, offset := t.Zone()
	v := value.DateTimeOf(value.DateTime{EpochSeconds: t.Unix(), Nano: int32(t.Nanosecond()), OffsetSeconds: int32(offset)})
	zone := t.Location().String()
	if zone == offsetOnly {
		return v, nil
	}
	return value.TemporalFromMap(value.KindDateTime, value.SortedMap([]string{"datetime", "timezone"}, []value.Value{v, value.String(zone)}), value.Instant{})
}
