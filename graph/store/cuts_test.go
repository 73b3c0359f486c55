package store

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/tenancy"
)

func TestCuts_SetOnlyBusyKindsApart(t *testing.T) {
	for _, c := range []struct{ tenants, tables uint64 }{{1, 2}, {100, 1}} {
		s, err := Open("/store", Options{}.WithFS(vfs.NewMem()))
		if err != nil {
			t.Fatal(err)
		}
		b := s.NewBatch()
		for id := range uint64(1000) {
			space := b.Space(tenancy.IDFromNumber(1+id*c.tenants/1000), 0)
			space.Set(Node, AppendID(nil, id), make([]byte, 1000))
			space.Set(Meta, nil, nil)
		}
		if err := b.Commit(1, 1); err != nil {
			t.Fatal(err)
		}
		if err := s.Flush(); err != nil {
			t.Fatal(err)
		}
		if got := dbOf(s).Metrics().Levels[0].TablesFlushed; got != c.tables {
			t.Errorf("the writes of %d tenants make %d tables, want %d", c.tenants, got, c.tables)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
