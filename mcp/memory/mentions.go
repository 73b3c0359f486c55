package memory

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/mcp/memory/lexicon"
)

// certainty is how sure it is that a text means an entity.
type certainty uint8

const (
	never certainty = iota
	perhaps
	surely
)

// mentions recognises some entities in texts. A whole name or alias counts surely; a capitalised part of one, perhaps.
type mentions struct {
	names map[string][]spelling // by their first words, the longest first
	parts map[string]bool
}

// spelling is one way to write a name.
type spelling struct {
	words   []string
	means   certainty
	capital bool // a single word that is another one in lower case, as Will and will
	// common is a single word that is also an ordinary one, so a capital at the start of a sentence does not make it a name.
	// calendar is a month or weekday, which always has a capital.
	common, calendar bool
	signs            string // the whole name if its words do not tell it from others, as C++
}

func capitalised(word string) bool { return strings.IndexFunc(word, unicode.IsUpper) == 0 }

func (m *mentions) addEntity(e *entity) {
	for _, name := range e.names() {
		m.add(name, surely)
		for word := range fulltext.Split(name) {
			if part := fulltext.Fold(word); capitalised(word) && len(part) > 2 && !titles[part] && !legalForms[part] {
				m.parts[part] = true
			}
		}
	}
}

// addNamesake adds the name of another entity, so that Ada Smith is no mention of Ada.
func (m *mentions) addNamesake(name string) {
	if m.in(name) == surely || m.inSource(name) == surely {
		m.add(name, perhaps)
	} else {
		m.add(name, never)
	}
}

func (m *mentions) add(name string, means certainty) {
	for _, key := range slices.Compact([]string{core(nameKey(name)), core(spelledOut(name))}) {
		s := spelling{words: wordsOf(key), means: means}
		if len(s.words) == 0 {
			continue
		}
		if s.capital = len(s.words) == 1 && capitalised(name); len(s.words) == 1 && s.words[0] != key {
			s.signs = key
		} else if len(s.words) == 1 {
			s.common, s.calendar = stopWords[key] || lexicon.Common(fulltext.Stem(key)), slices.Contains(months, key) || slices.Contains(weekdays, key)
		}
		list := m.names[s.words[0]]
		at, _ := slices.BinarySearchFunc(list, s, func(a, b spelling) int { return len(b.words) - len(a.words) })
		m.names[s.words[0]] = slices.Insert(list, at, s)
	}
}

// sentenceWords splits a text into words, and tells which of them begin a sentence.
func sentenceWords(text string) (words []string, opens []bool) {
	rest := text
	for word := range fulltext.Split(text) {
		before, after, _ := strings.Cut(rest, word)
		words, opens, rest = append(words, word), append(opens, len(words) == 0 || strings.ContainsAny(before, ".!?\n")), after
	}
	return words, opens
}

// inSource is like in for a speaker or an episode, which can be nothing but a name.
func (m *mentions) inSource(text string) certainty {
	if words := wordsOf(text); len(words) == 1 {
		if i := slices.IndexFunc(m.names[words[0]], func(s spelling) bool { return s.common || s.calendar }); i >= 0 {
			return m.names[words[0]][i].means
		}
	}
	return m.in(text)
}

// in returns how surely a text mentions one of the entities.
func (m *mentions) in(text string) (most certainty) {
	written, opens := sentenceWords(text)
	words := each(written, fulltext.Fold)
	for at := 0; at < len(words); at++ {
		candidates := m.names[words[at]]
		i := slices.IndexFunc(candidates, func(s spelling) bool {
			return slices.Equal(first(words[at:], len(s.words)), s.words) && (s.signs == "" || strings.Contains(fulltext.Fold(text), s.signs))
		})
		switch {
		case i < 0 && m.parts[words[at]] && capitalised(written[at]):
			most = max(most, perhaps)
		case i < 0:
		case candidates[i].capital && !capitalised(written[at]), candidates[i].calendar, candidates[i].common && opens[at]:
			most = max(most, min(perhaps, candidates[i].means))
		default:
			most = max(most, candidates[i].means)
			at += len(candidates[i].words) - 1
		}
	}
	return most
}
