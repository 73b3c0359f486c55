package cells

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The home's directory says which cell has each name and key, but a cell changes its tenants without asking the home, which may be
// down. So Apply marks each changed tenant in the cell's own log, and the leader publishes the marked tenants afterwards.
//
// Invariants:
//
//   - A publication has a tenant's whole present state, with its epoch and a revision. So calls may be lost, repeated or reordered.
//   - A mark is removed only after the home has answered, and only if the tenant has not changed again meanwhile.
//   - A restored cell dates what it sends before its backup, so that it never replaces what it had published before the restore.
//
// An example: t7 gets a new key while the home is down. The key works in its own cell at once, and t7 stays marked. The cell's leader
// dies, and the next one finds the mark in the log. When the home is back, that leader publishes t7 with all its keys and removes the
// mark. From then on the other cells route the key too.

const (
	// publishEvery is how often the leader looks for changes that nobody has told it of, such as keys from HiveHub.
	publishEvery = 250 * time.Millisecond
	// publishPatience is how long an operation waits for its publication.
	publishPatience = time.Second
	// routesTogether bounds the routes of one call, unless one tenant has more.
	routesTogether = 16_384
	// clockSlack is more than the clocks of two leaders may differ (R29).
	clockSlack = 5 * time.Second
)

// publishChanges keeps the directory current until ctx ends.
func (m *member) publishChanges(ctx context.Context) {
	for pause(ctx, publishEvery, m.changed) {
		for !m.away.Load() && m.publishSome(ctx) {
		}
	}
}

func (m *member) publishSoon(ctx context.Context) {
	if m.away.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, publishPatience)
	defer cancel()
	for m.publishSome(ctx) {
	}
}

// publishSome publishes tenants that have changed, and reports whether it has left some for another call.
func (m *member) publishSome(ctx context.Context) (more bool) {
	if cells := m.cells(); !cells.Member() || cells.Unconfirmed { // the directory may know better
		return false
	}
	if m.publishing.enter(ctx) != nil {
		return false
	}
	defer m.publishing.leave()
	b := m.newBatch()
	done := &command.NoteDirectory{}
	for mark := range b.registry.Cells().Unpublished() {
		if more = b.full(); more {
			break
		}
		b.add(mark.Tenant)
		done.Published = append(done.Published, mark)
	}
	if len(done.Published) == 0 {
		return false
	}
	err := b.send(ctx, m.links, false)
	if err == nil {
		_, err = m.propose(ctx, done)
	}
	if err != nil {
		m.Logger.Debug("tenants were not published", "error", err)
	}
	return more && err == nil
}

// publishAll tells a home that may have lost entries about every tenant that this cell has, has passed on, has deleted or has lost.
// The home must know of the last kind before it serves: its backup may have an older copy.
func (m *member) publishAll(ctx context.Context) error {
	ids, _ := m.cells().Lost(math.MaxInt)
	for id, residence := range m.Machine.Registry().Residences() {
		if residence.Epoch != 0 && m.cells().LostAt(id) == 0 {
			ids = append(ids, id)
		}
	}
	copied, err := m.Machine.Directory().CopiedTenants()
	if err != nil {
		return err
	}
	for _, id := range copied {
		if residence, _ := m.Machine.Registry().Residence(id); residence.Epoch == 0 && m.cells().LostAt(id) == 0 {
			ids = append(ids, id)
		}
	}
	if err := m.publishing.enter(ctx); err != nil {
		return err
	}
	defer m.publishing.leave()
	return m.publishEach(ctx, ids, true)
}

// republish publishes tenants that have no mark, as they are after all that this leader has proposed. The caller holds publishing.
func (m *member) republish(ctx context.Context, ids ...tenancy.ID) error {
	if _, err := m.propose(ctx, &command.NoteDirectory{}); err != nil { // a rename with an unknown outcome is decided before this
		return err
	}
	return m.publishEach(ctx, ids, false)
}

func (m *member) publishEach(ctx context.Context, ids []tenancy.ID, complete bool) error {
	b := m.newBatch()
	for _, id := range ids {
		b.add(id)
		if b.full() {
			if err := b.send(ctx, m.links, complete); err != nil {
				return err
			}
			b = m.newBatch()
		}
	}
	return b.send(ctx, m.links, complete)
}

// publish sends locations or aliases to the home, without the names and revoked keys that announce has.
func (l *links) publish(ctx context.Context, c *command.PublishTenants) error {
	request, err := pack(c)
	if err == nil {
		_, err = publish.call(ctx, l, tenancy.HomeCell, request)
	}
	return err
}

// batch collects the publications of one call.
type batch struct {
	command.PublishTenants
	registry              *fsm.Registry
	revisionMs, settledMs int64
	routes                int
	directory             fsm.Directory
	// err is the first failure of add.
	err error
}

// revisionMs returns the revision of what the cell knows now.
func (m *member) revisionMs() int64 {
	now := m.Machine.Time()
	if !now.Trusted { // log time lags after a restore, and the clock takes its place
		return max(now.RevisionMs, m.Node.NowMs()-clockSlack.Milliseconds())
	}
	return now.RevisionMs
}

func (m *member) newBatch() *batch {
	b := &batch{revisionMs: m.revisionMs(), settledMs: m.Machine.Time().SettledMs, directory: m.Machine.Directory()}
	b.registry = m.Machine.Registry()
	b.NextTenant = m.Machine.NextTenant()
	b.Facts = &command.Facts{}
	// A restored cell knows only what its backup knew. Whatever it has published in that millisecond or later is newer.
	if b.registry.Cells().Unconfirmed {
		b.revisionMs = max(1, m.Machine.History().RevisionMs-1)
	}
	return b
}

func (b *batch) add(id tenancy.ID) {
	p := b.registry.Publication(id, b.revisionMs)
	facts := b.registry.Facts(id, b.settledMs)
	cells := b.registry.Cells()
	lost := cells.LostAt(id)
	if lost > p.Epoch {
		p.Location = tenancy.Location{Tenant: id, Cell: cells.Self, Epoch: lost}
	}
	if facts.Name == "" { // the cell does not have the tenant
		copied, err := b.directory.Copied(id)
		b.err = cmp.Or(b.err, err)
		if copied.Epoch > p.Epoch || lost != 0 && copied.Epoch == lost {
			p = copied.Publication
			facts.Name = copied.Name
		}
	}
	b.NextTenant = max(b.NextTenant, id.Number()+1)
	b.Publications = append(b.Publications, p)
	b.Facts.Tenants = append(b.Facts.Tenants, facts)
	b.routes += len(p.Routes) + len(facts.Revoked)
}

func (b *batch) full() bool {
	return len(b.Publications) == command.MaxPlacements || b.routes >= routesTogether
}

// send publishes the tenants, and then merges their records with the home's. The home's own are there already.
func (b *batch) send(ctx context.Context, l *links, complete bool) error {
	if err := b.announce(ctx, l, announcement{Complete: complete}); err != nil || b.registry.Cells().Self == tenancy.HomeCell {
		return err
	}
	ids := make([]tenancy.ID, len(b.Publications))
	for i, p := range b.Publications {
		ids[i] = p.Tenant
	}
	return l.exchangeRecords(ctx, ids, !complete)
}

func (b *batch) announce(ctx context.Context, l *links, a announcement) (err error) {
	if b.err != nil {
		return b.err
	}
	a.Restored = b.registry.Cells().Unconfirmed
	if a.Complete {
		if a.LastNames, err = b.lastNames(); err != nil {
			return err
		}
	}
	for _, p := range b.Publications {
		if status, err := b.directory.Status(p.Tenant); err != nil {
			return err
		} else if status.Status != "" || !status.Predecessor.IsZero() {
			a.Statuses = append(a.Statuses, status)
		}
	}
	if a.Command, err = pack(&b.PublishTenants); err == nil {
		_, err = announce.call(ctx, l, tenancy.HomeCell, a)
	}
	return err
}
