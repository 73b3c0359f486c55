package api

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// AuditGap says that records of a node are in no log.
type AuditGap struct {
	// Node is the node's name if the records were displaced, and otherwise its id.
	Node string
	// Displaced means that newer records have taken their place. Otherwise they were lost with their node.
	Displaced bool
	// BeforeMs is a time after the last of them, in Unix milliseconds; 0 if that is unknown.
	BeforeMs int64
}

// distinctChains keeps one answer for each chain: its node's own, or else the longest copy. There are several during a drain, and
// after one that was called off.
func distinctChains(answers []auditAnswer) []auditAnswer {
	rank := func(a auditAnswer) uint64 {
		if a.kept.Inherited {
			return a.kept.Last
		}
		return ^uint64(0)
	}
	slices.SortStableFunc(answers, func(a, b auditAnswer) int {
		return cmp.Or(strings.Compare(a.NodeID, b.NodeID), cmp.Compare(rank(b), rank(a)))
	})
	return slices.CompactFunc(answers, func(a, b auditAnswer) bool { return a.NodeID == b.NodeID })
}

// lostChains compares the answers of all of this cluster's nodes with what the replicated log knows of chains.
func (s AuditTrail) lostChains(answers []auditAnswer) (lost []AuditGap) {
	held := map[string]auditSpan{}
	known := map[string]bool{}
	for _, a := range answers {
		held[a.NodeID] = a.kept
	}
	for _, head := range s.machine.AuditHeads() {
		// A member answers for itself. Its head may be newer than that answer.
		if kept, answered := held[head.NodeID]; !answered || kept.Inherited && kept.Last < head.Seq {
			lost = append(lost, AuditGap{Node: head.NodeID, BeforeMs: head.NotedMs + s.auditHeadsEvery.Milliseconds()})
		}
		known[head.NodeID] = true
	}
	for _, id := range s.machine.Members().RemovedMembers() {
		if _, answered := held[id]; !answered && !known[id] && s.audit != nil {
			lost = append(lost, AuditGap{Node: id})
		}
	}
	return lost
}

// gapsOf returns the gaps that can concern a request.
func (s AuditTrail) gapsOf(all auditAnswers, q auditRequest) []AuditGap {
	gaps, sinceMs := all.lost, q.SinceMs
	for _, a := range all.Answers {
		if a.kept.First > max(1, q.From[a.NodeID]) {
			gaps = append(gaps, AuditGap{Node: a.kept.Node, Displaced: true, BeforeMs: max(0, a.kept.OldestMs)})
		}
	}
	if id, err := tenancy.ParseID(q.Tenant); err == nil {
		if account, ok := s.machine.Registry().Account(id); ok {
			sinceMs = max(sinceMs, account.CreatedAtMs)
		}
	}
	return slices.DeleteFunc(gaps, func(g AuditGap) bool { return g.BeforeMs != 0 && g.BeforeMs < sinceMs })
}
