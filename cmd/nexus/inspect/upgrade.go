package inspect

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/survey"
)

// readyTimeout bounds the wait for one node's /ready.
const readyTimeout = 3 * time.Second

// CheckUpgrade finds out whether any one node may now be restarted with a binary of the given feature level. It uses only
// what the previous release answers.
func CheckUpgrade(ctx context.Context, cluster *client.Client, level uint32) (health.Diagnosis, error) {
	answer, err := cluster.Do(ctx, http.MethodGet, StatusPath, nil)
	if err != nil {
		return health.Diagnosis{}, err
	}
	status, err := ParseStatus(answer)
	if err != nil {
		return health.Diagnosis{}, err
	}
	d := status.checkUpgrade(level)
	for _, node := range cluster.Each() {
		d.Add("ready", "", checkReady(ctx, node))
	}
	return d, nil
}

func (s Status) checkUpgrade(level uint32) (d health.Diagnosis) {
	quorum := health.OK.Because("%s", s.Summary)
	if s.Condition != health.Healthy || s.FailuresTolerated == 0 {
		quorum = health.Failure.Because("%s", s.Summary).Next(cmp.Or(s.Next, "a restart interrupts service: plan for that, or grow to three voters"))
	}
	d.Add("quorum", "", quorum)
	d.Add("release", "", s.checkLevel(level))
	for _, n := range s.Nodes {
		d.Add("node", n.member().Title(), n.checkSettled())
	}
	return d
}

func (s Status) checkLevel(level uint32) health.Finding {
	why := fmt.Sprintf("the cluster is at feature level %d, this binary supports %d", s.Level, level)
	if level < s.Level {
		return health.Failure.Because("%s and would not start", why).Next("use a release that is at least as new as the cluster's")
	}
	if s.Level < command.MinServedLevel {
		return health.Failure.Because("%s, and serves only from level %d", why, command.MinServedLevel).
			Next("stop all nodes, copy their directories, and start all of them with this release")
	}
	for _, n := range s.Nodes {
		if s.Level < n.Level && n.Level < level {
			return health.Failure.Because("%s, and the upgrade to %d is not finished", why, n.Level).Next("bring all nodes to that release, then: nexus upgrade finalize")
		}
	}
	return health.OK.Because("%s", why)
}

func (n Node) checkSettled() health.Finding {
	const wait = "nexus upgrade check --wait 5m"
	switch {
	case n.State != survey.StateAlive || n.Stalled || n.Disk.Short():
		return health.Failure.Because("%s", cmp.Or(n.Note, "does not respond")).Next("nexus doctor")
	case n.Role == survey.RoleLearner || n.Role == survey.RoleDraining:
		return health.Failure.Because("is joining or leaving").Next(wait)
	case n.Behind > health.MaxLag:
		return health.Failure.Because("is %d entries behind", n.Behind).Next(wait)
	}
	return health.OK.Because("%s, runs %s, %s free", n.Role, health.Build(n.Version, n.Revision), health.Size(n.DiskFree))
}

func checkReady(ctx context.Context, node *client.Client) health.Finding {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if _, err := node.Do(ctx, http.MethodGet, "/ready", nil); err != nil {
		return health.Failure.Because("%s is not ready: %v", node.Addresses()[0], err).Next("wait for it, or read its log")
	}
	return health.OK.Because("%s serves clients", node.Addresses()[0])
}
