package lane

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
)

// Bounds of one write: its operations, and their bytes (R7).
const (
	MaxOperations   = 50_000
	MaxCommandBytes = fsm.MaxCommandBytes - 64<<10 // a command holds more than its operations
)

const (
	maxRecordedRows = 16 << 10 // of an answer that goes into the log with its write (R10)
	roundTimeout    = 5 * time.Second
)

// replay looks the client's key up before the job runs: a record is the answer.
func (l *lane) replay(m *member) bool {
	kept := m.ticket.job.Idempotency
	if kept == nil {
		return false
	}
	record, ok := l.set.config.Machine.PartRecord(l.place.Tenant, kept)
	if !ok {
		return false
	}
	m.after = nil
	if record.Hash != kept.Hash {
		m.err = fsm.ErrIdempotencyMismatch
		return true
	}
	m.result, m.err = replayed(record)
	return true
}

// Replay looks for a finished write under a client's key, for a request whose own attempt is over.
func Replay(machine *fsm.Machine, place fsm.Place, kept *fsm.IdempotencyKey) (Result, bool, error) {
	record, ok := machine.PartRecord(place.Tenant, kept)
	switch {
	case !ok:
		return Result{}, false, nil
	case record.Hash != kept.Hash:
		return Result{}, true, fsm.ErrIdempotencyMismatch
	}
	result, err := replayed(record)
	return result, true, err
}

// Told is the answer of a write that another node ran, for the one that holds its request, by what this machine saw of the
// command. What is kept under a client's key knows best: a refusal is applied like any write, and looks like one.
func Told(machine *fsm.Machine, place fsm.Place, kept *fsm.IdempotencyKey, applied fsm.Result) (Result, error) {
	switch {
	case applied.Err != nil:
		return Result{}, applied.Err
	case applied.Replay != nil:
		return replayed(applied.Replay)
	}
	rows, err := applied.Rows, error(nil)
	if kept != nil {
		if _, found, refused := Replay(machine, place, kept); found {
			err = refused
		}
	} else if len(rows) > 0 {
		rows, err = unpassedRows(rows)
	}
	if err != nil {
		return Result{}, err
	}
	return decodeAnswer(applied.Index, applied.Stats, rows)
}

// keptAnswer is what is remembered of an answer beside its stats: its columns and rows.
type recordedAnswer struct {
	Columns []string
	Rows    [][]byte
}

// keptRows encodes an answer for its command; nil where it is larger than a command may carry.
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

// passedRows is keptRows for the node that holds the request, which alone looks at them: compressed, since all nodes write
// them into their logs.
func passedRows(result Result) []byte {
	encoded := recordedRows(result)
	if encoded == nil {
		return nil
	}
	return s2.Encode(nil, encoded)
}

func unpassedRows(rows []byte) ([]byte, error) {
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
		return Result{Replayed: true, Index: record.Index}, decodeRefusal(record.Refusal)
	}
	if record.Err != nil {
		return Result{Replayed: true, Index: record.Index}, record.Err
	}
	result, err := decodeAnswer(record.Index, record.Stats, record.Rows)
	result.Replayed = true
	return result, err
}

// decodeAnswer makes an answer of what a command carried of it.
func decodeAnswer(index uint64, stats, rows []byte) (Result, error) {
	result := Result{Index: index, RowsLost: len(rows) == 0}
	var err error
	if result.Summary, err = decodeSummary(stats); err != nil || result.RowsLost {
		return result, err
	}
	var answer recordedAnswer
	if err := msgpack.Unmarshal(rows, &answer); err != nil {
		return result, fmt.Errorf("decode a kept answer: %w", err)
	}
	result.Columns, result.Rows = answer.Columns, answer.Rows
	return result, nil
}

// isRefusal tells whether an error is an answer of the graph itself that a key must remember: a constraint's.
func isRefusal(err error) bool {
	var e *cypher.Error
	return errors.As(err, &e) && e.Type == cypher.ConstraintValidationFailed
}

func encodeRefusal(err error) []byte {
	var e *cypher.Error
	errors.As(err, &e)
	encoded, _ := msgpack.Marshal(e) // a struct of strings and integers: encoding cannot fail
	return encoded
}

func decodeRefusal(encoded []byte) error {
	var e cypher.Error
	if err := msgpack.Unmarshal(encoded, &e); err != nil {
		return fmt.Errorf("decode a kept refusal: %w", err)
	}
	return &e
}

// lastSummary spares encoding a summary that repeats, as those of small writes do.
type lastSummary struct {
	stats   cypher.Stats
	rows    uint64
	encoded []byte // never changed; nil for none
}

func (l *lastSummary) encode(s cypher.Summary) []byte {
	if len(s.Notifications) > 0 || s.Profile != "" {
		return encodeSummary(s)
	}
	if l.encoded == nil || s.Stats != l.stats || s.Rows != l.rows {
		*l = lastSummary{s.Stats, s.Rows, encodeSummary(s)}
	}
	return l.encoded
}

func encodeSummary(s cypher.Summary) []byte {
	encoded := bytes.NewBuffer(make([]byte, 0, 64))
	encoder := msgpack.GetEncoder()
	defer msgpack.PutEncoder(encoder)
	encoder.Reset(encoded)
	encoder.SetOmitEmpty(true) // the names of all counts would be most of a small write's command
	encoder.UseCompactInts(true)
	_ = encoder.Encode(&s) // as above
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
