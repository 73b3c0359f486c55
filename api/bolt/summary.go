package bolt

import (
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/graph/cypher"
)

// fields collects the entries of a map whose size is known only at its end.
type fields struct {
	count int
	bytes []byte
}

// key begins an entry; its value follows in bytes.
func (f *fields) key(name string) {
	f.count++
	f.bytes = packstream.AppendString(f.bytes, name)
}

func (f *fields) text(name, text string) {
	f.key(name)
	f.bytes = packstream.AppendString(f.bytes, text)
}

func (f *fields) int(name string, n int64) {
	f.key(name)
	f.bytes = packstream.AppendInt(f.bytes, n)
}

func (f *fields) bool(name string, b bool) {
	f.key(name)
	f.bytes = packstream.AppendBool(f.bytes, b)
}

// appendTo appends the whole map.
func (f *fields) appendTo(dst []byte) []byte {
	return append(packstream.AppendMapSize(dst, f.count), f.bytes...)
}

// queryTypes are Bolt's names for what a statement does.
var queryTypes = [...]string{cypher.EffectRead: "r", cypher.EffectWrite: "w", cypher.EffectReadWrite: "rw", cypher.EffectSchema: "s"}

// summary describes the end of a result.
func (r *result) summaryFields(v version) *fields {
	f := r.session.fields()
	s := r.summary
	if s.Bookmark != "" && !r.inTx {
		f.text("bookmark", s.Bookmark)
	}
	f.text("type", queryTypes[s.Effect])
	f.int("t_last", s.Elapsed.Milliseconds())
	f.text("db", r.database)
	addStats(f, s.Stats, s.Databases)
	if s.Plan != nil {
		name := "plan"
		if s.Plan.Measured {
			name = "profile"
		}
		f.key(name)
		f.bytes = appendPlan(f.bytes, s.Plan)
	}
	if v.atLeast(5, 6) {
		f.key("statuses")
		f.bytes = r.appendStatuses(f.bytes)
	} else if len(s.Notifications) > 0 {
		f.key("notifications")
		f.bytes = packstream.AppendListSize(f.bytes, len(s.Notifications))
		for _, n := range s.Notifications {
			f.bytes = appendNotification(f.bytes, n)
		}
	}
	return f
}

func addStats(to *fields, s cypher.Stats, databases int) {
	if s == (cypher.Stats{}) && databases == 0 {
		return
	}
	stats := &fields{}
	for _, c := range []struct {
		name  string
		count uint64
	}{
		{"nodes-created", s.NodesCreated}, {"nodes-deleted", s.NodesDeleted},
		{"relationships-created", s.RelationshipsCreated}, {"relationships-deleted", s.RelationshipsDeleted},
		{"properties-set", s.PropertiesSet}, {"labels-added", s.LabelsAdded}, {"labels-removed", s.LabelsRemoved},
		{"indexes-added", s.IndexesAdded}, {"indexes-removed", s.IndexesRemoved},
		{"constraints-added", s.ConstraintsAdded}, {"constraints-removed", s.ConstraintsRemoved},
	} {
		if c.count > 0 {
			stats.int(c.name, int64(c.count))
		}
	}
	if stats.count > 0 {
		stats.bool("contains-updates", true)
	}
	if databases > 0 {
		stats.int("system-updates", int64(databases))
		stats.bool("contains-system-updates", true)
	}
	if stats.count > 0 {
		to.key("stats")
		to.bytes = stats.appendTo(to.bytes)
	}
}

func appendPlan(dst []byte, p *cypher.PlanNode) []byte {
	f, args := &fields{}, &fields{}
	f.text("operatorType", p.Operator)
	f.key("identifiers")
	f.bytes = packstream.AppendListSize(f.bytes, len(p.Identifiers))
	for _, name := range p.Identifiers {
		f.bytes = packstream.AppendString(f.bytes, name)
	}
	args.key("EstimatedRows")
	args.bytes = packstream.AppendFloat(args.bytes, p.EstimatedRows)
	if p.Details != "" {
		args.text("Details", p.Details)
	}
	if p.Measured {
		args.int("Rows", int64(p.Rows))
		args.int("DbHits", int64(p.Hits))
		f.int("rows", int64(p.Rows))
		f.int("dbHits", int64(p.Hits))
	}
	f.key("args")
	f.bytes = args.appendTo(f.bytes)
	f.key("children")
	f.bytes = packstream.AppendListSize(f.bytes, len(p.Children))
	for _, child := range p.Children {
		f.bytes = appendPlan(f.bytes, child)
	}
	return f.appendTo(dst)
}

func appendNotification(dst []byte, n cypher.Notification) []byte {
	f := &fields{}
	f.text("code", neostatus.NotificationCode(n))
	f.text("severity", n.Severity)
	f.text("category", neostatus.KindOf(n).Category)
	f.text("title", n.Title)
	f.text("description", n.Description)
	f.position("position", n.Position)
	return f.appendTo(dst)
}

// position adds a place in the query, if it is known.
func (f *fields) position(name string, at cypher.Position) {
	if at.Line == 0 {
		return
	}
	place := &fields{}
	place.int("offset", int64(at.Offset))
	place.int("line", int64(at.Line))
	place.int("column", int64(at.Column))
	f.key(name)
	f.bytes = place.appendTo(f.bytes)
}

// appendStatuses appends GQL's status of the result, then one for each notification.
func (r *result) appendStatuses(dst []byte) []byte {
	notifications := r.summary.Notifications
	dst = packstream.AppendListSize(dst, 1+len(notifications))
	status, text := "00000", "note: successful completion"
	switch {
	case r.columns == 0:
		status, text = "00001", "note: successful completion - omitted result"
	case r.summary.Rows == 0:
		status, text = "02000", "note: no data"
	}
	dst = appendField(appendField(packstream.AppendMapSize(dst, 2), "gql_status", status), "status_description", text)
	for _, n := range notifications {
		f := &fields{}
		kind := neostatus.KindOf(n)
		f.text("gql_status", kind.Status)
		f.text("status_description", kind.Text+n.Description)
		f.text("description", n.Description)
		f.text("title", n.Title)
		f.text("neo4j_code", neostatus.NotificationCode(n))
		f.key("diagnostic_record")
		record := diagnosis(kind.Category)
		record.text("_severity", n.Severity)
		record.position("_position", n.Position)
		f.bytes = record.appendTo(f.bytes)
		dst = f.appendTo(dst)
	}
	return dst
}
