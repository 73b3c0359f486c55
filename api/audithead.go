package api

import (
	"context"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// headsEvery is how often the leader writes the heads of the nodes' audit logs into the replicated log.
const headsEvery = 10 * time.Second

// auditHead is a node's head as it is sent to the leader.
type auditHead struct {
	NodeID string
	Seq    uint64
	Hash   string // hexadecimal
	// More has the ends of the chains that the node has inherited. Their last records came after their own node's last head.
	More struct{ Inherited []inheritedHead } `msgpack:"-"`
}

type inheritedHead struct {
	NodeID string
	Seq    uint64
	Hash   string
}

// Extension implements peer.Extended.
func (h *auditHead) Extension() any { return &h.More }

func (s AuditTrail) ownAuditHead(context.Context) (auditHead, error) {
	if s.audit == nil {
		return auditHead{NodeID: s.node.Self().ID}, nil
	}
	head := s.audit.Head()
	own := auditHead{NodeID: s.node.Self().ID, Seq: head.Seq, Hash: head.Hash}
	for _, chain := range s.audit.Inherited() {
		own.More.Inherited = append(own.More.Inherited, inheritedHead{chain.NodeID, chain.Last, chain.LastHash})
	}
	return own, nil
}

// noteHeads writes the heads of the nodes' audit logs into the replicated log while this node leads. An audit log that ends
// before its recorded head was truncated.
func (s AuditTrail) noteHeads(ctx context.Context) {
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

func (s AuditTrail) noteHeadsOnce(ctx context.Context) error {
	answers, _ := members.Everyone(ctx, s.node, methodAuditHead, nil, s.ownAuditHead)
	known := map[string]uint64{}
	for _, h := range s.machine.AuditHeads() {
		known[h.NodeID] = h.Seq
	}
	var heads []command.AuditHead
	note := func(nodeID string, seq uint64, hexHash string) {
		if hash, err := hex.DecodeString(hexHash); seq > known[nodeID] && err == nil && len(hash) == len(command.AuditHash{}) {
			heads = slices.DeleteFunc(heads, func(h command.AuditHead) bool { return h.NodeID == nodeID })
			heads = append(heads, command.AuditHead{NodeID: nodeID, Seq: seq, Hash: command.AuditHash(hash)})
			known[nodeID] = seq
		}
	}
	for _, a := range answers {
		note(a.NodeID, a.Seq, a.Hash)
	}
	for _, a := range answers {
		for _, h := range a.More.Inherited {
			// A head that has made room for others stays away. One of another cell's node comes with that cell's removal.
			if known[h.NodeID] > 0 || len(known) < command.MaxAuditHeads && s.machine.RemovedMember(h.NodeID) {
				note(h.NodeID, h.Seq, h.Hash)
			}
		}
	}
	if len(heads) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	_, err := s.leader.Command(ctx, func(h command.Header) command.Command { return &command.AuditHeads{Header: h, Heads: heads} })
	return err
}

func (s AuditTrail) serveAuditHead(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	head, err := s.ownAuditHead(ctx)
	if err != nil {
		return nil, err
	}
	return peer.Marshal(&head)
}

// AuditHeads returns the heads of the nodes' audit logs that the replicated log holds, and the position and hash of the
// chain of administrative commands. Errors are *apierror.Error.
func (s AuditTrail) AuditHeads(p tenancy.Principal) (heads []command.AuditHead, seq uint64, chain command.AuditHash, err error) {
	if err := s.Allow(p, tenancy.PermissionAuditAdmin); err != nil {
		return nil, 0, chain, err
	}
	seq, chain = s.machine.AdminChain()
	return s.machine.AuditHeads(), seq, chain, nil
}

// AuditHeirs returns, by the id of each node that has left, the member with the longest copy of its audit log, or "" if none has one.
// Other members may have shorter ones from a drain that was called off, so it returns nothing while a member does not answer.
// Errors are *apierror.Error.
func (s AuditTrail) AuditHeirs(ctx context.Context, p tenancy.Principal) (map[string]string, error) {
	if err := s.Allow(p, tenancy.PermissionAuditAdmin); err != nil {
		return nil, err
	}
	request := auditRequest{From: map[string]uint64{}, Limit: 1}
	for _, head := range s.machine.AuditHeads() {
		request.From[head.NodeID] = math.MaxUint64 // only the ends of the chains are wanted
	}
	encoded, err := peer.Marshal(&request)
	if err != nil {
		return nil, s.Explain(fmt.Errorf("encode a request for audit records: %w", err))
	}
	answers, missing := members.Everyone(ctx, s.node, methodAudit, encoded, func(context.Context) (auditAnswer, error) { return s.readAudit(ctx, request) })
	heirs := map[string]string{}
	longest := map[string]uint64{}
	if len(missing) > 0 {
		return heirs, nil
	}
	for id := range request.From {
		heirs[id] = ""
	}
	for _, member := range answers {
		for _, chain := range member.inherited {
			if chain.kept.Last > longest[chain.NodeID] {
				heirs[chain.NodeID] = member.NodeID
				longest[chain.NodeID] = chain.kept.Last
			}
		}
	}
	for _, member := range answers { // its drain is not over
		delete(heirs, member.NodeID)
	}
	return heirs, nil
}
