package logstore

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"sync"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	// checkedPrefix precedes the key of every value that has a checksum. Earlier releases do not look at such keys.
	checkedPrefix = "checked/"
	// keysKey is the key of the list of all other keys, without which a lost value would pass for one that was never set.
	keysKey = "nexus/keys"
)

// stableStore is raft.db: raft-boltdb, with a checksum at the end of each value. The values are read
// and checked once, so that a page that is damaged later cannot make a running node forget its vote.
type stableStore struct {
	library *raftboltdb.BoltStore

	writing sync.Mutex        // held during a write
	mu      sync.RWMutex      // held too for a change; for reading, either lock is enough
	values  map[string][]byte // guarded by mu
}

// checkOf is the checksum of a stable value.
func checkOf(key string, value []byte) uint32 {
	sum := crc32.Update(0, castagnoli, binary.BigEndian.AppendUint32(nil, uint32(len(key))))
	return crc32.Update(crc32.Update(sum, castagnoli, []byte(key)), castagnoli, value)
}

// hasCheckedValues reports whether the pairs of a raft.db are those of a stableStore.
func hasCheckedValues(pairs map[string][]byte) bool {
	for key := range pairs {
		if strings.HasPrefix(key, checkedPrefix) {
			return true
		}
	}
	return false
}

// openStable opens a file whose pages have been checked.
func openStable(on boltFiles, path string) (*stableStore, error) {
	library, err := on.openStore(path, false)
	if err != nil {
		return nil, err
	}
	s := &stableStore{library: library, values: map[string][]byte{}}
	if err := s.load(); err != nil {
		return nil, errors.Join(err, library.Close())
	}
	return s, nil
}

func (s *stableStore) load() error {
	list, err := s.read(keysKey)
	if err != nil {
		return err
	}
	var keys []string
	if err := json.Unmarshal(list, &keys); err != nil {
		return damaged("the list of keys: %v", err)
	}
	for _, key := range keys {
		if s.values[key], err = s.read(key); err != nil {
			return err
		}
	}
	return nil
}

// read returns a value that must be in the file.
func (s *stableStore) read(key string) ([]byte, error) {
	stored, err := s.library.Get([]byte(checkedPrefix + key))
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return nil, damaged("the value of %s is missing", key)
	} else if err != nil {
		return nil, err
	}
	end := len(stored) - crc32.Size
	if end < 0 || binary.BigEndian.Uint32(stored[end:]) != checkOf(key, stored[:end]) {
		return nil, damaged("the value of %s fails its checksum", key)
	}
	return stored[:end], nil
}

func (s *stableStore) write(key string, value []byte) error {
	return s.library.Set([]byte(checkedPrefix+key), binary.BigEndian.AppendUint32(slices.Clone(value), checkOf(key, value)))
}

func (s *stableStore) writeKeys(keys []string) error {
	slices.Sort(keys)
	list, err := json.Marshal(keys)
	if err != nil {
		return err
	}
	return s.write(keysKey, list)
}

// Set stores a value durably. A new key counts once it is listed.
func (s *stableStore) Set(key, value []byte) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	err := s.write(string(key), value)
	if _, listed := s.values[string(key)]; err == nil && !listed {
		err = s.writeKeys(append(slices.Collect(maps.Keys(s.values)), string(key)))
	}
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[string(key)] = slices.Clone(value)
	return nil
}

// Get returns a copy of a value.
func (s *stableStore) Get(key []byte) ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	value, found := s.values[string(key)]
	if !found {
		return nil, raftboltdb.ErrKeyNotFound
	}
	return slices.Clone(value), nil
}

// Close closes the file.
func (s *stableStore) Close() error { return s.library.Close() }
