package lexicon

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
	"sort"
)

// An entry is a stem, filled up with zeros, and a bit for each dimension. Entries are sorted.
const (
	Dimensions   = 300
	MaxStemBytes = 16
	signBytes    = 40
	entryBytes   = MaxStemBytes + signBytes
)

// maxDistance is in how many signs associated words differ at most. Unrelated ones differ in 150 ± 10.
const maxDistance = 126

//go:embed english.bin
var english []byte

// AppendEntry appends the entry of a stem.
func AppendEntry(dst []byte, stem string, vector *[Dimensions]float32) []byte {
	var entry [entryBytes]byte
	copy(entry[:MaxStemBytes], stem)
	for i, x := range vector {
		if x > 0 {
			entry[MaxStemBytes+i/8] |= 1 << (i % 8)
		}
	}
	return append(dst, entry[:]...)
}

// Associate is a word that is used like another.
type Associate struct{ entry, distance int32 }

// Stem returns its stem.
func (a Associate) Stem() string { return string(stemAt(int(a.entry))) }

// Similarity estimates the cosine between the two words: 0.25 for a loose association, 0.7 for a synonym.
func (a Associate) Similarity() float32 {
	return float32(math.Cos(math.Pi * float64(a.distance) / Dimensions))
}

// Associates returns those of a stem, the nearest first.
func Associates(stem string) (near []Associate) {
	own, found := find(stem)
	if !found {
		return nil
	}
	signs := signsAt(own)
	for i := range len(english) / entryBytes {
		if d := distance(signs, signsAt(i)); d <= maxDistance && i != own {
			near = append(near, Associate{int32(i), int32(d)})
		}
	}
	slices.SortFunc(near, func(a, b Associate) int { return int(cmp.Or(a.distance-b.distance, a.entry-b.entry)) })
	return near
}

func find(stem string) (entry int, found bool) {
	return sort.Find(len(english)/entryBytes, func(i int) int { return bytes.Compare([]byte(stem), stemAt(i)) })
}

func stemAt(entry int) []byte {
	return bytes.TrimRight(english[entry*entryBytes:][:MaxStemBytes], "\x00")
}

func signsAt(entry int) *[signBytes]byte {
	return (*[signBytes]byte)(english[entry*entryBytes+MaxStemBytes:])
}

func distance(a, b *[signBytes]byte) (n int) {
	for at := 0; at < signBytes; at += 8 {
		n += bits.OnesCount64(binary.LittleEndian.Uint64(a[at:at+8]) ^ binary.LittleEndian.Uint64(b[at:at+8]))
	}
	return n
}
