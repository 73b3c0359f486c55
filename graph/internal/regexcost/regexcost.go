// Package regexcost estimates the memory and time of a regular expression before Go's engine compiles or runs it.
//
// Neither parsing nor compiling can be interrupted, and a short expression can be expensive in four ways: a counted
// repetition is compiled by copying, a Unicode class is copied for each use, a one-pass matcher copies it for
// each instruction, and a range that ignores case is visited
// character by character. Matching takes the length of the text times the size of the program.
package regexcost

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"
)

// Charge accounts for bytes that are about to be allocated, or only checks for the end of the work if bytes is 0. Its error
// ends the work.
type Charge = func(bytes int) error

// Estimated memory: of the syntax tree for each byte of an expression and each Unicode class in it, and of a program and its
// matcher for each instruction.
const (
	parsedByteBytes  = 100
	classBytes       = 20 << 10
	instructionBytes = 160
)

// maxFoldedRanges bounds the ranges that end beyond ASCII in an expression that ignores case. Each can take milliseconds.
const maxFoldedRanges = 32

// ErrTooComplex is wrapped by the errors about an expression that is valid, but too expensive.
var ErrTooComplex = errors.New("too complex")

var (
	ignoresCase = regexp.MustCompile(`\(\?[a-zA-Z]*i`)
	// wideRange matches the end of a range above U+0FFF. Ranges below are quick.
	wideRange = regexp.MustCompile(`-(?:[\x{1000}-\x{10ffff}]|\\x\{0*[1-9a-fA-F][0-9a-fA-F]{3}|\\u[1-9a-fA-F])`)
)

// ReserveParse charges for parsing an expression, in Go's syntax or a similar one.
func ReserveParse(expression string, charge Charge) error {
	classes := strings.Count(expression, `\p`) + strings.Count(expression, `\P`)
	if err := charge(parsedByteBytes*len(expression) + classBytes*classes); err != nil {
		return err
	}
	if ignoresCase.MatchString(expression) && len(wideRange.FindAllStringIndex(expression, maxFoldedRanges+1)) > maxFoldedRanges {
		return fmt.Errorf("%w: it ignores case in more than %d ranges of characters above U+0FFF", ErrTooComplex, maxFoldedRanges)
	}
	return nil
}

// Program is a compiled expression whose matches can be interrupted. It is safe for concurrent use.
type Program struct {
	*regexp.Regexp
	// Size is the number of its instructions, roughly. A match takes at most as many steps for each character.
	Size int
}

// Compile charges for a program of at most maxSize instructions and compiles it. ReserveParse comes first. A mistake in the
// expression is a *syntax.Error.
func Compile(expression string, maxSize int, charge Charge) (*Program, error) {
	tree, err := syntax.Parse(expression, syntax.Perl)
	if wrong := (*syntax.Error)(nil); errors.As(err, &wrong) && wrong.Code == syntax.ErrLarge || err == nil && sizeOf(tree) > maxSize {
		return nil, fmt.Errorf("%w: with its repetitions written out it has more than %d elements", ErrTooComplex, maxSize)
	}
	if err != nil {
		return nil, err
	}
	size := sizeOf(tree)
	if err := charge(size*instructionBytes + onePassBytes(expression, tree, size)); err != nil {
		return nil, err
	}
	compiled, err := regexp.Compile(expression)
	return &Program{compiled, size}, err
}

// Go makes a one-pass matcher of an anchored program with under 1 000 instructions, which sizeOf can count up to four times. Each
// instruction then has a copy of the ranges with which the rest of a match can begin, and a jump for each.
const maxOnePassSize, onePassRuneBytes = 4000, 6

// onePassBytes estimates the memory of that matcher.
func onePassBytes(expression string, tree *syntax.Regexp, size int) int {
	if size > maxOnePassSize || !strings.HasPrefix(expression, "^") {
		return 0
	}
	classes := map[[2]int]bool{}
	findClasses(tree, classes)
	runes := 0
	for class := range classes { // the ranges of an instruction never overlap, so equal classes count once
		runes += class[0]
	}
	return size * runes * onePassRuneBytes
}

// findClasses adds the length and a checksum of each class of characters.
func findClasses(e *syntax.Regexp, classes map[[2]int]bool) {
	if e.Op == syntax.OpCharClass {
		sum := 0
		for _, r := range e.Rune {
			sum = 31*sum + int(r)
		}
		classes[[2]int{len(e.Rune), sum}] = true
	}
	for _, sub := range e.Sub {
		findClasses(sub, classes)
	}
}

// sizeOf counts instructions. The parser has bounded the depth of the tree and the product of its repetitions.
func sizeOf(e *syntax.Regexp) int {
	size := 1
	for _, sub := range e.Sub {
		size += sizeOf(sub)
	}
	switch e.Op {
	case syntax.OpLiteral:
		return len(e.Rune)
	case syntax.OpCapture, syntax.OpAlternate:
		return size + len(e.Sub)
	case syntax.OpRepeat:
		return size * max(1, e.Min, e.Max)
	}
	return size
}

// stepsPerCheck is how many steps of matching, some nanoseconds each, count as one check. A query gives way to others only after
// up to a thousand checks, so each must stand for little work.
const stepsPerCheck = 1 << 10

// maxQuickSteps is the most that a match may take without checks, which lets the engine use its faster methods.
const maxQuickSteps = 1 << 21

// Matches reports whether the text has a match.
func (p *Program) Matches(text string, charge Charge) (bool, error) {
	if p.Quick(len(text)) {
		return p.MatchString(text), nil
	}
	r := &reader{text: text, weight: p.Size, charge: charge}
	matched := p.MatchReader(r)
	return matched, r.err
}

// Quick reports whether a match in a text of this length needs no checks.
func (p *Program) Quick(bytes int) bool { return bytes*p.Size <= maxQuickSteps }

// Find is FindStringSubmatchIndex.
func (p *Program) Find(text string, charge Charge) ([]int, error) {
	weight := p.Size * (1 + p.NumSubexp()/8) // each step copies the positions of the groups
	if len(text)*weight <= maxQuickSteps {
		return p.FindStringSubmatchIndex(text), nil
	}
	r := &reader{text: text, weight: weight, charge: charge}
	found := p.FindReaderSubmatchIndex(r)
	return found, r.err
}

// reader reads a text character by character, until charge fails.
type reader struct {
	text          string
	weight, steps int
	charge        Charge
	err           error
}

// ReadRune implements io.RuneReader.
func (r *reader) ReadRune() (char rune, size int, err error) {
	for r.steps += r.weight; r.err == nil && r.steps >= stepsPerCheck; r.steps -= stepsPerCheck {
		r.err = r.charge(0)
	}
	if r.err != nil || r.text == "" {
		return 0, 0, io.EOF
	}
	char, size = utf8.DecodeRuneInString(r.text)
	r.text = r.text[size:]
	return char, size, nil
}
