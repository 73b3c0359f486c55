package store

// Metrics are figures about a store, for monitoring.
type Metrics struct {
	// DiskBytes is the disk space of its files.
	DiskBytes uint64
	// MemTableBytes is the data in memory that waits to be flushed, CacheBytes the size of the block cache.
	MemTableBytes, CacheBytes uint64
	// Flushes and Compactions count from the opening of the store; CompactingBytes is the size of those in progress.
	Flushes, Compactions int64
	CompactingBytes      int64
	// ReadAmplification is the number of sorted runs that a read may have to search.
	ReadAmplification int
}

// Metrics returns the current figures. Safe for concurrent use.
func (s *Store) Metrics() Metrics {
	m := dbOf(s).Metrics()
	return Metrics{
		DiskBytes:         m.DiskSpaceUsage(),
		MemTableBytes:     m.MemTable.Size,
		CacheBytes:        uint64(max(0, m.BlockCache.Size)),
		Flushes:           m.Flush.Count,
		Compactions:       m.Compact.Count,
		CompactingBytes:   m.Compact.InProgressBytes,
		ReadAmplification: m.ReadAmp(),
	}
}
