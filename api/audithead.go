package api

import (
	"context"
	"encoding/hex"
	"fmt"
	"math"
	"time"

	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// headsEvery is how often the leader writes the heads of the nodes' audit logs into the replicated log.
const headsEvery = 10 * time.Second

// auditHead is a node's head as it is sent to the leader.
type auditHead struct {
	NodeID string
	Seq    uint64
	Hash   string // hexadecimal
}

func (s *Service) ownAuditHead(context.Context) (auditHead, error) {
	if s.audit == nil {
		return auditHead{NodeID: s.node.Self().ID}, nil
	}
	head := s.audit.Head()
	return auditHead{s.node.Self().ID, head.Seq, head.Hash}, nil
}

// noteHeads writes the heads of the nodes' audit logs into the replicated log while this node leads. An audit log that ends
// before its recorded head was truncated.
func (s *Service) noteHeads(ctx context.Context) {
	tick := time.NewTicker(s.auditHeadsEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if err := s.noteHeadsOnce(ctx); err != nil && ctx.Err() == nil {
			s.logger.Warn("writing the heads of the audit logs to the replicated log failed", "error", err)
		}
	}
}

func (s *Service) noteHeadsOnce(ctx context.Context) error {
	answers, _ := members.Everyone(ctx, s.node, methodAuditHead, nil, s.ownAuditHead)
	known := map[string]uint64{}
	for _, h := range s.machine.AuditHeads() {
		known[h.NodeID] = h.Seq
	}
	var heads []fsm.AuditHead
	for _, a := range answers {
		var hash fsm.AuditHash
		if n, err := hex.Decode(hash[:], []byte(a.Hash)); a.Seq <= known[a.NodeID] || err != nil || n != len(hash) {
			continue // nothing new
		}
		heads = append(heads, fsm.AuditHead{NodeID: a.NodeID, Seq: a.Seq, Hash: hash})
	}
	if len(heads) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	_, err := s.leader.Command(ctx, func(h fsm.Header) fsm.Command { return &fsm.AuditHeads{Header: h, Heads: heads} })
	return err
}

func (s *Service) serveAuditHead(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	head, err := s.ownAuditHead(ctx)
	if err != nil {
		return nil, err
	}
	return wire.Marshal(&head)
}

// AuditHeads returns the heads of the nodes' audit logs that the replicated log holds, and the position and hash of the
// chain of administrative commands. Errors are *refusal.Error.
func (s *Service) AuditHeads(p tenancy.Principal) (heads []fsm.AuditHead, seq uint64, chain fsm.AuditHash, err error) {
	if err := s.Allow(p, tenancy.FunctionAuditAdmin); err != nil {
		return nil, 0, chain, err
	}
	seq, chain = s.machine.AdminChain()
	return s.machine.AuditHeads(), seq, chain, nil
}

// AuditHeirs returns, by the id of each node that has left, the member with the longest copy of its audit log. Other members may have
// shorter ones from a drain that was called off, so it returns none while a member does not answer. Errors are *refusal.Error.
func (s *Service) AuditHeirs(ctx context.Context, p tenancy.Principal) (map[string]string, error) {
	if err := s.Allow(p, tenancy.FunctionAuditAdmin); err != nil {
		return nil, err
	}
	request := auditRequest{From: map[string]uint64{}, Limit: 1}
	for _, head := range s.machine.AuditHeads() {
		request.From[head.NodeID] = math.MaxUint64 // only the ends of the chains are wanted
	}
	encoded, err := wire.Marshal(&request)
	if err != nil {
		return nil, s.Explain(fmt.Errorf("encode a request for audit records: %w", err))
	}
	answers, missing := members.Everyone(ctx, s.node, methodAudit, encoded, func(context.Context) (auditAnswer, error) { return s.readAudit(request) })
	heirs, longest := map[string]string{}, map[string]uint64{}
	if len(missing) > 0 {
		return heirs, nil
	}
	for _, member := range answers {
		for _, chain := range member.inherited {
			if chain.kept.Last > longest[chain.NodeID] {
				heirs[chain.NodeID], longest[chain.NodeID] = member.NodeID, chain.kept.Last
			}
		}
	}
	for _, member := range answers { // its drain is not over
		delete(heirs, member.NodeID)
	}
	return heirs, nil
}
