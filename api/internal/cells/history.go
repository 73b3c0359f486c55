package cells

import (
	"context"
	"slices"
	"sync"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// A tenant's past goes with it, except for its audit records: those are links of a node's chain, and are read where they are.

var (
	addHistory = method[packed[*command.AddArrivingHistory], struct{}]{name: "history"}
	readAudit  = method[Message, Message]{name: "audit", anyNode: true}
)

// sendHistory sends the past of a fenced tenant, if the target's feature level has a place for it.
func (a *attempt) sendHistory(ctx context.Context, h *fsm.Holding, current ledger.Period) error {
	if a.targetLevel < command.LevelOneService {
		return nil
	}
	id, registry := a.to.Tenant, a.Machine.Registry()
	former := append(registry.FormerCells(id), a.from.Cell)
	c := &command.AddArrivingHistory{
		Tenant: id, Epoch: a.to.Epoch, NextDatabase: h.NextDatabase, DeletedMs: h.DeletedMs, Usage: ledger.Book{Tenant: id},
		Cells: former[max(0, len(former)-command.MaxFormerCells):],
	}
	for _, d := range a.databases {
		c.Origins = append(c.Origins, registry.Origin(fsm.Place{Tenant: id, Database: d.Number}))
	}
	var months []ledger.Month
	if book := a.Machine.Ledger().Book(id); book != nil {
		for _, m := range book.Months {
			if m.Period < current {
				months = append(months, ledger.Month{Period: m.Period, Totals: m.Totals, Lost: m.Lost, Storage: m.Storage})
			}
		}
	}
	months = append(months, ledger.Month{Period: current})
	c.Usage.Months = months[max(0, len(months)-ledger.MaxMonths):]
	return sendCommand(ctx, a, addHistory, c)
}

// ServeAudit sets what answers another cell's request for audit records. It must be called before Serve.
func (s *Service) ServeAudit(read func(context.Context, Message) (Message, error)) {
	readAudit.serve(s.Admin.links, func(ctx context.Context, _ tenancy.CellID, m Message) (Message, error) { return read(ctx, m) })
}

// FormerAudit sends a request for audit records to a tenant's former cells. It returns the answers by the cells' names, and the
// names of those that gave none.
func (s *Service) FormerAudit(ctx context.Context, id tenancy.ID, request Message) (answers map[string]Message, missing []string) {
	var calls sync.WaitGroup
	var mu sync.Mutex
	l, answers := s.Admin.links, map[string]Message{}
	for _, cell := range l.Machine.Registry().FormerCells(id) {
		calls.Go(func() {
			answer, err := readAudit.call(ctx, l, cell, request)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				missing = append(missing, l.nameOf(cell))
			} else {
				answers[l.nameOf(cell)] = answer
			}
		})
	}
	calls.Wait()
	slices.Sort(missing)
	return answers, missing
}
