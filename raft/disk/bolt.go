package disk

import (
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"sync"

	hraft "github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// The buckets and their content have the format of raft-boltdb, so that the previous release can open the file.
var (
	bucketLogs = []byte("logs")
	bucketConf = []byte("conf")
)

// lastKey is the key, among the stable values, of the index and term of the log's last entry.
const lastKey = "nexus/last"

// sealed is raft.db below feature level 9, in the format that earlier releases read. Each entry has a seal. The stable
// values (the term, the vote) are kept in memory. The sum of their checksums is stored in the otherwise unused sequence
// number of their bucket, with the id of the transaction that wrote it. An earlier release leaves another id there, and
// then its values are accepted without a check.
type sealed struct {
	db      *bbolt.DB
	damages []Damage // found by load, in order

	writing sync.Mutex        // held during a transaction, and to change the fields below
	mu      sync.RWMutex      // held too for a change; for reading, either lock is enough
	stable  map[string][]byte // guarded by mu
	sum     uint32            // guarded by mu: of stable
	last    position          // guarded by mu
}

// open opens the file that load has checked, or creates it.
func (s *sealed) open(on boltFiles, path string) (err error) {
	info, missing := os.Stat(path)
	if s.db, err = on.open(path); err != nil {
		if isNew := errors.Is(missing, os.ErrNotExist) || missing == nil && info.Size() == 0; isNew && !errors.Is(err, berrors.ErrTimeout) {
			err = errors.Join(err, os.RemoveAll(path)) // a part of its first pages would count as damage
		}
		return err
	}
	if err := s.update(func(*change) error { return nil }); err != nil { // creates the buckets and writes the sum
		return errors.Join(err, s.db.Close())
	}
	return nil
}

// load reads and checks the content of a file before bbolt opens it.
func (s *sealed) load(f *file) error {
	var sequence uint64
	var entries entryCheck
	buckets := 0
	err := f.buckets(func(name string, own uint64, walk func(visitor) error) error {
		buckets++
		switch name {
		case string(bucketConf):
			sequence = own
			return walk(func(_ uint32, key, value []byte) error {
				s.stable[string(key)] = append([]byte(nil), value...)
				s.sum += checkOf(string(key), value)
				return nil
			})
		case string(bucketLogs):
			return walk(entries.look)
		}
		return damaged("unexpected bucket %q", name)
	})
	if err != nil {
		return err
	}
	if buckets != 2 && f.txid > firstTransaction { // every release creates both with its first write
		return damaged("it has %d of its two buckets", buckets)
	}
	s.damages, s.last = entries.damages, entries.last
	if uint32(sequence) != uint32(f.txid) {
		return nil // last written by an older release
	}
	if uint32(sequence>>32) != s.sum {
		return damaged("the term and vote fail their checksum")
	}
	return s.checkEnd(&entries)
}

// checkEnd compares the end of the log with the position that the last transaction recorded.
func (s *sealed) checkEnd(entries *entryCheck) error {
	said := s.stable[lastKey]
	if len(said) != positionBytes {
		return damaged("the position of the last log entry is missing")
	}
	if err := entries.endsAt(decodePosition(said)); err != nil {
		return err
	}
	s.last = entries.last
	return nil
}

// change is one write transaction.
type change struct {
	store      *sealed
	logs, conf *bbolt.Bucket
	set        map[string][]byte
	sum        uint32
	last       position
}

// update runs one durable transaction.
func (s *sealed) update(make func(c *change) error) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	tx, err := s.db.Begin(true)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after a commit
	c := &change{store: s, set: map[string][]byte{}, sum: s.sum, last: s.last}
	if c.logs, err = tx.CreateBucketIfNotExists(bucketLogs); err != nil {
		return err
	}
	if c.conf, err = tx.CreateBucketIfNotExists(bucketConf); err != nil {
		return err
	}
	if err := errors.Join(make(c), c.put(lastKey, c.last.encode())); err != nil {
		return err
	}
	if err := c.conf.SetSequence(uint64(c.sum)<<32 | uint64(uint32(tx.ID()))); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, value := range c.set {
		s.stable[key] = value
	}
	s.sum, s.last = c.sum, c.last
	return nil
}

// put sets a stable value. Each key may be set once per transaction.
func (c *change) put(key string, value []byte) error {
	if old, found := c.store.stable[key]; found {
		c.sum -= checkOf(key, old)
	}
	c.sum += checkOf(key, value)
	c.set[key] = append([]byte(nil), value...)
	return c.conf.Put([]byte(key), value)
}

// write writes an entry with its seal.
func (c *change) write(entry *hraft.Log) error {
	before := c.last.term
	if entry.Index != c.last.index+1 {
		before = termIn(c.logs, entry.Index-1)
	}
	value, err := sealEntry(nil, entry, before)
	if err != nil {
		return err
	}
	if entry.Index >= c.last.index {
		c.last = position{entry.Index, entry.Term}
	}
	return c.logs.Put(keyOf(entry.Index), value)
}

func keyOf(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

// termIn returns the term of an entry in the bucket, or 0 if there is none.
func termIn(logs *bbolt.Bucket, index uint64) uint64 {
	value := logs.Get(keyOf(index))
	if value == nil {
		return 0
	}
	return openSeal(index, value).term(index)
}

func (s *sealed) replace(entry *hraft.Log) error { return s.StoreLogs([]*hraft.Log{entry}) }

// StoreLogs implements hraft.LogStore.
func (s *sealed) StoreLogs(entries []*hraft.Log) error {
	return s.update(func(c *change) error {
		for _, entry := range entries {
			if err := c.write(entry); err != nil {
				return err
			}
		}
		return nil
	})
}

// DeleteRange implements hraft.LogStore.
func (s *sealed) DeleteRange(low, high uint64) error {
	return s.update(func(c *change) error {
		if high >= c.last.index {
			c.last = lastBefore(c.logs, low) // while no page is empty: bbolt's Cursor.Last does not end where all are
		}
		cursor := c.logs.Cursor()
		for key, _ := cursor.Seek(keyOf(low)); key != nil; {
			index := binary.BigEndian.Uint64(key)
			if index > high {
				break
			}
			if err := cursor.Delete(); err != nil {
				return err
			}
			key, _ = cursor.Seek(keyOf(index + 1)) // a search for low would visit every page that is empty by now
		}
		return nil
	})
}

// lastBefore returns the position of the last entry below an index.
func lastBefore(logs *bbolt.Bucket, index uint64) position {
	cursor := logs.Cursor()
	before := cursor.Prev
	if next, _ := cursor.Seek(keyOf(index)); next == nil {
		before = cursor.Last
	}
	key, value := before()
	if key == nil {
		return position{}
	}
	found := binary.BigEndian.Uint64(key)
	return position{found, openSeal(found, value).term(found)}
}

// view reads the log's bucket.
func (s *sealed) view(read func(logs *bbolt.Bucket) error) error {
	tx, err := s.db.Begin(false)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // nothing was written
	return read(tx.Bucket(bucketLogs))
}

// GetLog implements hraft.LogStore. The error is a *Damage for an entry that fails its check.
func (s *sealed) GetLog(index uint64, into *hraft.Log) error {
	return s.view(func(logs *bbolt.Bucket) error {
		value := logs.Get(keyOf(index))
		if value == nil {
			return hraft.ErrLogNotFound
		}
		err := openSeal(index, value).read(index, into)
		if damage := (*Damage)(nil); errors.As(err, &damage) && damage.Term == 0 {
			damage.Term = s.termAt(logs, index)
		}
		return err
	})
}

// termAt finds the term of an unreadable entry: the next entry records it, or the last transaction does.
func (s *sealed) termAt(logs *bbolt.Bucket, index uint64) uint64 {
	s.mu.RLock()
	last := s.last
	s.mu.RUnlock()
	if last.index == index {
		return last.term
	}
	if value := logs.Get(keyOf(index + 1)); value != nil {
		return openSeal(index+1, value).seal.before
	}
	return 0
}

// FirstIndex implements hraft.LogStore.
func (s *sealed) FirstIndex() (index uint64, err error) {
	err = s.view(func(logs *bbolt.Bucket) error {
		if key, _ := logs.Cursor().First(); key != nil {
			index = binary.BigEndian.Uint64(key)
		}
		return nil
	})
	return index, err
}

// LastIndex implements hraft.LogStore.
func (s *sealed) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.last.index, nil
}

// Set implements hraft.StableStore.
func (s *sealed) Set(key, value []byte) error {
	return s.update(func(c *change) error { return c.put(string(key), value) })
}

// Get implements hraft.StableStore. It answers from the values in memory, which load has checked.
func (s *sealed) Get(key []byte) ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	value, found := s.stable[string(key)]
	if !found {
		return nil, raftboltdb.ErrKeyNotFound
	}
	return append([]byte{}, value...), nil
}

// values returns the stable values that are not part of this format.
func (s *sealed) values() map[string][]byte {
	s.mu.RLock()
	defer s.mu.RUnlock()
	values := maps.Clone(s.stable)
	delete(values, lastKey)
	return values
}

// Close closes the file.
func (s *sealed) Close() error { return s.db.Close() }
