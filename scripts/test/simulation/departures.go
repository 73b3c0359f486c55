package simulation

import (
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// auditLog is all that the pages of a cell's audit log show.
type auditLog struct {
	records map[string]types.Audit // by their hashes
	gaps    []types.AuditGap
}

func readAudit(w *world, c *cell) (log auditLog) {
	w.eventually("audit", recoveryTime, func() string {
		log = auditLog{records: map[string]types.Audit{}}
		for since := ""; ; {
			r := w.call(w.next(c.hosts), w.operator, "GET /admin/audit?limit=1000&since="+since, nil)
			if !r.OK() {
				return fmt.Sprintf("the audit log of %s: %s", c, r)
			}
			page := decode[types.AuditPage](w, r.Body)
			if len(page.Missing) > 0 {
				return fmt.Sprintf("the audit log of %s lacks %v", c, page.Missing)
			}
			for _, record := range page.Records {
				log.records[record.Hash] = record
			}
			if log.gaps, since = append(log.gaps, page.Gaps...), page.Next; !page.More {
				return ""
			}
		}
	})
	return log
}

// lacking returns one record of before that the log neither has nor names as displaced.
func (l auditLog) lacking(before auditLog) (types.Audit, bool) {
	first := map[string]uint64{}
	for _, record := range l.records {
		if seq, known := first[record.Node]; !known || record.Seq < seq {
			first[record.Node] = record.Seq
		}
	}
	for hash, record := range before.records {
		displaced := func(g types.AuditGap) bool {
			return g.Reason == "displaced" && g.Node == record.Node && record.Seq < first[record.Node]
		}
		if _, kept := l.records[hash]; !kept && !slices.ContainsFunc(l.gaps, displaced) {
			return record, true
		}
	}
	return types.Audit{}, false
}

// checkAuditKept follows a drain: a cell must have the records from before it.
func checkAuditKept(w *world, before auditLog, c *cell) {
	after := readAudit(w, c)
	record, lacks := after.lacking(before)
	named := slices.ContainsFunc(after.gaps, func(g types.AuditGap) bool { return g.Reason == "lost" })
	if lacks && !w.allow(noRoomForRecords, named && len(before.records) > recordsWithoutRoom) {
		w.fail("audit", "after a drain, the audit log of %s lacks %+v, and has the gaps %+v", c, record, after.gaps)
	}
}

// recordsWithoutRoom is a number of records below which site.AuditBytes has room for all that a node inherits.
const recordsWithoutRoom = 4000

// checkAuditGap follows the loss of a node: the pages must name it if they lack records.
func checkAuditGap(w *world, before auditLog, c *cell, nodeID string) {
	after := readAudit(w, c)
	named := slices.ContainsFunc(after.gaps, func(g types.AuditGap) bool { return g.Reason == "lost" && g.Node == nodeID })
	if record, lacks := after.lacking(before); lacks && !named {
		w.fail("audit", "after the loss of %s, the audit log of %s lacks %+v, and has the gaps %+v", nodeID, c, record, after.gaps)
	}
}

// checkBackupsGoOn follows a drain: every node that is left must see the archive in the target grow.
func checkBackupsGoOn(w *world, c *cell) {
	if !w.scheduled {
		return
	}
	for _, h := range c.hosts {
		first := ""
		w.eventually("backup", 3*time.Minute, func() string {
			r := w.call(h, w.operator, "GET /cluster/status", nil)
			if !r.OK() {
				return r.String()
			}
			b := decode[types.Cluster](w, r.Body).Backups
			if b == nil || b.RestorableUntil == nil {
				return fmt.Sprintf("after a drain, %s knows of no backup: %+v", h, b)
			}
			if first == "" {
				first = *b.RestorableUntil
			}
			if *b.RestorableUntil == first && h == c.hosts[0] {
				return fmt.Sprintf("after a drain, nothing after %s can be restored: %+v", first, b)
			}
			return ""
		})
	}
}
