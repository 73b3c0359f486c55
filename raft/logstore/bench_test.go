package logstore

import (
	"fmt"
	"testing"
)

// BenchmarkStoreLogs measures durable appends.
func BenchmarkStoreLogs(b *testing.B) {
	for _, sizeBytes := range []int{200, 8000, 256_000} {
		b.Run(fmt.Sprintf("bytes=%d", sizeBytes), func(b *testing.B) {
			log, err := Open(b.TempDir(), func(reason string) { b.Log(reason) })
			must(b, err)
			defer log.Close()
			b.ReportAllocs()
			for entry := entryOf(1, 1, sizeBytes); b.Loop(); entry.Index++ {
				must(b, log.StoreLog(entry))
			}
		})
	}
}
