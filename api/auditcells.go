package api

import (
	"context"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// collectAudit asks the nodes of this cluster, and for one tenant's records also those of its former cells. An operator's search by name
// or action asks all cells, because a name that a tenant once had tells nothing about where it was.
func (s AuditTrail) collectAudit(ctx context.Context, request auditRequest, encoded []byte) auditAnswers {
	all := s.collectOwnAudit(ctx, request, encoded)
	var answers map[string]cells.Message
	var silent []string
	id, err := tenancy.ParseID(request.Tenant)
	switch {
	case request.search.TenantName != "", request.search.Action != "" && request.Tenant == "":
		answers, silent = s.cells.SearchAudit(ctx, encoded)
	case err == nil:
		answers, silent = s.cells.FormerAudit(ctx, id, encoded)
	}
	for cell, answer := range answers {
		var theirs auditAnswers
		if peer.Unmarshal(answer, &theirs) != nil {
			silent = append(silent, cell)
			continue
		}
		all.Answers = append(all.Answers, theirs.Answers...)
		all.lost = append(all.lost, theirs.lost...)
		for _, node := range theirs.Missing {
			silent = append(silent, cell+", node "+node)
		}
	}
	for _, name := range slices.Sorted(slices.Values(silent)) {
		all.Missing = append(all.Missing, "cell "+name)
	}
	return all
}

func (s AuditTrail) collectOwnAudit(ctx context.Context, request auditRequest, encoded []byte) (own auditAnswers) {
	answers, missing := members.Everyone(ctx, s.node, methodAudit, encoded, func(context.Context) (auditAnswer, error) { return s.readAudit(ctx, request) })
	for _, a := range answers {
		own.Answers = append(own.Answers, a.inherited...)
		a.inherited = nil
		own.Answers = append(own.Answers, a)
	}
	own.Answers = distinctChains(own.Answers)
	own.Missing = missing
	if len(missing) == 0 { // a silent node may have the others
		own.lost = s.lostChains(own.Answers)
	}
	return own
}

// serveCellAudit answers the cell that a tenant has moved to.
func (s AuditTrail) serveCellAudit(ctx context.Context, encoded cells.Message) (cells.Message, error) {
	var request auditRequest
	if err := peer.Unmarshal(encoded, &request); err != nil {
		return nil, fmt.Errorf("decode another cell's request for audit records: %w", err)
	}
	return peer.Marshal(new(s.collectOwnAudit(ctx, request, encoded)))
}
