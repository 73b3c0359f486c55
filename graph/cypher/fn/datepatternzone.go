package fn

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hivellm/nexus/graph/value"
)

// maxOffset is the largest offset from UTC in seconds.
const maxOffset = 18 * 3600

// namedZone is a time zone that a text gives with V or z. It is zero if there is none.
type namedZone struct {
	// name is a region's name, or else "" and fixed is set.
	name  string
	fixed bool
	// offset is a fixed zone's offset, or that of an abbreviation.
	offset      int64
	abbreviated bool
}

// abbreviations has the regions for which the common abbreviations stand, and their offsets in hours.
var abbreviations = map[string]struct {
	region string
	hours  int64
}{
	"PST": {"America/Los_Angeles", -8}, "PDT": {"America/Los_Angeles", -7}, "MST": {"America/Denver", -7}, "MDT": {"America/Denver", -6},
	"CST": {"America/Chicago", -6}, "CDT": {"America/Chicago", -5}, "EST": {"America/New_York", -5}, "EDT": {"America/New_York", -4},
	"WET": {"Atlantic/Canary", 0}, "WEST": {"Atlantic/Canary", 1}, "BST": {"Europe/London", 1},
	"CET": {"Europe/Paris", 1}, "CEST": {"Europe/Paris", 2}, "EET": {"Europe/Bucharest", 2}, "EEST": {"Europe/Bucharest", 3},
	"JST": {"Asia/Tokyo", 9}, "AEST": {"Australia/Sydney", 10}, "AEDT": {"Australia/Sydney", 11},
}

// maxZoneBytes is more than the name of any zone has.
const maxZoneBytes = 40

var zoneNames = sync.OnceValue(value.ZoneNames)

// zoneName reads an offset, or the longest name of a zone, or perhaps an abbreviation.
func (s *scanner) zoneName(abbreviated bool) bool {
	for _, prefix := range []string{"", "UTC", "GMT", "UT"} {
		trial := *s
		if !trial.skip(prefix) {
			continue
		}
		if seconds, ok := trial.signedOffset(":", 2, 3); ok {
			s.rest = trial.rest
			s.zone = namedZone{fixed: true, offset: seconds}
			return true
		}
	}
	for length := min(len(s.rest), maxZoneBytes); length > 0; length-- {
		name := s.rest[:length]
		if short, known := abbreviations[name]; known && abbreviated {
			s.zone = namedZone{name: short.region, offset: short.hours * 3600, abbreviated: true}
		} else if _, known := slices.BinarySearch(zoneNames(), name); known {
			s.zone = namedZone{name: name}
		} else if name == "Z" || name == "UT" {
			s.zone = namedZone{fixed: true}
		} else {
			continue
		}
		s.rest = s.rest[length:]
		return true
	}
	return false
}

// offsetOf reads an offset in the form of a token, and returns it in seconds.
func (s *scanner) offsetOf(t token) (seconds int64, ok bool) {
	switch {
	case t.letter == 'O', t.letter == 'Z' && t.count == 4:
		return s.offsetFromGMT(t.count == 4)
	case (t.letter == 'X' || t.letter == 'Z' && t.count == 5) && s.skip("Z"):
		return 0, true
	case t.letter == 'Z' && t.count < 4, t.count == 2:
		return s.signedOffset("", 2, 2)
	case t.count == 1:
		if t.letter == 'x' && s.skip("+00") { // the form of no offset takes precedence
			return 0, true
		}
		return s.signedOffset("", 1, 2)
	case t.count == 3:
		return s.signedOffset(":", 2, 2)
	case t.count == 4:
		return s.signedOffset("", 2, 3)
	}
	return s.signedOffset(":", 2, 3)
}

// offsetFromGMT reads GMT, GMT+8 or GMT+8:30; if full, GMT or GMT+08:00.
func (s *scanner) offsetFromGMT(full bool) (seconds int64, ok bool) {
	switch {
	case !s.skip("GMT"):
		return 0, false
	case s.rest == "" || s.rest[0] != '+' && s.rest[0] != '-':
		return 0, true
	case full:
		return s.signedOffset(":", 2, 3)
	}
	return s.offsetParts(max(leadingDigits(s.rest[1:], 2), 1), ":", 1, 3)
}

// signedOffset reads a sign and from least to most of hours, minutes and seconds, with two digits each.
func (s *scanner) signedOffset(separator string, least, most int) (seconds int64, ok bool) {
	return s.offsetParts(2, separator, least, most)
}

func (s *scanner) offsetParts(hourDigits int, separator string, least, most int) (seconds int64, ok bool) {
	sign := int64(1)
	if s.skip("-") {
		sign = -1
	} else if !s.skip("+") {
		return 0, false
	}
	parts := 0
	for before, digits := "", hourDigits; parts < most; before, digits = separator, 2 {
		rest, separated := strings.CutPrefix(s.rest, before)
		if !separated || leadingDigits(rest, digits) < digits {
			break
		}
		n, err := strconv.ParseInt(rest[:digits], 10, 64)
		if err != nil || n > 59 {
			break
		}
		seconds += n * [...]int64{3600, 60, 1}[parts]
		s.rest = rest[digits:]
		parts++
	}
	return sign * seconds, parts >= least && seconds <= maxOffset
}

// offsetName returns an offset as the name of a time zone.
func offsetName(seconds int64) value.Value {
	sign := '+'
	if seconds < 0 {
		sign, seconds = '-', -seconds
	}
	return value.String(fmt.Sprintf("%c%02d:%02d:%02d", sign, seconds/3600, seconds/60%60, seconds%60))
}

// inZone returns a date and time, or a local one, in a zone.
func inZone(v, zone value.Value) (value.Value, error) {
	return value.TemporalFromMap(value.KindDateTime, value.NewMap([]string{"datetime", "timezone"}, []value.Value{v, zone}), value.Instant{})
}

// zoned places a local date and time. An offset in the text decides the instant, and a zone how it is shown.
func (f *fields) zoned(local value.Value) (value.Value, error) {
	zone := value.String(f.zone.name)
	if f.zone.name == "" {
		zone = offsetName(f.zone.offset)
	}
	if !f.given[offset] && !f.zone.abbreviated {
		return inZone(local, zone)
	}
	seconds := f.zone.offset
	if f.given[offset] {
		seconds = f.values[offset]
	}
	instant, err := inZone(local, offsetName(seconds))
	if err != nil || f.zone == (namedZone{}) {
		return instant, err
	}
	shown, err := inZone(instant, zone)
	if err == nil && !f.given[offset] && int64(shown.DateTime().OffsetSeconds) != seconds { // either the season or the hour is wrong
		return value.Null, fmt.Errorf("%s does not have the offset of this abbreviation on that date; write the offset instead", f.zone.name)
	}
	return shown, err
}
