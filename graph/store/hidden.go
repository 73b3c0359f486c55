package store

import "github.com/cockroachdb/pebble/v2"

// hidden is a field that holds one of Pebble's types. Go compiles the methods of every generic type that a package can reach
// through the fields and method signatures of what it imports, also unexported ones. Pebble has hundreds, and every package
// above this one would compile them again. So our types name no such type, and the accessors are not methods.
type hidden any

func dbOf(s *Store) *pebble.DB       { return s.db.(*pebble.DB) }
func batchOf(b *Batch) *pebble.Batch { return b.batch.(*pebble.Batch) }
