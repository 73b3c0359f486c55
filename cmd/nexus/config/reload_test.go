package config

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

const runningNode = `data_dir = "d"
node.name = "n1"
http.listen = "127.0.0.1:1"
cluster.secret_file = "s"
peer = {listen = "127.0.0.1:2", cert_file = "c", key_file = "k", ca_file = "a"}
`

const runningHub = "hivehub.url = \"http://127.0.0.1:3\"\nhivehub.service_key_file = \"h\"\n"

func TestReload_NamesWhatChangedAndWhatNeedsARestart(t *testing.T) {
	file := filepath.Join(t.TempDir(), "nexus.toml")
	load := func(text string, variables map[string]string) *Config {
		t.Helper()
		if err := os.WriteFile(file, []byte(runningNode+text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := Load(file, func(name string) (string, bool) { return variables[name], true }, nil)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for what, one := range map[string]struct {
		before, after    string
		variables        map[string]string
		changed, restart []string
	}{
		"another spelling":        {before: `memory.budget = "1GiB"`, after: `memory.budget = "1024MiB"`},
		"a default written out":   {after: "log.slow_query = \"1000ms\"\nraft.read_lease = true"},
		"a variable overrides it": {after: `log.level = "debug"`, variables: map[string]string{"NEXUS_LOG_LEVEL": "warn"}},
		"a line removed":          {before: `backup.archive_dir = "a"`, changed: []string{"backup.archive_dir"}},
		"both kinds": {
			after:   "log = {level = \"debug\", format = \"json\"}\nmemory.budget = \"1GiB\"",
			changed: []string{"log.level"}, restart: []string{"memory.budget", "log.format"},
		},
		"the running hub": {before: runningHub, after: runningHub + `hivehub.stale = "72h"`, changed: []string{"hivehub.stale"}},
		"a new hub":       {after: runningHub + `hivehub.poll = "1s"`, restart: []string{"hivehub.url", "hivehub.service_key_file", "hivehub.poll"}},
	} {
		running, next := load(one.before, one.variables), load(one.after, one.variables)
		got := running.Reload(next)
		if !slices.Equal(got.Changed, one.changed) || !slices.Equal(got.NeedRestart, one.restart) {
			t.Errorf("%s: changed %v and to restart %v, want %v and %v", what, got.Changed, got.NeedRestart, one.changed, one.restart)
		}
		if again := got.Config.Reload(next); len(again.Changed) > 0 || !slices.Equal(again.NeedRestart, one.restart) {
			t.Errorf("%s, a second time: changed %v and to restart %v, want nothing and %v", what, again.Changed, again.NeedRestart, one.restart)
		}
	}

	merged := load(runningHub, nil).Reload(load(runningHub+"hivehub.stale = \"72h\"\nlog = {level = \"debug\", format = \"json\"}", nil)).Config
	if merged.HiveHub.Stale != 72*time.Hour || merged.Log.Level != "debug" || merged.Log.Format != "text" {
		t.Errorf("got %+v and a stale window of %s, want the new level and window, and the old format", merged.Log, merged.HiveHub.Stale)
	}
}
