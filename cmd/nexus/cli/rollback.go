package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// provisionOrRollBack runs create, and removes what it has added to dir if the disk was full: those files would make the next
// attempt fail. After other errors they stay, since they may be another process's.
func provisionOrRollBack(dir string, create func() (provision.Made, error)) (provision.Made, error) {
	before, unread := os.ReadDir(dir)
	made, err := create()
	if !isDiskFull(err) || unread != nil && !errors.Is(unread, fs.ErrNotExist) {
		return made, err
	}
	after, _ := os.ReadDir(dir) // there may have been no room for dir itself
	for _, entry := range after {
		if !slices.ContainsFunc(before, func(old fs.DirEntry) bool { return old.Name() == entry.Name() }) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
		}
	}
	return made, err
}
