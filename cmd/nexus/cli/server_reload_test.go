package cli_test

import (
	"context"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
)

// TestReloading_ChangesARunningNodeOnSIGHUP signals the test's own process, so it must not run beside another node.
func TestReloading_ChangesARunningNodeOnSIGHUP(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "nexus.toml")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte("mode = \"standalone\"\nauth.required = false\ndata_dir = \"data\"\nhttp.listen = \"127.0.0.1:0\"\n"+text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(`log.slow_query = "off"`)
	var log apitest.Logged
	r := node.Reloading{Level: new(slog.LevelVar), Load: func() (*config.Config, error) {
		return config.Load(file, func(string) (string, bool) { return "", false }, nil)
	}}
	c, err := r.Load()
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- r.Run(ctx, c, node.Release{Version: "test"}, slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: r.Level})))
	}()
	defer func() {
		stop()
		if err := <-ended; err != nil || t.Failed() {
			t.Errorf("the node ended with %v; its log:\n%s", err, &log)
		}
	}()
	await := func(words ...string) {
		t.Helper()
		apitest.WaitFor(t, strings.Join(words, " "), func() bool { return log.Count(words...) > 0 })
	}
	reload := func(text string, logged ...string) {
		t.Helper()
		write(text)
		if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		await(logged...)
	}
	await("node started")
	address := regexp.MustCompile(`node started.* http=(\S+)`).FindStringSubmatch(log.String())[1]
	query := func(text string) {
		t.Helper()
		response, err := http.Post("http://"+address+"/cypher", "application/json", strings.NewReader(`{"query":"`+text+`"}`))
		if err != nil || response.Body.Close() != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("%s: got %v and %v", text, response, err)
		}
	}

	query("CREATE (:Before)")
	reload("log = {level = \"warn\", slow_query = \"1ns\", slow_query_text = true}\nbackup.archive_dir = \"archive\"\nmemory.budget = \"1GiB\"",
		"settings reloaded", "changed=backup.archive_dir,log.level,log.slow_query,log.slow_query_text")
	await("only after a restart", "settings=memory.budget")
	query("CREATE (:After)")
	await("slow query", "After")
	apitest.WaitFor(t, "the archive", func() bool {
		files, _ := os.ReadDir(filepath.Join(dir, "archive"))
		return len(files) > 0
	})

	reload(`log.level = "loud"`, "settings were not reloaded", "log.level")
	query("CREATE (:Unchanged)")
	await("slow query", "Unchanged")
	if r.Level.Level() != slog.LevelWarn || log.Count("slow query", "Before") > 0 {
		t.Errorf("the level is %s, want WARN, and no slow query from before the reload", r.Level.Level())
	}

	reload(`log = {level = "warn", slow_query = "off", slow_query_text = true}`, "settings reloaded", "changed=backup.archive_dir,log.slow_query")
	query("CREATE (:Off)")
	if log.Count("slow query", "Off") > 0 {
		t.Error("a query was logged after the log was turned off")
	}

	const scheduled = "log = {level = \"warn\", slow_query = \"off\", slow_query_text = true}\nbackup = {target = \"backups\", secret_file = \"secret\"}"
	reload(scheduled, "settings were not reloaded", "backup.secret_file")
	for i, changed := range []string{"changed=backup.target,backup.secret_file", "changed=backup.secret_file"} {
		identity, err := age.GenerateHybridIdentity()
		if err != nil || os.WriteFile(filepath.Join(dir, "secret"), []byte(identity.String()), 0o600) != nil {
			t.Fatal("the secret was not written")
		}
		reload(scheduled, "settings reloaded", changed)
		apitest.WaitFor(t, "a backup with the new secret", func() bool {
			files, _ := filepath.Glob(filepath.Join(dir, "backups", "*.nxb"))
			return len(files) > i
		})
	}
}
