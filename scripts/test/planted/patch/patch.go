// Package patch plants bugs into copies of the product's files.
//
//	Overlay    writes the patched copies, and what go build -overlay needs to take them for the files
//	Apply      one unified diff, each hunk where its lines stand, wherever that is by now
//
// A patch needs no hunk for the import of scripts/test/planted: every copy gets it. A file that has changed around a bug makes its patch fail; the error names the hunk and shows the lines that it looks for.
package patch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Folder holds the patches, by the names of the files that they change, from the repository's root.
const Folder = "scripts/test/planted/patches"

const suffix = ".patch"

// Overlay writes the patched copies of all files into dir, and returns what takes the place of what: for the field Replace of
// an overlay. All patches that do not apply are in the error.
func Overlay(root, dir string) (replace map[string]string, err error) {
	replace = map[string]string{}
	var failed []error
	patches := os.DirFS(filepath.Join(root, Folder))
	walked := fs.WalkDir(patches, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, suffix) {
			return err
		}
		name := strings.TrimSuffix(path, suffix)
		copied := filepath.Join(dir, strings.ReplaceAll(name, "/", "_"))
		if err := patchFile(filepath.Join(root, name), filepath.Join(root, Folder, path), copied); err != nil {
			failed = append(failed, fmt.Errorf("%s/%s does not apply to %s: %w", Folder, path, name, err))
		}
		replace[filepath.Join(root, name)] = copied
		return nil
	})
	return replace, errors.Join(append(failed, walked)...)
}

// WriteOverlay writes the file for go build -overlay.
func WriteOverlay(path string, replace map[string]string) error {
	content, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return fmt.Errorf("encode the overlay: %w", err)
	}
	return os.WriteFile(path, content, 0o600)
}

func patchFile(source, patch, to string) error {
	text, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	diff, err := os.ReadFile(patch)
	if err != nil {
		return err
	}
	patched, err := Apply(string(text), string(diff))
	if err != nil {
		return err
	}
	clause := regexp.MustCompile(`(?m)^package \w+$`).FindStringIndex(patched)
	if clause == nil {
		return errors.New("it has no package clause")
	}
	return os.WriteFile(to, []byte(patched[:clause[1]]+`; import "github.com/hivellm/nexus/scripts/test/planted"`+patched[clause[1]:]), 0o600)
}

// Apply applies a unified diff to a text. A hunk goes where its old lines stand behind the hunk before it; its line numbers
// are not looked at.
func Apply(text, diff string) (string, error) {
	var out strings.Builder
	rest := text
	for number, h := range hunks(diff) {
		at := lineIndex(rest, h.old)
		if at < 0 {
			return "", fmt.Errorf("hunk %d looks for these lines, which are not there (any more):\n%s", number+1, indent(h.old))
		}
		out.WriteString(rest[:at])
		out.WriteString(h.new)
		rest = rest[at+len(h.old):]
	}
	out.WriteString(rest)
	return out.String(), nil
}

// hunk is what stands before and after a change, context included.
type hunk struct{ old, new string }

func hunks(diff string) (list []hunk) {
	for line := range strings.Lines(diff) {
		if strings.HasPrefix(line, "@@") {
			list = append(list, hunk{})
			continue
		}
		if len(list) == 0 { // the names of the files
			continue
		}
		h, text := &list[len(list)-1], line[1:]
		switch line[0] {
		case '-':
			h.old += text
		case '+':
			h.new += text
		case ' ':
			h.old, h.new = h.old+text, h.new+text
		}
	}
	return list
}

// lineIndex is where whole lines begin in a text, -1 for nowhere.
func lineIndex(text, lines string) int {
	for from := 0; ; {
		at := strings.Index(text[from:], lines)
		switch {
		case at < 0:
			return -1
		case from+at == 0 || text[from+at-1] == '\n':
			return from + at
		}
		from += at + 1
	}
}

func indent(lines string) string {
	return "    | " + strings.ReplaceAll(strings.TrimSuffix(lines, "\n"), "\n", "\n    | ")
}
