// Package history is the record of a simulated run: its steps as text, the choices within a step, and how a failing run is
// shortened.
//
// A step keeps its number when others are removed, and names what it creates after that number. So any part of a history is a
// history too: a step whose tenant or cell does not exist is left out.
package history

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// History is a list of steps. The seed decides every choice that a step does not state.
type History struct {
	Seed  uint64
	Steps []Step
}

// Step is an action with its choices. It is written as "12 write kind=delete tenant=u3".
type Step struct {
	Number  int
	Action  string
	Choices map[string]string
}

func (s Step) String() string {
	words := []string{strconv.Itoa(s.Number), s.Action}
	for _, name := range slices.Sorted(maps.Keys(s.Choices)) {
		words = append(words, name+"="+s.Choices[name])
	}
	return strings.Join(words, " ")
}

func (h History) String() string {
	var text strings.Builder
	fmt.Fprintln(&text, "seed", h.Seed)
	for _, step := range h.Steps {
		fmt.Fprintln(&text, step)
	}
	return text.String()
}

// Parse reads what String writes. Empty lines and those that begin with # are ignored.
func Parse(text string) (h History, err error) {
	for line := range strings.Lines(text) {
		switch words := strings.Fields(line); {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
		case len(words) == 2 && words[0] == "seed":
			h.Seed, err = strconv.ParseUint(words[1], 10, 64)
		default:
			err = h.parseStep(words)
		}
		if err != nil {
			return h, fmt.Errorf("line %q: %w", strings.TrimSpace(line), err)
		}
	}
	return h, nil
}

func (h *History) parseStep(words []string) error {
	number, err := strconv.Atoi(words[0])
	if err != nil || len(words) < 2 || len(h.Steps) > 0 && number <= h.Steps[len(h.Steps)-1].Number {
		return fmt.Errorf("want a rising number and an action")
	}
	step := Step{number, words[1], map[string]string{}}
	for _, word := range words[2:] {
		name, value, ok := strings.Cut(word, "=")
		if !ok {
			return fmt.Errorf("%s is not NAME=VALUE", word)
		}
		step.Choices[name] = value
	}
	h.Steps = append(h.Steps, step)
	return nil
}

// Random returns numbers that depend only on the seed, the step's number and the purpose.
func (s Step) Random(seed uint64, purpose string) *rand.Rand {
	hash := fnv.New64a()
	fmt.Fprint(hash, seed, " ", s.Number, " ", purpose)
	return rand.New(rand.NewPCG(hash.Sum64(), seed))
}

// Choose returns the option that the step states, by its text. If it states none, one is drawn and recorded. ok is false if
// there is no such option.
func Choose[T any](seed uint64, s Step, name string, options []T) (chosen T, ok bool) {
	at := -1
	if stated, states := s.Choices[name]; states {
		at = slices.IndexFunc(options, func(option T) bool { return fmt.Sprint(option) == stated })
	} else if len(options) > 0 {
		at = s.Random(seed, name).IntN(len(options))
	}
	if at < 0 {
		return chosen, false
	}
	s.Choices[name] = fmt.Sprint(options[at])
	return options[at], true
}

// Shorten removes steps after the first for as long as the history still fails. fails returns the steps that ran.
func Shorten(h History, fails func(History) (ran History, failed bool)) History {
	without := func(drop func(Step) bool) {
		steps := append(h.Steps[:1:1], slices.DeleteFunc(slices.Clone(h.Steps[1:]), drop)...)
		if len(steps) == len(h.Steps) {
			return
		}
		if ran, failed := fails(History{h.Seed, steps}); failed {
			h = ran
		}
	}
	for span := len(h.Steps); span > 1; {
		span = max(1, min(span, len(h.Steps))/3)
		for _, chunk := range slices.Backward(slices.Collect(slices.Chunk(h.Steps[1:], span))) {
			without(func(s Step) bool { return chunk[0].Number <= s.Number && s.Number <= chunk[len(chunk)-1].Number })
		}
	}
	return h
}

// OnTheClock reports whether the history runs on the real clock, and not in virtual time.
func (h History) OnTheClock() bool { return len(h.Steps) > 0 && h.Steps[0].Choices["clock"] == "real" }
