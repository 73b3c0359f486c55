package migration

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/parse"
)

// Bounds of a list. With them, any record fits into graph.MaxStateBytes.
const (
	MaxScripts   = 3000
	MaxNameBytes = 200
	// MaxScriptBytes bounds the statements of one script.
	MaxScriptBytes = 32 << 20
)

// checksumBytes is the length of a checksum. It detects accidents, not forgery.
const checksumBytes = 16

// Script is a named list of statements.
type Script struct {
	Name       string
	Statements []Statement
	Directives
}

// Statement is a statement of a script.
type Statement struct {
	Text string
	// Line and Column are where it begins, from 1.
	Line, Column int
	// Both are of this statement and all before it: checksum of their tokens, and markerChecksum of their texts.
	checksum, markerChecksum string
}

// statementBytes is the memory of a statement without its text, with what the reader and the check of a list need for it.
const statementBytes = 512

// Memory returns the most that the Script of a text takes, and how much more Read needs for a while.
func Memory(text string) (kept, passing int64) {
	const lineCopies = 4
	longest := 0
	for line := range strings.Lines(text) {
		longest = max(longest, len(line))
	}
	return int64(len(text) + statementBytes*(1+strings.Count(text, ";"))), int64(lineCopies * min(longest, parse.MaxScriptStatementBytes))
}

// tokensPerStep is how many tokens are hashed between two checkpoints.
const tokensPerStep = 1024

// Read splits a script in UTF-8 into its statements.
func Read(name string, in io.Reader) (Script, error) {
	return ReadPaced(name, in, func() error { return nil })
}

// ReadPaced is Read with a checkpoint, whose error it returns.
func ReadPaced(name string, in io.Reader, pace func() error) (s Script, err error) {
	s.Name = name
	if s.Directives, in, err = readDirectives(in); err != nil {
		return s, err
	}
	reader := parse.NewScriptReader(in)
	reader.SetPace(pace)
	hashed := 0
	tokens := sha256.New()
	texts := sha256.New()
	size := 0
	for {
		next, err := reader.Next()
		size += len(next.Text)
		switch {
		case err == io.EOF && len(s.Statements) == 0:
			return s, errors.New("the script has no statement")
		case err == io.EOF:
			return s, nil
		case err != nil:
			return s, err
		case next.Command:
			return s, fmt.Errorf("line %d: commands of the shell, such as %.20s, are not supported: each statement is a transaction, and parameters are given with the script", next.Line, next.Text)
		case size > MaxScriptBytes:
			return s, fmt.Errorf("the script has more than %d MiB: use nexus import for data", MaxScriptBytes>>20)
		}
		for token := range parse.Tokens(next.Text) {
			hashed++
			if hashed%tokensPerStep == 0 {
				if err := pace(); err != nil {
					return s, err
				}
			}
			token = strings.ReplaceAll(token, "\r\n", "\n") // in a string, as a checkout on Windows has it
			fmt.Fprintf(tokens, "%d:%s", len(token), token)
		}
		fmt.Fprint(tokens, ";")
		fmt.Fprintf(texts, "%s;\n", next.Text)
		s.Statements = append(s.Statements, Statement{
			next.Text, next.Line, next.Column, hex.EncodeToString(tokens.Sum(nil)[:checksumBytes]), hex.EncodeToString(texts.Sum(nil)),
		})
	}
}

// Checksum returns that of all statements.
func (s *Script) Checksum() string { return s.Statements[len(s.Statements)-1].checksum }

// MarkerChecksum returns what a marker has after a number of the script's statements.
func (s *Script) MarkerChecksum(applied int) string {
	if applied == 0 {
		return ""
	}
	return s.Statements[applied-1].markerChecksum
}

// CheckCount returns an error unless a list may have so many scripts.
func CheckCount(scripts int) error {
	if scripts == 0 || scripts > MaxScripts {
		return fmt.Errorf("a list needs 1 to %d scripts, and this one has %d", MaxScripts, scripts)
	}
	return nil
}

// CheckNames returns an error unless the scripts can be in one record.
func CheckNames(scripts []Script) error {
	if err := CheckCount(len(scripts)); err != nil {
		return err
	}
	seen := map[string]bool{}
	for _, s := range scripts {
		if err := checkName(s.Name); err != nil {
			return err
		} else if s.Name == earlierData {
			return fmt.Errorf("the name %q is reserved", s.Name)
		} else if seen[s.Name] {
			return fmt.Errorf("two scripts have the name %q", s.Name)
		}
		seen[s.Name] = true
	}
	return nil
}

func checkName(name string) error {
	if name == "" || len(name) > MaxNameBytes || !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("the name of a script needs 1 to %d bytes of UTF-8 without control characters, and %.40q is none", MaxNameBytes, name)
	}
	return nil
}
