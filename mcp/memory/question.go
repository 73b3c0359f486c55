package memory

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/fulltext"
)

const (
	// maxKeywords bounds the words of a question that are looked up, maxTerms those that count: the rarest.
	maxKeywords = 200
	maxTerms    = 16
	// maxGuesses bounds the unknown words for which similar ones are searched.
	maxGuesses = 4
)

// How much a word counts for a term that it is not.
const (
	guessedWeight = 0.8 // it is spelled nearly the same
	relatedWeight = 0.6
)

var stopWords = setOf(`a about again all also am an and any anybody anyone anything are as at be been being but by can could
	currently d did do does doing don doesn for from had has have he her here him his how i if in into is it its ll m many me might much my nothing now of on one or
	our please re s she should so some something t than that the their them then there these they thing this those to us ve was we
	were what when where which who whom whose why will with would you your`)

//go:embed related.txt
var relatedWords string

// related returns the stems that may stand for each stem.
var related = sync.OnceValue(func() map[string][]string {
	all := map[string][]string{}
	for line := range strings.Lines(relatedWords) {
		if !strings.HasPrefix(line, "#") {
			general, _, _ := strings.Cut(line, ":")
			stems := each(wordsOf(line), fulltext.Stem)
			for _, stem := range stems[:len(wordsOf(general))] {
				all[stem] = append(all[stem], stems...)
			}
			for _, stem := range stems[len(wordsOf(general)):] {
				all[stem] = append(all[stem], stems[0])
			}
		}
	}
	return all
})

// keywords returns the words of a text that carry meaning. Will and IT do, unless they begin it.
func keywords(text string) (words []string) {
	written := slices.Collect(fulltext.Split(text))
	for i, word := range written {
		if !stopWords[strings.ToLower(word)] || i > 0 && len(word) > 1 && capitalised(word) {
			words = append(words, wordsOf(word)...)
		}
	}
	if len(words) == 0 {
		return wordsOf(text)
	}
	return words
}

// term is a word of a question.
type term struct {
	word, stem string
	// forms are the stems that count for it, with their weights. The memory has them all.
	forms map[string]float32
	// guess says that the memory lacks the word, so that similar ones count.
	guess   bool
	acronym bool     // it is written in capitals
	phrases []string // stems in a row that count for it
	date    *date    // it is a date instead of a word
	weight  float32  // by rarity; those of a question add up to 1
}

// cover says how well something matches each term, from 0 to 1.
type cover [maxTerms]float32

// raise lifts a cover to a share of another one.
func (c *cover) raise(other *cover, share float32) {
	for i := range c {
		c[i] = max(c[i], share*other[i])
	}
}

// question is a question as it is compared with texts.
type question struct {
	terms       []term
	written     []token
	ofDate      []*fact                  // those whose times match the term that is a date
	commonDate  *date                    // that date, if ofDate has only some of its facts
	occurrences func(stem string) uint64 // in the memory
	typeWords   []string                 // those of the relationship types, which no index has
	initials    [256]bool                // the first bytes of the words that can match
	words       map[string]*cover        // those seen so far; nil for no match
}

var innerCapital = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)

// typeText returns the words of a relationship type: worksAt has two.
func typeText(name string) string { return innerCapital.ReplaceAllString(name, "$1 $2") }

// relationTypes returns the relationship types that relations can have, with their words.
func (v *view) relationTypes() map[graph.Type]string {
	types := map[graph.Type]string{}
	for _, t := range v.ownTypes() {
		if v.step() {
			types[t] = typeText(v.g.TypeName(t))
		}
	}
	return types
}

// understand finds the terms of a question.
func (v *view) understand(asked inquiry, types map[graph.Type]string) *question {
	q := &question{words: map[string]*cover{}, written: first(tokensOf(asked.text), maxKeywords)}
	if v.words() == nil {
		return q
	}
	inTypes := map[string]uint64{}
	texts := v.words().Len()
	for t, text := range types {
		texts += v.typeCount(t)
		for _, word := range wordsOf(text) {
			inTypes[fulltext.Stem(word)] += v.typeCount(t)
			q.typeWords = append(q.typeWords, word)
		}
	}
	q.occurrences = func(stem string) uint64 { return v.frequency(stem, len(wordFields)-1) + inTypes[stem] }
	text, named := asked.text, asked.date
	words := first(keywords(text), maxKeywords)
	all := float64(texts)
	if named != nil && !slices.ContainsFunc(words, func(word string) bool { return !stopWords[word] }) {
		words = nil // the date is all that is asked
	}
	for i, word := range words {
		if t := termOf(words, i, q.occurrences, all); !slices.ContainsFunc(q.terms, func(o term) bool { return o.stem == t.stem }) && len(word) <= maxLine {
			t.acronym = capitalised(strings.ToUpper(word)) && strings.Contains(text, strings.ToUpper(word))
			q.terms = append(q.terms, t)
		}
	}
	slices.SortStableFunc(q.terms, func(a, b term) int {
		return cmp.Or(min(len(b.forms), 1)-min(len(a.forms), 1), cmp.Compare(b.weight, a.weight))
	})
	q.terms = first(q.terms, maxTerms)
	if named != nil {
		var count int
		q.ofDate, count = v.factsOfDate(asked)
		if count > len(q.ofDate) {
			q.commonDate = named
		}
		q.terms = append(first(q.terms, maxTerms-1), term{word: named.text, date: named, weight: rarity(float64(count), all)})
	}
	q.balance()
	return q
}

// termOf returns the term for one of the words, in a memory of so many texts.
func termOf(words []string, at int, frequency func(string) uint64, all float64) term {
	word := words[at]
	t := term{word: word, stem: fulltext.Stem(word), forms: map[string]float32{}}
	var count float64
	allow := func(stem string, weight float32) {
		if n := frequency(stem); n > 0 && t.forms[stem] == 0 {
			t.forms[stem] = weight
			count += float64(n) * math.Pow(float64(weight), 4)
		}
	}
	allow(t.stem, 1)
	if at > 0 { // "on call" for "oncall"
		allow(fulltext.Stem(words[at-1]+word), 1)
	}
	if at+1 < len(words) {
		allow(fulltext.Stem(word+words[at+1]), 1)
	}
	if len(word) > 4 {
		allow(fulltext.Stem(dropUmlauts.Replace(word)), guessedWeight)
	}
	t.guess = len(t.forms) == 0 && len(word) > 2
	if t.guess && related()[t.stem] == nil {
		for _, stem := range activities(word) {
			allow(stem, relatedWeight)
		}
	}
	if t.guess {
		for _, initials := range acronyms(words, at) {
			allow(initials, relatedWeight)
		}
	}
	for _, stem := range related()[t.stem] {
		allow(stem, relatedWeight)
	}
	t.weight = rarity(count, all)
	return t
}

// rarity is the weight of a term that count of all texts have.
func rarity(count, all float64) float32 { return float32(math.Log(1 + (all+1)/(max(count, 1)+0.5))) }

// balance scales the weights, and bounds the guesses.
func (q *question) balance() {
	var sum float32
	for _, t := range q.terms {
		sum += t.weight
	}
	guesses := 0
	for i := range q.terms {
		t := &q.terms[i]
		t.weight /= sum
		if t.date != nil {
			continue
		}
		t.guess = t.guess && guesses < maxGuesses
		if t.guess {
			guesses++
		}
		q.initials[t.stem[0]] = true
		for stem := range t.forms {
			q.initials[stem[0]] = true
		}
	}
}

// query returns the term in Lucene's syntax, for some of the fields.
func (t *term) query(index *fulltext.Index, fields int) string {
	var b strings.Builder
	for _, stem := range slices.Sorted(maps.Keys(t.forms)) {
		for field, name := range wordFields[:fields] {
			if index.Count(field, stem) > 0 {
				fmt.Fprintf(&b, "%s:%s^%.1f ", name, stem, t.forms[stem])
			}
		}
	}
	if t.date != nil {
		b.WriteString("(+" + strings.Join(each(t.date.words, fulltext.Stem), " +") + ") ")
	}
	for _, phrase := range t.phrases {
		b.WriteString(`"` + phrase + `" `)
	}
	return b.String()
}

// match returns how well a text matches, and the number of its words.
func (q *question) match(text string) (c cover, words int) {
	text = fulltext.Fold(text)
	for i := range q.terms {
		if q.terms[i].hasPhrase(text) {
			c[i] = guessedWeight
		} else if d := q.terms[i].date; d != nil && d.namedIn(text) {
			c[i] = d.wordsShare
		}
	}
	for word := range fulltext.Split(text) {
		words++
		if !q.initials[word[0]] {
			continue
		}
		found, seen := q.words[word]
		if !seen {
			found = q.matchWord(word)
			q.words[word] = found
		}
		if found != nil {
			c.raise(found, 1)
		}
	}
	return c, words
}

func (q *question) matchWord(word string) *cover {
	var c cover
	stem := fulltext.Stem(word)
	for i := range q.terms {
		switch t := &q.terms[i]; {
		case stem == t.stem:
			c[i] = 1
		case t.guess && t.resembles(word, stem, min(1, typos(t.word))):
			c[i] = guessedWeight
		default:
			c[i] = t.forms[stem]
		}
	}
	if c == (cover{}) {
		return nil
	}
	return new(c)
}

// accentsDiffer reports whether the question has a word of a name only with other accents. It may mean somebody else then.
func (q *question) accentsDiffer(name string) bool {
	return slices.ContainsFunc(first(tokensOf(name), maxNameWords), func(own token) bool {
		return slices.ContainsFunc(q.written, func(t token) bool { return t.key == own.key }) &&
			!slices.ContainsFunc(q.written, func(t token) bool { return t.key == own.key && sameSpelling(t.written, own.written) })
	})
}

// score adds up a cover, from 0 to 1.
func (q *question) score(c *cover) (sum float32) {
	for i := range q.terms {
		sum += q.terms[i].weight * c[i]
	}
	return sum
}
