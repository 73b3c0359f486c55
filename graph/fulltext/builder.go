package fulltext

// A builder gathers at most maxGathered words, of at most maxGatheredBytes each. With its backlog that takes about 50 MiB
// beyond the index.
const (
	maxGathered      = 1 << 17
	maxGatheredBytes = 32
)

// Builder fills an empty index faster than Move does. It gathers the postings of the first words that it meets, which include
// the frequent ones, outside the dictionary, and files each of those words once at the end. Only one goroutine may use it.
type Builder struct {
	index    *Index
	token    uint64
	pacer    Pacer
	numbers  []wordNumbers // by field
	gathered []gatheredWord
	room     int // for more words
	splitter splitter
	backlog  backlog
}

// wordNumbers has the places of a field's words in gathered. A short word is its own key, which saves a visit to its text.
type wordNumbers struct {
	short map[uint64]int32 // looked up only
	long  map[string]int32 // looked up only
}

type gatheredWord struct {
	field int
	text  string
	list  *list
}

// Build returns a builder for an empty index, which must not be used until Finish has succeeded. During long work the builder
// calls pause, unless that is nil, and returns its error.
func (x *Index) Build(token uint64, pause func() error) *Builder {
	x.own(token)
	x.changes++
	b := &Builder{index: x, token: token, pacer: Pacer{Pause: pause}, room: maxGathered}
	for range x.fields {
		b.numbers = append(b.numbers, wordNumbers{map[uint64]int32{}, map[string]int32{}})
	}
	return b
}

// Add is Move for an entity that is not there.
func (b *Builder) Add(id uint64, texts []Text) error {
	if len(texts) == 0 {
		return nil
	}
	b.index.entities.add(posting{id: id}, b.token)
	for i := range b.index.fields {
		found, err := b.splitter.split(b.index.analyzer, i, texts, &b.pacer)
		if err != nil {
			return err
		}
		f := &b.index.fields[i]
		f.resize(id, 0, found.length, b.token)
		for j := range found.words {
			w := &found.words[j]
			one := posting{id, found.length, w.positions}
			if number, ok := b.gather(i, w.text); ok {
				b.backlog.add(number, one)
				continue
			}
			f.words.add(w, one, b.token)
			if err := b.pacer.Step(1); err != nil {
				return err
			}
		}
	}
	if b.backlog.isFull() {
		return b.drain()
	}
	return nil
}

// Finish completes the index.
func (b *Builder) Finish() error {
	if err := b.drain(); err != nil {
		return err
	}
	for _, w := range b.gathered {
		if err := b.pacer.Step(1); err != nil {
			return err
		}
		b.index.fields[w.field].words.file([]byte(w.text), w.list, b.token)
	}
	return nil
}

// gather returns the number of a word. If it returns false, it always does for that word.
func (b *Builder) gather(field int, text []byte) (number int32, ok bool) {
	numbers := &b.numbers[field]
	key, short := shortKey(text)
	if short {
		number, ok = numbers.short[key]
	} else {
		number, ok = numbers.long[string(text)]
	}
	if ok || b.room == 0 || len(text) > maxGatheredBytes {
		return number, ok
	}
	number = int32(len(b.gathered))
	b.room--
	b.gathered = append(b.gathered, gatheredWord{field, string(text), &list{token: b.token}})
	if short {
		numbers.short[key] = number
	} else {
		numbers.long[b.gathered[number].text] = number
	}
	return number, true
}

// shortKey returns the bytes of a word as a number, if no other word has that number.
func shortKey(text []byte) (key uint64, ok bool) {
	if len(text) > 8 || text[0] == 0 {
		return 0, false
	}
	for _, b := range text {
		key = key<<8 | uint64(b)
	}
	return key, true
}

func (b *Builder) drain() error {
	return b.backlog.drain(len(b.gathered), func(word int32, p posting) error {
		b.gathered[word].list.add(p, b.token)
		return b.pacer.Step(1)
	})
}
