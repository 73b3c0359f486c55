package restores

import (
	"math"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// No swap may put an acknowledged write beyond undo. It either fails if its target was written, or retains what it replaces.

// guardOf compares the live database that a set replaces with a digest, and returns the version that Apply must still find.
func (a *Admin) guardOf(tenant tenancy.ID, set *fsm.DatabaseSet, digest graph.Digest) (*command.SwapGuard, error) {
	if set.Only == "" {
		return nil, refusal.New(refusal.BadRequest, "Restore %d replaces all databases, and if_digest is for a restore of one", set.ID)
	}
	guard, has := &command.SwapGuard{}, graph.Digest{}
	if live, exists := a.config.Machine.Registry().Database(tenant, set.Only); exists {
		meta, err := a.config.Machine.Meta(tenant, live.Number)
		if err != nil {
			return nil, err
		}
		guard.Replaces, has = []command.DatabaseVersion{{Number: live.Number, Stamp: meta.Stamp}}, meta.Digest
	}
	if has != digest {
		return nil, fsm.ErrTargetWritten
	}
	return guard, nil
}

// withheldID stands for a retained set in the answer to an unguarded fill. No set has it, and discarding it does nothing.
const withheldID = math.MaxUint32

// isUnguardedFill reports whether a swap is one by which the command line of release 0.22.0 fills a tenant above its limits. That
// client takes the replaced database for a part of its own copy: it has it retained for a minute, and then discards the id in the
// answer. set is nil for a repeated swap.
func isUnguardedFill(in Swap, set *fsm.DatabaseSet) bool {
	return in.Terms == SwapTerms{} && in.Keep == time.Minute && in.IgnoreLimits && (set == nil || !set.Retained() && set.Only != "")
}

// hasOwnData reports whether the one database of a retained set is neither empty nor equal to the one that has replaced it.
func (a *Admin) hasOwnData(tenant tenancy.ID, replaced Info) bool {
	if replaced.Set.Only == "" || len(replaced.Databases) == 0 {
		return false
	}
	had := replaced.Databases[0].State.Digest
	live, exists := a.config.Machine.Registry().Database(tenant, replaced.Set.Only)
	meta, err := a.config.Machine.Meta(tenant, live.Number)
	return had != graph.Digest{} && (!exists || err != nil || had != meta.Digest)
}
