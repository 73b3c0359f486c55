package neo4j

import (
	"math/rand/v2"
	"strings"
)

// The parts of Java's regular expressions.
var (
	patternAtoms = strings.Fields(`a a b A é É ß k 1 _ - \x20 \. . . .* .+? \d \D \w \w+ \W \s \S \h \v \R \n \r \t \040 \x41 \x{1F600} \u00e9 \uD83D\uDE00 \cJ \e
		[ab] [^a] [a-z] [^\w] [\d\s] [a-z&&[^b]] [a[0-9]] [\w&&\D] []a] [a\-z] [é-ü] [\uD83D\uDE00-\uD83D\uDE4F] [\Qa-\E] [^\P{L}] \Qa.\E
		\p{L} \p{Lu} \p{Ll} \P{L} \pL \p{N} \p{Alpha} \p{Upper} \p{Lower} \p{Punct} \p{Alnum} \p{Space} \p{ASCII} \p{IsAlphabetic} \p{IsLatin} \p{IsHan} \p{IsLetter}
		\p{InCJKUnifiedIdeographs} \p{InCombiningDiacriticalMarks} \p{InBasicLatin} \p{javaLowerCase} \p{javaWhitespace} \p{IsDigit} \p{sc=Greek} \p{gc=Lu} \p{M}`)
	patternAnchors     = strings.Fields(`^ $ ^ $ \A \z \Z`)
	patternQuantifiers = strings.Fields(`* + ? {2} {1,2} {0,} *? +? *+ ++`)
	patternFlags       = strings.Fields(`(?i) (?i) (?iu) (?s) (?m) (?ms) (?U) (?x) (?d) (?md) (?iU)`)
	patternGroups      = strings.Fields(`( ( (?: (?i: (?= (?! (?> (?-i:`)
	patternMistakes    = strings.Fields(`( ) [ * { \ \p{None} (?z) [b-a] \y`)
	patternSubjects    = []string{
		"", "a", "A", "ab", "aab", "a b", "b-a", "a.1", "a_1", "é", "É", "ß", "K", "Müller & Söhne", "cafe\u0301", "中文", "αΩ", "ok 😀", "٣",
		"a\n", "a\nb", "a\r\nb\r\n", "a\r", "a\u2028b", "a\u00a0b", "\ta",
	}
)

// Patterns draws regular expressions, and tries each on some texts: as a whole, and to find its matches.
func Patterns(random *rand.Rand, count int) (cases []Case) {
	for range count {
		pattern := drawPattern(random, 2)
		if random.IntN(2) == 0 {
			pattern = pick(random, patternFlags) + pattern
		}
		for _, query := range []string{
			"RETURN [s IN $texts | s =~ $r] AS x",
			"RETURN [s IN $texts | apoc.text.regexGroups(s, $r)] AS x",
		} {
			parameters := ValueOf(map[string]any{"r": pattern, "texts": plainList(patternSubjects)})
			cases = append(cases, Case{Kind: "regular expression", Query: query, Parameters: &parameters})
		}
	}
	return cases
}

func pick(random *rand.Rand, choices []string) string { return choices[random.IntN(len(choices))] }

func drawPattern(random *rand.Rand, depth int) (text string) {
	for range 1 + random.IntN(3) {
		switch kind := random.IntN(60); {
		case kind == 0:
			text += pick(random, patternMistakes)
		case kind < 8:
			text += pick(random, patternAnchors)
		case kind < 11:
			text += pick(random, []string{"|", " ", "(?<=a)", "(a)\\1"})
		case kind < 18 && depth > 0:
			text += pick(random, patternGroups) + drawPattern(random, depth-1) + ")" + pick(random, []string{"", "", "?"})
		case kind < 35:
			text += pick(random, patternAtoms) + pick(random, patternQuantifiers)
		default:
			text += pick(random, patternAtoms)
		}
	}
	return text
}
