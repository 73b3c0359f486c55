package health

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Result is the outcome of a check.
type Result string

// The results.
const (
	OK      Result = "ok"
	Warning Result = "warning"
	Failure Result = "failure"
)

// Finding is what a check found on a node or in the cluster.
type Finding struct {
	Check  string `json:"check"`
	Node   string `json:"node,omitempty"`
	Result Result `json:"result" enum:"ok,warning,failure"`
	Why    string `json:"why"`
	Remedy string `json:"remedy,omitempty"`
}

// Diagnosis is a list of findings.
type Diagnosis struct {
	Result   Result    `json:"result" enum:"ok,warning,failure"` // the worst one
	Findings []Finding `json:"findings"`
	// Pending says that a node is still recounting: ask again.
	Pending bool `json:"pending"`
}

// Add adds a finding.
func (d *Diagnosis) Add(check, node string, f Finding) {
	f.Check, f.Node = check, node
	d.Findings = append(d.Findings, f)
	if order := []Result{OK, Warning, Failure}; slices.Index(order, f.Result) > slices.Index(order, d.Result) {
		d.Result = f.Result
	}
}

// Because returns a finding with the result.
func (r Result) Because(format string, args ...any) Finding {
	return Finding{Result: r, Why: fmt.Sprintf(format, args...)}
}

// Next returns the finding with a remedy.
func (f Finding) Next(remedy string) Finding {
	f.Remedy = remedy
	return f
}

// facts are all that the checks go by.
type facts struct {
	raft.Status
	examined map[string]examination // by node id
	hub      control.Status
	settings []members.NodeSettings
	level    uint32
	forked   bool // the cluster was restored or recovered
}

// Diagnose runs all checks. Errors are *refusal.Error.
func (m *Monitor) Diagnose(ctx context.Context, p tenancy.Principal) (Diagnosis, error) {
	c := m.config
	if err := c.Gate.Allow(p, tenancy.FunctionClusterRead); err != nil {
		return Diagnosis{}, err
	}
	f := facts{Status: c.Node.Status(ctx), examined: map[string]examination{}, hub: control.Status{State: hivehub.StateOff}, level: c.Machine.FeatureLevel()}
	f.hub.LastPull, f.forked = c.Machine.Hub().LastPull(), c.Machine.Epoch() > 0
	var asking sync.WaitGroup
	if c.Group != nil {
		asking.Go(func() { f.settings = c.Group.SettingsOf(ctx, f.Members) })
	}
	answers, _ := members.Everyone(ctx, c.Node, methodExamine, nil, func(ctx context.Context) (examined, error) { return m.examine(ctx), nil })
	asking.Wait()
	for _, answer := range answers {
		f.examined[answer.NodeID] = answer.found
	}
	if c.Control != nil {
		f.hub = c.Control.Status(ctx)
	}
	return f.diagnose(), nil
}

func (f *facts) diagnose() (d Diagnosis) {
	for _, check := range checks {
		if check.cluster != nil {
			d.Add(check.name, "", check.cluster(f))
			continue
		}
		for _, m := range f.Members {
			e, examined := f.examined[m.ID]
			d.Pending = d.Pending || e.Recounting
			switch {
			case check.member != nil && (m.State == raft.StateAlive || check.silentToo):
				d.Add(check.name, m.Title(), check.member(f, m))
			case m.State != raft.StateAlive:
			case examined:
				d.Add(check.name, m.Title(), check.examined(e))
			default:
				d.Add(check.name, m.Title(), Warning.Because("not examined: it is starting, busy, or runs an earlier release").Next("nexus doctor, once it is ready on this release"))
			}
		}
	}
	return d
}
