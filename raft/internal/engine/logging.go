package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// libraryLogger passes the library's log messages on to slog.
func libraryLogger(logger *slog.Logger) hclog.Logger {
	intercept := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: "raft", Level: hclog.Off, Output: io.Discard})
	intercept.RegisterSink(&logSink{logger: logger, lastLogged: map[string]time.Time{}})
	return intercept
}

// repeatInterval limits how often the same message is logged: while a node is down, the library repeats it many times a
// second.
const repeatInterval = 5 * time.Second

// maxLogged bounds the number of distinct messages that are tracked. The library has fewer than that.
const maxLogged = 1024

// logSink implements hclog.SinkAdapter.
type logSink struct {
	logger     *slog.Logger
	mu         sync.Mutex
	lastLogged map[string]time.Time // guarded by mu: when each message was last logged
}

// repeats reports whether a message was logged a moment ago.
func (s *logSink) repeats(message string) bool {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Sub(s.lastLogged[message]) < repeatInterval {
		return true
	}
	if len(s.lastLogged) < maxLogged {
		s.lastLogged[message] = now
	}
	return false
}

// Accept implements hclog.SinkAdapter. The library logs details of every term at "info"; they become debug here.
func (s *logSink) Accept(_ string, level hclog.Level, message string, args ...any) {
	ours := slog.LevelDebug
	switch level {
	case hclog.Warn:
		ours = slog.LevelInfo
	case hclog.Error:
		ours = slog.LevelWarn
	}
	if slices.ContainsFunc(args, closedHere) {
		ours = slog.LevelDebug
	}
	ctx := context.Background()
	if !s.logger.Enabled(ctx, ours) || (ours > slog.LevelDebug && s.repeats(message)) {
		return
	}
	for i, arg := range args {
		if format, isFormat := arg.(hclog.Format); isFormat && len(format) > 0 {
			if pattern, isText := format[0].(string); isText {
				args[i] = fmt.Sprintf(pattern, format[1:]...)
			}
		}
	}
	s.logger.Log(ctx, ours, "raft: "+message, args...)
}

// closedHere reports whether an argument is the error of a connection that this node has closed, as it does when it stops.
func closedHere(arg any) bool {
	err, _ := arg.(error)
	return errors.Is(err, net.ErrClosed)
}
