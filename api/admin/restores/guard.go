package restores

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// No swap may put an acknowledged write beyond undo. It either fails if its target was written, or retains what it replaces.

// guardOf compares the live database that a set replaces with a digest, and returns the version that Apply must still find.
func (a *Admin) guardOf(tenant tenancy.ID, set *fsm.DatabaseSet, digest graph.Digest) (*command.SwapGuard, error) {
	if set.Only == "" {
		return nil, apierror.New(apierror.BadRequest, "Restore %d replaces all databases, and if_digest is for a restore of one", set.ID)
	}
	guard := &command.SwapGuard{}
	has := graph.Digest{}
	if live, exists := a.config.Machine.Registry().Database(tenant, set.Only); exists {
		meta, err := a.config.Machine.Meta(tenant, live.Number)
		if err != nil {
			return nil, err
		}
		guard.Replaces = []command.DatabaseVersion{{Number: live.Number, Stamp: meta.Stamp}}
		has = meta.Digest
	}
	if has != digest {
		return nil, fsm.ErrTargetWritten
	}
	return guard, nil
}
