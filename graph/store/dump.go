package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/hivellm/nexus/tenancy"
)

// Visit is called with a record's complete key and its value, which are only valid during the call.
type Visit func(key, value []byte) error

// dumpCacheBytes is enough for a scan, which reads each block once.
const dumpCacheBytes = 4 << 20

// Dump visits the records of a closed store or a checkpoint in the order of their keys, and changes nothing. Unless only is
// zero, the databases of other tenants are left out.
func Dump(dir string, o Options, only tenancy.ID, visit Visit) (err error) {
	p := pebbleOptions(o, newHealth(o))
	p.ReadOnly = true
	p.CacheSize = dumpCacheBytes
	db, err := pebble.Open(dir, p)
	if err != nil {
		return failure("dump", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	databases := []byte{partTenant}
	if !only.IsZero() {
		prefix := tenantPrefix(only)
		databases = prefix[:]
	}
	var key []byte
	for _, prefix := range [][]byte{{partSystem}, databases} {
		err := scan(db, prefix, nil, func(suffix, value []byte) error {
			key = append(append(key[:0], prefix...), suffix...)
			return visit(key, value)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// fillBatchBytes is the size of Fill's batches.
const fillBatchBytes = 1 << 20

// Fill writes the records of a dump, in any order, into a new store, which then is at the position that they name.
func (s *Store) Fill(records func(put Visit) error) error {
	if applied, _ := s.Applied(); applied != 0 {
		return fmt.Errorf("fill the store in %s: it is not empty", s.dir)
	}
	b := s.NewBatch()
	err := records(func(key, value []byte) error {
		if _, err := DecodeKey(key); err != nil {
			return err
		}
		b.set(key, value)
		if b.Len() < fillBatchBytes {
			return nil
		}
		full := b
		b = s.NewBatch()
		return full.commitInPlace()
	})
	if err := errors.Join(err, b.commitInPlace()); err != nil {
		return err
	}
	return s.check()
}

// Positional reports whether a key is that of the store's format or position, which every dump needs.
func (k DecodedKey) Positional() bool {
	return k.System && (k.SystemKind == systemApplied || k.SystemKind == systemFormat)
}
