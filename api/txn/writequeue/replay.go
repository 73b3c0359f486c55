package writequeue

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher"
)

// Limits of a single write command: the number of operations and their encoded size (R7).
const (
	MaxOperations   = 50_000
	MaxCommandBytes = command.MaxBytes - 64<<10 // leaves room for the command's other fields
)

const (
	maxRecordedRows = 16 << 10 // size limit, in bytes, of the result rows stored in a log command (R10)
	// maxRecordedText bounds the texts in a command's summary or error. No quota counts them, and an idempotency record keeps them.
	maxRecordedText = 2 << 10
	roundTimeout    = 5 * time.Second
)

// replay checks, before a job is executed, whether its idempotency key already has a record. If so, it stores the
// recorded result in m and returns true.
func (q *writeQueue) replay(m *member) bool {
	key := m.ticket.job.Idempotency
	if key == nil {
		return false
	}
	record, ok := q.set.config.Machine.PartRecord(q.place.Tenant, key)
	if !ok {
		return false
	}
	m.after = nil
	if record.Hash != key.Hash {
		m.err = fsm.ErrIdempotencyMismatch
		return true
	}
	m.result, m.err = replayed(record)
	return true
}

// Replay returns the recorded result for an idempotency key, and whether there is one. Callers use it when an attempt
// has ended without a known outcome.
func Replay(machine *fsm.StateMachine, place fsm.Place, key *command.IdempotencyKey) (Result, bool, error) {
	record, ok := machine.PartRecord(place.Tenant, key)
	switch {
	case !ok:
		return Result{}, false, nil
	case record.Hash != key.Hash:
		return Result{}, true, fsm.ErrIdempotencyMismatch
	}
	result, err := replayed(record)
	return result, true, err
}

// ResultFromApply builds the result of a forwarded write from the command as this node applied it. The idempotency
// record takes precedence, because a command that only records a constraint violation is applied like a successful
// write.
func ResultFromApply(machine *fsm.StateMachine, place fsm.Place, key *command.IdempotencyKey, applied fsm.Result) (Result, error) {
	switch {
	case applied.Err != nil:
		return Result{}, applied.Err
	case applied.Replay != nil:
		return replayed(applied.Replay)
	}
	rows := applied.Rows
	err := error(nil)
	if key != nil {
		if _, found, refused := Replay(machine, place, key); found {
			err = refused
		}
	} else if len(rows) > 0 {
		rows, err = decompressRows(rows)
	}
	if err != nil {
		return Result{}, err
	}
	return decodeAnswer(applied.Index, applied.Stats, rows)
}

// recordedAnswer is the encoding of a result's columns and rows in a log command.
type recordedAnswer struct {
	Columns []string
	Rows    [][]byte
}

// recordedRows encodes a result's columns and rows for a log command. It returns nil if they exceed maxRecordedRows.
func recordedRows(result Result) []byte {
	size := 0
	for _, row := range result.Rows {
		size += len(row)
	}
	if size > maxRecordedRows {
		return nil
	}
	encoded, err := msgpack.Marshal(&recordedAnswer{Columns: result.Columns, Rows: result.Rows})
	if err != nil || len(encoded) > maxRecordedRows {
		return nil
	}
	return encoded
}

// forwardedRows is recordedRows with compression, for a forwarded write. Only the forwarding node reads these rows, but
// every node stores them in its log.
func forwardedRows(result Result) []byte {
	encoded := recordedRows(result)
	if encoded == nil {
		return nil
	}
	//lint:ignore SA1019 nodes of earlier releases read these rows, so the format stays S2
	return s2.Encode(nil, encoded)
}

func decompressRows(rows []byte) ([]byte, error) {
	size, err := s2.DecodedLen(rows)
	if err == nil && size > maxRecordedRows {
		err = s2.ErrTooLarge
	}
	if err == nil {
		rows, err = s2.Decode(nil, rows)
	}
	if err != nil {
		return nil, fmt.Errorf("decode the rows of a forwarded write: %w", err)
	}
	return rows, nil
}

func replayed(record *fsm.IdempotencyRecord) (Result, error) {
	if len(record.Refusal) > 0 {
		return Result{Replayed: true, Index: record.Index}, decodeViolation(record.Refusal)
	}
	if record.Err != nil {
		return Result{Replayed: true, Index: record.Index}, record.Err
	}
	result, err := decodeAnswer(record.Index, record.Stats, record.Rows)
	result.Replayed = true
	result.RecordedAt = record.Index
	if err != nil || len(record.Stats) == 0 {
		return result, err
	}
	var recorded recordedSummary
	err = msgpack.Unmarshal(record.Stats, &recorded)
	result.RecordedIn = recorded.Origin
	return result, err
}

// decodeAnswer rebuilds a result from the summary and rows stored in a log command.
func decodeAnswer(index uint64, stats, rows []byte) (Result, error) {
	result := Result{Index: index, RowsLost: len(rows) == 0}
	var err error
	if result.Summary, err = decodeSummary(stats); err != nil || result.RowsLost {
		return result, err
	}
	var answer recordedAnswer
	if err := msgpack.Unmarshal(rows, &answer); err != nil {
		return result, fmt.Errorf("decode a recorded result: %w", err)
	}
	result.Columns = answer.Columns
	result.Rows = answer.Rows
	return result, nil
}

// isViolation reports whether err is a constraint violation. Such an error is recorded under the idempotency key, so
// that a retry gets the same answer.
func isViolation(err error) bool {
	var e *cypher.Error
	return errors.As(err, &e) && e.Type == cypher.ConstraintValidationFailed
}

func encodeViolation(err error) []byte {
	var e *cypher.Error
	errors.As(err, &e)
	short := *e
	short.Message, short.Hint = shorten(e.Message), shorten(e.Hint)
	encoded, _ := msgpack.Marshal(&short) // a struct of strings and integers: encoding cannot fail
	return encoded
}

func shorten(text string) string {
	if len(text) <= maxRecordedText {
		return text
	}
	return strings.ToValidUTF8(text[:maxRecordedText], "") + "…"
}

// withinRecord returns a summary without the notifications and the plan that exceed maxRecordedText. The leader's own answer has all.
func withinRecord(s cypher.Summary) cypher.Summary {
	room := maxRecordedText
	for i, n := range s.Notifications {
		room -= len(encodeCompactly(&n))
		if room < 0 {
			s.Notifications = s.Notifications[:i]
			break
		}
	}
	if len(s.Profile) > room {
		s.Profile = ""
	}
	return s
}

func decodeViolation(encoded []byte) error {
	var e cypher.Error
	if err := msgpack.Unmarshal(encoded, &e); err != nil {
		return fmt.Errorf("decode a recorded constraint violation: %w", err)
	}
	return &e
}

// recordedSummary is the summary of a write with an idempotency key. It can also be decoded as a cypher.Summary.
type recordedSummary struct {
	cypher.Summary `msgpack:",inline"`
	// Origin identifies the database that took the write (fsm.Registry.Origin).
	Origin *uint32
}

// encodeSummary encodes the summary of a write for its log command.
func (q *writeQueue) encodeSummary(m *member) []byte {
	if m.ticket.job.Idempotency == nil {
		return q.summary.encode(withinRecord(m.result.Summary))
	}
	return encodeCompactly(&recordedSummary{withinRecord(m.result.Summary), new(q.set.config.Machine.Registry().Origin(q.place))})
}

// lastSummary caches the most recently encoded query summary, because consecutive small writes usually have identical
// summaries.
type lastSummary struct {
	stats   cypher.Stats
	rows    uint64
	encoded []byte // immutable; nil while the cache is empty
}

func (l *lastSummary) encode(s cypher.Summary) []byte {
	if len(s.Notifications) > 0 || s.Profile != "" {
		return encodeCompactly(&s)
	}
	if l.encoded == nil || s.Stats != l.stats || s.Rows != l.rows {
		*l = lastSummary{s.Stats, s.Rows, encodeCompactly(&s)}
	}
	return l.encoded
}

func encodeCompactly(summary any) []byte {
	encoded := bytes.NewBuffer(make([]byte, 0, 64))
	encoder := msgpack.GetEncoder()
	defer msgpack.PutEncoder(encoder)
	encoder.Reset(encoded)
	encoder.SetOmitEmpty(true) // otherwise the names of zero counters would be most of a small write's command
	encoder.UseCompactInts(true)
	_ = encoder.Encode(summary) // plain strings and integers: encoding cannot fail
	return encoded.Bytes()
}

func decodeSummary(encoded []byte) (cypher.Summary, error) {
	var s cypher.Summary
	if len(encoded) == 0 {
		return s, nil
	}
	if err := msgpack.Unmarshal(encoded, &s); err != nil {
		return s, fmt.Errorf("decode a summary: %w", err)
	}
	return s, nil
}
