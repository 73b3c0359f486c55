package cluster

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
)

// Neighbour is the commit of the previous release. Nodes of both releases run side by side while a cluster is upgraded.
// Update it with each release.
const Neighbour = "cf3d58e783d5"

// EnvNeighbour is the commit of another earlier release, to record its data or to compare with it.
const EnvNeighbour = "NEXUS_NEIGHBOUR"

// NeighbourCommit returns the commit of the release that BuildNeighbour builds.
func NeighbourCommit() string { return cmp.Or(os.Getenv(EnvNeighbour), Neighbour) }

// ErrNoNeighbour is the error if the previous release is not in the repository's history.
var ErrNoNeighbour = errors.New("the previous release (" + NeighbourCommit() + ") is not in the history; if this is a shallow clone, run git fetch --unshallow")

// BuildNeighbour builds the previous release from the repository's history, once, and returns the binary's path.
func BuildNeighbour(ctx context.Context) (string, error) { return BuildRelease(ctx, NeighbourCommit()) }

// BuildRelease is BuildNeighbour for the commit of any release.
func BuildRelease(ctx context.Context, commit string) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	dir := harnessDir()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("create a folder for binaries: %w", err)
	}
	unlock, err := lockFile(ctx, filepath.Join(dir, "build.lock"))
	if err != nil {
		return "", err
	}
	defer unlock()
	path := filepath.Join(dir, "nexus-"+commit)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return path, err
	}
	return path, buildRelease(ctx, root, commit, path)
}

// buildRelease builds to a temporary path and then renames the binary, so that an interrupted build is never used.
func buildRelease(ctx context.Context, root, commit, path string) error {
	source := path + ".source"
	if err := os.RemoveAll(source); err != nil { // left by an interrupted build
		return fmt.Errorf("remove an interrupted build of the previous release: %w", err)
	}
	defer os.RemoveAll(source)
	archive := exec.CommandContext(ctx, "git", "archive", "--format=tar", commit)
	var content, trouble bytes.Buffer
	archive.Dir, archive.Stdout, archive.Stderr = root, &content, &trouble
	if err := archive.Run(); err != nil {
		return fmt.Errorf("%w (git archive: %w: %s)", ErrNoNeighbour, err, bytes.TrimSpace(trouble.Bytes()))
	}
	if err := Unpack(&content, source); err != nil {
		return err
	}
	// With -trimpath, the build cache works for any folder.
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-o", path+".new", "./cmd/nexus")
	build.Dir, build.Env = source, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build the previous release: %w\n%s", err, out)
	}
	if err := os.Rename(path+".new", path); err != nil {
		return fmt.Errorf("build the previous release: %w", err)
	}
	return nil
}
