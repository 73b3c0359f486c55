package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func start(t *testing.T, script string) (*nodeProcess, string) {
	t.Helper()
	earlier := goleak.IgnoreCurrent()
	t.Cleanup(func() { goleak.VerifyNone(t, earlier) })
	log := filepath.Join(t.TempDir(), "log")
	p, err := startNodeProcess(nodeProcessSpec{Name: "p", Executable: "/bin/sh", Arguments: []string{"-c", script}, LogFile: log})
	if err != nil {
		t.Fatal(err)
	}
	return p, log
}

func TestProcess_ReportsItsExit(t *testing.T) {
	p, log := start(t, "echo out; echo err >&2; exit 3")
	<-p.Done()
	content, err := os.ReadFile(log)
	if err != nil || string(content) != "out\nerr\n" || p.Outcome() != "exit status 3" {
		t.Errorf("got log %q, outcome %q, %v; want \"out\\nerr\\n\", \"exit status 3\"", content, p.Outcome(), err)
	}
}

func TestProcess_StopTerminates(t *testing.T) {
	p, _ := start(t, "cat >/dev/null") // exits when its standard input is closed
	if err := p.Stop(10 * time.Second); err != nil {
		t.Errorf("Stop: %v", err)
	}
}

func TestProcess_StopKillsAfterThePatience(t *testing.T) {
	p, log := start(t, "trap '' TERM; echo ready; while :; do read x; done")
	look := time.NewTicker(5 * time.Millisecond)
	defer look.Stop()
	for content := ""; content == ""; <-look.C { // until the trap is set
		read, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		content = string(read)
	}
	err := p.Stop(100 * time.Millisecond)
	if err == nil || !strings.Contains(err.Error(), "was killed") {
		t.Errorf("got %v, want an error that the process was killed", err)
	}
}
