package rest

import (
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/tenancy"
)

// Rate limit headers: those of the IETF draft and the older X- ones. They are absent if the tenant has no limits.
const (
	headerPolicy    = "Ratelimit-Policy"
	headerRateLimit = "Ratelimit"
	headerLimit     = "X-Ratelimit-Limit"
	headerRemaining = "X-Ratelimit-Remaining"
	headerReset     = "X-Ratelimit-Reset"
	headerCost      = "X-Nexus-Cost"
)

// checkRate counts the request against the tenant's rate and sets the rate limit headers, which docs/HTTP.md describes.
func (s *Server) checkRate(c *call, r route) error {
	standing, err := meter.Standing{}, error(nil)
	if r.ownUsage {
		standing, err = s.service.Look(c.context, c.principal)
	} else {
		standing, err = s.service.Rate(c.context, c.principal)
	}
	if standing.Terms != nil {
		answer := headOf(c.request, c.response.Header())
		answer.setExtraLines(s.templates.of(standing.Terms).fill(answer.extraLines(), standing, c.arrivedMs))
	}
	return err
}

// maxTemplates bounds the different limits whose templates are kept. Most tenants have those of one of a few plans.
const maxTemplates = 1024

// templates holds the header templates by limits. It is safe for concurrent use.
type templates struct {
	mu       sync.RWMutex
	byLimits map[meter.Terms]*headerTemplate // guarded by mu
}

func (t *templates) of(terms *meter.Terms) *headerTemplate {
	t.mu.RLock()
	template := t.byLimits[*terms]
	t.mu.RUnlock()
	if template != nil {
		return template
	}
	template = newHeaderTemplate(terms)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byLimits == nil || len(t.byLimits) >= maxTemplates {
		t.byLimits = map[meter.Terms]*headerTemplate{}
	}
	t.byLimits[*terms] = template
	return template
}

// headerTemplate holds the rate limit headers for a tenant's limits, with placeholders for the numbers that change with
// each request.
type headerTemplate struct {
	terms        *meter.Terms
	placeholders []placeholder
}

// placeholder is a number in a template, with the text before it.
type placeholder struct {
	text   string
	number byte // one of the constants below
}

// Placeholders as they appear in the template's text; fill has their values in this order.
const (
	rateLeft         = "\x00"
	rateResets       = "\x01" // seconds until the bucket is full
	requestsLeft     = "\x02"
	writesLeft       = "\x03"
	monthResets      = "\x04" // seconds until the month ends
	placeholderCount = 5
)

// newHeaderTemplate builds a template. The X- headers show the first limit, which is the rate if there is one, since it
// is the first to be exceeded.
func newHeaderTemplate(terms *meter.Terms) *headerTemplate {
	var policy, standing, first string
	note := func(name string, limit, window uint64, left, whole string) {
		between := ", "
		if first == "" {
			between = ""
			first = fmt.Sprintf("%s: %d\r\n%s: %s\r\n%s: %s\r\n", headerLimit, limit, headerRemaining, left, headerReset, whole)
		}
		policy += fmt.Sprintf(`%s"%s";q=%d;w=%d`, between, name, limit, window)
		standing += fmt.Sprintf(`%s"%s";r=%s;t=%s`, between, name, left, whole)
	}
	if terms.Rated {
		window := uint64(1)
		if terms.PerSecond > 0 {
			window = max(1, (terms.Burst+terms.PerSecond-1)/terms.PerSecond)
		}
		note("rate", terms.Burst, window, rateLeft, rateResets)
	}
	const month = 31 * 24 * 3600
	if limit, limited := terms.Requests.Number(); limited {
		note("requests", limit, month, requestsLeft, monthResets)
	}
	if limit, limited := terms.Writes.Number(); limited {
		note("writes", limit, month, writesLeft, monthResets)
	}
	text := fmt.Sprintf("%s: %s\r\n%s: %s\r\n%s", headerPolicy, policy, headerRateLimit, standing, first)
	f, begins := &headerTemplate{terms: terms}, 0
	for i := range len(text) {
		if text[i] < placeholderCount {
			f.placeholders = append(f.placeholders, placeholder{text[begins:i], text[i]})
			begins = i + 1
		}
	}
	return f
}

// fill appends the header lines with the tenant's current numbers.
func (f *headerTemplate) fill(lines []byte, s meter.Standing, nowMs int64) []byte {
	known := [placeholderCount]uint64{
		s.Level, seconds(time.Duration(s.FullInNs)),
		meter.Left(f.terms.Requests, s.UsedRequests), meter.Left(f.terms.Writes, s.UsedWrites),
		seconds(time.Duration(s.EndsAtMs-nowMs) * time.Millisecond),
	}
	for _, b := range f.placeholders {
		lines = strconv.AppendUint(append(lines, b.text...), known[b.number], 10)
	}
	return append(lines, endOfLine...) // the last line ends with a number
}

// seconds rounds a duration up to whole seconds.
func seconds(d time.Duration) uint64 { return uint64(max(0, (d+time.Second-1)/time.Second)) }

// The possible values of headerCost, allocated once.
var (
	costFree  = []string{"requests=0, writes=0"}
	costRead  = []string{"requests=1, writes=0"}
	costWrite = []string{"requests=1, writes=1"}
)

// setCost sets the header with the units that the tenant was charged. It runs when the response begins, when the cost
// is known.
func (c *call) setCost() {
	cost := costFree
	switch c.charge.Cost() {
	case admission.Cost{Requests: 1}:
		cost = costRead
	case admission.Cost{Requests: 1, Writes: 1}:
		cost = costWrite
	}
	c.response.Header()[headerCost] = cost
}

// countTraffic counts the bytes of a finished request.
func (s *Server) countTraffic(p tenancy.Principal, c *call) {
	sent := uint64(max(0, c.response.Size))
	if _, headOnly := c.response.Writer.(headWriter); headOnly {
		sent = 0
	}
	s.service.Count(p, admission.Traffic{BytesIn: uint64(len(c.body)) + c.uploaded, BytesOut: sent})
}
