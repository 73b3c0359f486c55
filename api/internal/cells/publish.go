package cells

import (
	"context"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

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
	if !m.cells().Member() {
		return false
	}
	if m.publishing.enter(ctx) != nil {
		return false
	}
	defer m.publishing.leave()
	b, done := m.newBatch(), &fsm.NoteDirectory{}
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
	err := m.send(ctx, &b.PublishTenants)
	if err == nil {
		_, err = m.propose(ctx, done)
	}
	if err != nil {
		m.Logger.Debug("tenants were not published", "error", err)
	}
	return more && err == nil
}

// publishAll tells a home that may have lost entries about every tenant that this cell has, or has passed on.
func (m *member) publishAll(ctx context.Context) error {
	b := m.newBatch()
	for id, residence := range b.registry.Residences() {
		if residence.Epoch == 0 {
			continue
		}
		if b.add(id); b.full() {
			if err := m.send(ctx, &b.PublishTenants); err != nil {
				return err
			}
			b = m.newBatch()
		}
	}
	return m.send(ctx, &b.PublishTenants)
}

func (m *member) send(ctx context.Context, c *fsm.PublishTenants) error {
	request, err := pack(c)
	if err == nil {
		_, err = publish.call(ctx, m.links, tenancy.HomeCell, request)
	}
	return err
}

// batch collects the publications of one call.
type batch struct {
	fsm.PublishTenants
	registry   *fsm.Registry
	revisionMs int64
	routes     int
}

func (m *member) newBatch() *batch {
	now := m.Machine.Time()
	b := &batch{revisionMs: now.RevisionMs}
	if !now.Trusted { // log time lags after a restore, and the clock takes its place
		b.revisionMs = max(b.revisionMs, m.Node.NowMs()-clockSlack.Milliseconds())
	}
	b.registry, b.NextTenant = m.Machine.Registry(), m.Machine.NextTenant()
	return b
}

func (b *batch) add(id tenancy.ID) {
	p := b.registry.Publication(id, b.revisionMs)
	b.Publications, b.routes = append(b.Publications, p), b.routes+len(p.Routes)
}

func (b *batch) full() bool {
	return len(b.Publications) == command.MaxPlacements || b.routes >= routesTogether
}
