// Package expiry has what Cypher decides about expiry rules: who may create one, what a creation refuses, and why a rule waits.
// Package graph stores the rules, and api/query/expirer carries them out.
package expiry

import (
	"fmt"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Host is the fn.Server of a database whose rules are carried out. A query without one has no user, and may do everything.
type Host interface {
	// CheckDeletion returns an error unless the query's user may delete data.
	CheckDeletion() error
	// Importing reports whether the query is a statement of an import.
	Importing() bool
	// ExpiryHold says why the cluster deletes nothing in the database now, or returns "". paused says that only an operator ends that.
	ExpiryHold() (reason string, paused bool)
}

// CheckDeletion calls the server's CheckDeletion, if the server is a Host.
func CheckDeletion(server fn.Server) error {
	if host, ok := server.(Host); ok {
		return host.CheckDeletion()
	}
	return nil
}

func importing(server fn.Server) bool {
	host, ok := server.(Host)
	return ok && host.Importing()
}

// Pause pauses the expiry of a draft's database.
func Pause(d *graph.Draft, server fn.Server) error {
	if importing(server) {
		return graph.SetExpiryPause(d, graph.PausedByImport)
	}
	return graph.SetExpiryPause(d, graph.PausedByHand)
}

// Hold says why nothing expires in a version now, or returns "". paused says that this does not end by itself.
func Hold(g *graph.Graph, server fn.Server) (reason string, paused bool) {
	if host, ok := server.(Host); ok {
		reason, paused = host.ExpiryHold()
	}
	cause := g.Untracked().Meta().Expiry.Pause
	if cause == graph.ExpiryRuns {
		return reason, paused
	}
	own := fmt.Sprintf("Expiry is paused in this database, because %s: CALL db.expiry.resume() ends that", cause)
	if paused {
		own += ". " + reason
	}
	return own, true
}

// Overdue counts the entities of a rule that are due at a time. It calls pause regularly.
func Overdue(rule graph.ExpiryRule, now value.Instant, pause func() error) (count int64, err error) {
	const pauseEvery = 1024
	for range rule.Due(UnixMs(now)) {
		count++
		if count%pauseEvery == 0 {
			if err := pause(); err != nil {
				return 0, err
			}
		}
	}
	return count, nil
}

// UnixMs returns an instant as rules compare it.
func UnixMs(t value.Instant) int64 { return t.EpochSeconds*1000 + int64(t.Nano)/1e6 }
