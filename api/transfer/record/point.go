package record

import (
	"cmp"
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

var errPoint = errors.New("not a point")

// parsePoint reads the map of a point, in Cypher or in JSON. system is the coordinate system if it names none.
func parsePoint(text, system string) (value.Value, error) {
	entries := Entries(strings.TrimSuffix(strings.TrimPrefix(text, "point("), ")"))
	third := strings.TrimSuffix(cmp.Or(entries["z"], entries["height"]), "null")
	x, errX := strconv.ParseFloat(cmp.Or(entries["x"], entries["longitude"]), 64)
	y, errY := strconv.ParseFloat(cmp.Or(entries["y"], entries["latitude"]), 64)
	z, errZ := strconv.ParseFloat(cmp.Or(third, "0"), 64)
	if err := cmp.Or(errX, errY, errZ); err != nil {
		return value.Null, err
	}
	cartesian := value.Point{SRID: value.SRIDCartesian_2D, X: x, Y: y}
	geographic := value.Point{SRID: value.SRIDWGS84_2D, X: x, Y: y}
	if third != "" {
		cartesian.SRID = value.SRIDCartesian_3D
		cartesian.Z = z
		geographic.SRID = value.SRIDWGS84_3D
		geographic.Z = z
	}
	implied := cartesian
	if entries["latitude"] != "" {
		implied = geographic
	}
	switch strings.ToLower(cmp.Or(entries["srid"], entries["crs"], system, implied.CRS())) {
	case cartesian.CRS(), strconv.Itoa(int(cartesian.SRID)):
		return value.PointOf(cartesian), nil
	case geographic.CRS(), strconv.Itoa(int(geographic.SRID)):
		if math.Abs(y) <= 90 {
			return value.PointOf(geographic), nil
		}
	}
	return value.Null, errPoint
}
