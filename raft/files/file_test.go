package files

import (
	"os"
	"path/filepath"
	"testing"
)

// TestWriteZeros_AllocatesOrFails tests the replacement for systems without fallocate.
func TestWriteZeros_AllocatesOrFails(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "sheet"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteString("text"); err != nil {
		t.Fatal(err)
	}
	const size = 600 << 10
	if err := writeZeros(file, 4, size); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(file.Name())
	if err != nil || len(content) != size || string(content[:5]) != "text\x00" {
		t.Errorf("got %d bytes and error %v, want the text followed by zeros, %d bytes", len(content), err, size)
	}
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skipf("needs the /dev/full of Linux: %v", err)
	}
	defer full.Close()
	if err := writeZeros(full, 0, size); err == nil {
		t.Error("allocating space on a full disk succeeded")
	}
}
