package memory

import (
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// maxExchange is how many turns can lie between a reply and what it answers, that one included.
	maxExchange = 4
	// maxTerse is the length in characters up to which a turn is taken to mean nothing without the one that it answers.
	maxTerse = 40
	// The second question mark is Chinese and Japanese, the third Arabic, the last Greek.
	questionMarks = "?？؟\u037e"
	sentenceEnds  = questionMarks + ".!。！\n"
)

func (f *fact) terse() bool { return utf8.RuneCountInString(f.text) <= maxTerse }

// questionsIn returns the sentences of a text that end with a question mark.
func questionsIn(text string) string {
	var questions strings.Builder
	start := 0
	for at, r := range text {
		if strings.ContainsRune(questionMarks, r) {
			questions.WriteString(text[start:at])
		}
		if strings.ContainsRune(sentenceEnds, r) {
			start = at
		}
	}
	return questions.String()
}

// answeredBy returns the turns that a turn answers, in order: what the others said since its speaker last had the word.
func (v conversations) answeredBy(f *fact) (turns []*fact) {
	if f.turn == "" {
		return nil
	}
	for _, earlier := range v.turnsBeside(f, true, maxExchange) {
		if earlier.subject != f.subject {
			turns = append(turns, earlier)
		} else if len(turns) > 0 {
			break
		}
	}
	slices.Reverse(turns)
	return turns
}

// answers reports whether the last of the observations that follow one is a reply to it. It agrees with answeredBy.
func answers(f *fact, following []*fact) bool {
	speaker := following[len(following)-1].subject
	since := slices.IndexFunc(following, func(o *fact) bool { return o.subject == speaker })
	return speaker != f.subject && !slices.ContainsFunc(following[since:], func(o *fact) bool { return o.subject != speaker })
}

// inReplyTo quotes the turns that a fact answers. Of a long one it keeps the part up to its last question, or else its end.
func (v conversations) inReplyTo(f *fact) string {
	return strings.Join(each(v.answeredBy(f), func(turn *fact) string {
		text := turn.text
		if len(text) > maxLine {
			end := len(text)
			if at := strings.LastIndexAny(text, questionMarks); at >= 0 {
				_, size := utf8.DecodeRuneInString(text[at:])
				end = max(at+size, maxLine)
			}
			text = shorten(text, end)
			if end > maxLine {
				text = "…" + strings.ToValidUTF8(text[end-maxLine:], "")
			}
		}
		return shorten(turn.subject.name, maxLine) + ": " + text
	}), "\n")
}
