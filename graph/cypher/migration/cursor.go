package migration

import (
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph"
)

// A statement with CALL { … } IN TRANSACTIONS runs as one ordinary write for each batch. Its MATCH runs once, and the Step of the first
// batch stores the ids that it has found. Each Step notes how many are done. So the statement visits the same entities as outside of a
// migration, each once, whatever the batches change and wherever it stops.

// These state records exist while a statement has committed some of its batches.
const (
	cursorRecord = "migration-cursor"
	idsRecord    = "migration-ids"
)

const (
	cursorFormat = "%q %s %s %d %d"
	// maxIDsBytes leaves half of the state to the entries. It holds about two million scattered ids, and far more that are adjacent.
	maxIDsBytes = graph.MaxStateBytes / 2
)

// endOfCursor deletes the cursor.
var endOfCursor = []Change{{Name: cursorRecord}, {Name: idsRecord}}

// Cursor says how far a statement has come.
type Cursor struct {
	Script string
	// checksum is that of the script up to the statement, and parameters a hash of those that the statement uses.
	checksum, parameters string
	// Done and Total count its entities.
	Done, Total int
}

func parseCursor(text string) (*Cursor, error) {
	if text == "" {
		return nil, nil
	}
	c := &Cursor{}
	if _, err := fmt.Sscanf(text, cursorFormat, &c.Script, &c.checksum, &c.parameters, &c.Done, &c.Total); err != nil {
		return nil, fmt.Errorf("read the cursor of a migration: %w", err)
	}
	return c, nil
}

func (c *Cursor) unfinished() string {
	return fmt.Sprintf("the script %q is between the batches of a statement, after %d of %d rows", c.Script, c.Done, c.Total)
}

// check returns an error unless the first missing statement is the cursor's.
func (c *Cursor) check(missing []Missing) error {
	if c == nil || len(missing) == 0 {
		return nil
	}
	switch first := missing[0]; {
	case first.Name != c.Script:
		return &Error{OutOfOrder, first.Name, c.unfinished(), "send that script again first"}
	case first.Applied == len(first.Statements) || first.Statements[first.Applied].checksum != c.checksum:
		return &Error{Changed, first.Name, c.unfinished() + ", and that statement has changed", FinishHint}
	}
	return nil
}

// FinishHint says how a statement that is between its batches can end.
const FinishHint = "repair the data, and send the script with that statement as it was; or finish the script by hand, and name it as the baseline"

// CheckParameters returns an error unless the work's statement has the hash of parameters with which its batches began.
func (w *Work) CheckParameters(hash string) error {
	if c := w.Cursor; c != nil && c.parameters != hash {
		return &Error{Changed, c.Script, c.unfinished() + ", which began with other parameters", "send those again"}
	}
	return nil
}

// IDs returns the ids that the first batch of the work's statement has stored. It must have a Cursor.
func (w *Work) IDs() ([]int64, error) {
	packed := base64.NewDecoder(base64.StdEncoding, strings.NewReader(w.state.Get(idsRecord)))
	gaps := bufio.NewReader(flate.NewReader(packed))
	ids := make([]int64, w.Cursor.Total)
	last := int64(0)
	for i := range ids {
		gap, err := binary.ReadUvarint(gaps)
		if err != nil {
			return nil, fmt.Errorf("read the ids of a migration: %w", err)
		}
		last += int64(gap)
		ids[i] = last
	}
	return ids, nil
}

// packIDs compresses ascending ids. pace is a checkpoint.
func packIDs(ids []int64, pace func() error) (string, error) {
	const idsPerStep = 1 << 14
	var packed bytes.Buffer
	writer, _ := flate.NewWriter(&packed, flate.DefaultCompression) // the level is valid, and a buffer takes all
	var gaps []byte
	var last int64
	for i, id := range ids {
		gaps = binary.AppendUvarint(gaps, uint64(id-last))
		last = id
		if (i+1)%idsPerStep != 0 && i+1 < len(ids) {
			continue
		}
		_, _ = writer.Write(gaps)
		gaps = gaps[:0]
		if base64.StdEncoding.EncodedLen(packed.Len()) > maxIDsBytes {
			return "", &Error{Message: fmt.Sprintf("the record cannot hold the ids of the %d rows", len(ids)), Hint: "divide the statement into several, by ranges of a property that it does not change"}
		}
		if err := pace(); err != nil {
			return "", err
		}
	}
	_ = writer.Close()
	return base64.StdEncoding.EncodeToString(packed.Bytes()), nil
}

// hasBatches reports whether the work's statement has committed a batch.
func (w *Work) hasBatches() bool { return w.state.Get(idsRecord) != "" }

// Batch returns the step of a batch, after which some of a statement's ids are done. If that is written, call Advance.
func (w *Work) Batch(parameters string, ids []int64, done int, pace func() error) (*Step, error) {
	cursor := fmt.Sprintf(cursorFormat, w.Script.Name, w.Statement.checksum, parameters, done, len(ids))
	step := &Step{w.Expected, []Change{{cursorRecord, cursor}}}
	if w.hasBatches() {
		return step, nil
	}
	packed, err := packIDs(ids, pace)
	step.Changes = append(step.Changes, Change{idsRecord, packed})
	return step, err
}

// Advance makes the work's next step follow that of a batch.
func (w *Work) Advance(batch *Step) {
	for _, c := range batch.Changes {
		w.state = w.state.With(c.Name, c.Text)
	}
	w.Expected = Version(w.state.Digest())
}
