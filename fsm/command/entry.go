package command

import (
	"encoding/binary"
	"fmt"

	"github.com/hivellm/nexus/fsm/fields"
)

// The first byte of a log entry is its version.
const (
	entryVersion = 1
	timedVersion = 2 // from LevelClusterTime on; a Reading follows

	readingFieldBytes = 6
	timedHeadBytes    = 1 + 2*readingFieldBytes
)

// Reading is what the leader's clocks showed when it made an entry.
type Reading struct {
	// MonotonicMs counts from a moment that is the same throughout a term.
	MonotonicMs int64
	// ClockMs is the Unix time on which a majority of the voters agrees, or 0 if there is none.
	ClockMs int64
}

// maxEntryCommands bounds the commands of an entry.
const maxEntryCommands = 1 << 16

// Pack encodes commands as one log entry: a version, then each command preceded by its length as an unsigned varint.
func Pack(commands [][]byte) []byte { return pack([]byte{entryVersion}, commands) }

// PackTimed is Pack with a reading, which needs LevelClusterTime. A time before 1970 or after the year 10 889 becomes 0.
func PackTimed(r Reading, commands [][]byte) []byte {
	head := append(make([]byte, 0, timedHeadBytes), timedVersion)
	for _, ms := range [...]int64{r.MonotonicMs, r.ClockMs} {
		if ms>>(8*readingFieldBytes) != 0 {
			ms = 0
		}
		head = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(head, uint16(ms>>32)), uint32(ms))
	}
	return pack(head, commands)
}

// ReadingOf returns the reading of an entry, if it has one.
func ReadingOf(entry []byte) (Reading, bool) {
	if len(entry) < timedHeadBytes || entry[0] != timedVersion {
		return Reading{}, false
	}
	field := func(b []byte) int64 {
		return int64(binary.BigEndian.Uint16(b))<<32 | int64(binary.BigEndian.Uint32(b[2:]))
	}
	return Reading{MonotonicMs: field(entry[1:]), ClockMs: field(entry[1+readingFieldBytes:])}, true
}

func pack(head []byte, commands [][]byte) []byte {
	size := len(head)
	for _, command := range commands {
		size += binary.MaxVarintLen32 + len(command)
	}
	entry := append(make([]byte, 0, size), head...)
	for _, command := range commands {
		entry = binary.AppendUvarint(entry, uint64(len(command)))
		entry = append(entry, command...)
	}
	return entry
}

// Unpack splits an entry into its commands, which share memory with it. Errors wrap fields.ErrMalformed or ErrUnknown.
func Unpack(entry []byte) ([][]byte, error) {
	if len(entry) == 0 {
		return nil, fields.Malformed("an empty entry")
	}
	rest := entry[1:]
	switch {
	case entry[0] == entryVersion:
	case entry[0] != timedVersion:
		return nil, fmt.Errorf("entry version %d: %w", entry[0], ErrUnknown)
	case len(entry) < timedHeadBytes:
		return nil, fields.Malformed("an entry that ends within its clock reading")
	default:
		rest = entry[timedHeadBytes:]
	}
	var commands [][]byte
	for len(rest) > 0 {
		length, used := binary.Uvarint(rest)
		if used <= 0 || length > uint64(len(rest)-used) {
			return nil, fields.Malformed("command %d of an entry extends beyond its end", len(commands))
		}
		if len(commands) == maxEntryCommands {
			return nil, fields.Malformed("an entry of more than %d commands", maxEntryCommands)
		}
		end := used + int(length)
		commands = append(commands, rest[used:end:end])
		rest = rest[end:]
	}
	return commands, nil
}
