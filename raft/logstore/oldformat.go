package logstore

// The buckets of raft.db, as raft-boltdb names them.
const bucketLogs, bucketConf = "logs", "conf"

// lastKey is the key, among the values of the old format, of the index and term of the log's last entry.
const lastKey = "nexus/last"

// contents is what a check of raft.db has found.
//
// In the old format, which releases up to 0.23.0 begin a log in, the values are plain, and the bucket of the logs has the entries
// unless they were moved into segments. The sum of the values' checksums is in the otherwise unused sequence number of their
// bucket, with the id of the transaction that wrote it. The first release leaves another id there, and its values have no check.
type contents struct {
	values map[string][]byte // without lastKey
	// first and last delimit the entries after the last gap. A gap is left where a snapshot was installed.
	first uint64
	last  position
}

// load reads and checks the content of a file.
func (c *contents) load(f *file) error {
	var sequence uint64
	var sum uint32
	var entries entryCheck
	c.values = map[string][]byte{}
	buckets := 0
	err := f.buckets(func(name string, own uint64, walk func(visitor) error) error {
		buckets++
		switch name {
		case bucketConf:
			sequence = own
			return walk(func(_ uint32, key, value []byte) error {
				c.values[string(key)] = append([]byte(nil), value...)
				sum += checkOf(string(key), value)
				return nil
			})
		case bucketLogs:
			return walk(func(flags uint32, key, value []byte) error {
				before := entries.last.index
				err := entries.look(flags, key, value)
				if before == 0 || entries.last.index != before+1 {
					c.first = entries.last.index
				}
				return err
			})
		}
		return damaged("unexpected bucket %q", name)
	})
	if err != nil {
		return err
	}
	if buckets != 2 && f.txid > firstTransaction { // every release creates both with its first write
		return damaged("it has %d of its two buckets", buckets)
	}
	recordedEnd := c.values[lastKey]
	delete(c.values, lastKey)
	if uint32(sequence) == uint32(f.txid) {
		if uint32(sequence>>32) != sum {
			return damaged("the term and vote fail their checksum")
		}
		if len(recordedEnd) != positionBytes {
			return damaged("the position of the last log entry is missing")
		}
		err = entries.endsAt(decodePosition(recordedEnd))
	}
	c.last = entries.last
	return err
}
