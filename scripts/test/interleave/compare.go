package interleave

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// otherOrders is how many further orders of its requests a case gets on Neo4j. Where a request waits differs between the two
// servers, so the same order can lead to another outcome.
const otherOrders = 6

// outcome describes what the programs of a history have got: the rows, who has failed, and the final graph. A program discards the
// rows of a transaction that fails.
func (h History) outcome() string {
	results := make([][]int, len(h.requests))
	for client, requests := range h.requests {
		if h.last(client).err != nil {
			continue
		}
		for _, r := range requests {
			results[client] = append(results[client], r.result)
		}
	}
	return fmt.Sprint(results, h.final)
}

func (h History) last(client int) *request { return h.requests[client][len(h.requests[client])-1] }

// without returns the history of the other clients.
func (h History) without(client int) History {
	rest := h
	rest.programs, rest.turns = slices.Concat(h.programs[:client], h.programs[client+1:]), nil
	rest.requests = slices.Concat(h.requests[:client], h.requests[client+1:])
	for _, turn := range h.turns {
		if turn < client {
			rest.turns = append(rest.turns, turn)
		} else if turn > client {
			rest.turns = append(rest.turns, turn-1)
		}
	}
	return rest
}

// Serial returns the same programs one after another, without pauses. A server on which that case breaks a rule disagrees with the
// model about a statement.
func (c Case) Serial() Case {
	serial := Case{Theme: c.Theme}
	for client, p := range c.programs {
		p.statements = slices.Clone(p.statements)
		for i := range p.statements {
			p.statements[i].pauses = false
		}
		serial.programs, serial.turns = append(serial.programs, p), append(serial.turns, slices.Repeat([]int{client}, p.requests())...)
	}
	return serial
}

// isSerial reports whether the model gives the outcome if the programs run one after another, and some clients come first.
func (h History) isSerial(first ...int) bool {
	if len(first) < len(h.programs) {
		for client := range h.programs {
			if !slices.Contains(first, client) && h.isSerial(append(slices.Clip(first), client)...) {
				return true
			}
		}
		return false
	}
	serial, now := History{h.Case, make([][]*request, len(first)), h.final}, 0
	for _, client := range first {
		for _, r := range h.requests[client] {
			now += 2
			serial.requests[client] = append(serial.requests[client], &request{sent: now - 1, ended: now, result: r.result})
		}
	}
	return explains(serial, "")
}

// Justify says why the outcome of a history is acceptable: a serial order or Neo4j gives it for the same programs, or the manual
// lists it. It returns "" if there is no such reason.
func Justify(h History, neo4j Server, random *rand.Rand) string {
	const serial, concurrent = "a serial order", "Neo4j"
	gives := func(c Case) bool { return Play(neo4j, c).outcome() == h.outcome() }
	for client := range h.programs {
		if h.last(client).err == nil {
			continue
		}
		if gives(h.Case) {
			return concurrent
		}
		if a, ok := h.allowsFailure(client); ok && Justify(h.without(client), neo4j, random) != "" {
			return string(a)
		}
		return ""
	}
	if h.isSerial() {
		return serial
	}
	for c, left := h.Case, otherOrders; left >= 0; c, left = h.Shuffled(random), left-1 {
		if gives(c) {
			return concurrent
		}
	}
	if a, ok := h.allowsAnomaly(); ok && explains(h, "") {
		return string(a)
	}
	return ""
}
