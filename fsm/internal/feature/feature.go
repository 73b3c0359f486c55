// Package feature maps a cluster's feature level to the commands and values that all of its nodes support (R17).
package feature

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Level is the feature level of a cluster. It is 0 until the cluster is initialised.
type Level uint32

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

// HasBoltRows reports whether all nodes support result rows in the Bolt encoding.
func (l Level) HasBoltRows() bool { return uint32(l) >= command.LevelBoltRows }

// HasRPCRows reports whether all nodes support result rows in the RPC encoding.
func (l Level) HasRPCRows() bool { return uint32(l) >= command.LevelOperations }

// CheckSearch returns a *LevelError unless all nodes support vector values, vector indexes and full-text indexes.
func (l Level) CheckSearch() error {
	if has := uint32(l); has < command.LevelSearch {
		return &LevelError{What: "vectors and search indexes", Needs: command.LevelSearch, Has: has}
	}
	return nil
}

// CheckPartitions returns a *LevelError unless all nodes support what the scopes of the agents' memory need.
func (l Level) CheckPartitions() error {
	if has := uint32(l); has < command.LevelPlans {
		return &LevelError{What: "limits of scopes, and full-text indexes with partitions or terms", Needs: command.LevelPlans, Has: has}
	}
	return nil
}

// CheckState returns a *LevelError unless all nodes store state records.
func (l Level) CheckState() error {
	if has := uint32(l); has < command.LevelState {
		return &LevelError{What: "records of migrations", Needs: command.LevelState, Has: has}
	}
	return nil
}

// CheckExpiry returns a *LevelError unless all nodes know expiry rules.
func (l Level) CheckExpiry() error {
	if has := uint32(l); has < command.LevelExpiry {
		return &LevelError{What: "expiry rules", Needs: command.LevelExpiry, Has: has}
	}
	return nil
}

// CheckCapture returns a *LevelError unless all nodes know change streams.
func (l Level) CheckCapture() error {
	if has := uint32(l); has < command.LevelCapture {
		return &LevelError{What: "change streams", Needs: command.LevelCapture, Has: has}
	}
	return nil
}

// CheckContent returns a *LevelError unless all nodes can store a database's state records and expiry rules.
func (l Level) CheckContent(meta graph.Meta, state graph.State) error {
	if err := l.CheckCapture(); err != nil && meta.Capture.Mode != graph.CaptureOff {
		return err
	}
	if err := l.CheckState(); err != nil && !state.Empty() {
		return err
	}
	if meta.Expiry.Rules > 0 {
		return l.CheckExpiry()
	}
	return nil
}

// CheckCopies returns a *LevelError unless all nodes can apply the commands of copies.
func (l Level) CheckCopies() error {
	if has := uint32(l); has < command.LevelCopies {
		return &LevelError{What: "copies of databases", Needs: command.LevelCopies, Has: has}
	}
	return nil
}

// FreesNames reports whether all nodes can apply the operations of graph.Draft.FreeUnusedNames.
func (l Level) FreesNames() bool { return uint32(l) >= command.LevelFreeNames }

// Can reports whether the cluster's feature level allows a command.
func (l Level) Can(c command.Command) bool {
	return command.Level(c) <= max(uint32(l), command.LevelFirst) // the level is 0 until the cluster is initialised
}

// AllowsStandby reports whether all nodes support local rate tokens and standby units, which let a node admit an idle
// tenant's requests without asking the leader.
func (l Level) AllowsStandby() bool { return uint32(l) >= command.LevelStandby }

// CheckRestoreInPlace returns a *LevelError unless all nodes can prepare, swap and retain a tenant's databases.
func (l Level) CheckRestoreInPlace() error {
	if has := uint32(l); has < command.LevelRestoreInPlace {
		return &LevelError{What: "restores in place", Needs: command.LevelRestoreInPlace, Has: has}
	}
	return nil
}

// CheckNarrowKeys returns a *LevelError unless all nodes enforce the bindings of keys and know callers with OAuth tokens.
func (l Level) CheckNarrowKeys() error {
	if has := uint32(l); has < command.LevelNarrowKeys {
		return &LevelError{What: "bound keys, derived keys and OAuth tokens", Needs: command.LevelNarrowKeys, Has: has}
	}
	return nil
}

// CheckCells returns a *LevelError unless all nodes support cells.
func (l Level) CheckCells() error {
	if has := uint32(l); has < command.LevelCells {
		return &LevelError{What: "cells", Needs: command.LevelCells, Has: has}
	}
	return nil
}

// CheckPlans returns a *LevelError unless all nodes support the operators' plans.
func (l Level) CheckPlans() error {
	if has := uint32(l); has < command.LevelPlans {
		return &LevelError{What: "changes of plans, max_derived_keys and reset_limits", Needs: command.LevelPlans, Has: has}
	}
	return nil
}

// CheckSettings returns an error if tenants cannot have the settings cypher and isolation yet.
func (l Level) CheckSettings() error {
	if has := uint32(l); has < command.LevelCypher {
		return &LevelError{What: "tenants with the settings cypher or isolation", Needs: command.LevelCypher, Has: has}
	}
	return nil
}

// Limits completes the limits of a plan, or of one of its tenants, with that on derived keys.
func (l Level) Limits(plan string, limits tenancy.Limits) tenancy.Limits {
	if uint32(l) < command.LevelPlans {
		plan = ""
	}
	limits.MaxDerivedKeys = tenancy.Plan{Name: plan, Limits: limits}.DerivedKeys()
	return limits
}

// CheckDatabaseIDs returns a *LevelError unless all nodes check the id that a query expects of its database.
func (l Level) CheckDatabaseIDs() error {
	if has := uint32(l); has < command.LevelDatabaseIDs {
		return &LevelError{What: "queries with a database_id", Needs: command.LevelDatabaseIDs, Has: has}
	}
	return nil
}

// CheckRequestRecords returns a *LevelError unless all nodes can apply command.RecordRequest.
func (l Level) CheckRequestRecords() error {
	if has := uint32(l); has < command.LevelRequestRecords {
		return &LevelError{What: "such requests with an Idempotency-Key", Needs: command.LevelRequestRecords, Has: has}
	}
	return nil
}
