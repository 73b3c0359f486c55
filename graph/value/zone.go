package value

import (
	_ "embed"
	"encoding/binary"
	"sort"
	"strings"
	"sync/atomic"
	"time"
)

// zoneData is the time-zone database, created by scripts/gen/tzdata: a magic line, the release, the sorted names with the
// position of their data, and the data. The host's time zones are never used.
//
//go:embed zones.bin
var zoneData string

const (
	zoneMagic    = "NXTZ1\n"
	zoneRelease  = 16 // bytes for the release, padded with spaces
	zoneHeader   = len(zoneMagic) + zoneRelease + 4
	zoneNameSize = 40
	zoneRowSize  = zoneNameSize + 8 // name, padded with zeros; u32 position and u32 length of its data
	maxZones     = 1024
)

// loadedZones caches parsed zones, at most one entry per name. The content of an entry does not depend on who sets it.
// Entries are read and written atomically.
var loadedZones [maxZones]atomic.Pointer[time.Location]

// ZoneRelease returns the release of the embedded time-zone database.
func ZoneRelease() string {
	return strings.TrimRight(zoneData[len(zoneMagic):len(zoneMagic)+zoneRelease], " ")
}

// ZoneNames returns the names of all time zones, sorted.
func ZoneNames() []string {
	names := make([]string, zoneCount())
	for i := range names {
		names[i] = zoneName(i)
	}
	return names
}

func zoneCount() int {
	count := zoneData[zoneHeader-4 : zoneHeader]
	return int(binary.BigEndian.Uint32([]byte(count)))
}

func zoneName(i int) string {
	row := zoneData[zoneHeader+i*zoneRowSize:]
	return strings.TrimRight(row[:zoneNameSize], "\x00")
}

// loadZone returns a time zone by its name, which is case-sensitive.
func loadZone(name string) (*time.Location, error) {
	count := zoneCount()
	i := sort.Search(count, func(i int) bool { return zoneName(i) >= name })
	if i == count || zoneName(i) != name {
		return nil, temporalFault("there is no time zone %q", clip(name))
	}
	if loaded := loadedZones[i].Load(); loaded != nil {
		return loaded, nil
	}
	row := []byte(zoneData[zoneHeader+i*zoneRowSize:][zoneNameSize:zoneRowSize])
	place := binary.BigEndian.Uint32(row)
	length := binary.BigEndian.Uint32(row[4:])
	// The location is kept for good, and name may be a part of a long string.
	location, err := time.LoadLocationFromTZData(zoneName(i), []byte(zoneData[place:place+length]))
	if err != nil {
		return nil, temporalFault("the data of time zone %s is unreadable: %v", name, err)
	}
	loadedZones[i].Store(location)
	return location, nil
}

// zone is a named zone or, without a location, a fixed offset from UTC.
type zone struct {
	location *time.Location
	name     string
	offset   int32
}

// parseZone parses an offset such as Z, +01, -02:05:07 or GMT+08:00, or looks up a time zone by its name, in any case.
func parseZone(text string) (zone, error) {
	if offset, rest, ok := scanOffset(text); ok && rest == "" {
		return zone{offset: offset}, nil
	}
	if len(text) <= zoneNameSize { // a longer text names no zone, and is not worth a copy
		text = strings.ReplaceAll(text, " ", "_")
	}
	location, err := loadZone(text)
	if err == nil {
		return zone{location: location, name: text}, nil
	}
	for _, prefix := range []string{"UTC", "GMT", "UT"} {
		if len(text) > len(prefix) && strings.EqualFold(text[:len(prefix)], prefix) {
			if offset, rest, ok := scanOffset(text[len(prefix):]); ok && rest == "" {
				return zone{offset: offset}, nil
			}
		}
	}
	for i := range zoneCount() {
		if name := zoneName(i); strings.EqualFold(name, text) {
			location, err := loadZone(name)
			return zone{location: location, name: name}, err
		}
	}
	return zone{}, err
}

func (t DateTime) zone() (zone, error) {
	if t.Zone == "" {
		return zone{offset: t.OffsetSeconds}, nil
	}
	location, err := loadZone(t.Zone)
	return zone{location: location, name: t.Zone}, err
}

// ZoneAbbreviation returns the short name of the time zone at this time, such as CEST, or "" if it is only an offset.
func (t DateTime) ZoneAbbreviation() string {
	z, err := t.zone()
	if err != nil || z.location == nil {
		return ""
	}
	name, _ := time.Unix(t.EpochSeconds, 0).In(z.location).Zone()
	return name
}

// offsetAt returns the zone's offset at an instant.
func (z zone) offsetAt(epochSeconds int64) int32 {
	if z.location == nil {
		return z.offset
	}
	_, offset := time.Unix(epochSeconds, 0).In(z.location).Zone()
	return int32(offset)
}

// ofInstant returns an instant as a date and time in the zone.
func (z zone) ofInstant(epochSeconds int64, nano int32) DateTime {
	return DateTime{epochSeconds, nano, z.offsetAt(epochSeconds), z.name}
}

// at returns the instant of a local time. If clocks were set back and there are two, it is the one with the preferred
// offset, or else the earlier one. If clocks were set forward and there is none, the local time is moved forward by the
// gap.
func (z zone) at(local LocalDateTime, preferred int32) DateTime {
	if z.location == nil {
		return DateTime{local.EpochSeconds - int64(z.offset), local.Nano, z.offset, ""}
	}
	valid := func(offset int32) bool { return z.offsetAt(local.EpochSeconds-int64(offset)) == offset }
	before := z.offsetAt(local.EpochSeconds - SecondsPerDay)
	after := z.offsetAt(local.EpochSeconds + SecondsPerDay)
	switch {
	case valid(preferred):
		return z.ofInstant(local.EpochSeconds-int64(preferred), local.Nano)
	case valid(before):
		return z.ofInstant(local.EpochSeconds-int64(before), local.Nano)
	case valid(after):
		return z.ofInstant(local.EpochSeconds-int64(after), local.Nano)
	}
	return z.ofInstant(local.EpochSeconds-int64(before), local.Nano)
}

// noPreference is not a valid offset.
const noPreference = 1 << 30
