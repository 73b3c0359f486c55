package restore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
)

// This file copies a database, including its ids, to a tenant of a running cluster.
//
// graph.Copy divides the source into pieces. [CopyDatabase] skips the pieces that the target already has, sends the others in
// order and compares the digests at the end. The same call resumes an interrupted migration: the target's digest shows how
// far it came.
//
// It must never depend on how the source was opened or how the target is connected: it sees only a [CopyTarget].

// CopyState describes the contents of a target. Digest is hexadecimal.
type CopyState struct {
	Digest        string `json:"digest"`
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
}

// CopyTarget is the database to fill.
type CopyTarget interface {
	// Send applies a piece and returns the state after it; nil only returns the state. Sending an applied piece again
	// has no effect.
	Send(ctx context.Context, piece []byte) (CopyState, error)
}

// UnknownOutcome is an error of a CopyTarget after which the piece may have been applied: it is sent again.
type UnknownOutcome struct{ Cause error }

// Error implements error.
func (u *UnknownOutcome) Error() string { return u.Cause.Error() }

// Unwrap returns the cause.
func (u *UnknownOutcome) Unwrap() error { return u.Cause }

// PieceLimits are the limits of one piece, which a node writes as one command.
var PieceLimits = graph.DraftLimits{MaxOperations: writequeue.MaxOperations, MaxBytes: writequeue.MaxCommandBytes}

// sendAttempts and sendPause bound the retries of a piece with an unknown outcome.
const (
	sendAttempts = 10
	sendPause    = 500 * time.Millisecond
)

// CopyProgress is called after each piece with the number of entities in the target and in the source.
type CopyProgress func(done, all uint64)

// CopyReport describes a migration.
type CopyReport struct {
	// Source and Target are what both hold.
	Source graph.Meta
	Target CopyState
	// Pieces counts the pieces that were sent, Skipped those that the target already had.
	Pieces, Skipped int
}

// ErrCopyDiffers means that the target has data that does not come from this source.
var ErrCopyDiffers = errors.New("the target has data that is not from this source: migrate to an empty database that does not capture its changes, or resume a migration from the same source")

// remainder returns a copy without the pieces that lead to a digest, and their number.
func remainder(ctx context.Context, source *graph.Graph, digest string) (*graph.Copy, int, error) {
	pieces := graph.NewCopy(source, PieceLimits, ctx.Err)
	skipped, err := skip(ctx, pieces, digest)
	return pieces, skipped, err
}

// CopyDatabase copies a graph to a target that is empty or has the result of an interrupted migration from the same source.
// Errors: [ErrCopyDiffers], the target's own, the context's.
func CopyDatabase(ctx context.Context, source *graph.Graph, target CopyTarget, progress CopyProgress) (CopyReport, error) {
	report := CopyReport{Source: source.Meta()}
	err := CopyRetry(ctx, func() (err error) {
		report.Target, err = target.Send(ctx, nil)
		return err
	})
	if err != nil {
		return report, err
	}
	var pieces *graph.Copy
	if pieces, report.Skipped, err = remainder(ctx, source, report.Target.Digest); err != nil {
		return report, err
	}
	for {
		piece := restores.ImportPiece{Before: pieces.Made().Digest}
		if piece.Changes, err = pieces.Next(); err != nil {
			return report, err
		}
		if piece.Changes.Count == 0 {
			break
		}
		made := pieces.Made()
		piece.After = made.Digest
		if report.Target, err = send(ctx, target, &piece); err != nil {
			return report, err
		}
		report.Pieces++
		progress(made.Nodes+made.Relationships, report.Source.Nodes+report.Source.Relationships)
	}
	if report.Pieces+report.Skipped == 0 { // an empty database is created too
		if report.Target, err = send(ctx, target, &restores.ImportPiece{}); err != nil {
			return report, err
		}
	}
	if report.Target.Digest != report.Source.Digest.String() {
		return report, fmt.Errorf("after the last piece the target's digest is %s, but the source's is %s: another client is writing to the target", report.Target.Digest, report.Source.Digest)
	}
	return report, nil
}

// skip skips the pieces up to the one after which the digest is has, the target's.
func skip(ctx context.Context, source *graph.Copy, has string) (pieces int, err error) {
	for source.Made().Digest.String() != has {
		if ctx.Err() != nil {
			return pieces, context.Cause(ctx)
		}
		changes, err := source.Next()
		if err != nil {
			return pieces, err
		}
		if changes.Count == 0 {
			return pieces, ErrCopyDiffers
		}
		pieces++
	}
	return pieces, nil
}

// send sends a piece until its outcome is known.
func send(ctx context.Context, target CopyTarget, piece *restores.ImportPiece) (CopyState, error) {
	body, err := restores.EncodeImportPiece(piece)
	if err != nil {
		return CopyState{}, err
	}
	var state CopyState
	err = CopyRetry(ctx, func() (err error) {
		state, err = target.Send(ctx, body)
		return err
	})
	return state, err
}

// CopyRetry repeats a call while it fails with an [*UnknownOutcome], for a bounded number of attempts.
func CopyRetry(ctx context.Context, call func() error) error {
	for attempt := 1; ; attempt++ {
		err := call()
		var unknown *UnknownOutcome
		if !errors.As(err, &unknown) || attempt == sendAttempts {
			return err
		}
		timer := time.NewTimer(sendPause)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return context.Cause(ctx)
		}
	}
}
