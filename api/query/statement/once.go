package statement

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"io"

	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft/peer"
)

// RowsNotKept accompanies the replay of a result that was too large for its idempotency record.
var RowsNotKept = cypher.Notification{
	Code: "ROWS_NOT_KEPT", Severity: "WARNING", Title: "The rows of this result were not cached",
	Description: "The write was applied exactly once under this Idempotency-Key. The result was too large to cache, " +
		"so its rows are omitted. Query the written data if you need them",
}

// Once runs a write whose command cannot carry its idempotency key: one with several commits, one with uploads, or one of a transaction.
// run gets the request without the key. A repetition gets the stored result.
func Once(ctx context.Context, records *idempotency.Records, request Request, sink Sink, run func(context.Context, Request, Sink) (Summary, error)) (Summary, error) {
	ctx = idempotency.Track(ctx)
	claim, stored, err := records.Claim(ctx, request.Principal, request.IdempotencyKey,
		fmt.Appendf(nil, "%s %d", request.Route, request.Format), []byte(request.Principal.Binding().Resolve(request.Database)),
		[]byte(request.Query), value.AppendEncoded(nil, value.MapOf(request.Parameters)))
	if err != nil {
		return Summary{}, err
	}
	files := &uploadDigest{hash: sha256.New()}
	request.IdempotencyKey, request.Uploads = "", files.of(request.Uploads)
	if claim == nil {
		return replay(stored, request.Uploads, files, sink)
	}
	recorder := &resultRecorder{sink: sink}
	summary, err := run(ctx, request, recorder)
	recorder.result.Summary = summary
	recorder.result.Files = files.hash.Sum(nil)
	recorder.result.FileBytes = files.bytes
	claim.End(ctx, recorder.encode(), err)
	return summary, cmp.Or(err, recorder.sinkErr)
}

// storedResult is what Once keeps of a write.
type storedResult struct {
	Summary  Summary
	Columns  []string
	Rows     [][]byte
	RowsLost bool
	// Files is the digest of the uploads, which arrive only after the key is claimed, and FileBytes their size.
	Files     []byte
	FileBytes int64
}

func replay(stored []byte, uploads loadcsv.Uploads, files *uploadDigest, sink Sink) (Summary, error) {
	var result storedResult
	if err := peer.Unmarshal(stored, &result); err != nil {
		return Summary{}, err
	}
	for uploads != nil && files.bytes <= result.FileBytes {
		_, content, err := uploads()
		if err == io.EOF {
			break
		}
		if err == nil {
			_, err = io.Copy(io.Discard, io.LimitReader(content, result.FileBytes-files.bytes+1))
		}
		if err != nil {
			return Summary{}, err
		}
	}
	if !bytes.Equal(files.hash.Sum(nil), result.Files) {
		return Summary{}, fsm.ErrIdempotencyMismatch
	}
	err := sink.Columns(result.Columns)
	for i := 0; i < len(result.Rows) && err == nil; i++ {
		err = sink.Row(result.Rows[i])
	}
	if result.RowsLost {
		result.Summary.Notifications = append(result.Summary.Notifications, RowsNotKept)
	}
	result.Summary.Replayed = true
	return result.Summary, err
}

// resultRecorder passes a result on, and keeps it if it is small. It hides the sink's error from the write, whose outcome must be stored
// also if its client has left.
type resultRecorder struct {
	sink    Sink
	sinkErr error
	result  storedResult
	bytes   int
}

// Columns implements Sink.
func (r *resultRecorder) Columns(names []string) error {
	r.result.Columns, r.sinkErr = names, r.sink.Columns(names)
	return nil
}

// Row implements Sink.
func (r *resultRecorder) Row(encoded []byte) error {
	r.bytes += len(encoded)
	if r.bytes <= idempotency.MaxResponseBytes {
		r.result.Rows = append(r.result.Rows, bytes.Clone(encoded))
	}
	if r.sinkErr == nil {
		r.sinkErr = r.sink.Row(encoded)
	}
	return nil
}

func (r *resultRecorder) encode() []byte {
	r.result.Summary.Plan = nil
	encoded, _ := peer.Marshal(&r.result) // nodes send each other the same types
	if max(r.bytes, len(encoded)) > idempotency.MaxResponseBytes {
		r.result.Rows = nil
		r.result.RowsLost = true
		encoded, _ = peer.Marshal(&r.result)
	}
	return encoded
}

// uploadDigest hashes the URLs and contents of uploads while they are read.
type uploadDigest struct {
	hash  hash.Hash
	bytes int64
}

// Write implements io.Writer.
func (d *uploadDigest) Write(p []byte) (int, error) {
	d.bytes += int64(len(p))
	return d.hash.Write(p)
}

func (d *uploadDigest) of(uploads loadcsv.Uploads) loadcsv.Uploads {
	if uploads == nil {
		return nil
	}
	return func() (string, io.Reader, error) {
		url, content, err := uploads()
		if err != nil {
			return "", nil, err
		}
		_, _ = d.Write(fmt.Appendf(binary.BigEndian.AppendUint64(nil, uint64(d.bytes)), "%q", url)) // a hash never fails
		return url, io.TeeReader(content, d), nil
	}
}
