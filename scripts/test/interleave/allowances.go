package interleave

import "slices"

// Allowance is a sentence of docs/TRANSACTIONS.md that grants an outcome which neither a serial order nor Neo4j has given. A test
// finds each on that page.
type Allowance string

const (
	deadlock          Allowance = "In a cycle of waits, the transaction that would close it is rolled back at once"
	writeSkew         Allowance = "| write skew (WS) | both check that `a + b` is 0, one raises `a` and the other `b` | the second conflicts | **possible** |"
	phantom           Allowance = "| phantom (PMP) | `count(*)` gives 2, and later 3 | never | **possible** |"
	nonRepeatableRead Allowance = "| non-repeatable read (IMP) | `RETURN a.n` gives 0, and later 1 | never | **possible** |"
)

var allowances = []Allowance{deadlock, writeSkew, phantom, nonRepeatableRead}

// allowsFailure reports whether a client has failed in a cycle of waits. The others must still be justified without it.
func (h History) allowsFailure(client int) (Allowance, bool) {
	return deadlock, h.last(client).isDeadlock() && h.closesCycle([]waiter{{client, len(h.requests[client]) - 1}})
}

// allowsAnomaly reports whether a program reads what another one commits, and no lock makes the two take turns.
func (h History) allowsAnomaly() (Allowance, bool) {
	for i, reader := range h.programs {
		for j, writer := range h.programs {
			if i == j || writer.ending == rollback {
				continue
			}
			if a := anomalyOf(reader, writer); a != "" {
				return a, true
			}
		}
	}
	return "", false
}

func anomalyOf(reader, writer program) Allowance {
	for i, read := range reader.statements {
		for j, write := range writer.statements {
			held := reader.locksUpTo(i)
			switch {
			case slices.ContainsFunc(writer.locksUpTo(j), func(id int) bool { return slices.Contains(held, id) }):
			case slices.Contains(read.binds, write.deletes):
				return nonRepeatableRead
			case read.checks == "" || read.checks == node || read.checks != write.writes: // a node is only checked under its lock
			case len(read.keys) > 0 && len(write.keys) > 0: // they lock the relationship or pattern
			case slices.ContainsFunc(writer.statements, func(s statement) bool { return s.checks == write.writes }):
				return writeSkew
			default:
				return phantom
			}
		}
	}
	return ""
}

// locksUpTo returns the nodes that a program locks in a statement, or before.
func (p program) locksUpTo(last int) (ids []int) {
	for _, s := range p.statements[:last+1] {
		if s.locks != none {
			ids = append(ids, s.locks)
		}
	}
	return ids
}
