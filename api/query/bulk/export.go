package bulk

import (
	"context"
	"io"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/changes"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Export writes a database to out with the consistency of a strong read, and returns the number of items written. It is scheduled
// and listed like a query, but has no time or row limit. Errors are *apierror.Error.
func (x *Transfers) Export(ctx context.Context, t Transfer, what export.Export, out io.Writer) (uint64, error) {
	items, err := x.export(ctx, t, what, out)
	if err != nil {
		return items, x.explainer.Explain(err)
	}
	return items, nil
}

func (x *Transfers) export(ctx context.Context, t Transfer, what export.Export, out io.Writer) (uint64, error) {
	p := t.Principal
	_, database, err := x.findDatabase(ctx, t, tenancy.PermissionDataExport)
	if err != nil {
		return 0, err
	}
	ctx, q, err := x.running.Begin(ctx, running.Spec{
		Tenant: p.Tenant(), Database: database.Number, DatabaseName: database.Name, KeyID: p.KeyID(), AuthVersion: p.AuthVersion(),
		Permission: tenancy.PermissionDataExport, Fingerprint: func() string { return x.activity.Fingerprint(p.Tenant(), what.Name) },
	})
	if err != nil {
		return 0, err
	}
	defer q.End()
	defer q.Over()
	if err := x.gate.Charge(ctx, p, false, t.Charge); err != nil {
		return 0, err
	}
	pinned, err := x.machine.Pin(ctx, p.Tenant(), database.Number)
	if err != nil {
		return 0, err
	}
	defer pinned.Release()
	q.PinVersion(fsm.PinnedVersion{Machine: x.machine, Place: fsm.Place{Tenant: p.Tenant(), Database: database.Number}, Graph: pinned.Graph})
	if capture := pinned.Graph.Meta().Capture; capture.Mode != graph.CaptureOff {
		if receiver, ok := out.(cursorReceiver); ok {
			receiver.SetCursor(changes.FormatCursor(capture.End))
		}
	}
	client := &yieldingWriter{out: out, query: q, request: t.Request}
	items, err := what.Write(ctx, client, pinned.Graph, func(memoryBytes int64) error { return q.Pace(0, memoryBytes) })
	if err == nil || apierror.CodeOf(err) == apierror.QueryLimitExceeded {
		x.gate.CountWork(p, items, 0)
	}
	return items, err
}

// cursorReceiver is the writer of an export that takes the cursor of the exported version, before the first byte.
type cursorReceiver interface{ SetCursor(string) }

// yieldingWriter gives up the query's time slice during each write, which may block on the client.
type yieldingWriter struct {
	out     io.Writer
	query   *running.Query
	request *running.Load
}

// Write implements io.Writer.
func (w *yieldingWriter) Write(p []byte) (int, error) {
	w.query.Over()
	defer w.request.WatchWrite(w.query)()
	return w.out.Write(p)
}
