package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/query/expirer"
	"github.com/hivellm/nexus/fsm"
)

const (
	// maxOverdue is the threshold of docs/HEALTH.md: twice what a cold database may wait.
	maxOverdue = 2 * time.Hour
	// namedDatabases bounds the paused databases that a finding lists.
	namedDatabases = 10
)

// expiryFacts are the figures of expiry, with the names of the databases that a finding may list.
type expiryFacts struct {
	expirer.Figures
	oldest string
	paused []string
}

func (m *Monitor) expiryFacts() expiryFacts {
	f := expiryFacts{Figures: expirer.Measure(m.config.Machine, m.config.Node)}
	name := func(at fsm.Place) string {
		database, _ := m.config.Machine.Registry().DatabaseAt(at)
		return fmt.Sprintf("%s of %s", database.Name, at.Tenant)
	}
	slices.SortFunc(f.Paused, fsm.Place.Compare)
	for _, at := range f.Paused[:min(len(f.Paused), namedDatabases)] {
		f.paused = append(f.paused, name(at))
	}
	f.oldest = name(f.Oldest)
	return f
}

func checkExpiry(f *facts) Finding {
	switch e := f.expiry; {
	case e.Databases == 0:
		return OK.Because("no database has a rule")
	case e.Cluster != fsm.ClusterRuns:
		return Warning.Because("nothing expires in the cluster, because %s", e.Cluster).Next("check its clocks and its data, then: nexus cluster expiry resume")
	case e.Overdue > maxOverdue:
		return Warning.Because("the database %s has had expired data for %v", e.oldest, e.Overdue.Round(time.Minute)).
			Next(`unless it is being deleted now, read "expired data was not deleted" in the leader's log`)
	case len(e.Paused) > 0:
		return Warning.Because("nothing expires in %d of %d databases with rules, such as %s", len(e.Paused), e.Databases, strings.Join(e.paused, ", ")).
			Next("their tenants run CALL db.expiry.resume() there, or drop the copies that they no longer need")
	}
	return OK.Because("rules run in %d databases", f.expiry.Databases)
}
