package apoc

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func distanceFunctions() []*fn.Function {
	a := need("text1", fn.Text)
	b := need("text2", fn.Text)
	return []*fn.Function{
		define("apoc.text.distance", "how many characters must be inserted, deleted or replaced to get from one text to the other", fn.Integer, levenshtein, a, b),
		define("apoc.text.levenshteinDistance", "the same as `apoc.text.distance()`", fn.Integer, levenshtein, a, b),
		define("apoc.text.levenshteinSimilarity", "1 for equal texts, 0 for texts without anything in common", fn.Float, levenshteinSimilarity, a, b),
		define("apoc.text.hammingDistance", "at how many positions two texts of the same length differ", fn.Integer, hamming, a, b),
		define("apoc.text.jaroWinklerDistance", "0 for equal texts, 1 for texts without anything in common", fn.Float, jaroWinkler, a, b),
		define("apoc.text.sorensenDiceSimilarity", "the share of pairs of letters that both texts have, from 0 to 1", fn.Float, sorensenDice, a, b, or("languageTag", fn.Text, value.String("en"))),
		define("apoc.text.fuzzyMatch", "whether the texts differ in at most two characters, and fewer if they are short", fn.Boolean, fuzzyMatch, a, b),
		define("apoc.text.phonetic", "the Soundex code of each word", fn.Text, phonetic, need("value", fn.Text)),
		define("apoc.text.doubleMetaphone", "the Double Metaphone code of each word", fn.Text, doubleMetaphone, need("value", fn.Text)),
	}
}

// runesOf returns the characters of two texts.
func runesOf(c *fn.Context, args []value.Value) (a, b []rune, err error) {
	if err := c.Charge(runeBytes * (len(args[0].Str()) + len(args[1].Str()))); err != nil {
		return nil, nil, err
	}
	return []rune(args[0].Str()), []rune(args[1].Str()), nil
}

const runeBytes = 4

func distance(c *fn.Context, args []value.Value) (steps, longer int, err error) {
	a, b, err := runesOf(c, args)
	if err != nil {
		return 0, 0, err
	}
	if err := c.Charge((len(b) + 1) * 8); err != nil {
		return 0, 0, err
	}
	cells := make([]int32, 2*(len(b)+1))
	row := cells[:len(b)+1]
	above := cells[len(b)+1:]
	for j := range row {
		row[j] = int32(j)
	}
	const stride = 1024 // the interval of Poll
	for i := range a {
		row, above = above, row
		for first, last := 0, 0; first <= len(b); first = last + 1 {
			last = min(last+stride, len(b))
			value.FillEditRow(row, above, nil, a[:i+1], b[:last], first)
			if err := c.Poll(last - 1); err != nil {
				return 0, 0, err
			}
		}
		if err := c.Poll(i); err != nil {
			return 0, 0, err
		}
	}
	return int(row[len(b)]), max(len(a), len(b)), nil
}

func levenshtein(c *fn.Context, args []value.Value) (value.Value, error) {
	steps, _, err := distance(c, args)
	return value.Int(int64(steps)), err
}

func levenshteinSimilarity(c *fn.Context, args []value.Value) (value.Value, error) {
	steps, longer, err := distance(c, args)
	return value.Float(float64(max(1, longer)-steps) / float64(max(1, longer))), err
}

func hamming(c *fn.Context, args []value.Value) (value.Value, error) {
	a, b, err := runesOf(c, args)
	if err != nil {
		return value.Null, err
	}
	if len(a) != len(b) {
		return value.Null, invalid("the texts must have the same length, found %d and %d characters", len(a), len(b))
	}
	count := int64(0)
	for i := range a {
		if a[i] != b[i] {
			count++
		}
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	return value.Int(count), nil
}

func fuzzyMatch(c *fn.Context, args []value.Value) (value.Value, error) {
	most := 2
	switch length := utf8.RuneCountInString(args[0].Str()); {
	case length < 3:
		most = 0
	case length < 5:
		most = 1
	}
	if difference := utf8.RuneCountInString(args[0].Str()) - utf8.RuneCountInString(args[1].Str()); max(difference, -difference) > most {
		return value.Bool(false), nil
	}
	steps, _, err := distance(c, args)
	return value.Bool(steps <= most), err
}

// jaroWinkler: William E. Winkler, String Comparator Metrics and Enhanced Decision Rules, 1990.
func jaroWinkler(c *fn.Context, args []value.Value) (value.Value, error) {
	a, b, err := runesOf(c, args)
	switch {
	case err != nil:
		return value.Null, err
	case len(a) == 0 && len(b) == 0:
		return value.Float(0), nil
	}
	matches, moved, err := common(c, a, b)
	if err != nil || matches == 0 {
		return value.Float(1), err
	}
	m := float64(matches)
	similarity := (m/float64(len(a)) + m/float64(len(b)) + (m-float64(moved)/2)/m) / 3
	if similarity >= 0.7 {
		prefix := 0
		for prefix < min(4, len(a), len(b)) && a[prefix] == b[prefix] {
			prefix++
		}
		similarity += 0.1 * float64(prefix) * (1 - similarity)
	}
	return value.Float(1 - similarity), nil
}

// common returns how many characters two texts share at nearby positions, and how many of those are in another order.
func common(c *fn.Context, a, b []rune) (matches, moved int, err error) {
	window := max(max(len(a), len(b))/2-1, 0)
	taken := make([]bool, len(b))
	var shared []rune
	for i, r := range a {
		for j := max(0, i-window); j < min(len(b), i+window+1); j++ {
			if err := c.Poll(j); err != nil {
				return 0, 0, err
			}
			if !taken[j] && b[j] == r {
				taken[j] = true
				shared = append(shared, r)
				break
			}
		}
		if err := c.Poll(i); err != nil {
			return 0, 0, err
		}
	}
	at := 0
	for j, used := range taken {
		if used {
			if shared[at] != b[j] {
				moved++
			}
			at++
		}
	}
	return len(shared), moved, nil
}

// sorensenDice compares the pairs of neighbouring letters in the words of both texts.
func sorensenDice(c *fn.Context, args []value.Value) (value.Value, error) {
	language, _, _ := strings.Cut(args[2].Str(), "-")
	cases := when(language == "tr" || language == "az", unicode.TurkishCase, nil)
	if language == "lt" {
		return value.Null, invalid("the languageTag %q is not supported: its letters have other cases", args[2].Str())
	}
	var pairs [2][]uint64
	var words [2][]rune // in upper case, each with a space after it
	for i := range pairs {
		text := args[i].Str()
		if err := c.Charge((runeBytes + 8) * (len(text) + 1)); err != nil {
			return value.Null, err
		}
		pairs[i] = make([]uint64, 0, len(text))
		words[i] = make([]rune, 0, len(text)+1)
		err := eachRun(c, text, func(r rune) bool { return r != ' ' && (r < '\t' || r > '\r') }, func(word string) error {
			for at, r := range word {
				r = cases.ToUpper(r)
				if at > 0 {
					pairs[i] = append(pairs[i], uint64(words[i][len(words[i])-1])<<32|uint64(r))
				}
				words[i] = append(words[i], r)
			}
			words[i] = append(words[i], ' ')
			return nil
		})
		if err == nil && len(text) > workText {
			err = fn.Sort(pairs[i], cmp.Compare, func() error { return c.Charge(0) })
		} else {
			slices.Sort(pairs[i])
		}
		if err != nil {
			return value.Null, err
		}
	}
	if slices.Equal(words[0], words[1]) { // even without a pair
		return value.Float(1), nil
	}
	shared := 0
	for a, b := pairs[0], pairs[1]; len(a) > 0 && len(b) > 0; {
		switch cmp.Compare(a[0], b[0]) {
		case 0:
			shared++
			a = a[1:]
			b = b[1:]
		case -1:
			a = a[1:]
		default:
			b = b[1:]
		}
	}
	return value.Float(2 * float64(shared) / float64(max(1, len(pairs[0])+len(pairs[1])))), nil
}

// workText is the length of a text whose letters can be sorted without a check of the deadline.
const workText = 1 << 12

// eachRun calls visit for each run of the characters that belong to words.
func eachRun(c *fn.Context, text string, belongs func(rune) bool, visit func(word string) error) error {
	start, step := 0, 0
	for i, r := range text {
		err := c.Poll(step)
		step++
		if err == nil && !belongs(r) {
			if start < i {
				err = visit(text[start:i])
			}
			_, size := utf8.DecodeRuneInString(text[i:])
			start = i + size
		}
		if err != nil {
			return err
		}
	}
	if start == len(text) {
		return nil
	}
	return visit(text[start:])
}

// soundex holds the digits of the letters A to Z. 0 separates equal digits, and H and W do not.
const soundex = "01230120022455012623010202"

// phonetic ends a word at any character but ASCII letters, digits and underscores, as APOC does.
func phonetic(c *fn.Context, args []value.Value) (value.Value, error) {
	b := c.NewTextBuilder()
	err := eachRun(c, args[0].Str(), func(r rune) bool { return r == '_' || r < utf8.RuneSelf && inWord(r) }, func(word string) error {
		b.Add(soundexOf(word))
		return b.Err()
	})
	if err != nil {
		return value.Null, err
	}
	return b.Value()
}

// soundexOf returns the code of an ASCII word, or "" if it has no letter.
func soundexOf(word string) string {
	code := [4]byte{'0', '0', '0', '0'}
	length := 0
	last := byte('0')
	for i := 0; i < len(word) && length < len(code); i++ {
		letter := word[i] &^ ('a' - 'A')
		if letter < 'A' || letter > 'Z' || length > 0 && (letter == 'H' || letter == 'W') {
			continue
		}
		digit := soundex[letter-'A']
		switch {
		case length == 0:
			code[0], length = letter, 1
		case digit != '0' && digit != last:
			code[length] = digit
			length++
		}
		last = digit
	}
	if length == 0 {
		return ""
	}
	return string(code[:])
}
