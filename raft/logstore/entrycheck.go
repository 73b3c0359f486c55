package logstore

import "encoding/binary"

// position is the index and term of an entry.
type position struct{ index, term uint64 }

func (p position) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, p.index), p.term)
}

const positionBytes = 16

func decodePosition(encoded []byte) position {
	return position{binary.BigEndian.Uint64(encoded), binary.BigEndian.Uint64(encoded[8:])}
}

// entryCheck checks the log's entries in order.
type entryCheck struct {
	damages []Damage
	last    position
}

func (c *entryCheck) look(_ uint32, key, value []byte) error {
	if len(key) != 8 {
		return damaged("a log entry has a key of %d bytes", len(key))
	}
	return c.next(binary.BigEndian.Uint64(key), value)
}

// next checks a stored value, and that it follows the one before it.
func (c *entryCheck) next(index uint64, value []byte) error {
	found := openSeal(index, value)
	term := found.term(index)
	before := found.seal.before
	if damage := len(c.damages); damage > 0 && c.damages[damage-1].Index == index-1 && c.damages[damage-1].Term == 0 {
		// only this entry still knows the term of the one before it
		c.damages[damage-1].Term = before
		c.last.term = before
	}
	follows := c.last.index != 0 && c.last.index == index-1
	if before != 0 && c.last.index != 0 && (!follows || c.last.term != before) {
		return damaged("entry %d does not follow the one before it", index)
	}
	if term == 0 || found.sealed && !found.whole {
		c.damages = append(c.damages, Damage{Index: index, Term: term})
	}
	c.last = position{index, term}
	return nil
}

// endsAt checks the last entry against a position that was recorded elsewhere, which also tells its term if it is damaged.
func (c *entryCheck) endsAt(want position) error {
	if count := len(c.damages); count > 0 && c.damages[count-1] == (Damage{Index: want.index}) {
		c.damages[count-1].Term = want.term
		c.last.term = want.term
	}
	if c.last != want {
		return damaged("the log ends at entry %d, not %d", c.last.index, want.index)
	}
	return nil
}
