package main

import (
	"debug/buildinfo"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Places below an installation's prefix, such as /usr.
const (
	binaryFile = "bin/nexus"
	docDir     = "share/doc/nexus"
	manDir     = "share/man/man1"
	sbomFile   = docDir + "/sbom.cdx.json"
)

var completionFiles = map[string]string{
	"bash": "share/bash-completion/completions/nexus",
	"zsh":  "share/zsh/site-functions/_nexus",
	"fish": "share/fish/vendor_completions.d/nexus.fish",
}

// tree holds the contents of files by their paths.
type tree map[string][]byte

func (t tree) names() []string { return slices.Sorted(maps.Keys(t)) }

func (t tree) mode(name string) fs.FileMode {
	if strings.HasSuffix(name, binaryFile) || path.Dir(name) == "DEBIAN" && strings.HasPrefix(string(t[name]), "#!") {
		return 0o755
	}
	return 0o644
}

// read adds a file, or the files of a folder, under a name.
func (t tree) read(from, name string) error {
	return filepath.WalkDir(from, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			t[path.Join(name, strings.TrimPrefix(file, from))], err = os.ReadFile(file)
		}
		return err
	})
}

func (t tree) write(dir string) error {
	for name, content := range t {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, t.mode(name))); err != nil {
			return err
		}
	}
	return nil
}

// contentsOf returns the files that are the same for all targets. It runs the binary.
func contentsOf(binary, work string) (tree, error) {
	files, pages := tree{}, filepath.Join(work, "man")
	for shell, name := range completionFiles {
		script, err := run(nil, binary, "completion", shell)
		if err != nil {
			return nil, err
		}
		files[name] = []byte(script + "\n")
	}
	if _, err := run(nil, binary, "man", pages); err != nil {
		return nil, err
	}
	return files, errors.Join(files.read(pages, manDir), files.read("docs", docDir+"/docs"),
		files.read("README.md", docDir+"/README.md"), files.read("LICENSE", docDir+"/LICENSE"),
		files.read("mcp/memory/lexicon/CREDITS", docDir+"/THIRD-PARTY.lexicon"), files.read("cmd/nexus/console/dist/licenses.txt", docDir+"/THIRD-PARTY.console"))
}

// filesOf returns all files of one target.
func (r *release) filesOf(binary string) (tree, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	files := maps.Clone(r.contents)
	if err := files.read(binary, binaryFile); err != nil {
		return nil, err
	}
	if files[sbomFile], err = r.sbom(info, files[binaryFile]); err != nil {
		return nil, err
	}
	files[docDir+"/THIRD-PARTY"], err = notices(info)
	return files, err
}

var noticeFile = regexp.MustCompile(`(?i)^(licen[sc]e|copying|notice)`)

// notices returns the licences of Go and of the modules in a binary, which ask to be passed on with it.
func notices(info *buildinfo.BuildInfo) (text []byte, err error) {
	arguments := []string{"list", "-m", "-f", "{{.Path}}@{{.Version}} {{.Dir}}"}
	for _, module := range info.Deps {
		arguments = append(arguments, module.Path)
	}
	modules, err := run(nil, "go", arguments...)
	if err != nil {
		return nil, err
	}
	goRoot, err := run(nil, "go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	for line := range strings.SplitSeq("Go "+goRoot+"\n"+modules, "\n") {
		module, dir, _ := strings.Cut(line, " ")
		entries, err := os.ReadDir(dir)
		if err != nil {
			return nil, fmt.Errorf("read the licence of %s: %w", module, err)
		}
		entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.IsDir() || !noticeFile.MatchString(e.Name()) })
		if len(entries) == 0 {
			fmt.Fprintln(os.Stderr, "dist: found no licence of", module)
		}
		for _, entry := range entries {
			content, err := os.ReadFile(filepath.Join(dir, entry.Name()))
			if err != nil {
				return nil, err
			}
			text = fmt.Appendf(text, "==== %s: %s\n\n%s\n", module, entry.Name(), content)
		}
	}
	return text, nil
}
