package scriptimport

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/input"
	"github.com/hivellm/nexus/cmd/nexus/internal/localfiles"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/script"
)

// headBytes is how much of a file must hold its first statement for the file to be recognised as a script.
const headBytes = 256 << 10

// IsScript reports whether a path is a regular file that is named like a script or begins like one; any regular file if
// declared is true.
func IsScript(path string, declared bool) (found bool) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	if ending := filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".gz")); declared || slices.Contains([]string{".cypher", ".cql", ".cyp"}, ending) {
		return true
	}
	_ = eachWithin(path, headBytes, func(s script.Statement) error { // the import of the file reports that it cannot be read
		_, mistake := check(s)
		found = mistake == ""
		return errStop
	})
	return found
}

// errStop ends each without an error.
var errStop = errors.New("stop")

// each calls visit for the statements of a script.
func each(path string, visit func(script.Statement) error) error {
	return eachWithin(path, math.MaxInt64, visit)
}

func eachWithin(path string, bytes int64, visit func(script.Statement) error) error {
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
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	for statements := script.NewReader(input.NewReader(io.LimitReader(content, bytes))); ; {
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

func commandName(s script.Statement) string {
	if !s.Command {
		return ""
	}
	return strings.ToLower(strings.Fields(s.Text)[0])
}

func isParam(s script.Statement) bool {
	return commandName(s) == ":param" || commandName(s) == ":params"
}

// apocBatch begins the parameter in which a dump of APOC has the rows of its next statement. Steps take those.
const apocBatch = ":param rows => ["

// NeedsSession reports whether a script has a statement that no step of an import can hold. One that cannot be read has none.
func NeedsSession(path string) bool {
	return errStop == each(path, func(s script.Statement) error {
		if isParam(s) && !strings.HasPrefix(s.Text, apocBatch) {
			return errStop
		}
		mentions := func(word string) bool { return localfiles.ContainsWord(s.Text, word) }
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

// Checked is what Check has found.
type Checked struct {
	Statements, Bad int
	// Mistakes describes the first bad statements, with their places.
	Mistakes []string
}

// Check checks the texts of all statements.
func Check(paths []string) (c Checked, err error) {
	for _, path := range paths {
		err := each(path, func(s script.Statement) error {
			line, mistake := check(s)
			switch {
			case mistake == "" && !s.Command:
				c.Statements++
			case mistake != "":
				if c.Bad++; c.Bad <= maxMistakes {
					c.Mistakes = append(c.Mistakes, fmt.Sprintf("%s, line %d: %s", path, line, mistake))
				}
			}
			return nil
		})
		if err != nil {
			return c, err
		}
	}
	return c, nil
}

// check returns what is wrong with a statement, or "".
func check(s script.Statement) (line int, mistake string) {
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
