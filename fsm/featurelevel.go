package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Features is the feature level of a cluster. It is 0 until the cluster is initialised.
type Features uint32

// LevelError says that a command or value belongs to a feature level that the cluster has not reached.
type LevelError struct {
	What       string // the feature's name, in the plural; "" for a command
	Needs, Has uint32
}

// Error implements error.
func (e *LevelError) Error() string {
	what := "this needs"
	if e.What != "" {
		what = e.What + " need"
	}
	return fmt.Sprintf("%s feature level %d, the cluster is at %d: once all nodes run this release, `nexus upgrade finalize` raises it", what, e.Needs, e.Has)
}

// APIError implements apierror.Coded.
func (e *LevelError) APIError() *apierror.Error {
	return apierror.New(apierror.Conflict, "%s", apierror.Sentence(e.Error()))
}

// Can reports whether the cluster's feature level allows a command.
func (l Features) Can(c command.Command) bool {
	return command.Level(c) <= max(uint32(l), command.LevelFirst) // the level is 0 until the cluster is initialised
}

// Limits completes the limits of a plan, or of one of its tenants, with that on derived keys.
func (l Features) Limits(plan string, limits tenancy.Limits) tenancy.Limits {
	if uint32(l) < command.LevelPlans {
		plan = ""
	}
	limits.MaxDerivedKeys = tenancy.Plan{Name: plan, Limits: limits}.DerivedKeys()
	return limits
}

// OneCypher reports whether all nodes answer a query alike, and have the same analysers.
func (l Features) OneCypher() bool { return uint32(l) >= command.LevelOneCypher }

// CheckIDFormChange returns a *LevelError unless every leader checks that a tenant is empty before its form of element ids changes.
func (l Features) CheckIDFormChange() error {
	if has := uint32(l); has < command.LevelOneCypher {
		return &LevelError{What: "changes of a tenant's setting cypher", Needs: command.LevelOneCypher, Has: has}
	}
	return nil
}

// CheckDatabaseIDs returns a *LevelError unless all nodes check the id that a query expects of its database.
func (l Features) CheckDatabaseIDs() error {
	if has := uint32(l); has < command.LevelDatabaseIDs {
		return &LevelError{What: "queries with a database_id", Needs: command.LevelDatabaseIDs, Has: has}
	}
	return nil
}

// CheckBatchedMigrations returns a *LevelError unless all nodes know the cursor of a migration.
func (l Features) CheckBatchedMigrations() error {
	if has := uint32(l); has < command.LevelBatchedMigrations {
		return &LevelError{What: "migrations in batches", Needs: command.LevelBatchedMigrations, Has: has}
	}
	return nil
}

// CheckRequestRecords returns a *LevelError unless all nodes can apply command.RecordRequest.
func (l Features) CheckRequestRecords() error {
	if has := uint32(l); has < command.LevelRequestRecords {
		return &LevelError{What: "such requests with an Idempotency-Key", Needs: command.LevelRequestRecords, Has: has}
	}
	return nil
}
