package source

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/script"
)

// dumpStatement matches the statements that a dump of APOC has between :begin and :commit. A dump's transactions only bound their size,
// so steps may divide them.
var dumpStatement = regexp.MustCompile(`^(?:CREATE |DROP CONSTRAINT |CALL db\.|MERGE \(n:|MATCH \(n1:|UNWIND (?s:\[.*\]|\$rows) AS row\s+(?:CREATE \(n|MERGE \(n|MATCH \(start)|` +
	"MATCH (?:\\(n:|\\(\\)-\\[r\\]->\\(\\) WHERE r\\.)`UNIQUE IMPORT )")

// Transactions follows :begin and :commit in a script, to tell whether steps can take their place. The zero value is ready.
type Transactions struct {
	line  int  // of the :begin that is open, or 0
	fresh bool // no statement has followed it yet
}

// Add takes the next statement or command. It reports whether that is the first statement of a transaction, and returns an error
// if the script needs real transactions.
func (t *Transactions) Add(s script.Statement) (first bool, err error) {
	switch command := strings.ToLower(s.Text); {
	case s.Command && command == ":begin" && t.line == 0:
		t.line, t.fresh = s.Line, true
	case s.Command && command == ":commit":
		t.line, t.fresh = 0, false
	case s.Command && (command == ":begin" || command == ":rollback"), !s.Command && t.line != 0 && !dumpStatement.MatchString(s.Text):
		return false, fmt.Errorf("line %d: a script with transactions of its own must be named by itself to nexus import: not in a directory, an archive, a pipe or a request", s.Line)
	case !s.Command:
		first, t.fresh = t.fresh, false
	}
	return first, nil
}

// End returns an error if the script has ended within a transaction.
func (t *Transactions) End() error {
	if t.line != 0 {
		return fmt.Errorf("line %d: :begin has no :commit, so the script was cut off or is unfinished", t.line)
	}
	return nil
}
