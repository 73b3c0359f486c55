package cells

import (
	"context"
	"math/rand/v2"

	"github.com/hivellm/nexus/tenancy"
)

// In HiveHub's published contract, a 404 suspends a user only while the hub answers about another. A cell may have no other.

// reportedUsers bounds the users that a cell looks at for its report, and maxWitnesses those that the home names.
const reportedUsers, maxWitnesses = 16, 32

var witnesses = method[struct{}, []string]{name: "witnesses"}

// activeUsers returns some users whom the hub has confirmed lately.
func (c *Config) activeUsers() (ids []string) {
	hub := c.Machine.Hub()
	for _, id := range hub.CheckedLast(reportedUsers) {
		if row, _ := hub.User(id); row.Status == tenancy.StatusActive && !hub.CheckedAt(id).IsZero() {
			ids = append(ids, id)
		}
	}
	return ids
}

func (h *home) serveWitnesses(_ context.Context, from tenancy.CellID, _ struct{}) (ids []string, err error) {
	for _, s := range h.statuses() {
		if s.ID != from && s.Report != nil {
			ids = append(ids, s.Report.ActiveUsers...)
		}
	}
	rand.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:min(len(ids), maxWitnesses)], h.checkHome()
}

// OtherUsers returns active users of other cells; none in a single cluster, or without the home.
func (p *Placer) OtherUsers(ctx context.Context) []string {
	if !p.cells().Member() {
		return nil
	}
	ids, _ := witnesses.call(ctx, p.links, tenancy.HomeCell, struct{}{}) // the caller then reports an unconfirmed 404
	return ids
}
