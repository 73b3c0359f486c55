package fntest

import (
	"runtime"
	"unsafe"
	"weak"

	"github.com/hivellm/nexus/graph/value"
)

// Source stands for a large value of a request. What is cut from it shares its memory, as the results of left() and of list
// slices do, so a test can tell whether anything keeps such a part.
type Source struct {
	memory      *sourceMemory
	text, items int // how much is used
}

type sourceMemory struct {
	items [1 << 10]value.Value
	text  [64 << 10]byte
}

// NewSource returns a source with room for 64 KiB of strings and 1024 items.
func NewSource() *Source { return &Source{memory: new(sourceMemory)} }

// Text returns a copy of a string that lies in the source.
func (s *Source) Text(text string) string {
	part := s.memory.text[s.text:][:len(text)]
	s.text += copy(part, text)
	return unsafe.String(unsafe.SliceData(part), len(part))
}

// Cut returns a copy of a value whose strings, lists and maps lie in the source.
func (s *Source) Cut(v value.Value) value.Value {
	switch v.Kind() {
	case value.KindString:
		return value.String(s.Text(v.Str()))
	case value.KindList:
		items := s.take(len(v.List()))
		for i, item := range v.List() {
			items[i] = s.Cut(item)
		}
		return value.List(items)
	case value.KindMap:
		keys := make([]string, v.Map().Len())
		items := s.take(v.Map().Len())
		for i := range keys {
			key, item := v.Map().At(i)
			keys[i], items[i] = s.Text(key), s.Cut(item)
		}
		return value.MapOf(value.SortedMap(keys, items))
	}
	return v
}

func (s *Source) take(n int) []value.Value {
	s.items += n
	return s.memory.items[s.items-n : s.items]
}

// Retained ends the use of the source, and reports whether a part of it is still reachable, from a global or from survivors.
func (s *Source) Retained(survivors ...any) bool {
	defer runtime.KeepAlive(survivors)
	memory := weak.Make(s.memory)
	s.memory = nil
	for range 2 { // a sync.Pool holds on for one collection
		runtime.GC()
		if memory.Value() == nil {
			return false
		}
	}
	return true
}
