package fulltext

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// pattern finds words in a dictionary.
type pattern struct {
	from string // the first word that can match
	// match reports whether a word matches. more is false if no word after it can. If it is nil, all words match.
	match func(word []byte, m *meter) (matches, more bool)
}

// patternNode matches the entities with a word that a pattern finds, all with the same score.
type patternNode struct {
	field   int
	pattern pattern
}

func (n patternNode) scorer(s *search, boost float64) scorer {
	f := &s.index.fields[n.field]
	if n.pattern.match == nil {
		return s.everyScorer(&f.entities, boost)
	}
	ids := newIDSet(&f.entities, &s.meter)
	words := f.words.from([]byte(n.pattern.from))
	var r reader
	for word, ok := words.next(); ok && s.meter.poll(); word, ok = words.next() {
		matches, more := n.pattern.match(word, &s.meter)
		if !more {
			break
		}
		if !matches {
			continue
		}
		if p := words.postings(); ids.reserve(int(p.count)) {
			r.open(p, &s.meter)
			for id := r.seek(0); id != end; id = r.seek(r.block.last + 1) {
				ids.add(r.ids[:r.block.count])
			}
		}
	}
	ids.sort()
	return &constantScorer{ids: ids, value: boost}
}

// pattern returns the pattern of a token.
func (p *parser) pattern(t token) (pattern, error) {
	switch t.kind {
	case tokenStar:
		return pattern{}, nil
	case tokenPrefix:
		return prefixPattern(p.analyzer.form(unescape(strings.TrimSuffix(t.text, "*")))), nil
	case tokenRange:
		return p.rangePattern(t.span), nil
	case tokenRegexp:
		return p.regexpPattern(t)
	}
	return wildcardPattern(p.wildcards(t.text)), nil
}

func hasPrefix(word []byte, prefix string) bool {
	return len(word) >= len(prefix) && string(word[:len(prefix)]) == prefix
}

func prefixPattern(prefix string) pattern {
	return pattern{prefix, func(word []byte, _ *meter) (bool, bool) {
		matches := hasPrefix(word, prefix)
		return matches, matches
	}}
}

func (p *parser) rangePattern(s span) pattern {
	from := p.analyzer.form(unescape(s.from))
	to := p.analyzer.form(unescape(s.to))
	if s.from == "*" && !s.fromQuoted {
		from, s.withFrom = "", true
	}
	open := s.to == "*" && !s.toQuoted
	if open && from == "" {
		return pattern{}
	}
	return pattern{from, func(word []byte, _ *meter) (bool, bool) {
		below := open || string(word) < to || s.withTo && string(word) == to
		return below && (s.withFrom || string(word) != from), below
	}}
}

// The wildcards in a list of characters. They are no characters themselves.
const (
	anyRune  rune = -1
	anyRunes rune = -2
)

// wildcards returns the characters and wildcards of a pattern. What is between wildcards is changed as in the index.
func (p *parser) wildcards(text string) []rune {
	var all []rune
	for text != "" {
		literal := text
		if i := firstWildcard(text); i >= 0 {
			literal = text[:i]
		}
		all = append(all, []rune(p.analyzer.form(unescape(literal)))...)
		text = text[len(literal):]
		if text != "" {
			wildcard := anyRune
			if text[0] == '*' {
				wildcard = anyRunes
			}
			if wildcard == anyRune || len(all) == 0 || all[len(all)-1] != anyRunes {
				all = append(all, wildcard)
			}
			text = text[1:]
		}
	}
	return all
}

func wildcardPattern(wanted []rune) pattern {
	literal := slices.IndexFunc(wanted, func(r rune) bool { return r < 0 })
	prefix := string(wanted[:literal])
	return pattern{prefix, func(word []byte, m *meter) (bool, bool) {
		if !hasPrefix(word, prefix) {
			return false, false
		}
		return matchWildcards(word[len(prefix):], wanted[literal:], m), true
	}}
}

// matchWildcards matches a whole word. On a mismatch it returns to the last * only, as that can take more characters.
func matchWildcards(word []byte, wanted []rune, m *meter) bool {
	at, retryAt := 0, -1
	var retryWord []byte
	for len(word) > 0 {
		r, size := utf8.DecodeRune(word)
		switch {
		case at < len(wanted) && wanted[at] == anyRunes:
			at++
			retryWord, retryAt = word, at
		case at < len(wanted) && (wanted[at] == anyRune || wanted[at] == r):
			at++
			word = word[size:]
		case retryAt >= 0:
			if !m.spend(at - retryAt + 1) {
				return false
			}
			_, size = utf8.DecodeRune(retryWord)
			retryWord = retryWord[size:]
			word, at = retryWord, retryAt
		default:
			return false
		}
	}
	for at < len(wanted) && wanted[at] == anyRunes {
		at++
	}
	return at == len(wanted)
}
