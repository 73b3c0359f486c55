package cells

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// A tenant's past goes with it, except for its audit records: those are links of a node's chain, and are read where they are.
// When that cell is removed, they go to the home (api/cells).

var (
	addHistory   = method[packed[*command.AddArrivingHistory], struct{}]{name: "history"}
	readAudit    = method[Message, Message]{name: "audit", anyNode: true}
	inheritAudit = method[Message, Message]{name: "audit_inherit", anyNode: true}
	flushAudit   = method[struct{}, AuditState]{name: "audit_flush", anyNode: true}
)

// sendHistory sends the past of a fenced tenant.
func (a *attempt) sendHistory(ctx context.Context, h *fsm.Holding, current ledger.Period) error {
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

// maxSearchedCells bounds the cells that one search asks, since its cursor has an entry for each of their nodes.
const maxSearchedCells = 48

// FormerAudit sends a request for audit records to a tenant's former cells. It returns the answers by the cells' names, and the
// names of those that gave none.
func (s *Service) FormerAudit(ctx context.Context, id tenancy.ID, request Message) (answers map[string]Message, missing []string) {
	return s.askAudit(ctx, s.Admin.links.Machine.Registry().FormerCells(id), request)
}

// SearchAudit is FormerAudit for all other cells. Those beyond its bound are missing.
func (s *Service) SearchAudit(ctx context.Context, request Message) (answers map[string]Message, missing []string) {
	var asked []tenancy.CellID
	var unasked []string
	all := s.Admin.links.cells()
	for _, cell := range all.All() {
		switch {
		case cell.ID == all.Self || cell.State == tenancy.CellRemoved:
		case len(asked) < maxSearchedCells:
			asked = append(asked, cell.ID)
		default:
			unasked = append(unasked, cell.Name)
		}
	}
	answers, missing = s.askAudit(ctx, asked, request)
	return answers, append(missing, unasked...)
}

func (s *Service) askAudit(ctx context.Context, cells []tenancy.CellID, request Message) (answers map[string]Message, missing []string) {
	var calls sync.WaitGroup
	var mu sync.Mutex
	l := s.Admin.links
	answers = map[string]Message{}
	for _, cell := range cells {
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

// AuditState is how far the nodes of a drained cell are with handing their audit records over.
type AuditState struct {
	Heads   []command.AuditHead
	Pending bool
}

// ServeHandover sets what takes the audit records of another cell, and what hands over this one's. It must be called before Serve.
func (s *Service) ServeHandover(take func(context.Context, Message) (Message, error), flush func(context.Context) AuditState) {
	inheritAudit.serve(s.Admin.links, func(ctx context.Context, _ tenancy.CellID, m Message) (Message, error) { return take(ctx, m) })
	flushAudit.serve(s.Admin.links, func(ctx context.Context, _ tenancy.CellID, _ struct{}) (AuditState, error) { return flush(ctx), nil })
}

// SendAuditHome sends audit records to the home.
func (s *Service) SendAuditHome(ctx context.Context, m Message) (Message, error) {
	return inheritAudit.call(ctx, s.Admin.links, tenancy.HomeCell, m)
}

// Drained reports whether this cell is being drained, has no tenant left, and can be removed.
func (s *Service) Drained() bool {
	c := s.Admin.links.Config
	if !c.draining() || c.cells().Self == tenancy.HomeCell {
		return false
	}
	for range c.holdings() {
		return false
	}
	return true
}

// inheritAudit precedes the removal of a cell. It records the heads of the cell's audit logs at the home, whose pages then name
// what has not arrived. A cell that cannot say gets one head under its name.
func (a *Admin) inheritAudit(ctx context.Context, s *Status, force bool) error {
	state := AuditState{}
	err := errors.New("it does not report")
	if !s.Silent() {
		state, err = flushAudit.call(ctx, a.links, s.ID, struct{}{})
	}
	switch unknown := apierror.CodeOf(err) == apierror.NotFound; {
	case err != nil && !unknown && !force:
		return err
	case err != nil:
		name := "cell " + s.Name
		state.Heads = []command.AuditHead{{NodeID: name[:min(len(name), command.MaxNodeID)], Seq: 1}}
	case state.Pending && !force:
		return apierror.New(apierror.Conflict, "Cell %s is still handing its audit records over to the home: try again, or give them up with --force", s.Name)
	}
	if len(state.Heads) == 0 {
		return nil
	}
	_, err = a.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.AuditHeads{Header: h, Heads: state.Heads[max(0, len(state.Heads)-command.MaxAuditHeads):]}
	})
	return err
}
