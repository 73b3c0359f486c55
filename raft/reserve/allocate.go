package reserve

import (
	"bytes"
	"os"
)

// writeZeros allocates disk space where the system has no call for it.
func writeZeros(file *os.File, from, to int64) error {
	zeros := bytes.Repeat([]byte{0}, 256<<10)
	for from < to {
		n, err := file.WriteAt(zeros[:min(int64(len(zeros)), to-from)], from)
		if err != nil {
			return err
		}
		from += int64(n)
	}
	return nil
}
