package fulltext

import (
	"bytes"
	"math/bits"
	"slices"
	"sync"
)

// textGap is the distance between two texts of a field: a phrase does not reach from one into the next.
const textGap = 100

// word is a word of a field with all its positions.
type word struct {
	text      []byte
	hash      uint32
	positions []uint32
}

// fieldWords has the different words of a field, in the order of their first positions.
type fieldWords struct {
	words  []word
	length uint32 // the number of words, with repeated ones
}

// splitters are for an entity's old and new texts.
var splitters = sync.Pool{New: func() any { return new([2]splitter) }}

// splitter turns texts into words. It uses its memory again, so a result is valid until the next call.
type splitter struct {
	text      []byte
	tokens    []occurrence
	words     []word
	numbers   []int32
	positions []uint32
}

// occurrence is a word at one position.
type occurrence struct {
	text     []byte
	position int
}

// split returns the words of the texts of one field.
func (s *splitter) split(a *analyzer, field int, texts []Text, pacer *Pacer) (found fieldWords, err error) {
	s.text = s.text[:0]
	s.tokens = s.tokens[:0]
	for _, t := range texts {
		if t.Field != field {
			continue
		}
		after := 0
		if len(s.tokens) > 0 {
			after = s.tokens[len(s.tokens)-1].position + textGap
		}
		s.text = append(s.text, t.Text...)
		s.tokens, err = a.appendWords(s.tokens, slices.Clip(s.text[len(s.text)-len(t.Text):]), after, pacer)
		if err != nil {
			return fieldWords{}, err
		}
	}
	return fieldWords{s.group(s.tokens), uint32(len(s.tokens))}, pacer.Step(1 + len(s.tokens)/4)
}

// group joins the occurrences of each word.
func (s *splitter) group(tokens []occurrence) []word {
	if len(tokens) == 0 {
		return nil
	}
	n := len(tokens)
	s.words = slices.Grow(s.words, n)
	s.positions = slices.Grow(s.positions, n)
	s.numbers = append(s.numbers[:0], make([]int32, 2*n+2<<bits.Len(uint(n)))...)
	words := s.words
	numbers := s.numbers[:n]
	counts := s.numbers[n : 2*n]
	table := s.numbers[2*n:] // the numbers of the words by their hashes, from 1
	for i, token := range tokens {
		if len(token.text) == 0 || len(token.text) > maxWordBytes {
			numbers[i] = -1
			continue
		}
		hash := hashOf(token.text)
		slot := hash & uint32(len(table)-1)
		for table[slot] != 0 && !words[table[slot]-1].is(token.text, hash) {
			slot = (slot + 1) & uint32(len(table)-1)
		}
		if table[slot] == 0 {
			words = append(words, word{text: token.text, hash: hash})
			table[slot] = int32(len(words))
		}
		numbers[i] = table[slot] - 1
		counts[numbers[i]]++
	}
	positions := s.positions[:n]
	for i := range words {
		words[i].positions = positions[:0:counts[i]]
		positions = positions[counts[i]:]
	}
	for i, token := range tokens {
		if n := numbers[i]; n >= 0 {
			words[n].positions = append(words[n].positions, uint32(token.position))
		}
	}
	return words
}

func (w *word) is(text []byte, hash uint32) bool { return w.hash == hash && bytes.Equal(w.text, text) }

// hashOf returns the FNV-1a hash of a word. Nothing that a search returns depends on it.
func hashOf(text []byte) uint32 {
	hash := uint32(2166136261)
	for _, b := range text {
		hash = (hash ^ uint32(b)) * 16777619
	}
	return hash
}

func sortWords(words []word) {
	slices.SortFunc(words, func(a, b word) int { return bytes.Compare(a.text, b.text) })
}
