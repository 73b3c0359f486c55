package inspect

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"runtime/pprof"
	"slices"
	"sync"
	"syscall"
)

// journalLines is how many lines of the log are kept.
const journalLines = 2000

// harmless lists the attributes whose texts cannot come from a tenant. Messages are constants.
var harmless = []string{slog.MessageKey, slog.LevelKey, "node", "peer", "http", "bolt", "data", "version", "status", "tenant", "function", "fingerprint", "doing", "changed", "settings"}

// Journal keeps the end of a node's log. The zero value is ready, and safe for concurrent use.
type Journal struct {
	mu    sync.Mutex
	lines [journalLines][]byte // guarded by mu: a ring
	next  int                  // guarded by mu
}

// Beside returns a logger that writes to the journal too.
func (j *Journal) Beside(logger *slog.Logger) *slog.Logger {
	return slog.New(slog.NewMultiHandler(logger.Handler(), slog.NewTextHandler(j, &slog.HandlerOptions{ReplaceAttr: redact})))
}

// redact keeps numbers, times and harmless texts. An error may quote a query or a value, so only the system's cause stays.
func redact(_ []string, a slog.Attr) slog.Attr {
	if kind := a.Value.Kind(); kind != slog.KindString && kind != slog.KindAny || slices.Contains(harmless, a.Key) {
		return a
	}
	err, _ := a.Value.Any().(error)
	var cause syscall.Errno
	switch {
	case errors.As(err, &cause):
		return slog.String(a.Key, cause.Error())
	case errors.Is(err, context.DeadlineExceeded):
		return slog.String(a.Key, "timeout")
	}
	return slog.String(a.Key, "***")
}

// Write implements io.Writer, for one line at a time.
func (j *Journal) Write(line []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines[j.next] = bytes.Clone(line)
	j.next = (j.next + 1) % journalLines
	return len(line), nil
}

// Files returns this process's part of a bundle. Profiles hold stacks and sizes, but no arguments or contents.
func (j *Journal) Files(settings any) (map[string][]byte, error) {
	j.mu.Lock()
	log := bytes.Join(slices.Concat(j.lines[j.next:], j.lines[:j.next]), nil)
	j.mu.Unlock()
	var goroutines, heap bytes.Buffer
	encoded, err := json.MarshalIndent(settings, "", "  ")
	err = errors.Join(err, pprof.Lookup("goroutine").WriteTo(&goroutines, 1), pprof.Lookup("heap").WriteTo(&heap, 0))
	return map[string][]byte{"log.txt": log, "settings.json": encoded, "goroutines.txt": goroutines.Bytes(), "heap.pprof": heap.Bytes()}, err
}
