package memory

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// propertyTurn marks an observation as a turn of a conversation, and holds its position.
const propertyTurn = "memory_turn"

// propertyMessage holds the id that the caller gave a turn, after a prefix for its scope and episode.
const propertyMessage = "memory_message"

// position is "conversation/time/number", and sorts the turns of a conversation. The number is one more than that of the turn which
// preceded it when it was stored. So a jump shows that a turn was erased, and its reply is not taken for that of an earlier one.
type position string

const (
	positionTime = "20060102150405.000"
	// positionEnd sorts after everything that can follow a prefix of a position.
	positionEnd = "~"
)

// conversation returns the prefix that the turns of its conversation share.
func (p position) conversation() position { return p[:strings.IndexByte(string(p), '/')+1] }

// instant returns the prefix that the turns of its conversation and time share.
func (p position) instant() position { return p[:strings.LastIndexByte(string(p), '/')+1] }

func (p position) number() int {
	n, _ := strconv.Atoi(string(p[len(p.instant()):]))
	return n
}

// numbered returns the position with a number at the same instant.
func (p position) numbered(n int) position { return p.instant() + position(fmt.Sprintf("%08d", n)) }

func episodeKey(scope, episode string) position {
	return position(fingerprint(fmt.Sprintf("%q%q", scope, episode)) + "/")
}

// conversations reads the turns of episodes in their order.
type conversations struct{ *view }

func (v *view) conversations() conversations { return conversations{v} }

func (v conversations) positionOf(id graph.NodeID) position {
	return position(v.text(id, propertyTurn))
}

// turnsBetween returns the nodes whose positions lie strictly between two.
func (v conversations) turnsBetween(low, high position, descending bool) iter.Seq[graph.NodeID] {
	if index := v.rangeIndex(v.label(labelFact), propertyTurn); index != nil {
		return positionsBetween(v.view, index, low, high, descending)
	}
	return slices.Values(v.scanTurns(low, high, descending))
}

func positionsBetween(v *view, index *graph.Index, low, high position, descending bool) iter.Seq[graph.NodeID] {
	cursor := index.Range(nil, &graph.Bound{Value: value.String(string(low))}, &graph.Bound{Value: value.String(string(high))}, descending)
	return drain(v, cursor.Next)
}

// turnOf returns the turn with a value of propertyMessage, or nil.
func (v conversations) turnOf(message string) *fact {
	if index := v.rangeIndex(v.label(labelFact), propertyMessage); index != nil {
		cursor := index.Seek([]value.Value{value.String(message)})
		for id, more := cursor.Next(); more; id, more = cursor.Next() {
			if f := v.factAt(id); f != nil {
				return f
			}
		}
		return nil
	}
	if v.messages == nil {
		v.messages = map[string]graph.NodeID{}
		for id := range v.nodes(labelFact) {
			v.messages[v.text(id, propertyMessage)] = id
			v.bytes += itemBytes
		}
	}
	if id, found := v.messages[message]; found {
		return v.factAt(id)
	}
	return nil
}

// scanTurns is turnsBetween for a memory whose index was dropped, or not copied with it.
func (v conversations) scanTurns(low, high position, descending bool) []graph.NodeID {
	if v.turns == nil {
		v.turns = slices.AppendSeq([]graph.NodeID{}, v.nodes(labelFact))
		v.bytes += 16 * int64(len(v.turns))
		slices.SortFunc(v.turns, func(a, b graph.NodeID) int { return cmp.Compare(v.positionOf(a), v.positionOf(b)) })
	}
	find := func(p position) int {
		at, _ := slices.BinarySearchFunc(v.turns, p, func(id graph.NodeID, p position) int { return cmp.Compare(v.positionOf(id), p) })
		return at
	}
	from := find(low + "\x00")
	ids := slices.Clone(v.turns[from:max(from, find(high))])
	if descending {
		slices.Reverse(ids)
	}
	return ids
}

// turnsBeside returns some turns before or after one, the nearest first. It stops where a turn was erased.
func (v conversations) turnsBeside(f *fact, before bool, most int) (turns []*fact) {
	low := f.turn
	high := f.turn.conversation() + positionEnd
	direction := 1
	if before {
		low = f.turn.conversation()
		high = f.turn
		direction = -1
	}
	for id := range v.turnsBetween(low, high, before) {
		next := v.factAt(id)
		if next == nil || direction*(next.turn.number()-f.turn.number()) > 1 {
			break
		}
		turns = append(turns, next)
		f = next
		if len(turns) == most {
			break
		}
	}
	return turns
}

// lastTurn returns the highest position of a conversation below a bound; "" for none.
func (v conversations) lastTurn(below position) position {
	for id := range v.turnsBetween(below.conversation(), below, true) {
		return v.positionOf(id)
	}
	return ""
}

// lastPlace is lastTurn for turns and tombstones.
func (l *learner) lastPlace(below position) position {
	last := l.conversations().lastTurn(below)
	if before := l.forgotten.between(below.conversation(), below); len(before) > 0 {
		return max(last, before[len(before)-1].turn)
	}
	return last
}

// placesOf returns the turns and tombstones of an episode in their order, each with only its node, position and id.
func (l *learner) placesOf(episode position) (places []*fact) {
	for id := range l.conversations().turnsBetween(episode, episode+positionEnd, false) {
		places = append(places, &fact{id: uint64(id), turn: l.conversations().positionOf(id), message: l.text(id, propertyMessage)})
		l.bytes += itemBytes
	}
	if len(l.forgotten) > 0 {
		places = append(places, l.forgotten.between(episode, episode+positionEnd)...)
		slices.SortStableFunc(places, byPosition)
	}
	return slices.CompactFunc(places, func(a, b *fact) bool { return a.turn == b.turn })
}

// guardTurns adds the check that nobody else has continued the conversation, whose turns would mingle with the plan's.
func (p *plan) guardTurns(s update) {
	if p.turnsAfter == "" {
		return
	}
	for _, f := range p.added { // a turn with an id may also arrive at another instant, or without an episode in another conversation
		if f.message != "" && p.hasRangeIndex(p.label(labelFact), propertyMessage) {
			s.check(messageTaken, value.String(f.message))
		}
	}
	end := p.turnsAfter.conversation() + positionEnd
	count := int64(0)
	for range p.conversations().turnsBetween(p.turnsAfter, end, false) {
		count++
	}
	s.check(turnsChanged, Properties{"low": value.String(string(p.turnsAfter)), "high": value.String(string(end)), "count": value.Int(count)}.value())
}
