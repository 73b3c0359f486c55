package running

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestLoad_SlowsABodyThatIsMostlyFraming(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for readBytes, slowed := range map[int]bool{700: true, 4000: false} {
			load, began := NewTable(Config{}).Load(t.Context(), Owner{Free: true}), time.Now()
			for range 2000 {
				if err := load.ArrivedInChunks(readBytes); err != nil {
					t.Fatal(err)
				}
			}
			load.Release()
			if took := time.Since(began); (took > time.Second) != slowed {
				t.Errorf("2000 reads of %d bytes took %v", readBytes, took)
			}
		}
	})
}
