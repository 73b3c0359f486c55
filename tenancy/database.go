package tenancy

import (
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
)

// DatabaseID is the number of a database within its tenant. A new tenant has database 0, "default". The log assigns the
// other numbers and never reuses them.
type DatabaseID uint32

// DefaultDatabaseID is the number of the database "default" until a restore in place replaces it.
const DefaultDatabaseID DatabaseID = 0

const (
	// DefaultDatabase is the name of the database that every tenant has. It cannot be dropped.
	DefaultDatabase = "default"
	// DatabaseAlias is a second name for the default database, which many clients send.
	DatabaseAlias = "neo4j"
	// MaxDatabaseName is the longest name of a database in bytes.
	MaxDatabaseName = 63
)

// CanonicalDatabase returns the name under which a database is stored: "" and the alias stand for the default database. It
// does not check the name.
func CanonicalDatabase(name string) string {
	if name == "" || name == DatabaseAlias {
		return DefaultDatabase
	}
	return name
}

// CheckDatabaseName returns a [*DatabaseNameError] unless the name matches ^[a-z][a-z0-9_-]{0,62}$.
func CheckDatabaseName(name string) error {
	if len(name) == 0 || len(name) > MaxDatabaseName || !isLower(name[0]) {
		return &DatabaseNameError{Name: clip(name)}
	}
	for i := 1; i < len(name); i++ {
		if c := name[i]; !isLower(c) && !isDigit(c) && c != '_' && c != '-' {
			return &DatabaseNameError{Name: clip(name)}
		}
	}
	return nil
}

// DatabaseNameError means that a string cannot be the name of a database.
type DatabaseNameError struct {
	// Name is the given name, shortened if it is long.
	Name string
}

// Error implements error.
func (e *DatabaseNameError) Error() string {
	return fmt.Sprintf("%q is not a valid database name: expected a lower-case letter, then at most %d lower-case letters, digits, \"_\" or \"-\"",
		e.Name, MaxDatabaseName-1)
}

// APIError implements apierror.Coded.
func (e *DatabaseNameError) APIError() *apierror.Error {
	return apierror.New(apierror.BadRequest, "%s", e.Error())
}

func isLower(c byte) bool { return c >= 'a' && c <= 'z' }

func isDigit(c byte) bool { return c >= '0' && c <= '9' }
