package config

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/hivehub"
)

const (
	// manualPath is the page that documents the settings.
	manualPath = "../../../docs/reference/settings.md"
	// examplePath is the page with an example file.
	examplePath = "../../../docs/CONFIGURATION.md"
)

// manualRow matches a setting on the page: `key`<br>`VARIABLE` | type | default.
var manualRow = regexp.MustCompile("(?m)^\\| `([a-z0-9_.]+)`<br>`([A-Z0-9_]+)` \\| ([a-z]+) \\| (.*?) \\| .+ \\|$")

// manualKinds maps the page's type names to kinds.
var manualKinds = map[string]kind{
	"string": kindText, "path": kindText, "choice": kindText, "address": kindText, "duration": kindDuration,
	"boolean": kindBool, "list": kindList, "size": kindSize, "number": kindNumber,
}

func readManual(t *testing.T, path string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// TestManual_HasEverySetting checks that the page and the table have the same settings.
func TestManual_HasEverySetting(t *testing.T) {
	described := map[string]bool{}
	for _, row := range manualRow.FindAllStringSubmatch(readManual(t, manualPath), -1) {
		key, variable, typ, byDefault := row[1], row[2], row[3], row[4]
		s, ok := lookup(key)
		switch {
		case !ok:
			t.Errorf("%s documents %s, which is not a setting", manualPath, key)
			continue
		case described[key]:
			t.Errorf("%s documents %s twice", manualPath, key)
		case variable != s.environment():
			t.Errorf("%s: the page says %s, want %s", key, variable, s.environment())
		}
		if k, known := manualKinds[typ]; !known || k != s.kind {
			t.Errorf("%s: the documented type %q does not match the setting's", key, typ)
		}
		described[key] = true
		checkDefault(t, s, byDefault)
	}
	for _, s := range settings {
		if !described[s.key] {
			t.Errorf("%s does not document %s", manualPath, s.key)
		}
	}
}

// checkDefault checks a documented default that is a single value: setting it must change nothing.
func checkDefault(t *testing.T, s setting, text string) {
	t.Helper()
	value, ok := strings.CutPrefix(text, "`")
	value, rest, closed := strings.Cut(value, "`")
	if !ok || !closed || rest != "" {
		return
	}
	want, got := allDefaults(), allDefaults()
	if err := s.set(got, value); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: the documented default %s changes the configuration (error %v)", s.key, text, err)
	}
}

// allDefaults returns the defaults, including those that other packages use for zero values.
func allDefaults() *Config {
	c := defaults()
	c.LockWait = api.DefaultLockWait
	c.HiveHub = HiveHub{
		Timeout: hivehub.DefaultTimeout, Poll: hivehub.DefaultPoll, UsageEvery: hivehub.DefaultUsageEvery, Fresh: hivehub.DefaultFresh, Stale: hivehub.DefaultStale,
		Expired: control.Policies{ByPlan: map[string]hivehub.ExpiredPolicy{}}, Retention: control.DefaultRetention,
	}
	return c
}

// TestManual_FileLoads checks that the page's example file is valid.
func TestManual_FileLoads(t *testing.T) {
	_, after, _ := strings.Cut(readManual(t, examplePath), "```toml\n")
	text, _, found := strings.Cut(after, "```\n")
	if !found {
		t.Fatalf("%s has no example file", examplePath)
	}
	file := write(t, text)
	c, err := Load(file, noEnvironment, nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.DataDir != filepath.Join(filepath.Dir(file), "data") {
		t.Errorf("got data_dir %s, want %s", c.DataDir, filepath.Join(filepath.Dir(file), "data"))
	}
}
