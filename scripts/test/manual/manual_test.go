package manual

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const root = "../../.."

// inRunbook matches the sections that package runbook runs, as PAGE#HEADING.
var inRunbook = regexp.MustCompile(`^(BACKUP#.*|CLUSTER#(Renew certificates|Renew by hand|Join with a token))$`)

var (
	block       = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```")
	likeCommand = regexp.MustCompile(`(?m)^(\$ )?(nexus|curl|make|go) `)
)

// pages returns the commands of each page that has some, by its path without docs/ and .md. It leaves out the sections
// for which skip returns true.
func pages(t *testing.T, skip func(section string) bool) map[string][]string {
	found := map[string][]string{}
	read := func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".md" {
			return err
		}
		text, err := os.ReadFile(filepath.Join(root, file))
		name := strings.TrimSuffix(strings.TrimPrefix(file, "docs/"), ".md")
		sections := slices.DeleteFunc(strings.Split(string(text), "\n## "), func(section string) bool {
			heading, _, _ := strings.Cut(section, "\n")
			return skip(name + "#" + heading)
		})
		for _, b := range block.FindAllStringSubmatch(strings.Join(sections, "\n"), -1) {
			if b[1] == "sh" {
				found[name] = append(found[name], commands(t, file, b[2])...)
			} else if likeCommand.MatchString(b[2]) {
				t.Errorf("%s: a block with commands must begin with ```sh:\n%s", file, b[2])
			}
		}
		return err
	}
	for _, start := range []string{"README.md", "docs"} {
		if err := fs.WalkDir(os.DirFS(root), start, read); err != nil {
			t.Fatal(err)
		}
	}
	return found
}

// commands splits a block where bash finds a command complete.
func commands(t *testing.T, file, text string) (list []string) {
	var command string
	for line := range strings.Lines(text) {
		if trimmed := strings.TrimSpace(line); command == "" && (trimmed == "" || trimmed[0] == '#') {
			continue
		}
		if command += line; strings.HasSuffix(line, "\\\n") {
			continue
		}
		if complaint, err := exec.Command("bash", "-n", "-c", command).CombinedOutput(); err == nil && !strings.Contains(string(complaint), "here-document") {
			list, command = append(list, strings.TrimSpace(command)), ""
		}
	}
	if command != "" {
		t.Errorf("%s: bash cannot read\n%s", file, command)
	}
	return list
}

func TestPages_HaveWholeCommands(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("SKIPPED: needs bash")
	}
	for name, list := range pages(t, func(string) bool { return false }) {
		for _, command := range list {
			if code, _, _ := strings.Cut(command, " # "); strings.Contains(code, " …") || strings.Contains(code, "=…") {
				t.Errorf("%s leaves out a part of a command: %s", name, command)
			}
		}
	}
}

// follow runs commands as the reader of a page, and returns what happened.
func follow(t *testing.T, page string, list []string) (string, error) {
	ctx := cluster.Within(t, 15*time.Minute)
	binary, err := cluster.Build(ctx, cluster.Variant{})
	if err != nil {
		t.Fatal(err)
	}
	shell := exec.CommandContext(ctx, "unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "testdata/reader.sh", binary, t.TempDir(), page)
	shell.Args = append(shell.Args, list...)
	shell.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "NEXUS_") && !strings.HasPrefix(v, "NEXUS_MANUAL=") })
	out, err := shell.CombinedOutput()
	return string(out), err
}

func TestPages_RunAsWritten(t *testing.T) {
	if os.Getenv("NEXUS_MANUAL") == "" {
		t.Skip("SKIPPED: takes minutes, and needs unshare, ip, curl and jq; run make manual")
	}
	var ran, left int
	for name, list := range pages(t, inRunbook.MatchString) {
		t.Run(name, func(t *testing.T) {
			out, err := follow(t, name, list)
			ran, left = ran+strings.Count(out, "RAN "), left+strings.Count(out, "NOT RUN ")
			if t.Logf("\n%s", out); err != nil {
				t.Error(err)
			}
		})
	}
	t.Logf("%d commands ran, %d were not run", ran, left)
	for _, wrong := range []string{"nexus query --wrong | cat", "false && true", "nexus serve --config none.toml", "curl -s http://127.0.0.1:15474/none"} {
		t.Run("CanFail", func(t *testing.T) {
			if out, err := follow(t, "TUTORIAL", []string{"nexus dev --standalone", wrong}); err == nil || !strings.Contains(out, "FAILED "+wrong) {
				t.Errorf("got %v, want a failure of %s\n%s", err, wrong, out)
			}
		})
	}
}
