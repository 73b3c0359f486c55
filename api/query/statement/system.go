package statement

import (
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// systemDatabase is the database to which Neo4j's tools send SHOW DATABASES and similar commands. Every tenant has it, unless
// the tenant created a database of that name. It is empty and read-only.
const systemDatabase = admission.SystemDatabase

// ErrSystemWrite rejects a write to the system database.
var ErrSystemWrite = apierror.New(apierror.BadRequest, "The database %q holds no data and cannot be written: choose another database", systemDatabase)

var errSystemChanges = apierror.New(apierror.BadRequest, "The database %q holds no data and has no changes: choose another database", systemDatabase)

// IsSystem reports whether name refers to the system database. err is the result of looking name up among the tenant's own.
func IsSystem(name string, err error) bool {
	return name == systemDatabase && admission.IsNotFound(err)
}

// IsSystemDatabase reports whether name refers to the system database for the given caller.
func (pr *Preparer) IsSystemDatabase(p tenancy.Principal, name string) bool {
	_, err := admission.FindDatabaseFor(pr.machine.Registry(), p, name)
	return IsSystem(name, err)
}
