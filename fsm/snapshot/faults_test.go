package snapshot

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/graph/store"
)

// exercise opens a store, takes a snapshot, receives another and unpacks that. It returns the last index that was acknowledged.
func exercise(files store.Files, dir string, stream []byte) (acknowledged uint64, err error) {
	s, err := Open(files, dir, func(string) {})
	if err != nil {
		return 0, err
	}
	var id string
	for _, index := range []uint64{20, 90} {
		sink, err := s.Create(hraft.SnapshotVersionMax, index, 2, hraft.Configuration{}, 7, nil)
		if err != nil {
			return acknowledged, err
		}
		if index == 20 {
			err = sink.(*Sink).Adopt(fill(files))
		} else {
			_, err = sink.Write(stream)
		}
		if err != nil {
			return acknowledged, errors.Join(err, sink.Cancel())
		}
		if err := sink.Close(); err != nil {
			return acknowledged, err
		}
		acknowledged, id = index, sink.ID()
	}
	_, source, err := s.Open(id)
	if err != nil {
		return acknowledged, err
	}
	_, unpacked := unpack(source, files, "/unpacked")
	_, err = s.Taken()
	return acknowledged, errors.Join(unpacked, source.Close(), err)
}

func TestStore_KeepsAWholeSnapshotWhicheverCallOfTheDiskFails(t *testing.T) {
	defer func(large map[string][]byte) { content = large }(content)
	content = map[string][]byte{"a-empty": nil, "b-small": []byte("small")}
	source := open(t, filesOn(vfs.NewMem()))
	_, stream := read(t, source, make1(t, source, 90))
	for failing := 1; ; failing++ {
		disk, seen := vfs.NewMem(), 0
		make1(t, open(t, filesOn(disk)), 10)
		acknowledged, err := exercise(filesOn(errorfs.Wrap(disk, errorfs.InjectorFunc(func(errorfs.Op) error {
			if seen++; seen == failing {
				return errorfs.ErrInjected
			}
			return nil
		}))), source.dir, stream)
		if seen < failing {
			if err != nil {
				t.Fatalf("without a fault: %v", err)
			}
			return
		}
		s := open(t, filesOn(disk))
		metas, err := s.List()
		if err != nil || len(metas) == 0 || metas[0].Index < acknowledged {
			t.Fatalf("call %d failed: got the snapshots %v (%v), want one of index %d or later", failing, metas, err, acknowledged)
		}
		_, raw := read(t, s, metas[0].ID)
		if _, err := unpack(bytes.NewReader(raw), filesOn(vfs.NewMem()), "/checked"); err != nil {
			t.Errorf("call %d failed: the newest snapshot is damaged: %v", failing, err)
		}
	}
}
