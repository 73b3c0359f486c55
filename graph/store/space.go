package store

import (
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"github.com/hivellm/nexus/tenancy"
)

// reader is implemented by Pebble's database, snapshots and indexed batches.
type reader interface {
	Get(key []byte) ([]byte, io.Closer, error)
	NewIter(o *pebble.IterOptions) (*pebble.Iterator, error)
}

// Space is read access to one tenant's database. It is a small value, safe for concurrent use while its store or
// snapshot is open. That of a batch is for the batch's goroutine.
type Space struct {
	from   hidden
	prefix [spacePrefixSize]byte
	view   *View
}

// Space returns one tenant's database. It panics for the zero tenant.
func (s *Store) Space(t tenancy.ID, db tenancy.DatabaseID) Space {
	return Space{from: s.db, prefix: spacePrefix(t, db)}
}

// Read returns a copy of a record's value, and whether the record exists.
func (sp Space) Read(kind Kind, suffix []byte) ([]byte, bool, error) {
	if sp.view != nil {
		return sp.readView(kind, suffix)
	}
	return read(sp.from, sp.key(kind, suffix))
}

// Scan calls fn for the records of a kind whose suffixes are at least from, in order. suffix and value are only valid
// during the call. An error of fn ends the scan and is returned unchanged.
func (sp Space) Scan(kind Kind, from []byte, fn func(suffix, value []byte) error) error {
	if sp.view != nil {
		return sp.scanView(kind, from, fn)
	}
	return scan(sp.from, sp.key(kind, nil), from, fn)
}

func (sp Space) key(kind Kind, suffix []byte) []byte {
	key := make([]byte, 0, spacePrefixSize+1+len(suffix))
	key = append(key, sp.prefix[:]...)
	key = append(key, byte(kind))
	return append(key, suffix...)
}

// System is read access to the system space.
type System struct{ from hidden }

// System returns the system space.
func (s *Store) System() System { return System{from: s.db} }

// Read returns a copy of a record's value, and whether the record exists.
func (sy System) Read(kind SystemKind, suffix []byte) ([]byte, bool, error) {
	return read(sy.from, systemKey(kind, suffix))
}

// Scan calls fn for the records of a kind whose suffixes are at least from, in order. suffix and value are only valid
// during the call. An error of fn ends the scan and is returned unchanged.
func (sy System) Scan(kind SystemKind, from []byte, fn func(suffix, value []byte) error) error {
	return scan(sy.from, systemKey(kind, nil), from, fn)
}

func systemKey(kind SystemKind, suffix []byte) []byte {
	key := make([]byte, 0, 2+len(suffix))
	key = append(key, partSystem, byte(kind))
	return append(key, suffix...)
}

func read(from hidden, key []byte) ([]byte, bool, error) {
	value, closer, err := from.(reader).Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, failure("read", err)
	}
	owned := append(make([]byte, 0, len(value)), value...)
	return owned, true, closer.Close()
}

// scan calls fn for the keys that begin with prefix, starting at prefix+start. fn gets the rest of the key.
func scan(from hidden, prefix, start []byte, fn func(suffix, value []byte) error) error {
	it, err := from.(reader).NewIter(&pebble.IterOptions{
		LowerBound: append(append([]byte(nil), prefix...), start...),
		UpperBound: after(prefix),
	})
	if err != nil {
		return failure("scan", err)
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return failure("scan", err)
		}
		if err := fn(it.Key()[len(prefix):], value); err != nil {
			return err
		}
	}
	if err := it.Error(); err != nil {
		return failure("scan", err)
	}
	return nil
}
