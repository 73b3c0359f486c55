package expirer

import (
	"context"

	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Register adds the operation of Resume to a table.
func (e *Expirer) Register(t *operation.Table) {
	e.resume = operation.Add(t, "cluster.resume_expiry", tenancy.PermissionClusterWrite, e.resumeOnLeader)
}

// Resume ends the cluster's pause of expiry. Pauses of single databases stay. Errors are *apierror.Error.
func (e *Expirer) Resume(ctx context.Context, p tenancy.Principal) (none types.ExpiryResumption, err error) {
	if _, err := e.config.Gate.Registry(ctx, p, tenancy.PermissionClusterWrite); err != nil {
		return none, err
	}
	wasPaused, err := e.resume.Do(ctx, p, struct{}{})
	resumed := types.ExpiryResumption{WasPaused: wasPaused, PausedDatabases: len(e.config.Machine.Expiries().Paused())}
	if lag(e.config.Machine, e.config.Node) > fsm.MaxUnpausedJump {
		resumed.Warning = `the cluster's time is over a day behind its clocks, and expiry pauses again when it follows them. ` +
			`If the clocks are right, run "nexus cluster repair-time", and resume again`
	}
	return resumed, err
}

func (e *Expirer) resumeOnLeader(ctx context.Context, _ tenancy.Principal, _ struct{}) (wasPaused bool, index uint64, err error) {
	wasPaused = e.config.Machine.Expiries().ClusterPause() != fsm.ClusterRuns
	result, err := e.config.Leader.Command(ctx, func(h command.Header) command.Command { return &command.ResumeExpiry{Header: h} })
	return wasPaused, result.Index, err
}
