package hosts

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// Disk is the directory of a small file system in memory.
type Disk string

// Mount puts an existing directory with its content on a disk of its own.
func Mount(dir string, sizeBytes int) (Disk, error) {
	aside := dir + ".aside"
	if err := errors.Join(os.Rename(dir, aside), os.Mkdir(dir, 0o700)); err != nil {
		return "", err
	}
	if err := run("mount", "-t", "tmpfs", "-o", fmt.Sprintf("size=%d", sizeBytes), "tmpfs", dir); err != nil {
		return "", err
	}
	return Disk(dir), errors.Join(run("cp", "-a", aside+"/.", dir), os.RemoveAll(aside))
}

// Fill takes all room that the disk has now.
func (d Disk) Fill() error {
	if d == "" {
		return errors.New("only a disk of Mount is filled")
	}
	file, err := os.OpenFile(d.filler(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	for block := make([]byte, 1<<20); err == nil; {
		_, err = file.Write(block)
	}
	if errors.Is(err, syscall.ENOSPC) {
		err = nil
	}
	return errors.Join(err, file.Close())
}

// Free gives back what Fill has taken.
func (d Disk) Free() error { return os.Remove(d.filler()) }

// Unmount discards the disk.
func (d Disk) Unmount() error { return run("umount", "--lazy", string(d)) }

func (d Disk) filler() string { return filepath.Join(string(d), "filler") }
