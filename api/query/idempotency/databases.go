package idempotency

import (
	"context"
	"slices"
	"sync"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// ErrDatabaseGone answers the repetition of a write whose changes have gone with their database.
var ErrDatabaseGone = &apierror.Error{
	Code: apierror.IdempotencyMismatch, Detail: "A request with this Idempotency-Key has run, but its database has been dropped, replaced or restored since then",
	Hint: "check whether the database has its changes, and if not, send it with a new key",
}

// CheckLive returns ErrDatabaseGone unless the tenant still has the databases with these origins (fsm.Registry.Origin). An origin stays
// through moves and is never reused, so it tells a database from every other one of the same name.
func CheckLive(registry *fsm.Registry, tenant tenancy.ID, origins ...uint32) error {
	live := registry.Databases(tenant)
	for _, origin := range origins {
		if !slices.ContainsFunc(live, func(d fsm.Database) bool {
			return registry.Origin(fsm.Place{Tenant: tenant, Database: d.Number}) == origin
		}) {
			return ErrDatabaseGone
		}
	}
	return nil
}

// written collects the databases that a request writes to.
type written struct {
	mu      sync.Mutex
	origins []uint32
}

type writtenKey struct{}

// Track returns the context in which a request with an Idempotency-Key must be claimed and run, so that its record names its databases.
func Track(ctx context.Context) context.Context {
	if ctx.Value(writtenKey{}) != nil {
		return ctx
	}
	return context.WithValue(ctx, writtenKey{}, new(written))
}

// NoteDatabase records that the request of ctx writes to, or reports on, the database that a name stands for now. Without Track, or without such a
// database, it does nothing.
func NoteDatabase(ctx context.Context, registry *fsm.Registry, p tenancy.Principal, name string) {
	w, tracked := ctx.Value(writtenKey{}).(*written)
	if !tracked {
		return
	}
	database, err := admission.FindDatabaseFor(registry, p, name)
	if err != nil {
		return
	}
	origin := registry.Origin(fsm.Place{Tenant: p.Tenant(), Database: database.Number})
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.origins, origin) {
		w.origins = append(w.origins, origin)
	}
}

func (w *written) list() []uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.origins)
}

// NoteDatabase is the function of that name for a frontend.
func (r *Records) NoteDatabase(ctx context.Context, p tenancy.Principal, name string) {
	NoteDatabase(ctx, r.machine.Registry(), p, name)
}
