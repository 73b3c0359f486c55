package fn

import (
	"cmp"
	"math"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// earthRadiusMeters is the radius of the sphere used for distances between geographic points.
const earthRadiusMeters = 6_378_140.0

func pointFunctions() []*Function {
	two := params(Param{"from", Point}, Param{"to", Point})
	distance := define("point.distance", Float, two, pointDistance, nullForOtherTypes)
	return []*Function{
		define("point", Point, params(Param{"coordinates", Map | Node | Relationship}), makePoint, reads),
		distance, alias(distance, "distance"),
		define("point.withinBBox", Boolean, params(Param{"point", Point}, Param{"lowerLeft", Point},
			Param{"upperRight", Point}), withinBox),
	}
}

func invalidPoint(format string, args ...any) error {
	return fault(ArgumentError, InvalidArgumentValue, "point(): "+format, args...)
}

// makePoint creates a point from {x, y[, z]} or {longitude, latitude[, height]}, with an optional crs or srid. If a
// coordinate or the system is null, so is the point. Other keys are ignored.
func makePoint(c *Context, args []value.Value) (value.Value, error) {
	m, err := pointComponents(c, args[0])
	if err != nil {
		return value.Null, err
	}
	geographic := has(m, "longitude") || has(m, "latitude")
	names := [3]string{"x", "y"}
	if geographic {
		names = [3]string{"longitude", "latitude"}
	}
	names[2] = thirdName(m, geographic)
	for _, name := range [...]string{names[0], names[1], names[2], "crs", "srid"} {
		if v, ok := m.Lookup(name); ok && v.IsNull() {
			return value.Null, nil
		}
	}
	var at [3]float64
	three := has(m, names[2])
	for i, name := range names[:2+btoi(three)] {
		v, ok := m.Lookup(name)
		if !ok {
			return value.Null, invalidPoint("%s is missing", name)
		}
		if at[i], ok = v.Number(); !ok {
			return value.Null, invalidPoint("%s must be a number, found %s", name, v.Kind())
		}
	}
	srid, err := reference(m, geographic, three)
	if err != nil {
		return value.Null, err
	}
	return checkedPoint(value.Point{SRID: srid, X: at[0], Y: at[1], Z: at[2]})
}

// checkedPoint refuses a latitude out of range, and wraps a longitude around.
func checkedPoint(p value.Point) (value.Value, error) {
	if isGeographic(p.SRID) && !(math.Abs(p.Y) <= 90) {
		return value.Null, invalidPoint("latitude must be between -90 and 90, found %g", p.Y)
	}
	if isGeographic(p.SRID) && math.Abs(p.X) > 180 && !math.IsInf(p.X, 0) {
		p.X = math.Remainder(p.X, 360)
	}
	return value.PointOf(p), nil
}

// CheckPoints treats the points in a parameter as point() treats coordinates. It copies only what it changes.
func CheckPoints(v value.Value) (checked value.Value, changed bool, err error) {
	var items []value.Value // nil until one changes
	each := func(count int, item func(i int) value.Value) {
		for i := 0; i < count && err == nil; i++ {
			if !(Point | List | Map).Has(item(i).Kind()) {
				continue
			}
			checked, changed, err = CheckPoints(item(i))
			if changed {
				for len(items) < count {
					items = append(items, item(len(items)))
				}
				items[i] = checked
			}
		}
	}
	switch {
	case v.Kind() == value.KindPoint:
		checked, err = checkedPoint(v.Point())
		return checked, err == nil && checked.Point() != v.Point(), err
	case v.Kind() == value.KindList && v.Packed() == nil:
		each(v.Len(), v.Item)
		if items != nil {
			return value.List(items), true, err
		}
	case v.Kind() == value.KindMap:
		each(v.Map().Len(), func(i int) value.Value { _, entry := v.Map().At(i); return entry })
		if items != nil {
			var b value.MapBuilder
			for i, item := range items {
				key, _ := v.Map().At(i)
				b.Set(key, item)
			}
			return value.MapOf(b.Map()), true, err
		}
	}
	return v, false, err
}

var pointKeys = [...]string{"x", "y", "z", "longitude", "latitude", "height", "crs", "srid"}

// pointComponents returns a map with the components of a point in lower case. Of two spellings, that in lower case counts.
func pointComponents(c *Context, v value.Value) (*value.Map, error) {
	m, err := PropertiesOf(c, v)
	var spelled [len(pointKeys)]string
	for i := 0; err == nil && i < m.Len(); i++ {
		key, _ := m.At(i)
		for k, name := range pointKeys {
			if len(key) == len(name) && key != name && strings.EqualFold(key, name) && !has(m, name) {
				spelled[k] = key
			}
		}
		err = c.Poll(i)
	}
	if err != nil || spelled == [len(pointKeys)]string{} {
		return m, err
	}
	var b value.MapBuilder
	for k, name := range pointKeys {
		if component, ok := m.Lookup(cmp.Or(spelled[k], name)); ok {
			b.Set(name, component)
		}
	}
	return b.Map(), nil
}

func has(m *value.Map, key string) bool {
	_, ok := m.Lookup(key)
	return ok
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

// thirdName returns the key of the third coordinate. A number under the other usual name will do if the map names a system
// with three dimensions, or has a longitude and names none.
func thirdName(m *value.Map, geographic bool) string {
	usual, other := "z", "height"
	if geographic {
		usual, other = other, usual
	}
	if v, _ := m.Lookup(other); has(m, usual) || !Number.Has(v.Kind()) || v.IsNull() {
		return usual
	}
	if srid, err := namedReference(m); err == nil && (srid == 0 && geographic || value.Point{SRID: srid}.ThreeDimensional()) {
		return other
	}
	return usual
}

func isGeographic(srid int32) bool { return srid == value.SRIDWGS84_2D || srid == value.SRIDWGS84_3D }

// reference returns the coordinate reference system and checks that it matches the coordinates.
func reference(m *value.Map, geographic, three bool) (int32, error) {
	srid, err := namedReference(m)
	if err != nil {
		return 0, err
	}
	if srid == 0 {
		return defaultReference(geographic, three), nil
	}
	if (value.Point{SRID: srid}).ThreeDimensional() != three {
		return 0, invalidPoint("the number of coordinates does not match the coordinate reference system %d", srid)
	}
	if geographic && !isGeographic(srid) {
		return 0, invalidPoint("longitude and latitude cannot be used with the coordinate reference system %d", srid)
	}
	return srid, nil
}

func defaultReference(geographic, three bool) int32 {
	switch {
	case geographic && three:
		return value.SRIDWGS84_3D
	case geographic:
		return value.SRIDWGS84_2D
	case three:
		return value.SRIDCartesian_3D
	}
	return value.SRIDCartesian_2D
}

// namedReference reads crs or srid; it returns 0 if neither is given.
func namedReference(m *value.Map) (int32, error) {
	crs, named := m.Lookup("crs")
	srid, numbered := m.Lookup("srid")
	switch {
	case named && numbered:
		return 0, invalidPoint("crs and srid cannot be used together")
	case named:
		if crs.Kind() != value.KindString {
			return 0, invalidPoint("crs must be STRING, found %s", crs.Kind())
		}
		if n, ok := references[strings.ToLower(crs.Str())]; ok {
			return n, nil
		}
		return 0, invalidPoint("unknown crs %q", crs.Str())
	case numbered:
		return numberedReference(srid)
	}
	return 0, nil
}

func numberedReference(srid value.Value) (int32, error) {
	if srid.Kind() != value.KindInt {
		return 0, invalidPoint("srid must be INTEGER, found %s", srid.Kind())
	}
	switch n := srid.Int(); n {
	case value.SRIDWGS84_2D, value.SRIDWGS84_3D, value.SRIDCartesian_2D, value.SRIDCartesian_3D:
		return int32(n), nil
	default:
		return 0, invalidPoint("unknown srid %d", n)
	}
}

var references = map[string]int32{
	"wgs-84": value.SRIDWGS84_2D, "wgs-84-3d": value.SRIDWGS84_3D,
	"cartesian": value.SRIDCartesian_2D, "cartesian-3d": value.SRIDCartesian_3D,
}

// pointDistance is in metres between geographic points, otherwise in the unit of the coordinates; null for points of
// different systems.
func pointDistance(_ *Context, args []value.Value) (value.Value, error) {
	a := args[0].Point()
	b := args[1].Point()
	if a.SRID != b.SRID {
		return value.Null, nil
	}
	if isGeographic(a.SRID) {
		return value.Float(sphereDistance(a, b)), nil
	}
	return value.Float(math.Hypot(math.Hypot(a.X-b.X, a.Y-b.Y), a.Z-b.Z)), nil
}

// sphereDistance combines the great circle distance at the mean height of both points with their difference in height.
func sphereDistance(a, b value.Point) float64 {
	radians := math.Pi / 180
	latitudes := haversine((b.Y - a.Y) * radians)
	longitudes := haversine((b.X - a.X) * radians)
	h := latitudes + math.Cos(a.Y*radians)*math.Cos(b.Y*radians)*longitudes
	angle := 2 * math.Atan2(math.Sqrt(h), math.Sqrt(max(0, 1-h)))
	return math.Hypot(angle*(earthRadiusMeters+(a.Z+b.Z)/2), a.Z-b.Z)
}

func withinBox(_ *Context, args []value.Value) (value.Value, error) {
	p := args[0].Point()
	low := args[1].Point()
	high := args[2].Point()
	if p.SRID != low.SRID || p.SRID != high.SRID {
		return value.Null, nil
	}
	x := between(p.X, low.X, high.X)
	if isGeographic(p.SRID) && low.X > high.X { // across the 180th meridian
		x = p.X >= low.X || p.X <= high.X
	}
	return value.Bool(x && between(p.Y, low.Y, high.Y) && between(p.Z, low.Z, high.Z)), nil
}

func between(x, low, high float64) bool { return low <= x && x <= high }
