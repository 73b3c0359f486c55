package health

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

type (
	// Result is the outcome of a check.
	Result = types.Result
	// Finding is what a check found on a node or in the cluster.
	Finding = types.Finding
	// Diagnosis is a list of findings.
	Diagnosis = types.Diagnosis
)

// The results.
const (
	OK      = types.ResultOK
	Warning = types.ResultWarning
	Failure = types.ResultFailure
)

// facts are all that the checks go by.
type facts struct {
	survey.Status
	examined map[string]examination // by node id
	hub      control.Status
	settings []members.NodeSettings
	cells    cells.Overview
	time     timeFacts
	plans    planFacts
	expiry   expiryFacts
	level    uint32
}

// Diagnose runs all checks. Errors are *apierror.Error.
func (m *Monitor) Diagnose(ctx context.Context, p tenancy.Principal) (Diagnosis, error) {
	c := m.config
	if err := c.Gate.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return Diagnosis{}, err
	}
	f := facts{Status: c.Node.Status(ctx), examined: map[string]examination{}, hub: control.Status{State: hivehub.StateOff}, level: c.Machine.FeatureLevel()}
	f.hub.LastPull = c.Machine.Hub().LastPull()
	f.plans, f.expiry = planFactsOf(c.Machine.Registry()), m.expiryFacts()
	var asking sync.WaitGroup
	asking.Go(func() { f.time = m.timeFacts(c.Node.CompareClocks()) })
	if c.Group != nil {
		asking.Go(func() { f.settings = c.Group.SettingsOf(ctx, f.Members) })
	}
	if c.Cells != nil {
		asking.Go(func() { f.cells = c.Cells(ctx) })
	}
	answers, _ := members.Everyone(ctx, c.Node, methodExamine, nil, func(ctx context.Context) (examined, error) { return m.examine(ctx), nil })
	asking.Wait()
	for _, answer := range answers {
		f.examined[answer.NodeID] = answer.found
	}
	if c.Control != nil {
		f.hub = c.Control.Status(ctx)
	}
	d := f.diagnose()
	f.addCells(&d)
	return d, nil
}

func (f *facts) diagnose() (d Diagnosis) {
	for _, check := range checks {
		if check.cluster != nil {
			d.Add(check.name, "", check.cluster(f))
			continue
		}
		for _, m := range f.Members {
			e, examined := f.examined[m.ID]
			e.Backups.elsewhere = f.anyHasBackups()
			d.Pending = d.Pending || e.Recounting
			switch {
			case check.member != nil && (m.State == survey.StateAlive || check.silentToo):
				d.Add(check.name, m.Title(), check.member(f, m))
			case m.State != survey.StateAlive:
			case examined:
				d.Add(check.name, m.Title(), check.examined(e))
			default:
				d.Add(check.name, m.Title(), Warning.Because("not examined: it is starting or busy").Next("nexus doctor, once it is ready"))
			}
		}
	}
	return d
}
