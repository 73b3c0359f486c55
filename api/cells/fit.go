package cells

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// The source checks a move before it copies anything. It needs only the home's list of cells for that, which every release has.

// maxAsked bounds the cells that are asked for room for one tenant.
const maxAsked = 4

// movable returns a tenant's data, or why it cannot be moved as it is.
func (c *Config) movable(id tenancy.ID) (fsm.Holding, error) {
	h, exists := c.Machine.Holding(id)
	switch {
	case c.cells().LostAt(id) != 0:
		return h, apierror.New(apierror.BadRequest, `Tenant %s is lost: "nexus doctor" says how to restore it`, id)
	case !exists:
		return h, apierror.New(apierror.NotFound, "There is no tenant %q", id)
	case h.Restores:
		return h, apierror.New(apierror.BadRequest, `Tenant %s has databases of a restore in place, which do not move: discard them with "nexus tenant restores discard"`, id)
	}
	return h, nil
}

// listCells asks the home.
func (m *mover) listCells(ctx context.Context) ([]Status, error) {
	return surveyCells.call(ctx, m.links, tenancy.HomeCell, struct{}{})
}

// targets returns the open cells that a wish allows, those with the most room first.
func (w *wish) targets(cells []Status) (list []*Status) {
	for i := range cells {
		if s := &cells[i]; s.State == tenancy.CellOpen && w.allows(&s.Cell) {
			list = append(list, s)
		}
	}
	free := func(s *Status) int64 {
		if s.Report == nil {
			return 0
		}
		return int64(s.Capacity()) - int64(s.Report.StoredBytes) - int64(s.Report.Tenants+s.Report.Moving)*tenantBytes
	}
	slices.SortStableFunc(list, func(a, b *Status) int { return cmp.Compare(free(b), free(a)) })
	return list
}

// findTarget returns the cell with the most room among those that have a label and can take a tenant. The error is transient if
// one may be able to later without an operator.
func (m *mover) findTarget(ctx context.Context, cells []Status, id tenancy.ID, label string) (*Status, error) {
	h, err := m.movable(id)
	if err != nil {
		return nil, err
	}
	self := slices.IndexFunc(cells, func(s Status) bool { return s.ID == m.cells().Self })
	if self < 0 {
		return nil, errNoCells
	}
	w := wish{required: label, from: &cells[self].Cell}
	asked := 0
	targets := w.targets(cells)
	behind := func(s *Status) uint32 { // a report may be out of date, so such a cell is still asked, but last
		if s.Report == nil {
			return 0
		}
		return max(m.Machine.FeatureLevel(), s.Report.Level) - s.Report.Level
	}
	slices.SortStableFunc(targets, func(a, b *Status) int { return cmp.Compare(behind(a), behind(b)) })
	for _, s := range targets {
		refused := s.checkReady()
		if refused == nil {
			asked++
			if asked > maxAsked {
				break
			}
			if refused = m.checkFit(ctx, s, &h, 0); refused == nil {
				return s, nil
			}
		}
		if err == nil || transient(refused) && !transient(err) {
			err = refused
		}
	}
	return nil, cmp.Or(err, w.refusal(false))
}

func (s *Status) checkReady() error {
	if condition, _ := s.Condition(); condition != ConditionReady {
		return apierror.New(apierror.NotReady, "Cell %s is %s, and takes no tenants now", s.Name, condition)
	}
	return nil
}

// checkFit returns why a cell cannot take a tenant. With the epoch of an attempt, the cell keeps the room.
func (m *mover) checkFit(ctx context.Context, s *Status, h *fsm.Holding, epoch uint64) error {
	o, err := askRoom.call(ctx, m.links, s.ID, claim{Tenant: h.Account.ID, Epoch: epoch, Bytes: h.Bytes})
	if err != nil {
		return err
	}
	if why := cmp.Or(m.exceedsLimits(&o, h), o.lacksRoom(s.CapacityBytes, h.Bytes)); why != "" {
		return apierror.New(apierror.Conflict, "Cell %s cannot take tenant %s: %s", s.Name, h.Account.ID, why)
	}
	if o.lacksRoom(s.CapacityBytes, h.Bytes+o.ClaimedBytes) != "" {
		return apierror.New(apierror.NotReady, "Cell %s keeps its room for other tenants that arrive", s.Name)
	}
	return nil
}

// exceedsLimits says which limit of a target a tenant exceeds, or returns "". A limit that is as low here makes nothing worse.
func (m *mover) exceedsLimits(o *offer, h *fsm.Holding) string {
	switch level := m.Machine.FeatureLevel(); {
	case o.Level < level:
		return lowerLevel(o.Level, level)
	case h.MemoryBytes > o.Space.MemoryBytes && o.Space.MemoryBytes < m.Machine.Residency().MaxTenantBytes():
		return fmt.Sprintf("it needs %s of memory, and memory.budget there allows a tenant %s", mib(h.MemoryBytes), mib(o.Space.MemoryBytes))
	case h.ReplacedMemoryBytes > 0 && h.MemoryBytes+h.ReplacedMemoryBytes > o.Space.MemoryBytes:
		return fmt.Sprintf(`with what its copies have replaced it needs %s of memory, and memory.budget there allows a tenant %s: `+
			`wait until that expires, or use "nexus tenant restores discard"`, mib(h.MemoryBytes+h.ReplacedMemoryBytes), mib(o.Space.MemoryBytes))
	case h.LargestBytes > o.MaxDatabaseBytes && o.MaxDatabaseBytes < m.maxDatabaseBytes() &&
		!h.Account.MaxDatabaseBytes.Or(tenancy.LimitOf(o.MaxDatabaseBytes)).Allows(h.LargestBytes):
		return fmt.Sprintf("a database has %s, and max_database_bytes there is %s", mib(h.LargestBytes), mib(o.MaxDatabaseBytes))
	}
	return ""
}

func lowerLevel(theirs, own uint32) string {
	return fmt.Sprintf(`its feature level %d is below %d; upgrade it, and run "nexus upgrade finalize" there`, theirs, own)
}

// lacksRoom says why data does not fit into a cell, or returns "". capacityBytes is 0 unless an operator has set it.
func (o *offer) lacksRoom(capacityBytes, sizeBytes uint64) string {
	switch {
	case capacityBytes > 0 && o.StoredBytes+sizeBytes > capacityBytes:
		return fmt.Sprintf("there is no room for %s, as the cell stores %s of its capacity of %s", mib(sizeBytes), mib(o.StoredBytes), mib(capacityBytes))
	case diskFactor*sizeBytes >= o.Space.DiskBytes:
		return fmt.Sprintf("the copy needs %s on each disk, and one has room for %s", mib(diskFactor*sizeBytes), mib(o.Space.DiskBytes))
	}
	return ""
}

func mib(sizeBytes uint64) string { return fmt.Sprintf("%.1f MiB", float64(sizeBytes)/(1<<20)) }
