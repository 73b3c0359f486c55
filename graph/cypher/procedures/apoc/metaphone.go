package apoc

import (
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func doubleMetaphone(c *fn.Context, args []value.Value) (value.Value, error) {
	if strings.TrimSpace(args[0].Str()) == "" {
		return args[0], nil
	}
	b := c.NewTextBuilder()
	err := eachRun(c, args[0].Str(), func(r rune) bool { return r == '_' || r < utf8.RuneSelf && inWord(r) }, func(word string) error {
		if err := c.Charge(len(word)); err != nil {
			return err
		}
		code, err := metaphoneOf(c, strings.ToUpper(word))
		if err != nil {
			return err
		}
		b.Add(code)
		return b.Err()
	})
	if err != nil {
		return value.Null, err
	}
	return b.Value()
}

// metaphoneOf returns the primary code of Lawrence Philips' Double Metaphone for one ASCII word in upper case.
func metaphoneOf(c *fn.Context, word string) (string, error) {
	const length = 4
	w := spelling{word: word, slavic: strings.ContainsAny(word, "WK") || strings.Contains(word, "CZ")}
	if w.has(0, "GN", "KN", "PN", "WR", "PS") {
		w.at = 1
	}
	code := make([]byte, 0, 2*length)
	for step := 0; w.at < len(word) && len(code) < length; step++ {
		if err := c.Poll(step); err != nil {
			return "", err
		}
		sound, letters := w.sound()
		code = append(code, sound...)
		w.at += letters
	}
	return string(code[:min(len(code), length)]), nil
}

// spelling is a place in a word. Offsets count from it.
type spelling struct {
	word string
	at   int
	// slavic is true if the word looks Slavic or Germanic.
	slavic bool
}

func (w *spelling) has(offset int, choices ...string) bool {
	for _, letters := range choices {
		if from := w.at + offset; from >= 0 && from < len(w.word) && strings.HasPrefix(w.word[from:], letters) {
			return true
		}
	}
	return false
}

func (w *spelling) begins(choices ...string) bool { return w.has(-w.at, choices...) }
func (w *spelling) vowel(offset int) bool         { return w.has(offset, "A", "E", "I", "O", "U", "Y") }

// left returns the number of letters after this one.
func (w *spelling) left() int { return len(w.word) - 1 - w.at }

// span returns 2 if one of the letters follows, or else 1.
func (w *spelling) span(next ...string) int {
	if w.has(1, next...) {
		return 2
	}
	return 1
}

// sound returns the code of the letters at this place, and how many they are. So do the methods for single letters.
func (w *spelling) sound() (string, int) {
	switch letter := w.word[w.at : w.at+1]; letter {
	case "A", "E", "I", "O", "U", "Y":
		return when(w.at == 0, "A", ""), 1
	case "B":
		return "P", w.span("B")
	case "C":
		return w.c()
	case "D":
		return w.d()
	case "F", "K", "L", "N":
		return letter, w.span(letter)
	case "G":
		return w.g()
	case "H":
		if (w.at == 0 || w.vowel(-1)) && w.vowel(1) {
			return "H", 2
		}
	case "J":
		if w.has(0, "JOSE") {
			return when(w.word == "JOSE", "H", "J"), 1
		}
		silent := w.at > 0 && w.left() > 0 && (w.has(1, "L", "T", "K", "S", "N", "M", "B", "Z") || w.has(-1, "S", "K", "L"))
		return when(silent, "", "J"), w.span("J")
	case "M":
		return "M", when(w.has(-1, "UMB") && (w.left() == 1 || w.has(2, "ER")), 2, w.span("M"))
	case "P":
		return when(w.has(1, "H"), "F", "P"), w.span("H", "P", "B")
	case "Q":
		return "K", w.span("Q")
	case "R":
		return when(w.left() == 0 && !w.slavic && w.has(-2, "IE") && !w.has(-4, "ME", "MA"), "", "R"), w.span("R")
	case "S":
		return w.s()
	case "T":
		return w.t()
	case "V":
		return "F", w.span("V")
	case "W":
		return w.w()
	case "X":
		if w.at == 0 {
			return "S", 1
		}
		return when(w.left() == 0 && w.has(-2, "AU", "OU"), "", "KS"), w.span("C", "X")
	case "Z":
		return when(w.has(1, "H"), "J", "S"), w.span("H", "Z")
	}
	return "", 1
}

func (w *spelling) c() (string, int) {
	switch {
	case w.has(0, "CHIA"), w.at > 1 && !w.vowel(-2) && w.has(-1, "ACH") && (!w.has(2, "I", "E") || w.has(-2, "BACHER", "MACHER")):
		return "K", 2
	case w.at == 0 && w.has(0, "CAESAR"):
		return "S", 2
	case w.has(0, "CH"):
		greek := w.at == 0 && w.has(1, "HARAC", "HARIS", "HOR", "HYM", "HIA", "HEM") && !w.has(0, "CHORE")
		hard := w.begins("SCH") || w.has(-2, "ORCHES", "ARCHIT", "ORCHID") || w.has(2, "T", "S") ||
			(w.at == 0 || w.has(-1, "A", "O", "U", "E")) && (w.left() == 1 || w.has(2, "L", "R", "N", "M", "B", "H", "F", "V", "W"))
		return when(greek || hard || w.at > 0 && (w.has(0, "CHAE") || w.begins("MC")), "K", "X"), 2
	case w.has(0, "CZ") && !w.has(-2, "WICZ"):
		return "S", 2
	case w.has(1, "CIA"):
		return "X", 3
	case w.has(0, "CC") && !(w.at == 1 && w.begins("M")):
		if w.has(2, "I", "E", "H") && !w.has(2, "HU") {
			return when(w.at == 1 && w.begins("A") || w.has(-1, "UCCEE", "UCCES"), "KS", "X"), 3
		}
		return "K", 2
	case w.has(1, "I", "E", "Y"):
		return "S", 2
	}
	return "K", when(w.has(1, "CE", "CI"), 1, w.span("C", "K", "Q", "G"))
}

func (w *spelling) d() (string, int) {
	switch {
	case w.has(1, "GI", "GE", "GY"):
		return "J", 3
	case w.has(1, "G"):
		return "TK", 2
	}
	return "T", w.span("T", "D")
}

func (w *spelling) g() (string, int) {
	switch {
	case w.has(1, "H"):
		return w.gh(), 2
	case w.has(1, "N"):
		silent := !w.slavic && !(w.at == 1 && w.vowel(-1)) && !w.has(2, "EY")
		return when(silent, "N", "KN"), 2
	case w.has(1, "LI") && !w.slavic:
		return "KL", 2
	case w.at == 0 && w.has(1, "Y", "ES", "EP", "EB", "EL", "EY", "IB", "IL", "IN", "IE", "EI", "ER"),
		w.has(1, "ER", "Y") && !w.begins("DANGER", "RANGER", "MANGER") && !w.has(-1, "E", "I", "RGY", "OGY"):
		return "K", 2
	case w.has(1, "E", "I", "Y") || w.has(-1, "AGGI", "OGGI"):
		return when(w.begins("SCH") || w.has(1, "ET"), "K", "J"), 2
	}
	return "K", w.span("G")
}

func (w *spelling) gh() string {
	switch {
	case w.at == 0:
		return when(w.has(2, "I"), "J", "K")
	case !w.vowel(-1):
		return "K"
	case w.has(-2, "B", "H", "D") || w.has(-3, "B", "H", "D") || w.has(-4, "B", "H"):
		return ""
	case w.has(-1, "U") && w.has(-3, "C", "G", "L", "R", "T"):
		return "F"
	}
	return when(w.has(-1, "I"), "", "K")
}

func (w *spelling) s() (string, int) {
	switch {
	case w.has(-1, "ISL", "YSL"):
		return "", 1
	case w.at == 0 && w.has(0, "SUGAR"):
		return "X", 1
	case w.has(1, "H"):
		return when(w.has(1, "HEIM", "HOEK", "HOLM", "HOLZ"), "S", "X"), 2
	case w.has(1, "IO", "IA", "CI", "CE", "CY"):
		return "S", 3
	case w.has(1, "CH"):
		return when(w.has(3, "OO", "UY", "ED", "EM"), "SK", "X"), 3
	case w.has(1, "C"):
		return "SK", 3
	}
	return when(w.left() == 0 && w.has(-2, "AI", "OI"), "", "S"), w.span("S", "Z")
}

func (w *spelling) t() (string, int) {
	switch {
	case w.has(1, "ION", "IA", "CH"):
		return "X", 3
	case w.has(1, "H", "TH"):
		return when(w.has(2, "OM", "AM") || w.begins("SCH"), "T", "0"), 2
	}
	return "T", w.span("T", "D")
}

func (w *spelling) w() (string, int) {
	switch {
	case w.has(1, "R"):
		return "R", 2
	case w.at == 0 && (w.vowel(1) || w.has(1, "H")):
		return "A", 1
	case w.has(1, "ICZ", "ITZ") && !w.begins("SCH"):
		return "TS", 4
	}
	return "", 1
}
