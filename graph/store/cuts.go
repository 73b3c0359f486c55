package store

import (
	"bytes"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// New nodes and relationships get rising ids, so a table of them overlaps no older one and could sink through the levels without
// being written again. But every batch also writes system and meta records, and a table that has both kinds spans all older
// records in between, which each compaction then rewrites. So tables are cut around the kinds of records that get most writes.
// The system's records and the beginning of a busy database get a cut too, or a table would reach from the former to the meta record of the
// latter, across all older tenants. Cutting around all would make thousands of tiny tables where thousands of tenants write.

const (
	// sampleEveryBytes is how much is written between two samples, and samples how many are kept: about a memtable's worth.
	sampleEveryBytes = 128 << 10
	samples          = 32
	// busySamples is how many of them make a kind busy, so at most eight are.
	busySamples = 4
)

// kindPrefix is what the keys of one kind of records of one database begin with.
type kindPrefix [spacePrefixSize + 1]byte

// cuts decides where tables end. It changes how records are spread over files, never what is read. Safe for concurrent use.
type cuts struct {
	mu      sync.Mutex // guards all below
	sampled []kindPrefix
	bytes   int      // written since the last sample
	fences  [][]byte // sorted
}

// fence makes all new tables end at some sorted keys, until the next call.
func (c *cuts) fence(keys ...[]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fences = keys
}

// wrote notes that records of one kind were written.
func (c *cuts) wrote(prefix kindPrefix, sizeBytes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.bytes += sizeBytes; c.bytes >= sampleEveryBytes; c.bytes -= sampleEveryBytes {
		c.sampled = append(c.sampled[max(0, len(c.sampled)+1-samples):], prefix)
	}
}

// policyOf implements pebble.SpanPolicyFunc: a table that begins at start ends at the next fence or border of a busy kind.
func policyOf(c *cuts) pebble.SpanPolicyFunc {
	return func(start []byte) (policy pebble.SpanPolicy, end []byte, err error) {
		c.mu.Lock()
		sampled := slices.Clone(c.sampled)
		fences := c.fences
		c.mu.Unlock()
		end = nextBorder(sampled, start)
		if bytes.Compare(start, []byte{partTenant}) < 0 {
			end = []byte{partTenant}
		}
		for _, fence := range fences {
			if bytes.Compare(start, fence) < 0 && (end == nil || bytes.Compare(fence, end) < 0) {
				end = fence
			}
		}
		return policy, end, nil
	}
}

// nextBorder returns the first border of a busy kind, or the beginning of its database, after a key, or nil. It sorts the samples.
func nextBorder(sampled []kindPrefix, start []byte) []byte {
	slices.SortFunc(sampled, func(a, b kindPrefix) int { return bytes.Compare(a[:], b[:]) })
	for i := busySamples - 1; i < len(sampled); i++ {
		switch prefix := sampled[i][:]; {
		case sampled[i] != sampled[i+1-busySamples]:
		case bytes.HasPrefix(start, prefix):
			return after(prefix)
		case bytes.Compare(start, prefix[:spacePrefixSize]) < 0:
			return prefix[:spacePrefixSize]
		case bytes.Compare(start, prefix) < 0:
			return prefix
		}
	}
	return nil
}
