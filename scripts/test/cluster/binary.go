package cluster

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hivellm/nexus/scripts/test/planted/patch"
)

// Variant is how the binary is built.
type Variant struct {
	// Planted includes the planted bugs, which NEXUS_PLANT turns on.
	Planted bool
	// Race enables the race detector, which needs a C compiler.
	Race bool
	// Clock lets Node.SetClock shift the wall clock of one process, by an overlay of package time.
	Clock bool
}

func (v Variant) name() string {
	parts := []string{"nexus"}
	for _, part := range []struct {
		on   bool
		name string
	}{{v.Planted, "planted"}, {v.Race, "race"}, {v.Clock, "clock"}} {
		if part.on {
			parts = append(parts, part.name)
		}
	}
	return strings.Join(parts, "-")
}

// EnvBinary is the environment variable with the path of an existing binary to use for the plain variant instead of
// building one.
const EnvBinary = "NEXUS_BINARY"

// Root returns the root of the repository: the nearest parent folder with a go.mod.
func Root() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("find the repository: %w", err)
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
		parent := filepath.Dir(dir)
		if parent == dir {
			return "", errors.New("find the repository: no go.mod here or above")
		}
		dir = parent
	}
}

// Build builds the binary of a variant, if it is out of date, and returns its path. Only one process builds at a time.
func Build(ctx context.Context, v Variant) (string, error) {
	if ready := os.Getenv(EnvBinary); ready != "" && v == (Variant{}) {
		return filepath.Abs(ready)
	}
	root, err := Root()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(harnessDir(), fmt.Sprintf("checkout-%.6x", sha256.Sum256([]byte(root)))) // each has its own binaries
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("create a folder for binaries: %w", err)
	}
	unlock, err := lockFile(ctx, filepath.Join(dir, "build.lock"))
	if err != nil {
		return "", err
	}
	defer unlock()
	return build(ctx, v, root, dir)
}

func build(ctx context.Context, v Variant, root, dir string) (string, error) {
	path := filepath.Join(dir, v.name())
	args := []string{"build", "-trimpath", "-buildvcs=false", "-o", path} // as in BuildNeighbour, so that both share the libraries
	env := append(os.Environ(), "CGO_ENABLED=0")
	if v.Race {
		args = append(args, "-race")
		env = append(os.Environ(), "CGO_ENABLED=1")
	}
	if v.Planted || v.Clock {
		overlay, err := v.Overlay(root, dir)
		if err != nil {
			return "", err
		}
		args = append(args, "-overlay", overlay)
	}
	command := exec.CommandContext(ctx, "go", append(args, "./cmd/nexus")...)
	command.Dir, command.Env = root, env
	if out, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", v.name(), err, out)
	}
	return path, nil
}

// Overlay writes the file for "go build -overlay" into dir.
func (v Variant) Overlay(root, dir string) (file string, err error) {
	replace := map[string]string{}
	if v.Planted {
		if replace, err = patch.Overlay(root, dir); err != nil {
			return "", err
		}
	}
	if v.Clock {
		if err := overlayClock(dir, replace); err != nil {
			return "", err
		}
	}
	file = filepath.Join(dir, v.name()+"-overlay.json")
	return file, patch.WriteOverlay(file, replace)
}

// harnessDir returns the folder for this user's test binaries and locks.
func harnessDir() string {
	return filepath.Join(os.TempDir(), fmt.Sprintf("nexus-harness-%d", os.Getuid()))
}

// lockFile waits for an exclusive lock on a file. The kernel releases it if this process dies.
func lockFile(ctx context.Context, path string) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	err = Until(ctx, "the lock "+path, func() (bool, error) { return tryLock(file) })
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return func() { _ = file.Close() }, nil // closing releases the lock
}

func tryLock(file *os.File) (bool, error) {
	err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	return err == nil, err
}

// Shared returns a path in the shared data, which is in NEXUS_SHARED or in ../shared beside the repository, and reports
// whether it exists.
func Shared(parts ...string) (string, bool) {
	base := os.Getenv("NEXUS_SHARED")
	if base == "" {
		root, err := Root()
		if err != nil {
			return "", false
		}
		base = filepath.Join(filepath.Dir(root), "shared")
	}
	path := filepath.Join(append([]string{base}, parts...)...)
	_, err := os.Stat(path)
	return path, !errors.Is(err, fs.ErrNotExist) && err == nil
}
