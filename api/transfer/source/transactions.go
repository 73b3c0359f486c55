package source

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/parse"
)

// A transaction of a script is one step, so that it is written wholly or not at all. These are its bounds, within those of a step.
const (
	maxTransactionStatements = 8000
	maxTransactionBytes      = 3 << 20
	// minDumpBytes is the size from which a transaction that only has the form of APOC's batches counts as one of a dump.
	minDumpBytes = 384 << 10
)

// Only the transactions that APOC generates to bound the size of a dump may be divided. It marks them in one of two ways.
var (
	// dumpClauses is all that follows the rows of a batch.
	dumpClauses = regexp.MustCompile(`^ AS row\s+(?:(?:CREATE|MERGE) \(n:.*\}\) (?:ON CREATE )?SET n \+= row\.properties(?: SET n:.*)?|` +
		`MATCH \(start:.*\}\)\s+MATCH \(end:.*\}\)\s+(?:CREATE|MERGE) \(start\)-\[r:.*\]->\(end\) +SET r \+= row\.properties)$`)
	dumpMarker = "`UNIQUE IMPORT "
)

var (
	// shellWord is a line of neo4j-shell, which has neither a colon nor a semicolon.
	shellWord = regexp.MustCompile(`^(?i:(BEGIN|COMMIT|SCHEMA AWAIT)[ \t]*(?:\r?\n\s*|$))`)
	// schemaStatement has the verb, unless it is a procedure of Neo4j 3 and 4 that creates an index.
	schemaStatement = regexp.MustCompile(`^(?i:(CREATE|DROP)\s+(?:\w+\s+)?(?:INDEX|CONSTRAINT)\b|CALL db\.index\.fulltext\.create)`)
)

// content is a set of the kinds of statements in a transaction.
type content uint8

const (
	dumpBatch content = 1 << iota
	schemaCreation
	schemaRemoval
	otherStatement
)

func contentOf(text string) content {
	if schema := schemaStatement.FindStringSubmatch(text); schema != nil {
		if strings.EqualFold(schema[1], "DROP") {
			return schemaRemoval
		}
		return schemaCreation
	}
	if at := strings.LastIndex(text, " AS row"); at >= 0 && strings.HasPrefix(text, "UNWIND ") &&
		(text[:at] == "UNWIND $rows" || strings.HasSuffix(text[:at], "}]")) && dumpClauses.MatchString(text[at:]) {
		return dumpBatch
	}
	return otherStatement
}

// Transactions follows the transactions of a script, to tell whether steps can take their place. The zero value is ready.
type Transactions struct {
	line int // of the :begin that is open, or 0
	// These describe the statements since then.
	statements, bytes int
	content           content
	marked            bool

	boundary bool // a transaction has begun or ended since the last statement
}

// TransactionPart says how a statement relates to the steps.
type TransactionPart struct {
	// BeginsStep is set for the first statement in a transaction, and for the first after one.
	BeginsStep bool
	// Whole is set in a transaction that must not be divided.
	Whole bool
}

// Add takes the next statement or command, and removes the words of neo4j-shell from it. It returns an error if steps cannot do what
// the script says.
func (t *Transactions) Add(s *parse.ScriptStatement) (part TransactionPart, err error) {
	if s.Command {
		return part, t.command(strings.TrimPrefix(s.Text, ":"), s)
	}
	for word := shellWord.FindStringSubmatch(s.Text); word != nil; word = shellWord.FindStringSubmatch(s.Text) {
		if err := t.command(word[1], s); err != nil {
			return part, err
		}
		s.Text = s.Text[len(word[0]):]
		s.Line += strings.Count(word[0], "\n")
		s.Column = 1
	}
	if err := s.CheckTransactionWord(); err != nil || s.Text == "" {
		return part, err
	}
	part.BeginsStep = t.boundary
	t.boundary = false
	if t.line == 0 {
		return part, nil
	}
	t.statements++
	t.bytes = t.bytes + len(s.Text)
	t.content = t.content | contentOf(s.Text)
	t.marked = t.marked || strings.Contains(s.Text, dumpMarker)
	switch {
	case t.content == dumpBatch && t.bytes > minDumpBytes, t.content == schemaCreation, t.marked && t.content&schemaRemoval == 0:
		return part, nil
	case t.statements > 1 && t.content != otherStatement:
		return part, needsSession(t.line, "the transaction mixes statements that one step cannot hold")
	case t.statements > maxTransactionStatements || t.bytes > maxTransactionBytes:
		return part, needsSession(t.line, fmt.Sprintf("the transaction has more than %d statements or %d MiB", maxTransactionStatements, maxTransactionBytes>>20))
	}
	part.Whole = true
	return part, nil
}

func (t *Transactions) command(name string, s *parse.ScriptStatement) error {
	name = strings.ToLower(name)
	switch {
	case name == "begin" && t.line == 0:
		*t = Transactions{line: s.Line, boundary: true}
	case name == "commit" && t.line != 0:
		*t = Transactions{boundary: true}
	case name == "begin" || name == "commit":
		return fmt.Errorf("line %d: each :begin needs one :commit after it", s.Line)
	case name == "rollback":
		return needsSession(s.Line, "steps cannot be rolled back")
	case strings.HasPrefix(name, "param"):
		t.bytes += len(s.Text)
	}
	return nil
}

func needsSession(line int, why string) error {
	return fmt.Errorf("line %d: %s. Name the script by itself to nexus import, not in a directory, an archive, a pipe or a request; "+
		"or remove :begin and :commit if the statements may be written separately", line, why)
}

// End returns an error if the script has ended within a transaction.
func (t *Transactions) End() error {
	if t.line != 0 {
		return fmt.Errorf("line %d: :begin has no :commit, so the script was cut off or is unfinished", t.line)
	}
	return nil
}
