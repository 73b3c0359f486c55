package memory

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph/value"
)

// Programs repeat calls, and many send their whole transcript after each message, but people also say the same words twice. A
// message is a stored turn if it has that turn's id. Otherwise only its surroundings can tell: a call resends turns as far as it
// begins with the whole conversation, or with two or more turns that end it.
//
// With Hi, Smoker?, No stored, the call [Smoker?, No, Allergies?] adds one turn, and the call [No] adds a second No.

// utterance is a message of a lesson on its way into a conversation.
type utterance struct {
	*fact
	instant position
	// stored is the turn that it repeats; nil for none.
	stored *fact
}

// converse stores the messages of a lesson as turns.
func (l *learner) converse(lesson Lesson) error {
	if len(lesson.Messages) == 0 {
		return nil
	}
	said, err := l.utterances(lesson)
	if err != nil {
		return err
	}
	conversation := conversationOf(l.scope, lesson, said)
	latest := l.lastTurn(conversation + positionEnd).instant()
	at, ownTimes := lesson.SaidAt, slices.ContainsFunc(lesson.Messages, func(m Message) bool { return !m.SaidAt.IsZero() })
	for _, m := range lesson.Messages {
		at = cmp.Or(at, m.SaidAt)
	}
	for i, m := range lesson.Messages {
		said[i].instant = max(conversation+position(l.now.Format(positionTime)+"/"), latest)
		if at = cmp.Or(m.SaidAt, at); !at.IsZero() { // a message without a time follows the one before it
			said[i].instant = conversation + position(at.UTC().Format(positionTime)+"/")
		}
	}
	said = withoutRepeatedIDs(said, &l.report)
	slices.SortStableFunc(said, func(a, b *utterance) int { return cmp.Compare(a.instant, b.instant) })
	l.turnsAfter = max(conversation, l.lastTurn(said[0].instant+positionEnd))
	// The time of a call says when it was sent, unless the call has nothing new: then the words were said again.
	resent := false
	if !ownTimes && said[0].instant >= latest {
		resent = l.matchEnd(said, conversation, !at.IsZero() && said[0].instant > latest)
	}
	var last position
	for len(said) > 0 {
		n := 1
		for n < len(said) && said[n].instant == said[0].instant {
			n++
		}
		if !resent && !at.IsZero() {
			l.matchEnd(said[:n], said[0].instant, false)
		}
		last, said = l.storeTurns(said[:n], last), said[n:]
	}
	return nil
}

// utterances returns the messages of a lesson, with the turns that have their ids.
func (l *learner) utterances(lesson Lesson) (said []*utterance, err error) {
	prefix, given := episodeKey(l.scope, lesson.Episode), map[string]*fact{}
	for _, m := range lesson.Messages {
		speaker, err := l.resolve(Entity{Name: m.Speaker})
		if err != nil {
			return nil, err
		}
		u := &utterance{fact: &fact{subject: speaker, text: m.Text, embedding: m.Embedding, Source: Source{lesson.Episode, m.Speaker, cmp.Or(m.SaidAt, l.source.SaidAt)}}}
		u.statements()[0].names[0] = speaker.otherName(m.Speaker)
		if said = append(said, u); m.ID == "" {
			continue
		}
		u.message = string(prefix) + m.ID
		u.stored = l.turnOf(u.message)
		if other := cmp.Or(u.stored, given[m.ID]); other != nil && (other.subject != speaker || other.text != m.Text) {
			return nil, refusal.New(refusal.BadRequest, "The id %q belongs to another message of this episode: %s. Use a new id or another episode, or forget that message. Nothing was changed",
				shorten(m.ID, maxLine), other.line())
		}
		given[m.ID] = u.fact
	}
	return said, nil
}

func withoutRepeatedIDs(said []*utterance, report *Remembered) []*utterance {
	seen := map[string]bool{}
	return slices.DeleteFunc(said, func(u *utterance) bool {
		repeated := seen[u.message]
		if seen[u.message] = u.message != ""; repeated {
			report.Known++
		}
		return repeated
	})
}

func episodeKey(scope, episode string) position {
	return position(fingerprint(fmt.Sprintf("%q%q", scope, episode)) + "/")
}

// conversationOf returns the prefix of the positions of a lesson's messages. Without an episode, only an id or equal content says
// that two calls belong together.
func conversationOf(scope string, lesson Lesson, said []*utterance) position {
	if lesson.Episode != "" {
		return episodeKey(scope, lesson.Episode)
	}
	key, telling := fmt.Appendf(nil, "%q%q", scope, ""), len(said) > 1
	for i, m := range lesson.Messages {
		if stored := said[i].stored; stored != nil && stored.turn != "" {
			return stored.turn.conversation()
		}
		at := cmp.Or(m.SaidAt, lesson.SaidAt)
		key, telling = fmt.Appendf(key, "%q%q%s%s", m.Speaker, m.Text, timeText(at), m.ID), telling || !at.IsZero()
	}
	if !telling {
		key = []byte(rand.Text())
	}
	return position(fingerprint(string(key)) + "/")
}

// matchEnd finds the stored turns with a prefix that the first messages resend, and reports whether there are any. A message
// may stand in the place of an erased turn. With continues, at least one message must be left.
func (l *learner) matchEnd(said []*utterance, prefix position, continues bool) bool {
	end, total := l.endOf(prefix, len(said))
	longest := len(end)
	if continues {
		longest = min(longest, len(said)-1)
	}
	for length := longest; length > 0; length-- {
		turns, matched := end[len(end)-length:], 0
		for i, f := range turns {
			if f == nil {
				continue
			}
			if !l.step() || !said[i].repeats(f) {
				matched = 0
				break
			}
			matched++
		}
		if matched >= 2 || matched == 1 && total == 1 {
			for i, f := range turns {
				said[i].stored = cmp.Or(said[i].stored, f)
			}
			return true
		}
	}
	return false
}

func (u *utterance) repeats(f *fact) bool {
	if u.stored != nil || u.message != "" && f.message != "" {
		return u.message == f.message
	}
	return u.subject == f.subject && u.text == f.text
}

// endOf returns the last turns with a prefix, at most so many, with nil for each that was erased. total counts all that are stored, up to two.
func (l *learner) endOf(prefix position, most int) (end []*fact, total int) {
	var next position
	gap := func(before position) {
		for n := next.number() - 1; n > before.number() && len(end) < most; n-- {
			end = append(end, nil)
		}
	}
	complete := true
	for id := range l.turnsBetween(prefix, prefix+positionEnd, true) {
		f := l.factAt(id)
		if f == nil {
			continue
		}
		total = min(2, total+1)
		if gap(f.turn); len(end) == most {
			complete = false
			break
		}
		end, next = append(end, f), f.turn
	}
	if complete && next != "" {
		gap(l.lastTurn(next))
	}
	slices.Reverse(end)
	return end, total
}

// storeTurns adds the new ones among messages of one instant, after the position last, and returns the position of the last one. One that
// was erased gets its place again.
func (l *learner) storeTurns(said []*utterance, last position) position {
	var next position
	for _, u := range slices.Backward(said) {
		switch {
		case u.stored != nil:
			next = u.stored.turn
		case next != "" && next.number()-1 > l.lastTurn(next).number():
			u.turn = next.numbered(next.number() - 1)
			next, l.turnsAfter = u.turn, min(l.turnsAfter, max(u.turn.conversation(), l.lastTurn(u.turn)))
		}
	}
	last = max(last, l.lastTurn(said[0].instant+positionEnd))
	for _, u := range said {
		if u.stored != nil {
			l.confirmTurn(u)
			continue
		}
		if u.turn == "" {
			last = u.instant.numbered(last.number() + 1)
			u.turn = last
		}
		l.add(u.fact)
		l.report.Added++
	}
	return last
}

// confirmTurn gives a stored turn the id and the embedding with which it was resent.
func (l *learner) confirmTurn(u *utterance) {
	f := u.stored
	if (u.embedding.IsNull() || value.Equivalent(u.embedding, l.embeddingOf(f))) && (u.message == "" || u.message == f.message) {
		l.report.Known++
		return
	}
	if i := slices.IndexFunc(l.changed, func(o *fact) bool { return o.key() == f.key() }); i >= 0 { // the same call ends it
		f = l.changed[i]
	}
	l.change(f)
	f.embedding, f.message = u.embedding, cmp.Or(u.message, f.message)
	l.report.Updated++
}
