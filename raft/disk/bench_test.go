package disk

import (
	"fmt"
	"path/filepath"
	"testing"
)

// BenchmarkStoreLogs measures durable appends to raft.db and to segments.
func BenchmarkStoreLogs(b *testing.B) {
	for _, sizeBytes := range []int{200, 8000, 256_000} {
		for _, kind := range []string{"bolt", "segments"} {
			b.Run(fmt.Sprintf("bytes=%d/%s", sizeBytes, kind), func(b *testing.B) {
				log, err := Open(b.TempDir(), func(reason string) { b.Log(reason) })
				must(b, err)
				defer log.Close()
				if kind == "segments" {
					must(b, log.MoveToSegments())
				}
				b.ReportAllocs()
				for entry := entryOf(1, 1, sizeBytes); b.Loop(); entry.Index++ {
					must(b, log.StoreLog(entry))
				}
			})
		}
	}
}

// BenchmarkDeleteRange measures the removal of a compacted log: while it lasts, nothing can be appended.
func BenchmarkDeleteRange(b *testing.B) {
	for _, c := range []struct{ entries, sizeBytes int }{{8192, 200}, {8192, 20_000}} {
		b.Run(fmt.Sprintf("entries=%d/bytes=%d", c.entries, c.sizeBytes), func(b *testing.B) {
			store, err := openSealed(filepath.Join(b.TempDir(), FileName))
			if err != nil {
				b.Fatal(err)
			}
			next := uint64(1)
			for range b.N {
				b.StopTimer()
				first := next
				for ; next < first+uint64(c.entries); next += 512 {
					if err := store.StoreLogs(entries(next, next+511, 1, c.sizeBytes)); err != nil {
						b.Fatal(err)
					}
				}
				b.StartTimer()
				if err := store.DeleteRange(first, next-1); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
