package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// syncData makes a file's content and length durable, but not its times.
func syncData(handle *os.File) error {
	for {
		if err := unix.Fdatasync(int(handle.Fd())); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
