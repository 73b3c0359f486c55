package memory

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/fulltext"
)

const (
	// minRoot is the length from which a word counts for a longer one that begins with it.
	minRoot = 4
	// maxAcronym is the most letters of an acronym, and maxSpelled how many nodes are read for what it stands for.
	maxAcronym = 5
	maxSpelled = 300
	// maxForEndings is the most texts among which words are searched by their ends, which reads the whole dictionary.
	maxForEndings = 50_000
)

// guess finds what the memory has in place of a word that it lacks.
func (r *ranking) guess(t *term) {
	r.guessSpelling(t)
	if len(t.word) <= maxWordBytes {
		r.guessCompound(t)
	}
	if t.acronym && len(t.word) <= maxAcronym {
		r.guessAcronym(t)
	}
	if len(t.forms)+len(t.phrases) == 0 && typos(t.stem) > 0 {
		r.guessKin(t)
	}
}

// visitWords calls visit with the words of each field of the nodes that a query finds.
func (r *ranking) visitWords(query string, limit int, visit func([]string)) {
	for _, id := range r.find(query, limit) {
		for _, field := range wordFields {
			visit(wordsOf(r.text(id, field)))
		}
	}
}

func (r *ranking) guessSpelling(t *term) {
	query := t.stem + "*"
	if typos(t.word) > 0 {
		for end, runes := minRoot, []rune(t.stem); end < len(runes); end++ {
			query += " " + string(runes[:end])
		}
	}
	known := len(t.forms)
	for edits := min(1, typos(t.word)); edits <= typos(t.word) && len(t.forms) == known; edits++ {
		r.visitWords(fmt.Sprintf("%s %s~%d", query, t.stem, edits), maxCandidates, func(words []string) {
			for _, word := range words {
				if stem := fulltext.Stem(word); r.step() && len(t.forms) < known+maxCandidates && t.resembles(word, stem, edits) {
					t.forms[stem] = guessedWeight
					r.initials[stem[0]] = true
				}
			}
		})
	}
}

// resembles reports whether a word is the term mistyped, shortened or lengthened.
func (t *term) resembles(word, stem string, edits int) bool {
	switch {
	case related()[t.stem] != nil: // a word of the language is no typing error
		return len(t.stem) >= minRoot && strings.HasPrefix(word, t.stem)
	case strings.HasPrefix(word, t.stem):
		return true
	case edits == 0 || stopWords[word] || word[0] != t.word[0] && len(t.word) < 6:
		return false
	}
	return len(stem) >= minRoot && 2*len(stem) >= len(t.stem) && strings.HasPrefix(t.stem, stem) ||
		fulltext.Within(t.word, word, edits) || len(t.stem) > minRoot && fulltext.Within(t.stem, stem, 1)
}

// guessKin is the last resort: words that end with the term, begin like it, or have its consonants. So "storm" finds
// "thunderstorm", "landlady" finds "landlord", and "Yousef" finds "Yusuf".
func (r *ranking) guessKin(t *term) {
	letters := []rune(t.word)
	root := string(first(letters, max(minRoot, (len(letters)+1)/2)))
	kin := func(words []string) {
		for _, word := range words {
			stem := fulltext.Stem(word)
			sounds := len(consonants(word)) > 2 && word[0] == t.word[0] && consonants(word) == consonants(t.word)
			if r.step() && len(t.forms) < maxCandidates && !stopWords[word] &&
				(sounds && len(letters) > minRoot || len(letters) > 6 && strings.HasPrefix(word, root) || strings.HasSuffix(stem, t.stem) && len(stem) > len(t.stem)+2) {
				t.forms[stem] = relatedWeight
				r.initials[stem[0]] = true
			}
		}
	}
	query := fmt.Sprintf("%s* name:%s~2", root, t.stem)
	if r.index.Len() <= maxForEndings {
		query += " *" + t.stem
	}
	r.visitWords(query, maxCandidates, kin)
	kin(r.typeWords)
}

func consonants(word string) string {
	return string(slices.Compact(slices.DeleteFunc([]rune(word), func(r rune) bool { return strings.ContainsRune("aeiou", r) })))
}

// guessCompound finds "on call" for "oncall".
func (r *ranking) guessCompound(t *term) {
	for at := range t.word {
		a := fulltext.Stem(t.word[:at])
		b := fulltext.Stem(t.word[at:])
		if at > 0 && r.frequency(a, len(wordFields)) > 0 && r.frequency(b, len(wordFields)) > 0 {
			t.phrases = append(t.phrases, a+" "+b)
		}
	}
}

// guessAcronym finds "chief financial officer" for "CFO".
func (r *ranking) guessAcronym(t *term) {
	letters := strings.Split(t.word, "")
	r.visitWords("+"+strings.Join(letters, "* +")+"*", maxSpelled, func(words []string) {
		for at := 0; at < len(words) && len(t.phrases) < maxSimilar && r.step(); at++ {
			if run := first(words[at:], len(letters)); !stopWords[run[0]] && slices.EqualFunc(run, letters, strings.HasPrefix) {
				t.phrases = append(t.phrases, strings.Join(each(run, fulltext.Stem), " "))
			}
		}
	})
}

// hasPhrase reports whether a folded text has one of the term's phrases.
func (t *term) hasPhrase(text string) bool {
	return slices.ContainsFunc(t.phrases, func(phrase string) bool {
		head, _, _ := strings.Cut(phrase, " ")
		return strings.Contains(text, head[:(len(head)+1)/2]) && // stems take long
			strings.Contains(" "+strings.Join(each(wordsOf(text), fulltext.Stem), " ")+" ", " "+phrase+" ")
	})
}

// activities returns the stems of what a runner, baker or cyclist may do.
func activities(word string) []string {
	for _, ending := range []string{"er", "or", "ist"} {
		if root, has := strings.CutSuffix(strings.TrimSuffix(word, "s"), ending); has && len(root) > 2 {
			stem := fulltext.Stem(root + "ing")
			return append([]string{stem}, related()[stem]...)
		}
	}
	return nil
}

// acronyms returns the initials of two or three words in a row, one of which is at a position: "cfo" for "chief financial officer".
func acronyms(words []string, at int) (all []string) {
	for from := max(0, at-2); from <= at; from++ {
		initials := ""
		for i, word := range first(words[from:], 3) {
			initials += word[:1]
			if i > 0 && from+i >= at && !stopWords[initials] {
				all = append(all, initials)
			}
		}
	}
	return all
}
