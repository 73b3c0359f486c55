package cells

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A cell learns the home's addresses from the answers to its reports. If it was down while all of the home's nodes were replaced, it
// has nobody to report to. It still trusts the home's authority, so the home calls the cells that are silent.

// remind gives a cell the home's record.
var remind = method[reminder, struct{}]{name: "remind"}

type reminder struct {
	Generation string
	Home       tenancy.Cell
}

// remindedTogether bounds the cells that the home calls at once.
const remindedTogether = 16

// remindSilent sends the home's record to the cells that do not report, until ctx ends. In any other cell it does nothing.
func (h *home) remindSilent(ctx context.Context, l *links) {
	for pause(ctx, silentAfter, nil) {
		own, known := h.cells().Cell(tenancy.HomeCell)
		if !known || h.checkHome() != nil {
			continue
		}
		var calls errgroup.Group
		calls.SetLimit(remindedTogether)
		for _, s := range h.statuses() {
			if s.ID != tenancy.HomeCell && s.Silent() {
				calls.Go(func() error {
					_, err := remind.call(ctx, l, s.ID, reminder{h.generation(), *own})
					return err
				})
			}
		}
		if err := calls.Wait(); err != nil {
			h.Logger.Debug("a silent cell has not taken the home's addresses", "error", err)
		}
	}
}

// serveReminder takes the addresses of a home that this cell cannot reach. The answer to the next report brings all else.
func (m *member) serveReminder(ctx context.Context, from tenancy.CellID, r reminder) (none struct{}, err error) {
	cells := m.cells()
	known, ok := cells.Cell(tenancy.HomeCell)
	switch {
	case !ok, from != tenancy.HomeCell, cells.Self == tenancy.HomeCell, !m.away.Load():
		return none, nil
	case len(r.Home.Addresses) == 0, slices.Equal(r.Home.Addresses, known.Addresses):
		return none, nil
	case r.Generation == cells.Generation && r.Home.Revision <= known.Revision: // a late call; revisions of two histories have no order
		return none, nil
	}
	home := *known
	home.Addresses = r.Home.Addresses
	home.Revision = r.Home.Revision
	if _, err := m.propose(ctx, &command.SetCells{Cells: []tenancy.Cell{home}}); err != nil {
		return none, err
	}
	m.Logger.Info("the home has other nodes, and has called this cell", "addresses", home.Addresses)
	signal(m.wakeup)
	return none, nil
}
