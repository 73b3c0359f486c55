package lifecycle

import (
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/hivellm/nexus/api/audit"
)

// A request that is refused before it has a token costs its tenant nothing, so no plan limits how many there are. Beyond a few, only
// their number is recorded: otherwise a program that retries in a loop would push its neighbours' records out of the audit log.
const (
	refusalsPerSecond, refusalsBurst = 2, 100
	// MoreOfTheSame is the object of a record whose rows count requests.
	MoreOfTheSame = "more of the same"
	// several is the permission of such a record if the requests needed different permissions.
	several = "several"
)

// refusals counts by tenant and by code, so that a flood of one kind does not hide another.
type refusals struct {
	mu    sync.Mutex
	kinds map[refusalKind]*refusalCount // guarded by mu; only recent ones
}

type refusalKind struct{ tenant, code string }

type refusalCount struct {
	own *rate.Limiter
	// rest stands for those without a record of their own. Its Rows is their number.
	rest audit.Record
}

// ownRecord reports whether a refusal is recorded by itself. Otherwise it is counted.
func (s *refusals) ownRecord(r audit.Record, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	kind := refusalKind{r.TenantID, r.Code}
	c := s.kinds[kind]
	if c == nil {
		if s.kinds == nil {
			s.kinds = map[refusalKind]*refusalCount{}
		}
		c = &refusalCount{own: rate.NewLimiter(refusalsPerSecond, refusalsBurst)}
		s.kinds[kind] = c
	}
	if c.own.AllowN(now, 1) {
		return true
	}
	if c.rest.Rows == 0 {
		c.rest = audit.Record{TenantID: r.TenantID, KeyID: r.KeyID, Function: r.Function, Outcome: r.Outcome, Code: r.Code, Object: MoreOfTheSame}
	}
	c.rest.Rows++
	if c.rest.KeyID != r.KeyID {
		c.rest.KeyID = ""
	}
	if c.rest.Function != r.Function {
		c.rest.Function = several
	}
	return false
}

// TakeRefusals returns records for the refusals that have got none since the last call. They have no time.
func (p *Pipeline) TakeRefusals() (records []audit.Record) {
	s := &p.refusals
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for kind, c := range s.kinds {
		if c.rest.Rows > 0 {
			records = append(records, c.rest)
			c.rest = audit.Record{}
		} else if c.own.TokensAt(now) >= refusalsBurst {
			delete(s.kinds, kind)
		}
	}
	return records
}
