package bolt

import (
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/graph/cypher"
)

// What a session keeps between requests is either small and bounded, or counts for its tenant (socket.Conn.Keep). A statement
// that has run cannot be refused any more, so the count may pass the tenant's share; then BEGIN and RUN are refused.

const (
	// maxIdleBuffer is the largest buffer that a session keeps between requests.
	maxIdleBuffer = 2 << 10
	// Estimates of the memory of a transaction, an open result, an entry in a list of rows, and an operator of a plan.
	transactionBytes = 1 << 10
	resultBytes      = 1 << 10
	rowBytes         = 32
	operatorBytes    = 256
)

// usage is what a session has accounted for so far.
type usage struct {
	keptBytes int64
	traffic   admission.Traffic
	// active means that the present request has shown a valid key or asked for rows; lastActive is when the last such one ended.
	// Others, such as RESET, do not keep a connection open: its key may have been revoked.
	active     bool
	lastActive time.Time
}

// settle follows each request. It counts what the session keeps, and starts the idle timeout and the watchdog.
func (s *session) settle() {
	if cap(s.scratch) > maxIdleBuffer {
		s.scratch = nil
	}
	if cap(s.entries.bytes) > maxIdleBuffer {
		s.entries = fields{}
	}
	s.watchdog.set(s.tx != nil)
	kept := s.results.bytes + s.tx.bytes()
	s.client.Keep(kept - s.usage.keptBytes)
	s.usage.keptBytes = kept
	if s.usage.active {
		s.usage.active = false
		s.usage.lastActive = time.Now()
	}
	timeout := s.client.IdleTimeout()
	if len(s.results.all) > 0 {
		timeout = min(timeout, clientPatience)
	}
	if !s.usage.lastActive.IsZero() { // before that, the login has a timeout of its own
		s.client.CloseAt(s.usage.lastActive.Add(timeout))
	}
}

// countTraffic records the bytes since the last call for the session's tenant, if it has one.
func (s *session) countTraffic() {
	before := s.usage.traffic
	s.usage.traffic = admission.Traffic{BytesIn: s.in.received(), BytesOut: s.out.sent()}
	s.server.config.Service.Pipeline().CountTraffic(s.principal, admission.Traffic{
		BytesIn: s.usage.traffic.BytesIn - before.BytesIn, BytesOut: s.usage.traffic.BytesOut - before.BytesOut,
	})
}

// bytes estimates the memory of a result whose statement has ended. Its load counts its rows if they exceed smallMessage.
func (r *result) bytes() int64 {
	n := resultBytes + len(r.database) + min(r.counted, smallMessage) + planBytes(r.summary.Plan)
	for _, note := range r.summary.Notifications {
		n += len(note.Title) + len(note.Description)
	}
	if r.err != nil {
		n += 2 * len(failureOf(r.err).message) // with its cause
	}
	return int64(n)
}

func planBytes(p *cypher.PlanNode) int {
	if p == nil {
		return 0
	}
	n := operatorBytes + len(p.Details)
	for _, name := range p.Identifiers {
		n += rowBytes + len(name)
	}
	for _, child := range p.Children {
		n += planBytes(child)
	}
	return n
}
