package memory

import "github.com/hivellm/nexus/mcp/memory/lexicon"

const (
	// Of a term's associates, maxTried are looked up and maxAssociates count.
	maxTried      = 600
	maxAssociates = 16
	// maxAssociatedTexts is in how many texts a term and its associates are found when it needs no more of them.
	maxAssociatedTexts = 200
	// knownShare is how much associates count if the memory has the word itself.
	knownShare = 0.6
	// closeWeight is the weight from which an associate is more than of the same field.
	closeWeight = 0.35
)

// associatedWeight returns how much an associate counts: always less than a word that is mistyped.
func associatedWeight(a lexicon.Associate) float32 { return min(0.75, 1.3*(a.Similarity()-0.1)) }

// associate lets words count for a term that English uses alike: the less, the looser they belong to it.
func (q *question) associate(t *term) {
	texts := q.occurrences(t.stem)
	added := 0
	if texts >= maxAssociatedTexts || stopWords[t.word] {
		return
	}
	share := float32(1)
	if texts > 0 {
		share = knownShare
	}
	for _, a := range first(lexicon.Associates(t.stem), maxTried) {
		stem := a.Stem()
		count := q.occurrences(stem)
		if count == 0 || stopWords[stem] {
			continue
		}
		t.forms[stem] = max(t.forms[stem], share*associatedWeight(a))
		q.initials[stem[0]] = true
		texts += count
		added++
		if texts >= maxAssociatedTexts || added == maxAssociates {
			return
		}
	}
}
