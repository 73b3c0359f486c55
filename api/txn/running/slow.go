package running

import (
	"fmt"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/hivellm/nexus/api/admission/oauth"
)

const (
	// slowLinesPerSecond and slowLinesBurst rate-limit the slow-query log, because during an outage every query is
	// slow.
	slowLinesPerSecond = 10
	slowLinesBurst     = 100
	// slowTextRunes is the maximum number of characters of a query's text that are logged.
	slowTextRunes = 2000
)

// SlowLog logs queries that took long. It is safe for concurrent use.
type SlowLog struct {
	logger         *slog.Logger
	threshold      atomic.Int64 // a time.Duration
	withText       atomic.Bool
	lines          *rate.Limiter
	count, omitted atomic.Uint64
}

// NewSlowLog returns a log for queries that take threshold or longer. withText includes the query text, which may
// contain tenants' data.
func NewSlowLog(logger *slog.Logger, threshold time.Duration, withText bool) *SlowLog {
	l := &SlowLog{logger: logger, lines: rate.NewLimiter(slowLinesPerSecond, slowLinesBurst)}
	l.Set(threshold, withText)
	return l
}

// Never is a threshold that no query reaches.
const Never = time.Duration(math.MaxInt64)

// Set replaces the arguments of NewSlowLog.
func (l *SlowLog) Set(threshold time.Duration, withText bool) {
	l.threshold.Store(int64(threshold))
	l.withText.Store(withText)
}

// Slow returns the number of slow queries since the node started, including those omitted from the log.
func (t *Table) Slow() uint64 {
	if t.config.Slow == nil {
		return 0
	}
	return t.config.Slow.count.Load()
}

// record counts and logs a finishing query if it was slow.
func (l *SlowLog) record(q *Query) {
	took := time.Since(q.started)
	if took < time.Duration(l.threshold.Load()) {
		return
	}
	l.count.Add(1)
	if !l.lines.Allow() {
		l.omitted.Add(1)
		return
	}
	info := q.info()
	line := []any{"elapsed_ms", took.Milliseconds(), "tenant", info.Tenant.String(), "database", info.Database, "key_id", oauth.ShortKeyID(info.KeyID),
		"function", info.Permission.Name(), "fingerprint", info.Fingerprint, "memory_bytes", info.MemoryBytes, "forwarded", info.Forwarded,
		"interrupted", q.Ended() != nil}
	if q.spec.Shape != nil {
		line = append(line, "shape", q.spec.Shape.ShapeID(), "request_id", q.spec.RequestID)
	}
	if q.spec.TraceID != "" {
		line = append(line, "trace_id", q.spec.TraceID)
	}
	if omitted := l.omitted.Swap(0); omitted > 0 {
		line = append(line, "omitted_before", omitted)
	}
	if l.withText.Load() {
		line = append(line, "query", fmt.Sprintf("%.*s", slowTextRunes, q.spec.Text))
	}
	l.logger.Warn("slow query", line...)
}
