package restore

import (
	"bytes"
	"errors"
	"io"
	"syscall"
	"testing"
)

func TestFanOut_OneFullDiskEndsAll(t *testing.T) {
	err := fanOut(bytes.NewReader(make([]byte, 1<<20)), 3, func(k int, copied io.ReadCloser) error {
		if k == 1 {
			return syscall.ENOSPC
		}
		_, err := io.Copy(io.Discard, copied)
		if err == nil {
			t.Errorf("reader %d saw a clean end", k)
		}
		return err
	})
	if !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("got %v, want the full disk", err)
	}
}
