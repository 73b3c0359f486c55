package memory

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/fulltext"
)

// maxCompeting is how many of the best facts preferLater compares.
const maxCompeting = 32

// preferLater swaps two facts that may contradict each other, if the later one ranks lower.
func (r *ranking) preferLater() {
	best := first(r.candidates, maxCompeting)
	for i := range best {
		for j := i + 1; j < len(best); j++ {
			if a, b := best[i], best[j]; a.matchesLike(b) && b.newerThan(a.fact, r.now) && a.competesWith(b.fact) {
				a.score, b.score, best[i], best[j] = b.score, a.score, b, a
			}
		}
	}
}

// matchesLike reports whether two facts match by the same words. For a turn, those of its surroundings count too.
func (c *candidate) matchesLike(o *candidate) bool {
	return c.own == o.own && c.meaning == o.meaning && (c.turn+o.turn == "" || c.beside == o.beside && c.besideMeaning == o.besideMeaning)
}

// newerThan reports whether a fact began after another one, as far as their statements until now tell.
func (f *fact) newerThan(other *fact, now time.Time) bool {
	last := func(f *fact) (at time.Time) {
		for _, s := range f.statements() {
			if s.start().After(at) && !s.start().After(now) {
				at = s.start()
			}
		}
		return at
	}
	return last(f).After(last(other))
}

// competesWith reports whether two facts are relations of one type from one entity, or observations about one entity that share at
// least half of the shorter one's words.
func (f *fact) competesWith(other *fact) bool {
	if f.subject != other.subject || f.form == asEntity || other.form == asEntity || (f.object == nil) != (other.object == nil) {
		return false
	}
	if f.object != nil {
		return typeKey(f.text) == typeKey(other.text)
	}
	stems := func(text string) []string {
		name := wordsOf(f.subject.name)
		return each(slices.DeleteFunc(first(keywords(text), maxKeywords), func(word string) bool { return slices.Contains(name, word) }), fulltext.Stem)
	}
	a := stems(f.text)
	b := stems(other.text)
	shorter := min(len(a), len(b))
	return 2*len(slices.DeleteFunc(a, func(stem string) bool { return !slices.Contains(b, stem) })) >= shorter
}
