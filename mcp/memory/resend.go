package memory

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"iter"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
)

func episodeKey(scope, episode string) position {
	return position(fingerprint(fmt.Sprintf("%q%q", scope, episode)) + "/")
}

// conversationOf returns the prefix of the positions of a lesson's messages, which it takes as given and in the order of their times.
// Without an episode, only an id or equal content says that two calls belong together.
func (l *learner) conversationOf(lesson Lesson, given, sorted []*utterance) position {
	if lesson.Episode != "" {
		return episodeKey(l.scope, lesson.Episode)
	}
	key, telling := fmt.Appendf(nil, "%q%q", l.scope, ""), len(given) > 1
	for i, m := range lesson.Messages {
		if stored := given[i].stored; stored != nil && stored.turn != "" {
			return stored.turn.conversation()
		}
		at := cmp.Or(m.SaidAt, lesson.SaidAt)
		key, telling = fmt.Appendf(key, "%q%q%s%s", m.Speaker, m.Text, timeText(at), m.ID), telling || !at.IsZero()
	}
	if !telling {
		key = []byte(rand.Text())
	}
	hashed := position(fingerprint(string(key)) + "/")
	if len(sorted) == 1 || l.lastTurn(hashed+positionEnd) != "" {
		return hashed
	}
	for rest := l.forgotten; len(rest) > 0 && l.step(); {
		conversation := rest[0].turn.conversation()
		if l.resendsAll(sorted, conversation) {
			return conversation
		}
		rest = rest[len(rest.between("", conversation+positionEnd)):]
	}
	return hashed
}

// resendsAll reports whether messages are all turns of a conversation that has lost its hash. Two turns that stay must show it, or
// one and the times: many conversations begin with the same greeting.
func (l *learner) resendsAll(said []*utterance, conversation position) bool {
	end, whole := l.endOf(conversation, len(said))
	if !whole || len(end) != len(said) {
		return false
	}
	timed := !said[0].at.IsZero()
	for i, f := range end {
		if timed && f != nil && f.turn.instant() != conversation+timePart(said[i].at) {
			return false
		}
	}
	equal, _, fits := l.compare(said, end)
	l.mayResendForgotten = l.mayResendForgotten || fits && equal == 1
	return fits && (equal >= 2 || equal == 1 && timed)
}

// matchEnd finds the stored turns with a prefix that the first messages resend, and reports whether there are any. With continues,
// at least one message must be left, unless that would bring a forgotten turn back.
func (l *learner) matchEnd(said []*utterance, prefix position, continues bool) bool {
	end, whole := l.endOf(prefix, len(said))
	if l.matchTurns(said, end, whole, continues) {
		return true
	}
	forgotten := len(l.forgotten.between(prefix, prefix+positionEnd))
	if forgotten == 0 {
		return false
	}
	end, _ = l.endOf(prefix, len(said)+forgotten) // the program may have removed those turns from its transcript too
	end = slices.DeleteFunc(end, func(f *fact) bool { return f != nil && f.isTombstone() })
	if l.matchTurns(said, end[max(0, len(end)-len(said)):], false, continues) {
		return true
	}
	l.noteLateRetry(said, prefix)
	return false
}

// maxLateTurns is by how many turns a retry may be late and still get a note.
const maxLateTurns = 64

// noteLateRetry notes messages that equal the beginning of a conversation around a forgotten turn. They are stored, since a scripted
// dialogue may begin again with another answer.
func (l *learner) noteLateRetry(said []*utterance, prefix position) {
	turns, whole := l.endOf(prefix, len(said)+maxLateTurns)
	if whole && len(turns) > len(said) {
		equal, forgotten, fits := l.compare(said, turns[:len(said)])
		l.mayResendForgotten = l.mayResendForgotten || fits && equal > 0 && forgotten > 0
	}
}

// matchTurns is matchEnd for the results of endOf.
func (l *learner) matchTurns(said []*utterance, end []*fact, whole, continues bool) bool {
	for length := len(end); length > 0; length-- {
		turns := end[len(end)-length:]
		equal, forgotten, fits := l.compare(said, turns)
		all := whole && !slices.ContainsFunc(end[:len(end)-length], func(f *fact) bool { return f != nil })
		goesOn := len(said) > length
		switch {
		case !fits, continues && !goesOn && (forgotten == 0 || equal == 0):
		case equal >= 2, equal == 1 && (all || forgotten > 0 && goesOn), all && forgotten > 0 && resendsForgotten(said, turns, l.resendsOthers):
			for i, f := range turns {
				said[i].stored = cmp.Or(said[i].stored, f)
			}
			return true
		case equal == 1 && forgotten > 0:
			l.mayResendForgotten = true
		}
	}
	return false
}

// matchInstants is matchEnd for the messages of each time.
func (l *learner) matchInstants(instants [][]*utterance) {
	var unmatched [][]*utterance
	for _, group := range instants {
		if l.matchEnd(group, group[0].instant, false) {
			l.resendsOthers = true
		} else {
			unmatched = append(unmatched, group)
		}
	}
	if l.resendsOthers && len(l.forgotten) > 0 {
		for _, group := range unmatched {
			l.matchEnd(group, group[0].instant, false)
		}
	}
}

// checkNotAllForgotten refuses messages that have nothing but their number to tell them from an episode of which only tombstones are
// left. Storing them could bring erased text back, and skipping them could lose each new exchange unnoticed.
func (l *learner) checkNotAllForgotten(said []*utterance, episode position) error {
	told := slices.ContainsFunc(said, func(u *utterance) bool { return u.message != "" || !u.at.IsZero() })
	if told || len(l.forgotten.between(episode, episode+positionEnd)) != len(said) || l.lastTurn(episode+positionEnd) != "" {
		return nil
	}
	return refusal.New(refusal.BadRequest, "All turns of this episode were forgotten, and these messages may be the same ones, so they are skipped. "+
		"If they are new, give each an id or a said_at, or forget the whole episode first. Nothing was changed")
}

// resendsForgotten reports whether messages begin with a conversation of which only tombstones are left. Their times show that, or
// their going on beyond it. Its length alone does not (checkNotAllForgotten). A new id makes a message new, except in a resent transcript.
func resendsForgotten(said []*utterance, turns []*fact, inTranscript bool) bool {
	sameTimes := true
	for i, f := range turns {
		if said[i].message != "" && !inTranscript {
			return false
		}
		sameTimes = sameTimes && !said[i].at.IsZero() && (f == nil || f.turn.instant() == f.turn.conversation()+timePart(said[i].at))
	}
	return sameTimes || len(said) > len(turns)
}

// compare reports whether the first messages can be some turns. It counts those that an id or a text shows to be equal, and those
// that only stand in the place of a tombstone.
func (l *learner) compare(said []*utterance, turns []*fact) (equal, forgotten int, fits bool) {
	for i, f := range turns {
		switch u := said[i]; {
		case f == nil:
			continue
		case !l.step():
			return 0, 0, false
		case u.stored != nil || u.message != "" && f.message != "":
			fits = u.message == f.message
		case f.isTombstone():
			forgotten++
			continue
		default:
			fits = u.subject == f.subject && u.text == f.text
		}
		if equal++; !fits {
			return 0, 0, false
		}
	}
	return equal, forgotten, true
}

// endOf returns the last turns and tombstones with a prefix, at most so many, with nil for each turn that was erased without a
// tombstone. whole says that no other comes before them.
func (l *learner) endOf(prefix position, most int) (end []*fact, whole bool) {
	var next position
	gap := func(before position) {
		for n := next.number() - 1; n > before.number() && len(end) < most; n-- {
			end = append(end, nil)
		}
	}
	whole = true
	for f := range l.placesBackward(prefix) {
		gap(f.turn)
		if len(end) == most {
			whole = false
			break
		}
		end, next = append(end, f), f.turn
	}
	if whole && next != "" {
		gap(l.lastPlace(next))
	}
	slices.Reverse(end)
	return end, whole
}

// placesBackward returns the turns and tombstones with a prefix, the last first. A turn hides a tombstone in its position, since a
// node of an earlier release may have stored it again.
func (l *learner) placesBackward(prefix position) iter.Seq[*fact] {
	return func(yield func(*fact) bool) {
		rest, last := l.forgotten.between(prefix, prefix+positionEnd), position("")
		tombstonesAfter := func(at position) bool {
			for ; len(rest) > 0 && rest[len(rest)-1].turn > at; rest = rest[:len(rest)-1] {
				if t := rest[len(rest)-1]; t.turn != last {
					if last = t.turn; !yield(t) {
						return false
					}
				}
			}
			return true
		}
		for id := range l.turnsBetween(prefix, prefix+positionEnd, true) {
			if f := l.factAt(id); f != nil {
				if !tombstonesAfter(f.turn) || !yield(f) {
					return
				}
				last = f.turn
			}
		}
		tombstonesAfter("")
	}
}

// lastPlace is lastTurn for turns and tombstones.
func (l *learner) lastPlace(below position) position {
	last := l.lastTurn(below)
	if before := l.forgotten.between(below.conversation(), below); len(before) > 0 {
		return max(last, before[len(before)-1].turn)
	}
	return last
}
