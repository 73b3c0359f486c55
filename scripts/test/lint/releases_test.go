package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// knowThePast has the product's files, by prefix, that may name old releases and levels: the state machine and the readers of stored formats.
var knowThePast = []string{"fsm/", "api/backup/", "cmd/nexus/backup/restore/", "raft/logstore/", "tenancy/accountcodec.go"}

var (
	oldRelease    = regexp.MustCompile(`(?:^|[^\d.])0\.(?:1|14|21|22)\.0(?:$|[^\d.]|\.\D|\.$)|\b(?:a90bc24|6e0b9c8|c4860037|85245b78|3b0cca88)`)
	levelNumber   = regexp.MustCompile(`(?i)\b(?:feature[ -]|below |from |since )levels?[ /]+(\d+)\b`)
	levelConstant = regexp.MustCompile(`\bcommand\.(Level[A-Z]\w*)`)
)

// TestLaws_OnlyStoredDataKnowsOldReleases: a node serves from command.MinServedLevel on, so a gate up to that level is dead code.
func TestLaws_OnlyStoredDataKnowsOldReleases(t *testing.T) {
	levels := readLevels(t)
	for _, p := range listPackages(t) {
		for _, name := range slices.Concat(p.GoFiles, p.IgnoredGoFiles) {
			path, err := filepath.Rel(root(t), filepath.Join(p.Dir, name))
			if err != nil {
				t.Fatal(err)
			}
			path = filepath.ToSlash(path)
			exempt := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
			if strings.HasSuffix(name, "_test.go") || exempt("scripts/") || slices.ContainsFunc(knowThePast, exempt) {
				continue
			}
			source, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				t.Fatal(err)
			}
			for i, line := range strings.Split(string(source), "\n") {
				if namesThePast(line, levels) {
					t.Errorf("%s:%d names a release or a feature level that no serving node has: %s", path, i+1, strings.TrimSpace(line))
				}
			}
		}
	}
}

func TestLaws_NamesOfOldReleasesAreFound(t *testing.T) {
	levels := readLevels(t)
	for line, want := range map[string]bool{
		"// A node of 0.22.0 sends none.": true, "// up to 0.14.0.": true, "// as 3b0cca88 did": true, "// It needs feature level 22.": true,
		"// Below level 9": true, "level < command.LevelCells": true, "level < command.LevelCapture": true,
		"// A leader of 0.23.0 asks for it.": false, `"10.0.1.0"`: false, `"0.1.0.7"`: false, "// It needs feature level 24.": false,
		"level < command.MinServedLevel": false, "// level 3 of the tree": false,
	} {
		if got := namesThePast(line, levels); got != want {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
	}
}

func namesThePast(line string, levels map[string]int) bool {
	served := levels["MinServedLevel"]
	for _, found := range levelNumber.FindAllStringSubmatch(line, -1) {
		if number, _ := strconv.Atoi(found[1]); number < served {
			return true
		}
	}
	for _, found := range levelConstant.FindAllStringSubmatch(line, -1) {
		if levels[found[1]] <= served {
			return true
		}
	}
	return oldRelease.MatchString(line)
}

// readLevels returns the constants of the feature levels by name.
func readLevels(t *testing.T) map[string]int {
	t.Helper()
	source, err := os.ReadFile(filepath.Join(root(t), "fsm", "command", "level.go"))
	levels := map[string]int{}
	for _, found := range regexp.MustCompile(`(?m)^\t(\w+) += (\d+)$`).FindAllStringSubmatch(string(source), -1) {
		levels[found[1]], _ = strconv.Atoi(found[2])
	}
	if levels["MinServedLevel"] == 0 {
		t.Fatalf("fsm/command/level.go has no MinServedLevel: %v", err)
	}
	return levels
}
