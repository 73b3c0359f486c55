package fn

import (
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// Box is a range of x and y in the coordinate system of Low.
type Box struct{ Low, High value.Point }

// BoxesBetween returns disjoint boxes with all points that point.withinBBox accepts.
func BoxesBetween(low, high value.Point) []Box {
	if !isGeographic(low.SRID) || !(low.X > high.X) {
		return []Box{{low, high}}
	}
	east := Box{low, high}
	west := Box{low, high}
	east.High.X, west.Low.X = math.Inf(1), math.Inf(-1)
	return []Box{west, east}
}

// slack widens a box by more than the rounding errors of a distance.
const slack = 1 + 1e-6

// BoxesAround returns disjoint boxes with all points up to a distance from a centre.
func BoxesAround(centre value.Point, distance float64) []Box {
	endless := math.Inf(1)
	reach := distance * slack
	box := func(west, east, height float64) Box {
		return Box{value.Point{SRID: centre.SRID, X: west, Y: centre.Y - height}, value.Point{SRID: centre.SRID, X: east, Y: centre.Y + height}}
	}
	if !isGeographic(centre.SRID) {
		return []Box{box(centre.X-reach, centre.X+reach, reach)}
	}
	const degrees = 180 / math.Pi
	lowest := float64(earthRadiusMeters) // the sphere on which the distance is the widest angle
	if centre.ThreeDimensional() {
		lowest += centre.Z - reach/2
	}
	if !(lowest > 0) {
		return []Box{box(-endless, endless, endless)}
	}
	angle := reach / lowest
	height := angle * degrees
	width := math.Asin(math.Sin(angle)/math.Cos(centre.Y/degrees)) * degrees
	if !(math.Abs(centre.Y)+height < 90 && math.Abs(centre.X)+width < 180) { // a pole or the 180th meridian
		return []Box{box(-endless, endless, height)}
	}
	// A point that came as a parameter may have a longitude beyond 180.
	return []Box{box(-endless, -180, height), box(centre.X-width, centre.X+width, height), box(180, endless, height)}
}
