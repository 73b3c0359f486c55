package regex

import (
	"errors"

	"github.com/dlclark/regexp2/v2"
)

const (
	// firstSlots is the size of the backtracking stack with which a match begins, and which is not charged. A match that needs
	// more begins again with slotsGrowth times as many, up to maxSlots.
	firstSlots, slotsGrowth, maxSlots = 1 << 16, 4, 1 << 24
	// slotBytes is the memory of a slot, with those of the stacks that grow with it.
	slotBytes = 24
	// translatedByteBytes is the memory of a compiled expression for each byte of its translation.
	translatedByteBytes = 200
	// runeBytes is the size of a character in the copy of the text that regexp2 works on.
	runeBytes = 4
)

// backtracker runs an expression that only regexp2 can. The size of the stack is fixed when it is compiled.
type backtracker struct {
	expression string
	first      *regexp2.Regexp // with firstSlots
}

func compileBacktracker(expression string, charge func(int) error) (*backtracker, error) {
	b := &backtracker{expression: expression}
	if err := charge(translatedByteBytes * len(expression)); err != nil {
		return nil, err
	}
	var err error
	b.first, err = b.compile(firstSlots)
	return b, err
}

func (b *backtracker) compile(slots int) (*regexp2.Regexp, error) {
	compiled, err := regexp2.Compile(b.expression, regexp2.OptionMaxBacktrackingStackSize(slots), regexp2.OptionMaintainCaptureOrder())
	if err != nil {
		return nil, &SyntaxError{err}
	}
	compiled.MatchTimeout = MatchTime
	return compiled, nil
}

// run calls search with larger and larger stacks, until one is enough.
func (b *backtracker) run(text string, charge func(int) error, search func(*regexp2.Regexp) error) error {
	if err := charge(runeBytes * len(text)); err != nil {
		return err
	}
	for compiled, slots := b.first, firstSlots; ; {
		err := search(compiled)
		switch full := errors.Is(err, regexp2.ErrBacktrackingStackLimit); {
		case errors.Is(err, regexp2.ErrMatchTimeout), full && slots == maxSlots:
			return ErrTime
		case !full:
			return err
		}
		if err := charge(slotBytes * slots * (slotsGrowth - 1)); err != nil {
			return err
		}
		slots *= slotsGrowth
		if compiled, err = b.compile(slots); err != nil {
			return err
		}
	}
}

func (b *backtracker) matches(text string, charge func(int) error) (matched bool, err error) {
	err = b.run(text, charge, func(compiled *regexp2.Regexp) (err error) {
		matched, err = compiled.MatchString(text)
		return err
	})
	return matched, err
}

// each is Finder.EachWithin.
func (b *backtracker) each(text string, charge func(int) error, visit func(m Match) error) error {
	visited := 0
	return b.run(text, charge, func(compiled *regexp2.Regexp) error {
		m, err := compiled.FindStringMatch(text)
		for n := 0; m != nil && err == nil; m, err = compiled.FindNextMatch(m) {
			if err := charge(0); err != nil {
				return err
			}
			n++
			if n <= visited { // with a smaller stack
				continue
			}
			start, length := m.ByteRange()
			found := Match{Start: start, End: start + length}
			for _, g := range m.Groups() {
				group := Group{Found: len(g.Captures) > 0}
				if group.Found { // otherwise its position is left over from an attempt, and may lie outside the text
					group.Text = g.String()
				}
				found.Groups = append(found.Groups, group)
			}
			if err := visit(found); err != nil {
				return err
			}
			visited = n
		}
		return err
	})
}
