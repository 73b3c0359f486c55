package cells

import (
	"cmp"
	"context"
	"slices"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// What cells and homes of release 0.23.0 need while a service is upgraded.

// noteOrigins is sent by each of its cells after a heartbeat, and must succeed. Keys no longer have origins.
var noteOrigins = method[msgpack.RawMessage, struct{}]{name: "note-origins"}

func ignoreOrigins(context.Context, tenancy.CellID, msgpack.RawMessage) (struct{}, error) {
	return struct{}{}, nil
}

// fetchInherited stores the suspensions that its home has passed on from the tenants of a removed cell, before this cell creates
// their users' new tenants.
func (p *Placer) fetchInherited(ctx context.Context, reserved []command.Reservation) error {
	if p.cells().Self == tenancy.HomeCell {
		return nil
	}
	ids := make([]tenancy.ID, len(reserved))
	for i := range reserved {
		ids[i] = reserved[i].Tenant
	}
	records, err := placements.call(ctx, p.links, tenancy.HomeCell, ids)
	var inherited []command.TenantStatus
	for i := range records {
		if status := records[i].Status; status.Status == tenancy.StatusSuspended && status.Epoch == 0 {
			inherited = append(inherited, status)
		}
	}
	if len(inherited) > 0 {
		_, err = p.propose(ctx, &command.NoteStatuses{Statuses: inherited})
	}
	return err
}

// noteStatuses stores the stamps that another cell has sent.
func (d *directory) noteStatuses(ctx context.Context, statuses []command.TenantStatus) error {
	var news []command.TenantStatus
	for _, status := range statuses {
		known, err := d.machine.Directory().Status(status.Tenant)
		if err != nil {
			return err
		} else if status.After(&known) || known.Predecessor.IsZero() && !status.Predecessor.IsZero() {
			news = append(news, status)
		}
	}
	for some := range slices.Chunk(news, command.MaxPlacements) {
		if _, err := d.propose(ctx, &command.NoteStatuses{Statuses: some}); err != nil {
			return err
		}
	}
	return nil
}

// lastNames returns, for each publication, the name with which its tenant left this cell for the home before it had a record, or "".
func (b *batch) lastNames() ([]string, error) {
	names := make([]string, len(b.Publications))
	for i, p := range b.Publications {
		record, err := b.directory.Record(p.Tenant)
		if err != nil {
			return nil, err
		}
		account, known := b.registry.FormerAccount(p.Tenant)
		if known && !record.Complete && p.Cell == tenancy.HomeCell && b.registry.CheckOwned(p.Tenant) != nil {
			names[i] = account.Name
		}
	}
	return names, nil
}

// takeLastNames dates such names just after the home's backup, if that lacks the move. It precedes the publications.
func (d *directory) takeLastNames(ctx context.Context, names []string, publications []command.Publication) error {
	c := &command.MergeRecords{}
	for i, name := range names[:min(len(names), len(publications))] {
		id := publications[i].Tenant
		known, badPlace := d.machine.Directory().Standing(id)
		record, badRecord := d.machine.Directory().Record(id)
		if err := cmp.Or(badPlace, badRecord); err != nil {
			return err
		}
		if last, _ := record.Name(); name != "" && publications[i].Epoch > known.Epoch {
			fact := fsm.NameFact(id, name, max(last.AtMs, d.machine.History().RevisionMs, 2)+1)
			c.Records = append(c.Records, tenancy.Record{Tenant: id, Facts: []tenancy.Fact{fact}})
		}
	}
	if len(c.Records) == 0 {
		return nil
	}
	_, err := d.propose(ctx, c)
	return err
}
