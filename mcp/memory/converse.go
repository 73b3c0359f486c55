package memory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Programs repeat calls, and many send their whole transcript after each message, but people also say the same words twice. So a text
// never shows that a message is a stored turn. Only its id or the position of its call does.

// maxNamedSkips bounds the messages that the note about forgotten turns names.
const maxNamedSkips = 10

// utterance is a message of a lesson on its way into a conversation. Its subject is nil until its speaker is resolved.
type utterance struct {
	*fact
	index int // in the lesson
	// at is its time, or the time of the message before it; zero if the lesson has none.
	at time.Time
	// stored is the turn that it repeats, or that turn's tombstone; nil for none.
	stored *fact
	// repeats is an earlier message of the lesson with the same id; nil for none.
	repeats *utterance
}

// timePart returns the part of a position that holds a time.
func timePart(at time.Time) position { return position(at.UTC().Format(positionTime) + "/") }

// isOrderedByTime reports whether times decide where the messages go. Otherwise a position may have to find them again, so they keep their order.
func (l Lesson) isOrderedByTime() bool {
	return l.Position == nil && !slices.ContainsFunc(l.Messages, func(m Message) bool { return m.ID == "" })
}

// converse stores the messages of a lesson as turns.
func (l *learner) converse(lesson Lesson) error {
	if len(lesson.Messages) == 0 {
		return nil
	}
	conversation := episodeKey(l.scope, lesson.Episode)
	if lesson.Episode == "" {
		conversation = unnamedConversations(l.scope)
	}
	l.forgotten = l.relyOnTombstones(conversation)
	if !l.hold(factBytes * int64(len(lesson.Messages))) {
		return l.err
	}
	said := l.utterances(lesson)
	if lesson.Episode == "" {
		conversation = l.conversationOf(said)
	}
	if err := l.align(said, conversation, lesson.Position); err != nil {
		return err
	}
	l.turnsAfter = conversation
	if lesson.Episode != "" && lesson.isOrderedByTime() && !said[0].at.IsZero() {
		l.turnsAfter = max(conversation, l.conversations().lastTurn(conversation+timePart(said[0].at)+positionEnd))
	}
	var skipped []string
	last := position("")
	end := l.lastPlace(conversation + positionEnd)
	for _, u := range said {
		instant := conversation + timePart(u.at)
		if u.at.IsZero() {
			instant = conversation + timePart(l.now)
		}
		if u.at.IsZero() || !lesson.isOrderedByTime() {
			instant = max(instant, end.instant(), last.instant())
		}
		var err error
		switch {
		case u.stored != nil && u.stored.isTombstone():
			skipped = append(skipped, fmt.Sprintf("messages[%d]", u.index))
		case u.repeats != nil:
			l.report.Known++
			err = u.checkID(u.repeats.fact)
		case u.stored != nil:
			if err = u.checkID(u.stored); err == nil {
				l.confirmTurn(u)
			}
		default:
			if last.instant() != instant {
				last = max(last, l.lastPlace(instant+positionEnd))
			}
			last = instant.numbered(last.number() + 1)
			l.addTurn(u, last)
		}
		if err != nil || !l.step() {
			return err
		}
	}
	l.reportSkipped(skipped)
	return nil
}

// utterances returns the messages of a lesson in the order of their turns, with the turns or tombstones that have their ids.
func (l *learner) utterances(lesson Lesson) (said []*utterance) {
	prefix := episodeKey(l.scope, lesson.Episode)
	forgotten := map[string]*fact{}
	for _, t := range l.forgotten {
		forgotten[t.message] = t
	}
	at := lesson.SaidAt
	for _, m := range lesson.Messages {
		at = cmp.Or(at, m.SaidAt)
	}
	for i, m := range lesson.Messages {
		at = cmp.Or(m.SaidAt, at)
		u := &utterance{index: i, at: at, fact: &fact{text: m.Text, embedding: m.Embedding, Source: Source{lesson.Episode, m.Speaker, cmp.Or(m.SaidAt, l.source.SaidAt)}}}
		if m.ID != "" {
			u.message = string(prefix) + m.ID
			u.stored = cmp.Or(l.conversations().turnOf(u.message), forgotten[u.message])
		}
		said = append(said, u)
	}
	if lesson.isOrderedByTime() {
		slices.SortStableFunc(said, func(a, b *utterance) int { return cmp.Compare(timePart(a.at), timePart(b.at)) })
	}
	byID := map[string]*utterance{}
	for _, u := range said {
		u.repeats = byID[u.message]
		if u.repeats == nil && u.message != "" {
			byID[u.message] = u
		}
	}
	return said
}

// conversationOf returns the prefix of the positions of messages without an episode: that of a turn which has one of their ids, or a new one.
func (l *learner) conversationOf(said []*utterance) position {
	for _, u := range said {
		if u.stored != nil && u.stored.turn != "" {
			return u.stored.turn.conversation()
		}
	}
	return newConversation(l.scope)
}

// align gives the messages that continue an episode the turns at their positions. Without a position, ids must tell all of them apart.
func (l *learner) align(said []*utterance, episode position, from *int) error {
	places := l.placesOf(episode)
	if from == nil {
		anonymous := slices.ContainsFunc(places, func(f *fact) bool { return f.message == "" })
		if len(places) > 0 && slices.ContainsFunc(said, func(u *utterance) bool { return u.message == "" || anonymous && u.stored == nil }) {
			if l.source.Episode == "" {
				return apierror.New(apierror.BadRequest, "An id shows that these messages continue a stored conversation, but since some lack ids, nothing shows which are new. "+
					"Send a conversation with an id on every message from its beginning, or with an episode and a position. Nothing was changed")
			}
			return apierror.New(apierror.BadRequest, "This episode has %d turns, and since they or these messages lack ids, nothing shows which messages are new. "+
				"Pass position: %[1]d if all are new, 0 if they begin with the episode's first turn, or else the number of turns before messages[0]. Nothing was changed", len(places))
		}
		return nil
	}
	if *from > len(places) {
		return apierror.New(apierror.BadRequest, "position is %d, but this episode has only %d turns. Send the missing turns too, or pass position: %[2]d. Nothing was changed", *from, len(places))
	}
	rest := places[*from:]
	for _, u := range said {
		switch {
		case u.repeats != nil:
			u.stored = u.repeats.stored
		case len(rest) == 0 && u.stored == nil:
		case len(rest) == 0, u.stored != nil && u.stored.turn != rest[0].turn, u.message != "" && rest[0].message != "" && u.message != rest[0].message:
			return apierror.New(apierror.BadRequest, "The id of messages[%d] contradicts position. The episode has %d turns: pass position: %[2]d with only the new messages. Nothing was changed", u.index, len(places))
		default:
			u.stored = cmp.Or(l.factAt(graph.NodeID(rest[0].id)), rest[0])
			rest = rest[1:]
			if !u.stored.isTombstone() && !u.is(u.stored) {
				return apierror.New(apierror.BadRequest, "messages[%d] differs from the turn at its position: %s. If all messages are new, pass position: %d. Nothing was changed",
					u.index, u.stored.line(), len(places))
			}
		}
	}
	return nil
}

// is reports whether a message has the speaker and the text of a turn. Earlier releases stored that without the space around it.
func (u *utterance) is(turn *fact) bool {
	return strings.TrimSpace(turn.text) == strings.TrimSpace(u.text) && (turn.Speaker == u.Speaker || turn.subject != nil && turn.subject.answersTo(u.Speaker))
}

// checkID refuses a message that has the id of another one.
func (u *utterance) checkID(turn *fact) error {
	if u.is(turn) {
		return nil
	}
	return apierror.New(apierror.BadRequest, "The id of messages[%d] belongs to another message of this episode: %s. Use a new id or another episode. Nothing was changed",
		u.index, shorten(turn.Speaker+": "+turn.text, maxLine))
}

func (l *learner) addTurn(u *utterance, at position) {
	u.subject = l.resolve(Entity{Name: u.Speaker})
	u.turn = at
	u.statements()[0].names[0] = u.subject.otherName(u.Speaker)
	l.add(u.fact)
	l.report.Added++
}

// reportSkipped counts and names the messages that resend forgotten turns.
func (l *learner) reportSkipped(names []string) {
	l.report.Skipped = len(names)
	if len(names) > maxNamedSkips {
		names = append(names[:maxNamedSkips], "more")
	}
	if len(names) > 0 {
		l.note("skipped, as they have the id or position of a forgotten turn: %s. If one is new, send it with a new id, or at the end of the episode", strings.Join(names, ", "))
	}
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
	f.embedding = u.embedding
	f.message = cmp.Or(u.message, f.message)
	l.report.Updated++
}
