package store

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

// TestLayer_IsSeenWhenItTakesEffect compares a database with layers against maps of its content before and after each
// write. It uses Read and Scan through the view while layers are created, abandoned, merged and overwritten.
func TestLayer_IsSeenWhenItTakesEffect(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		s, err := Open("/s", Options{}.WithFS(vfs.NewMem()))
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		ann, index := tenancy.IDFromNumber(1), uint64(0)
		var view View
		var number uint32
		next := uint64(0) // the next id
		seen := map[uint64]string{}
		commit := func(b *Batch) {
			index++
			if err := b.Commit(index, 1); err != nil {
				t.Fatal(err)
			}
		}
		write := func(w interface {
			Set(Kind, []byte, []byte)
			Delete(Kind, []byte)
		}, into map[uint64]string) {
			for range rapid.IntRange(1, 5).Draw(t, "writes") {
				id := rapid.Uint64Range(0, next).Draw(t, "id")
				if id < next && rapid.IntRange(0, 2).Draw(t, "delete") == 0 {
					w.Delete(Node, appendID(nil, id))
					delete(into, id)
					continue
				}
				next = max(next, id+1)
				into[id] = fmt.Sprint(index, len(into))
				w.Set(Node, appendID(nil, id), []byte(into[id]))
			}
		}
		for range rapid.IntRange(1, 25).Draw(t, "steps") {
			b := s.NewBatch()
			switch rapid.IntRange(0, 4).Draw(t, "step") {
			case 0:
				write(b.Space(ann, 1).Seen(&view), seen)
				commit(b)
			case 1, 2: // a write in two parts
				from := FirstIDs{Nodes: next}
				number++
				hidden := view
				hidden.Until = &from
				made := maps.Clone(seen)
				write(b.Space(ann, 1).Layer(number, from), made)
				commit(b)
				check(t, s, ann, &hidden, seen)
				b = s.NewBatch()
				write(b.Space(ann, 1).Layer(number, from), made)
				if rapid.IntRange(0, 2).Draw(t, "given up") == 0 {
					b.Space(ann, 1).Layer(number, from).Drop()
					next = from.Nodes
				} else {
					view.Layers, seen = append(slices.Clone(view.Layers), number), made
				}
				commit(b)
			default:
				if err := b.Discard(); err != nil {
					t.Fatal(err)
				}
				if len(view.Layers) > 0 {
					if _, err := s.Fold(ann, 1, view.Layers[0], 20, func(BatchSystem) { view.Layers = slices.Clone(view.Layers[1:]) }); err != nil {
						t.Fatal(err)
					}
				}
			}
			check(t, s, ann, &view, seen)
		}
	})
}

func check(t *rapid.T, s *Store, tenant tenancy.ID, v *View, want map[uint64]string) {
	t.Helper()
	space, got := s.Space(tenant, 1).Seen(v), map[uint64]string{}
	last := -1
	err := space.Scan(Node, nil, func(suffix, value []byte) error {
		id := binary.BigEndian.Uint64(suffix)
		if int(id) <= last {
			t.Fatalf("scan returned id %d after %d", id, last)
		}
		last, got[id] = int(id), string(value)
		return nil
	})
	if err != nil || !maps.Equal(got, want) {
		t.Fatalf("scan returned %v, want %v (%v)", got, want, err)
	}
	for id := range uint64(12) {
		if v.Until != nil && id >= v.Until.Nodes {
			break // not visible to any reader
		}
		value, found, err := space.Read(Node, appendID(nil, id))
		if there, ok := want[id]; err != nil || found != ok || string(value) != there {
			t.Fatalf("id %d: got %q %v, want %q %v (%v)", id, value, found, there, ok, err)
		}
	}
}
