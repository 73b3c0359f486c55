package fulltext

import "slices"

// maxBacklog is the number of positions at which a backlog is full.
const maxBacklog = 1 << 18

// backlog holds postings back and hands them out word by word. Added text by text, nearly each would go to a list that has
// left the processor's cache.
type backlog struct {
	texts     []backloggedText
	postings  []backlogged
	positions []uint32
	sorted    []backlogged // scratch
	starts    []int32      // scratch
}

type backloggedText struct {
	id     uint64
	length uint32
}

// backlogged is a posting: the numbers of its word and text, and its part of the positions.
type backlogged struct{ word, text, from, to int32 }

func (b *backlog) add(word int32, p posting) {
	if text := (backloggedText{p.id, p.length}); len(b.texts) == 0 || b.texts[len(b.texts)-1] != text {
		b.texts = append(b.texts, text)
	}
	from := len(b.positions)
	b.positions = append(b.positions, p.positions...)
	b.postings = append(b.postings, backlogged{word, int32(len(b.texts) - 1), int32(from), int32(len(b.positions))})
}

func (b *backlog) isFull() bool { return len(b.positions) >= maxBacklog }

// drain empties the backlog, whose words are numbered below words. The postings of one word keep their order.
func (b *backlog) drain(words int, take func(word int32, p posting) error) error {
	b.starts = append(b.starts[:0], make([]int32, words+1)...)
	for _, p := range b.postings {
		b.starts[p.word+1]++
	}
	for word := range words {
		b.starts[word+1] += b.starts[word]
	}
	b.sorted = slices.Grow(b.sorted[:0], len(b.postings))[:len(b.postings)]
	for _, p := range b.postings {
		b.sorted[b.starts[p.word]] = p
		b.starts[p.word]++
	}
	for _, p := range b.sorted {
		if err := take(p.word, posting{b.texts[p.text].id, b.texts[p.text].length, b.positions[p.from:p.to]}); err != nil {
			return err
		}
	}
	b.texts = b.texts[:0]
	b.postings = b.postings[:0]
	b.positions = b.positions[:0]
	return nil
}
