package cypher

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/value"
)

// DatabaseCommand is CREATE DATABASE or DROP DATABASE. It changes no graph: whoever keeps the databases runs it.
type DatabaseCommand struct {
	Name string
	Drop bool
	// Lenient is IF NOT EXISTS or IF EXISTS.
	Lenient bool
}

// DatabaseCommand returns the command of a query of KindDatabase.
func (q *Query) DatabaseCommand(parameters *value.Map) (DatabaseCommand, error) {
	var command DatabaseCommand
	var name *ast.SchemaName
	switch s := q.bound.Schema.(type) {
	case *ast.CreateDatabase:
		name, command.Lenient = &s.Name, s.IfNotExists
	case *ast.DropDatabase:
		name, command.Lenient, command.Drop = &s.Name, s.IfExists, true
	}
	text, err := exec.SchemaName(name, parameters)
	if err != nil {
		return command, convertError(err)
	}
	command.Name = strings.ToLower(text) // names of databases have no case in Neo4j, and are lower-case here
	return command, nil
}

func (q *Query) changesDatabases() bool {
	switch q.bound.Schema.(type) {
	case *ast.CreateDatabase, *ast.DropDatabase:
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
