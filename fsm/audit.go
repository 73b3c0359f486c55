package fsm

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
)

// auditState holds the hash chain of applied administrative commands, and the latest record (head) of each node's audit
// log, sorted by node id. The slice is copied on write.
type auditState struct {
	seq   uint64
	hash  command.AuditHash
	heads []command.AuditHead
}

var auditSuffix = []byte("audit")

// auditBatch extends the chain of administrative commands, and records the heads of the nodes' audit logs.
type auditBatch struct {
	*batchContext
	changed bool
}

// chain adds an applied administrative command to the chain. Its hash is the SHA-256 of the previous hash, the index of
// the entry in big endian, and the command's bytes.
func (b *auditBatch) chain(c command.Command, raw []byte, result Result) {
	if result.Err != nil || !command.Administrative(c) {
		return
	}
	h := sha256.New()
	h.Write(b.state.audit.hash[:])
	h.Write(binary.BigEndian.AppendUint64(nil, b.entry))
	h.Write(raw)
	b.state.audit.seq++
	b.state.audit.hash = command.AuditHash(h.Sum(nil))
	b.changed = true
}

func (b *auditBatch) setHeads(c *command.AuditHeads) Result {
	if slices.ContainsFunc(c.Heads, func(h command.AuditHead) bool { return h.NodeID == "" }) {
		return Result{Err: &command.InvalidError{Err: errors.New("an audit head has no node id")}}
	}
	heads := slices.Clone(b.state.audit.heads)
	for _, head := range c.Heads {
		head.NotedMs = b.state.clock.logTimeMs
		i, known := slices.BinarySearchFunc(heads, head, byNode)
		switch {
		case !known:
			heads = slices.Insert(heads, i, head)
		case heads[i].Seq < head.Seq:
			heads[i] = head
		}
	}
	for len(heads) > command.MaxAuditHeads {
		oldest := slices.MinFunc(heads, func(a, b command.AuditHead) int { return cmp.Compare(a.NotedMs, b.NotedMs) })
		heads = slices.DeleteFunc(heads, func(h command.AuditHead) bool { return h.NodeID == oldest.NodeID })
	}
	b.state.audit.heads = heads
	b.changed = true
	return Result{}
}

// noteLoss is the part of a fork that lets pages name the records which it loses: each chain that no member holds. Nodes may
// have written records until the fork, whatever the heads say. A restore loses all chains, also of nodes that its backup does
// not know, so one head under the old cluster's name stands for them.
func (b *auditBatch) noteLoss(f Fork) {
	nowMs := max(f.NowMs, b.state.clock.logTimeMs)
	heads := slices.Clone(b.state.audit.heads)
	if old := b.state.cluster.id; f.ClusterID != old {
		name := "cluster " + old
		heads = []command.AuditHead{{NodeID: name[:min(len(name), command.MaxNodeID)], Seq: 1, NotedMs: nowMs}}
	}
	for i := range heads {
		if slices.Contains(f.Lost, heads[i].NodeID) {
			heads[i].NotedMs = nowMs
		}
	}
	b.state.audit.heads = heads
	b.changed = true
}

func byNode(a, b command.AuditHead) int { return cmp.Compare(a.NodeID, b.NodeID) }

// AuditHeads returns the latest replicated head of each node's audit log, sorted by node id. The caller must not modify
// the slice.
func (m *StateMachine) AuditHeads() []command.AuditHead { return m.published.Load().audit.heads }

// AdminChain returns the number of applied administrative commands, and the hash of the last one. It is equal on all
// nodes that have applied the same entries.
func (m *StateMachine) AdminChain() (seq uint64, hash command.AuditHash) {
	audit := m.published.Load().audit
	return audit.seq, audit.hash
}

func (a *auditState) fields(f *fields.Codec) {
	f.Uint(&a.seq)
	f.Fixed(a.hash[:])
	fields.List(f, &a.heads, command.MaxAuditHeads, func(f *fields.Codec, h *command.AuditHead) {
		h.Fields(f)
		f.Int(&h.NotedMs)
	})
}

func encodeAudit(a auditState) []byte { return encodeSystemRecord(3, a.fields) }

func (st *state) loadAudit(sys store.System) error {
	return loadSystemRecords(sys, auditSuffix, 3, st.audit.fields)
}
