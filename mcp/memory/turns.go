package memory

import (
	"cmp"
	"crypto/rand"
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

func (v *view) positionOf(id graph.NodeID) position { return position(v.text(id, propertyTurn)) }

// turnsBetween returns the nodes whose positions lie strictly between two.
func (v *view) turnsBetween(low, high position, descending bool) iter.Seq[graph.NodeID] {
	return func(yield func(graph.NodeID) bool) {
		index := v.rangeIndex(v.label(labelFact), propertyTurn)
		if index == nil {
			slices.Values(v.scanTurns(low, high, descending))(yield)
			return
		}
		cursor := index.Range(nil, &graph.Bound{Value: value.String(string(low))}, &graph.Bound{Value: value.String(string(high))}, descending)
		for id, more := cursor.Next(); more && v.step() && yield(id); id, more = cursor.Next() {
		}
	}
}

// scanTurns is turnsBetween for a memory whose index was dropped, or not copied with it.
func (v *view) scanTurns(low, high position, descending bool) []graph.NodeID {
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
func (v *view) turnsBeside(f *fact, before bool, most int) (turns []*fact) {
	low, high, direction := f.turn, f.turn.conversation()+positionEnd, 1
	if before {
		low, high, direction = f.turn.conversation(), f.turn, -1
	}
	for id := range v.turnsBetween(low, high, before) {
		next := v.factAt(id)
		if next == nil || direction*(next.turn.number()-f.turn.number()) > 1 {
			break
		}
		if turns, f = append(turns, next), next; len(turns) == most {
			break
		}
	}
	return turns
}

// lastTurn returns the highest position of a conversation below a bound; "" for none.
func (v *view) lastTurn(below position) position {
	for id := range v.turnsBetween(below.conversation(), below, true) {
		return v.positionOf(id)
	}
	return ""
}

// converse stores the messages of a lesson as turns.
func (l *learner) converse(lesson Lesson) error {
	if len(lesson.Messages) == 0 {
		return nil
	}
	at := lesson.SaidAt
	for _, m := range lesson.Messages {
		at = cmp.Or(at, m.SaidAt)
	}
	timed := !at.IsZero()
	conversation := conversationOf(l.scope, lesson, timed)
	now := max(conversation+position(l.now.Format(positionTime)+"/"), l.lastTurn(conversation+positionEnd).instant())
	byInstant := map[position][]*fact{}
	var instants []position
	for _, m := range lesson.Messages {
		speaker, err := l.resolve(Entity{Name: m.Speaker})
		if err != nil {
			return err
		}
		f := &fact{subject: speaker, text: m.Text, embedding: m.Embedding, Source: Source{lesson.Episode, m.Speaker, cmp.Or(m.SaidAt, l.source.SaidAt)}}
		f.statements()[0].names[0] = speaker.otherName(m.Speaker)
		instant := now
		if at = cmp.Or(m.SaidAt, at); timed { // a message without a time follows the one before it
			instant = conversation + position(at.UTC().Format(positionTime)+"/")
		}
		instants, byInstant[instant] = append(instants, instant), append(byInstant[instant], f)
	}
	slices.Sort(instants)
	l.turnsAfter = max(conversation, l.lastTurn(instants[0]+positionEnd))
	var last position
	for _, instant := range slices.Compact(instants) {
		turns := byInstant[instant]
		if timed {
			turns = l.skipResent(turns, instant, 1)
		} else {
			turns = l.skipResent(turns, conversation, 2)
		}
		last = max(last, l.lastTurn(instant+positionEnd))
		for _, f := range turns {
			last = instant + position(fmt.Sprintf("%08d", last.number()+1))
			f.turn = last
			l.add(f)
			l.report.Added++
		}
	}
	return nil
}

// conversationOf returns the prefix of the positions of a lesson's messages. Without an episode, nothing says that two calls belong
// together, so each is a conversation of its own.
func conversationOf(scope string, lesson Lesson, timed bool) position {
	key := fmt.Appendf(nil, "%q%q", scope, lesson.Episode)
	switch {
	case lesson.Episode != "":
	case timed:
		for _, m := range lesson.Messages {
			key = fmt.Appendf(key, "%q%q%s", m.Speaker, m.Text, timeText(cmp.Or(m.SaidAt, lesson.SaidAt)))
		}
	default:
		key = []byte(rand.Text())
	}
	return position(fingerprint(string(key)) + "/")
}

// skipResent drops the first turns if they are all the stored ones with a prefix, and at least so many: the caller has repeated
// a call, or sends the whole transcript each time. Anything less may be the same words said again.
func (l *learner) skipResent(turns []*fact, prefix position, least int) []*fact {
	var stored []*fact
	for id := range l.turnsBetween(prefix, prefix+positionEnd, false) {
		f, i := l.factAt(id), len(stored)
		if f == nil || i == len(turns) || f.subject != turns[i].subject || f.text != turns[i].text {
			return turns
		}
		stored = append(stored, f)
	}
	if len(stored) < least {
		return turns
	}
	for i, f := range stored {
		if given := turns[i].embedding; given.IsNull() || value.Equivalent(given, l.embeddingOf(f)) {
			l.report.Known++
		} else {
			l.change(f)
			f.embedding = given
			l.report.Updated++
		}
	}
	return turns[len(stored):]
}

// guardTurns adds the check that nobody else has continued the conversation, whose turns would mingle with the plan's.
func (p *plan) guardTurns(s update) {
	if p.turnsAfter == "" {
		return
	}
	end, count := p.turnsAfter.conversation()+positionEnd, int64(0)
	for range p.turnsBetween(p.turnsAfter, end, false) {
		count++
	}
	s.check(turnsChanged, Properties{"low": value.String(string(p.turnsAfter)), "high": value.String(string(end)), "count": value.Int(count)}.value())
}
