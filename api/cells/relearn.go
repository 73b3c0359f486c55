package cells

import (
	"context"
	"math"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A restored home learns from its cells what has happened since its backup. But a cell that was restored before it has forgotten that
// too. So a restored cell copies from the home what it cannot derive from its own tenants, and publishes it to each later history:
//
//   - the records and statuses of the tenants that it has lost, and of those that were deleted in it;
//   - all revocations, since the home does not know in which cell each was made.
//
// Invariant: a copy keeps the epoch and the revision that the home had. So it never overwrites anything newer, and the home becomes as
// if its backup had been younger.
//
// An example: a user signs up in east after both backups, and is suspended. East is restored, marks the tenant as lost, and copies its
// routes and its status. Then the home is restored. East publishes the copy, so the user is refused instead of getting a new tenant.

var (
	// copyRecords returns the records of the first tenants of a list, at least one.
	copyRecords = method[[]tenancy.ID, []recordWithStatus]{name: "copy-records"}
	// copyRevocations returns routesTogether revocations from a route on, or the last ones.
	copyRevocations = method[tenancy.Route, []command.Revocation]{name: "copy-revocations"}
)

type recordWithStatus struct {
	Record command.CopiedRecord
	Status command.TenantStatus
}

func (d *directory) records(_ context.Context, from tenancy.CellID, ids []tenancy.ID) (list []recordWithStatus, err error) {
	if err := d.checkFor(from, len(ids)); err != nil {
		return nil, err
	}
	directory := d.machine.Directory()
	routes := 0
	for _, id := range ids {
		p, err := directory.Placement(id)
		if err != nil {
			return nil, err
		}
		facts, err := directory.Facts(id)
		if err != nil {
			return nil, err
		}
		one := recordWithStatus{Record: command.CopiedRecord{Publication: p.Publication}}
		if slices.Contains(p.Routes, tenancy.RouteOfName(facts.Name)) { // it may have had to give the name up
			one.Record.Name = facts.Name
		}
		if one.Status, err = directory.Status(id); err != nil {
			return nil, err
		}
		list = append(list, one)
		routes += len(p.Routes)
		if routes >= routesTogether {
			break
		}
	}
	return list, nil
}

func (d *directory) revocations(_ context.Context, from tenancy.CellID, first tenancy.Route) ([]command.Revocation, error) {
	if err := d.checkFor(from, 0); err != nil {
		return nil, err
	}
	return d.machine.Directory().Revocations(first, routesTogether)
}

// relearn copies the records of the lost tenants and of the given deleted ones. A cell that is unconfirmed, or has lost any, also copies
// the revocations.
func (m *member) relearn(ctx context.Context, deleted []tenancy.ID) error {
	cells := m.cells()
	if cells.Self == tenancy.HomeCell {
		return nil
	}
	lost, lostCount := cells.Lost(math.MaxInt)
	ids := append(lost, deleted...)
	err := m.links.exchangeRecords(ctx, ids, true)
	if err == nil {
		err = m.copyRecords(ctx, ids)
	}
	if err == nil && (cells.Unconfirmed || lostCount > 0) {
		err = m.copyRevocations(ctx)
	}
	return err
}

func (m *member) copyRecords(ctx context.Context, ids []tenancy.ID) error {
	for len(ids) > 0 {
		answers, err := copyRecords.call(ctx, m.links, tenancy.HomeCell, ids[:min(len(ids), command.MaxPlacements)])
		if err != nil {
			return err
		}
		ids = ids[max(1, len(answers)):]
		var copies command.CopyDirectory
		var statuses []command.TenantStatus
		for _, answer := range answers {
			news := answer.Record
			known, err := m.Machine.Directory().Copied(news.Tenant)
			if err != nil {
				return err
			}
			same := known.Location == news.Location && known.RevisionMs == news.RevisionMs && known.Name == news.Name && slices.Equal(known.Routes, news.Routes)
			if same || news.Cell != m.cells().Self || len(news.Routes) == 0 && news.RevisionMs == 0 {
				continue
			}
			copies.Records = append(copies.Records, news)
			if answer.Status.Status != "" || !answer.Status.Predecessor.IsZero() {
				statuses = append(statuses, answer.Status)
			}
		}
		if len(statuses) > 0 { // first, since a known record is passed over
			if _, err := m.propose(ctx, &command.NoteStatuses{Statuses: statuses}); err != nil {
				return err
			}
		}
		if len(copies.Records) > 0 {
			if _, err := m.propose(ctx, &copies); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *member) copyRevocations(ctx context.Context) error {
	for first, more := (tenancy.Route{}), true; more; {
		page, err := copyRevocations.call(ctx, m.links, tenancy.HomeCell, first)
		if err != nil {
			return err
		}
		var copies command.CopyDirectory
		for _, r := range page {
			known, final, err := m.Machine.Directory().Revocation(r.Key)
			if err != nil {
				return err
			}
			if !known || r.Final && !final {
				copies.Revocations = append(copies.Revocations, r)
			}
			first = r.Key
		}
		if len(copies.Revocations) > 0 {
			if _, err := m.propose(ctx, &copies); err != nil {
				return err
			}
		}
		more = len(page) == routesTogether
	}
	return nil
}
