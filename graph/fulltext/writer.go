package fulltext

import "github.com/hivellm/nexus/graph/internal/inmemory"

// A writer remembers the lists of some words after it has changed knownAfter of them: small writes do without. Their number
// grows with the changes, up to knownWords. The last writer stays with its version, so it
// remembers at most one word for each bytesPerKnown of the dictionary.
const (
	knownAfter    = 4096
	knownWords    = 8192
	bytesPerKnown = 256
)

// writer is what the writes with one token share. Nothing else uses it.
type writer struct {
	token   uint64
	changes int
	// known has lists that the token owns, by the hashes of their words, so that the next writes need not look for them.
	known []knownWord
	// heads and places are buffers for the small block that is changed.
	heads, places [2 * smallBytes]byte
}

type knownWord struct {
	text string
	list *list
}

// size returns the memory of the writer.
func (w *writer) size() uint64 {
	if w == nil {
		return 0
	}
	const wordBytes = 16
	return inmemory.HeapSizeFor[writer]() + uint64(len(w.known))*(inmemory.HeapSizeFor[string]()+8+wordBytes)
}

// list returns the list of a word if the writer knows it, or nil.
func (w *writer) list(one *word) *list {
	if w.known == nil {
		return nil
	}
	if slot := &w.known[one.hash%uint32(len(w.known))]; slot.text == string(one.text) {
		return slot.list
	}
	return nil
}

// keep remembers a list that the token owns, unless it knows a longer one with the same place.
func (w *writer) keep(one *word, l *list, dictionaryBytes uint64) {
	w.changes++
	if isPower := w.changes&(w.changes-1) == 0; isPower && w.changes >= knownAfter && len(w.known) < knownWords {
		w.known = make([]knownWord, min(uint64(w.changes/4), knownWords, 1+dictionaryBytes/bytesPerKnown))
	}
	if w.known == nil {
		return
	}
	if slot := &w.known[one.hash%uint32(len(w.known))]; slot.list == nil || slot.list.count < l.count {
		*slot = knownWord{string(one.text), l}
	}
}

// forget forgets a word, whose list may go, and all words if the dictionary has shrunk by half.
func (w *writer) forget(one *word, dictionaryBytes uint64) {
	if uint64(len(w.known)) > 1+2*dictionaryBytes/bytesPerKnown {
		w.known, w.changes = nil, 0
	}
	if w.known != nil {
		w.known[one.hash%uint32(len(w.known))] = knownWord{}
	}
}

// open returns a copy of a small block that can be changed until the next call.
func (w *writer) open(small []byte) block {
	b := unpack(small)
	b.heads = append(w.heads[:0], b.heads...)
	b.places = append(w.places[:0], b.places...)
	return b
}
