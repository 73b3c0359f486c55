package cli_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// migrationTarget applies pieces like a leader. fault can make it fail.
type migrationTarget struct {
	t     *testing.T
	graph *graph.Graph
	calls int
	// fault is called before (applied false) and after a piece is applied; its error is Send's.
	fault func(call int, applied bool) error
}

func (x *migrationTarget) Send(_ context.Context, body []byte) (restore.CopyState, error) {
	if body != nil {
		x.calls++
		if err := x.fail(false); err != nil {
			return restore.CopyState{}, err
		}
		piece, err := restores.DecodeImportPiece(body)
		if err != nil {
			x.t.Fatal(err)
		}
		if has := x.graph.Meta().Digest; has == piece.Before {
			draft := graph.NewDraft(x.graph, graph.VersionID{Term: 9, Sequence: uint64(x.calls)}, graph.DraftLimits{})
			if err := draft.Replay(piece.Changes); err != nil {
				x.t.Fatal(err)
			}
			x.graph = draft.Graph()
		} else if has != piece.After {
			x.t.Fatalf("got a piece for digest %v, but the target has %v", piece.Before, has)
		}
		if err := x.fail(true); err != nil {
			return restore.CopyState{}, err
		}
	}
	m := x.graph.Meta()
	return restore.CopyState{Digest: m.Digest.String(), Nodes: m.Nodes, Relationships: m.Relationships, Bytes: m.Bytes}, nil
}

func (x *migrationTarget) fail(applied bool) error {
	if x.fault == nil {
		return nil
	}
	return x.fault(x.calls, applied)
}

// migrationSource returns a graph that needs more than two pieces.
func migrationSource(t *testing.T) *graph.Graph {
	t.Helper()
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{MaxOperations: 1 << 20, MaxBytes: 1 << 28})
	var properties value.MapBuilder
	properties.Set("text", value.String("some text that takes room in a piece"))
	for i := range 110_000 {
		if _, err := d.CreateNode([]string{"N"}, properties.Map()); err != nil {
			t.Fatal(i, err)
		}
	}
	if _, err := d.CreateRelationship("R", 3, 5, nil); err != nil {
		t.Fatal(err)
	}
	return d.Graph()
}

var errInterrupted = errors.New("interrupted")

// TestMigrateDatabase_ResumesAfterAnInterruption interrupts a migration after a piece and resumes it over a connection that
// loses responses.
func TestMigrateDatabase_ResumesAfterAnInterruption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		from := migrationSource(t)
		to := &migrationTarget{t: t, graph: graph.Empty(), fault: func(call int, _ bool) error {
			if call == 2 {
				return errInterrupted
			}
			return nil
		}}
		if _, err := restore.CopyDatabase(t.Context(), from, to, func(uint64, uint64) {}); !errors.Is(err, errInterrupted) {
			t.Fatalf("got %v, want %v", err, errInterrupted)
		}
		sends := 0
		to.fault = func(_ int, applied bool) error {
			if sends++; sends%3 == 1 || sends%3 == 2 && applied {
				return &restore.UnknownOutcome{Cause: errInterrupted}
			}
			return nil
		}
		last := uint64(0)
		report, err := restore.CopyDatabase(t.Context(), from, to, func(done, _ uint64) {
			if done <= last {
				t.Errorf("progress went from %d to %d, want it to increase", last, done)
			}
			last = done
		})
		if err != nil || report.Skipped != 1 || report.Pieces < 2 || last != report.Source.Nodes+report.Source.Relationships {
			t.Fatalf("got %+v, %v and progress %d; want 1 piece skipped, the others sent and full progress", report, err, last)
		}
		if to.graph.Meta().Digest != from.Meta().Digest {
			t.Fatalf("the target has digest %v, want %v", to.graph.Meta().Digest, from.Meta().Digest)
		}
		if report, err = restore.CopyDatabase(t.Context(), from, to, nil); err != nil || report.Pieces != 0 {
			t.Fatalf("repeated migration: got %+v, %v; want no pieces sent", report, err)
		}
	})
}

// TestMigrateDatabase_Fails for a target with other data, which it does not change, and for one that never confirms a piece.
func TestMigrateDatabase_Fails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		other := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
		if _, err := other.CreateNode([]string{"Other"}, nil); err != nil {
			t.Fatal(err)
		}
		to := &migrationTarget{t: t, graph: other.Graph()}
		if _, err := restore.CopyDatabase(t.Context(), migrationSource(t), to, nil); !errors.Is(err, restore.ErrCopyDiffers) || to.calls != 0 {
			t.Fatalf("got %v after %d pieces, want %v after none", err, to.calls, restore.ErrCopyDiffers)
		}
		const attempts = 10
		silent := &migrationTarget{t: t, graph: graph.Empty(), fault: func(int, bool) error { return &restore.UnknownOutcome{Cause: errInterrupted} }}
		if _, err := restore.CopyDatabase(t.Context(), migrationSource(t), silent, nil); !errors.Is(err, errInterrupted) || silent.calls != attempts {
			t.Fatalf("got %v after %d attempts, want %v after %d", err, silent.calls, errInterrupted, attempts)
		}
	})
}
