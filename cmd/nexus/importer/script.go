package importer

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// The code in script*.go is nexus import for Cypher scripts that cannot be cut into steps: those with LOAD CSV, with
// statements that commit by themselves, with USE of another database, or with :param.
//
//	NeedsSession       tells such a script from a dump
//	Check              reads all statements, and finds the mistakes in their texts
//	ScriptImport.Run   runs them one by one in a session of the shell, and notes its progress in a ScriptJournal
//	Watch              notices that another client has replaced a database meanwhile
//
// Invariant: a statement that may have had an effect runs again only if the user says so.

// headBytes is how much of a file must hold its first statement for the file to be recognised as a script.
const headBytes = 256 << 10

// ScriptFiles reads scripts in one format.
type ScriptFiles struct{ input.Format }

// IsScript reports whether a path is a regular file that is named like a script or begins like one; any regular file if
// declared is true.
func (f ScriptFiles) IsScript(path string, declared bool) (found bool) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	if ending := filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".gz")); declared || slices.Contains([]string{".cypher", ".cql", ".cyp"}, ending) {
		return true
	}
	_ = f.eachWithin(path, headBytes, func(s parse.ScriptStatement) error { // the import of the file reports that it cannot be read
		_, mistake := check(s)
		found = mistake == ""
		return errStop
	})
	return found
}

// errStop ends each without an error.
var errStop = errors.New("stop")

// each calls visit for the statements of a script.
func (f ScriptFiles) each(path string, visit func(parse.ScriptStatement) error) error {
	return f.eachWithin(path, math.MaxInt64, visit)
}

func (f ScriptFiles) eachWithin(path string, bytes int64, visit func(parse.ScriptStatement) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	content, _, err := input.Unpack(io.NewSectionReader(file, 0, info.Size()))
	if err == nil {
		content, err = f.NewReader(io.LimitReader(content, bytes))
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	for statements := parse.NewScriptReader(content); ; {
		statement, err := statements.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return fmt.Errorf("read %s: %w", path, err)
		}
		if err := visit(statement); err != nil {
			return err
		}
	}
}

func commandName(s parse.ScriptStatement) string {
	if !s.Command {
		return ""
	}
	return strings.ToLower(strings.Fields(s.Text)[0])
}

func isParam(s parse.ScriptStatement) bool {
	return commandName(s) == ":param" || commandName(s) == ":params"
}

// apocBatch begins the parameter in which a dump of APOC has the rows of its next statement. Steps take those.
const apocBatch = ":param rows => ["

// IsTarget reports whether a name in USE stands for the database of the import.
type IsTarget func(database string) (bool, error)

// dataStatement matches the usual statements of a dump, which neither have USE nor are commands for databases.
var dataStatement = regexp.MustCompile(`^(?i:CREATE\s*[(/]|MERGE|MATCH|UNWIND)`)

// leavesTarget reports whether a statement creates or drops a database, or names another one than the import's in USE. A name
// in a parameter is left to the cluster.
func leavesTarget(s parse.ScriptStatement, isTarget IsTarget) (bool, error) {
	if s.Command || dataStatement.MatchString(s.Text) {
		return false, nil
	}
	query, err := cypher.Prepare(s.Text)
	if err != nil {
		return false, nil // reported as a mistake in the text
	}
	if query.Kind() == cypher.KindDatabase {
		return true, nil
	}
	name, err := query.Database("", nil)
	if err != nil || name == "" {
		return false, nil
	}
	own, err := isTarget(name)
	return !own, err
}

// NeedsSession reports whether a script has a statement that no step of an import can hold. One that cannot be read has none.
func (f ScriptFiles) NeedsSession(path string, isTarget IsTarget) bool {
	var transactions source.Transactions
	return errStop == f.each(path, func(s parse.ScriptStatement) error {
		if _, err := transactions.Add(&s); err != nil {
			return errStop
		}
		if isParam(s) && !strings.HasPrefix(s.Text, apocBatch) {
			return errStop
		}
		if leaves, err := leavesTarget(s, isTarget); leaves || err != nil { // Check reports the error
			return errStop
		}
		mentions := func(word string) bool { return client.ContainsWord(s.Text, word) }
		if s.Command || !slices.ContainsFunc([]string{"csv", "transactions", "periodic"}, mentions) {
			return nil
		}
		if query, err := cypher.Prepare(s.Text); err == nil && (query.LoadsFiles() || query.InTransactions()) {
			return errStop
		}
		return nil
	})
}

// maxMistakes is how many mistakes are listed.
const maxMistakes = 100

// checkedScript is what Check has found.
type checkedScript struct {
	Statements, Bad int
	// Mistakes describes the first bad statements, with their places.
	Mistakes []string
}

// Check checks the texts of all statements. A mistake in a command or in a transaction is an error: if it were skipped, the statements
// around it would run on the wrong database, or without their transaction.
func (f ScriptFiles) Check(paths []string, isTarget IsTarget) (c checkedScript, err error) {
	for _, path := range paths {
		inTransaction := false
		err := f.each(path, func(s parse.ScriptStatement) error {
			if err := cmp.Or(s.CheckUse(), s.CheckTransactionWord()); err != nil {
				return fmt.Errorf("%s, %w", path, err)
			}
			line, mistake := check(s)
			switch name := commandName(s); name {
			case ":begin", ":commit", ":rollback":
				if inTransaction == (name == ":begin") {
					return fmt.Errorf("%s, line %d: each :begin needs one :commit or :rollback after it", path, s.Line)
				}
				inTransaction = !inTransaction
			}
			leaves, err := leavesTarget(s, isTarget)
			if err != nil {
				return err
			}
			if leaves && inTransaction {
				line, mistake = s.Line, "USE of another database, CREATE DATABASE and DROP DATABASE cannot run between :begin and :commit"
			}
			switch {
			case mistake != "" && (s.Command || inTransaction):
				return fmt.Errorf("%s, line %d: %s", path, line, mistake)
			case mistake == "" && !s.Command:
				c.Statements++
			case mistake != "":
				c.Bad++
				if c.Bad <= maxMistakes {
					c.Mistakes = append(c.Mistakes, fmt.Sprintf("%s, line %d: %s", path, line, mistake))
				}
			}
			return nil
		})
		if err == nil && inTransaction {
			err = fmt.Errorf("%s: :begin has no :commit, so the script was cut off or is unfinished", path)
		}
		if err != nil {
			return c, err
		}
	}
	return c, nil
}

// check returns what is wrong with a statement, or "".
func check(s parse.ScriptStatement) (line int, mistake string) {
	if s.Command {
		if isParam(s) || slices.Contains([]string{":begin", ":commit", ":rollback"}, commandName(s)) {
			return 0, ""
		}
		return s.Line, fmt.Sprintf("the command %.20s is not supported in an import: run the script with nexus shell --file", commandName(s))
	}
	_, err := cypher.Prepare(s.Text)
	if wrong, ok := errors.AsType[*cypher.Error](err); ok {
		return s.Line + max(wrong.Line-1, 0), strings.TrimSuffix(wrong.Message+": "+wrong.Hint, ": ")
	}
	if err != nil {
		return s.Line, err.Error()
	}
	return 0, ""
}
