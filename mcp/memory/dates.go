package memory

import (
	"slices"
	"strings"
	"time"
)

// date is a time that a question names.
type date struct {
	Span
	// yearly means that no year was named: the span stands for that month or day of every year.
	yearly bool
	// words are the folded words that a text has if it names the date too, and wordsShare is how much that counts. The "yesterday" of
	// a text is seldom that of the question.
	words      []string
	wordsShare float32
	text       string
}

// findDate returns the first date in a question, and the question without it. The date is nil if there is none.
func findDate(v *view, question string) (*date, string) {
	found, rest := findQuestionDate(question, v.now, maxTerms, v.checkpoint)
	if found == nil {
		return nil, question
	}
	d := &date{Span: Span{found.From, found.To}, yearly: found.Yearly, wordsShare: 1, text: found.Text}
	if found.Relative {
		d.wordsShare = relatedWeight
	}
	d.words = slices.DeleteFunc(wordsOf(d.text), func(word string) bool { return word == "during" || word == "since" || stopWords[word] })
	return d, rest
}

// People tell of an event in the days after it, so what was said within reportedWithin of a date counts by reportedShare.
const (
	reportedWithin = 10 * 24 * time.Hour
	reportedShare  = 0.7
)

// covers returns how well the times of a statement match the date, from 0 to 1.
func (d *date) covers(s *statement) float32 {
	comparable := func(t time.Time) time.Time {
		if d.yearly && !t.IsZero() {
			return t.AddDate(anyYear-t.Year(), 0, 0)
		}
		return t
	}
	switch said := comparable(s.SaidAt); {
	case d.has(said), d.has(comparable(s.From)), !d.yearly && s.dated() && !s.To.IsZero() && s.overlaps(d.Span):
		return 1
	case Span{d.To, d.To.Add(reportedWithin)}.has(said):
		return reportedShare
	}
	return 0
}

// coversFact returns the best match of a fact's statements.
func (d *date) coversFact(f *fact) (best float32) {
	for _, s := range f.statements() {
		best = max(best, d.covers(s))
	}
	return best
}

// namedIn reports whether a folded text has the words of the date.
func (d *date) namedIn(text string) bool {
	if !strings.Contains(text, d.words[0]) {
		return false
	}
	words := wordsOf(text)
	return !slices.ContainsFunc(d.words, func(word string) bool { return !slices.Contains(words, word) })
}
