package memory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph/value"
)

// Programs repeat calls, and many send their whole transcript after each message, but people also say the same words twice. A
// message is a stored turn if it has that turn's id. Otherwise only its surroundings can tell: a call resends turns as far as it
// begins with the whole conversation, or with two or more turns that end it.
//
// With Hi, Smoker?, No stored, the call [Smoker?, No, Allergies?] adds one turn, and the call [No] adds a second No.
//
// A forgotten turn has no text to compare, so any message in its position resends it. It counts as one of the two turns only if the
// call goes on: a program that sends each exchange by itself may get the same reply to a new question.

// maxNamedSkips bounds the messages that the note about forgotten turns names.
const maxNamedSkips = 10

// utterance is a message of a lesson on its way into a conversation. Its subject is nil while its speaker is unknown.
type utterance struct {
	*fact
	// at is its time, or the time of the message before it; zero if the lesson has none.
	at      time.Time
	instant position
	// stored is the turn that it repeats, or that turn's tombstone; nil for none.
	stored *fact
}

func (u *utterance) wasForgotten() bool { return u.stored != nil && u.stored.isTombstone() }

// timePart returns the part of a position that holds a time.
func timePart(at time.Time) position { return position(at.UTC().Format(positionTime) + "/") }

// converse stores the messages of a lesson as turns.
func (l *learner) converse(lesson Lesson) error {
	if len(lesson.Messages) == 0 {
		return nil
	}
	if lesson.Episode != "" {
		l.forgotten = l.relyOnTombstones(episodeKey(l.scope, lesson.Episode))
	} else {
		l.forgotten = l.relyOnTombstones(movedConversations(l.scope))
	}
	given := l.utterances(lesson)
	said := withoutRepeatedIDs(slices.Clone(given), &l.report)
	slices.SortStableFunc(said, func(a, b *utterance) int { return cmp.Compare(timePart(a.at), timePart(b.at)) })
	conversation, timed := l.conversationOf(lesson, given, said), !said[0].at.IsZero()
	if err := l.checkNotAllForgotten(said, conversation); err != nil {
		return err
	}
	latest := l.lastPlace(conversation + positionEnd).instant()
	for _, u := range said {
		if u.instant = conversation + timePart(u.at); !timed {
			u.instant = max(conversation+timePart(l.now), latest)
		}
	}
	if l.turnsAfter = conversation; lesson.Episode != "" { // else forgetting may move all its turns meanwhile
		l.turnsAfter = max(conversation, l.lastTurn(said[0].instant+positionEnd))
	}
	// The time of a call says when it was sent, unless the call has nothing new: then the words were said again.
	resent := false
	if ownTimes := slices.ContainsFunc(lesson.Messages, func(m Message) bool { return !m.SaidAt.IsZero() }); !ownTimes && said[0].instant >= latest {
		resent = l.matchEnd(said, conversation, timed && said[0].instant > latest)
	}
	instants := byInstant(said)
	if !resent && timed {
		l.matchInstants(instants)
	}
	if err := l.resolveSpeakers(lesson, given); err != nil {
		return err
	}
	var last position
	for _, group := range instants {
		last = l.storeTurns(group, last)
	}
	l.reportSkipped(given)
	return nil
}

func byInstant(said []*utterance) (groups [][]*utterance) {
	for len(said) > 0 {
		n := 1
		for n < len(said) && said[n].instant == said[0].instant {
			n++
		}
		groups, said = append(groups, said[:n]), said[n:]
	}
	return groups
}

// utterances returns the messages of a lesson, with the turns or tombstones that have their ids.
func (l *learner) utterances(lesson Lesson) (said []*utterance) {
	prefix := episodeKey(l.scope, lesson.Episode)
	forgotten := map[string]*fact{}
	at := lesson.SaidAt
	for _, t := range l.forgotten {
		forgotten[t.message] = t
	}
	for _, m := range lesson.Messages {
		at = cmp.Or(at, m.SaidAt)
	}
	for _, m := range lesson.Messages {
		at = cmp.Or(m.SaidAt, at)
		u := &utterance{at: at, fact: &fact{
			subject: l.knownSpeaker(m.Speaker), text: m.Text, embedding: m.Embedding, Source: Source{lesson.Episode, m.Speaker, cmp.Or(m.SaidAt, l.source.SaidAt)},
		}}
		if said = append(said, u); m.ID != "" {
			u.message = string(prefix) + m.ID
			u.stored = cmp.Or(l.turnOf(u.message), forgotten[u.message])
		}
	}
	return said
}

// knownSpeaker returns the only entity that answers to a name, or nil. It creates none: the speaker of a forgotten turn may be forgotten too.
func (l *learner) knownSpeaker(name string) *entity {
	if e := l.exactly(name); e != nil {
		return e
	}
	if found := l.answering(name, ""); len(found) == 1 {
		return found[0]
	}
	return nil
}

// resolveSpeakers gives the messages that are not skipped their subjects, and refuses an id that belongs to another message.
func (l *learner) resolveSpeakers(lesson Lesson, said []*utterance) (err error) {
	given := map[string]*utterance{}
	for i, m := range lesson.Messages {
		u, earlier := said[i], given[m.ID]
		if earlier != nil && earlier.wasForgotten() {
			u.stored = earlier.stored
		}
		if m.ID != "" {
			given[m.ID] = u
		}
		if u.wasForgotten() {
			continue
		}
		if u.subject, err = l.resolve(Entity{Name: m.Speaker}); err != nil {
			return err
		}
		u.statements()[0].names[0] = u.subject.otherName(m.Speaker)
		other := u.stored
		if other == nil && earlier != nil {
			other = earlier.fact
		}
		if m.ID != "" && other != nil && (other.subject != u.subject || other.text != m.Text) {
			return refusal.New(refusal.BadRequest, "The id %q belongs to another message of this episode: %s. Use a new id or another episode. Nothing was changed",
				shorten(m.ID, maxLine), other.line())
		}
	}
	return nil
}

// reportSkipped counts and names the messages that resend forgotten turns.
func (l *learner) reportSkipped(given []*utterance) {
	var names []string
	for i, u := range given {
		if u.wasForgotten() {
			names = append(names, fmt.Sprintf("messages[%d]", i))
		}
	}
	if l.report.Skipped = len(names); len(names) > maxNamedSkips {
		names = append(names[:maxNamedSkips], "more")
	}
	if len(names) > 0 {
		l.note("skipped, as they have the id or position of a forgotten turn: %s. If one is new, send it alone with a new id", strings.Join(names, ", "))
	} else if l.mayResendForgotten {
		l.note("stored as new, although one message equals the neighbour of a forgotten turn. If they repeat that turn, forget it again, and give messages ids")
	}
}

func withoutRepeatedIDs(said []*utterance, report *Remembered) []*utterance {
	seen := map[string]bool{}
	return slices.DeleteFunc(said, func(u *utterance) bool {
		repeated := seen[u.message]
		if seen[u.message] = u.message != ""; repeated && !u.wasForgotten() {
			report.Known++
		}
		return repeated
	})
}

// storeTurns adds the new ones among messages of one instant, after the position last, and returns the position of the last one. One that
// was erased without a tombstone, by Cypher or an earlier release, gets its place again.
func (l *learner) storeTurns(said []*utterance, last position) position {
	var next position
	for _, u := range slices.Backward(said) {
		switch {
		case u.stored != nil:
			next = u.stored.turn
		case next != "" && next.number()-1 > l.lastPlace(next).number():
			u.turn = next.numbered(next.number() - 1)
			next, l.turnsAfter = u.turn, min(l.turnsAfter, max(u.turn.conversation(), l.lastTurn(u.turn)))
		}
	}
	last = max(last, l.lastPlace(said[0].instant+positionEnd))
	for _, u := range said {
		if u.wasForgotten() {
			continue
		}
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
