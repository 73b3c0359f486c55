package main

import (
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

var allTargets = []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64"}

var versionPattern = regexp.MustCompile(`^\d+\.\d+\.\d+(-[0-9A-Za-z.]+)?$`)

// release is what all targets share.
type release struct {
	version, revision, maintainer string
	time                          time.Time // of the commit
	work, out                     string
	contents                      tree
	made                          []string // files in out
}

func main() {
	targets := flag.String("targets", "", "some of "+strings.Join(allTargets, ",")+" (default: all)")
	version := flag.String("version", "", "such as 1.2.3 (default: the tag of the commit, else the version in the source)")
	out := flag.String("out", "bin/dist", "folder for the results")
	flag.Parse()
	syscall.Umask(0o022)
	r := &release{version: *version, out: *out}
	if err := r.make(strings.Fields(strings.ReplaceAll(*targets, ",", " "))); err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

func (r *release) make(targets []string) (err error) {
	if len(targets) == 0 {
		targets = allTargets
	}
	for _, target := range targets {
		if !slices.Contains(allTargets, target) {
			return fmt.Errorf("the target %q is not one of %s", target, strings.Join(allTargets, ", "))
		}
		if _, err := exec.LookPath("dpkg-deb"); err != nil && strings.HasPrefix(target, "linux/") {
			return fmt.Errorf("the package for %s needs dpkg-deb: %w", target, err)
		}
	}
	if err := r.readCommit(); err != nil {
		return err
	}
	if r.work, err = os.MkdirTemp("", "nexus-dist-"); err != nil {
		return err
	}
	defer os.RemoveAll(r.work)
	if err := r.askNative(); err != nil {
		return err
	}
	for _, target := range targets {
		if err := r.makeTarget(target); err != nil {
			return fmt.Errorf("%s: %w", target, err)
		}
	}
	return r.writeChecksums()
}

// readCommit reads what git knows about the release.
func (r *release) readCommit() error {
	commit, err := run(nil, "git", "log", "-1", "--format=%H%n%cI%n%cn <%ce>")
	if err != nil {
		return err
	}
	fields := strings.Split(commit, "\n")
	r.revision, r.maintainer = fields[0], fields[2]
	if r.time, err = time.Parse(time.RFC3339, fields[1]); err != nil {
		return err
	}
	if r.version == "" {
		r.version, _ = run(nil, "git", "describe", "--tags", "--exact-match", "--match", "v[0-9]*") // fails without a tag
	}
	if r.version = strings.TrimPrefix(r.version, "v"); r.version != "" && !versionPattern.MatchString(r.version) {
		return fmt.Errorf("the version %q is not like 1.2.3 or 1.2.3-rc.1", r.version)
	}
	changes, err := run(nil, "git", "status", "--porcelain")
	if changes != "" {
		r.revision += "-dirty"
	}
	return err
}

// askNative builds the binary for this machine, which tells its version and writes its manual pages and completion.
func (r *release) askNative() error {
	binary, err := r.build(runtime.GOOS, runtime.GOARCH)
	if err != nil {
		return err
	}
	told, err := run(nil, binary, "version", "-o", "json")
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(told), &struct{ Version *string }{&r.version}); err != nil {
		return fmt.Errorf("read the version of the binary: %w", err)
	}
	r.contents, err = contentsOf(binary, r.work)
	return err
}

func (r *release) build(system, arch string) (binary string, err error) {
	binary = filepath.Join(r.work, "nexus-"+system+"-"+arch)
	_, err = run([]string{"CGO_ENABLED=0", "GOOS=" + system, "GOARCH=" + arch}, "go", "build", "-trimpath", "-buildvcs=false",
		"-ldflags=-s -w -X "+cliPackage+".linkedVersion="+r.version+" -X "+cliPackage+".linkedRevision="+r.revision, "-o", binary, "./cmd/nexus")
	return binary, err
}

func (r *release) makeTarget(target string) error {
	system, arch, _ := strings.Cut(target, "/")
	binary, err := r.build(system, arch)
	if err != nil {
		return err
	}
	files, err := r.filesOf(binary)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("nexus_%s_%s_%s", r.version, system, arch)
	archive, err := files.archive(name, r.time)
	if err != nil {
		return err
	}
	r.made = append(r.made, name+".tar.gz", name+".cdx.json")
	if err := (tree{name + ".tar.gz": archive, name + ".cdx.json": files[sbomFile]}).write(r.out); err != nil || system != "linux" {
		return err
	}
	return r.packDebian(files, arch)
}

func (r *release) writeChecksums() error {
	var sums []byte
	for _, name := range slices.Sorted(slices.Values(r.made)) {
		content, err := os.ReadFile(filepath.Join(r.out, name))
		if err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(content), name)
		fmt.Printf("%9d  %s\n", len(content), filepath.Join(r.out, name))
	}
	return tree{"SHA256SUMS": sums}.write(r.out)
}

// run returns the output of a program.
func run(environment []string, program string, arguments ...string) (string, error) {
	var notes strings.Builder
	command := exec.Command(program, arguments...)
	command.Env, command.Stderr = append(os.Environ(), environment...), &notes
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", command, err, &notes)
	}
	return strings.TrimSpace(string(out)), nil
}

// cliPackage has the variables that the linker sets.
const cliPackage = "github.com/hivellm/nexus/cmd/nexus/cli"
