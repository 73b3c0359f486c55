package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/scripts/test/planted/patch"
)

// planting is where a bug can be switched on.
var planting = regexp.MustCompile(`planted\.On\("([^"]+)"\)`)

// uncovered finds the names that patches plant and no row of the table catches, in order.
func uncovered(root string) ([]string, error) {
	var missing []string
	err := filepath.WalkDir(filepath.Join(root, patch.Folder), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, m := range planting.FindAllStringSubmatch(string(text), -1) {
			if name := m[1]; !caught(name) && !slices.Contains(missing, name) {
				missing = append(missing, name)
			}
		}
		return nil
	})
	slices.Sort(missing)
	return missing, err
}

// caught tells whether a row plants the name.
func caught(name string) bool {
	return slices.ContainsFunc(table, func(r row) bool {
		return slices.Contains(strings.Split(r.plant, ","), name)
	})
}
