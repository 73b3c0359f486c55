package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// fromGoRun reports whether "go run" built this program. Its file is deleted at the end.
func fromGoRun() bool {
	executable, err := os.Executable()
	return err == nil && slices.Contains(strings.Split(filepath.ToSlash(filepath.Dir(executable)), "/"), "exe") &&
		strings.Contains(executable, "go-build")
}

// commandName returns the command that runs this program.
func commandName() string {
	if fromGoRun() {
		return "go run ./cmd/nexus"
	}
	executable, err := os.Executable()
	if err != nil {
		return "nexus"
	}
	return executable
}

// parent is the process that has started this one. It is read at once, since it may end at any time.
var parent = os.Getppid()

// followParent cancels the context when the parent process is gone.
func followParent(ctx context.Context, cancel context.CancelCauseFunc) {
	go func() {
		ticker := time.NewTicker(100 * time.Millisecond)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				if os.Getppid() != parent {
					cancel(errors.New("the parent process has ended"))
				}
			}
		}
	}()
}
