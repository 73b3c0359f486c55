package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// stalledInput interrupts the command that reads it, and never delivers anything.
type stalledInput struct{ interrupt func() }

func (s stalledInput) Read([]byte) (int, error) {
	s.interrupt()
	select {}
}

func TestCommand_EndsOnASignalWhileItsInputStalls(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	var notes strings.Builder
	work := t.TempDir()
	code := Run(ctx, []string{"backup", "verify", "-", "--work-dir", work}, stalledInput{func() { cancel(errors.New("a signal")) }}, io.Discard, &notes)
	if left, err := os.ReadDir(work); code != apierror.ExitFailure || !strings.Contains(notes.String(), "a signal") || err != nil || len(left) > 0 {
		t.Errorf("exit code %d, %s; left behind: %v (%v)", code, &notes, left, err)
	}
}

func TestProvisionOrRollBack_RemovesOnlyNewFiles(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "old"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := provisionOrRollBack(dir, func() (provision.Made, error) {
		return provision.Made{}, errors.Join(os.Mkdir(filepath.Join(dir, "n1"), 0o700), syscall.ENOSPC)
	})
	if left, _ := os.ReadDir(dir); !errors.Is(err, syscall.ENOSPC) || len(left) != 1 || left[0].Name() != "old" {
		t.Errorf("got %v and the files %v, want the full disk and only the old file", err, left)
	}
}
