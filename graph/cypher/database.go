package cypher

import (
	"cmp"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/value"
)

// DatabaseCommand is CREATE DATABASE, ALTER DATABASE or DROP DATABASE. Whoever keeps the databases runs it.
type DatabaseCommand struct {
	Name string
	Drop bool
	// Lenient is IF NOT EXISTS or IF EXISTS.
	Lenient bool
	// CopyOf is the database after AS COPY OF, or "". Replace is OR REPLACE.
	CopyOf  string
	Replace bool
	// Capture is the mode of a new database, or the one that ALTER DATABASE sets.
	Capture graph.CaptureMode
}

// DatabaseCommand returns the command of a query of KindDatabase.
func (q *Query) DatabaseCommand(parameters *value.Map) (DatabaseCommand, error) {
	var command DatabaseCommand
	var name, source, capture *ast.SchemaName
	switch s := q.bound.Schema.(type) {
	case *ast.CreateDatabase:
		name = &s.Name
		source = s.CopyOf
		capture = s.Capture
		command.Lenient = s.IfNotExists
		command.Replace = s.Replace
	case *ast.AlterDatabase:
		name, capture = &s.Name, s.Capture
		command.Lenient = s.IfExists
	case *ast.DropDatabase:
		name = &s.Name
		command.Lenient = s.IfExists
		command.Drop = true
	}
	text, badName := exec.SchemaName(name, parameters)
	copyOf, badSource := exec.SchemaName(source, parameters)
	mode, badMode := exec.CaptureMode(capture, parameters)
	if err := cmp.Or(badName, badSource, badMode); err != nil {
		return command, convertError(err)
	}
	command.Capture = mode
	// names of databases have no case in Neo4j, and are lower-case here
	command.Name = strings.ToLower(text)
	command.CopyOf = strings.ToLower(copyOf)
	return command, nil
}

// CopiesDatabase reports whether the query is CREATE DATABASE … AS COPY OF, and whether it has OR REPLACE.
func (q *Query) CopiesDatabase() (copies, replaces bool) {
	s, ok := q.bound.Schema.(*ast.CreateDatabase)
	return ok && s.CopyOf != nil, ok && s.Replace
}

// AltersDatabase reports whether the query is ALTER DATABASE. That is run as a call of SetCaptureProcedure in its database.
func (q *Query) AltersDatabase() bool {
	_, alters := q.bound.Schema.(*ast.AlterDatabase)
	return alters
}

func (q *Query) changesDatabases() bool {
	switch q.bound.Schema.(type) {
	case *ast.CreateDatabase, *ast.AlterDatabase, *ast.DropDatabase:
		return true
	}
	return false
}

// Database returns the database on which the query runs: the one after USE, or else that of its request.
func (q *Query) Database(requested string, parameters *value.Map) (string, error) {
	if q.bound.Use == nil {
		return requested, nil
	}
	name, err := exec.SchemaName(q.bound.Use, parameters)
	return strings.ToLower(name), convertError(err)
}
