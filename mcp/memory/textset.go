package memory

import (
	"slices"
	"strings"
)

// headBytes is the length of the beginning by which a textSet files its texts.
const headBytes = 4

// textSet finds its texts within another one, in a time that hardly depends on their number. The zero value is empty.
type textSet struct {
	// byHead has the texts by their first headBytes, or by all their bytes if they have fewer.
	byHead map[string][]string
	// headLengths has a bit for each length of the heads that begin with a byte.
	headLengths [256]uint8
}

func (s *textSet) isEmpty() bool { return len(s.byHead) == 0 }

func (s *textSet) add(text string) {
	head := text[:min(len(text), headBytes)]
	if head == "" || slices.Contains(s.byHead[head], text) {
		return
	}
	if s.byHead == nil {
		s.byHead = map[string][]string{}
	}
	s.byHead[head] = append(s.byHead[head], text)
	s.headLengths[head[0]] |= 1 << len(head)
}

// anyIn reports whether a text contains one of the set's that counts. It asks counts once for each. step counts a comparison, and reports
// whether to go on.
func (s *textSet) anyIn(text string, step func() bool, counts func(string) bool) bool {
	var refused []string
	for at := range len(text) {
		lengths := s.headLengths[text[at]]
		for length := 1; lengths != 0 && length <= min(headBytes, len(text)-at); length++ {
			if lengths&(1<<length) == 0 {
				continue
			}
			for _, candidate := range s.byHead[text[at:at+length]] {
				if !step() {
					return false
				}
				if !strings.HasPrefix(text[at:], candidate) || slices.Contains(refused, candidate) {
					continue
				}
				if counts(candidate) {
					return true
				}
				refused = append(refused, candidate)
			}
		}
	}
	return false
}
