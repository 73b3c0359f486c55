package query

import (
	"github.com/hivellm/nexus/api/query/migrate"
)

// Migrations applies lists of scripts, and shows which of them a database has had.
type Migrations = migrate.Runner

// MigrationList is a call of Migrations.Apply, and MigrationError its error.
type (
	MigrationList  = migrate.List
	MigrationError = migrate.Error
)

// Migrations returns the component that applies migrations.
func (e *Engine) Migrations() *Migrations { return e.migrations }
