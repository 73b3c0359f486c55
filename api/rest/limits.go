package rest

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/internal/lifecycle"
	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/api/rest/body"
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
func (s *Server) checkRate(c *call, request *lifecycle.Request, r route) error {
	standing, err := meter.QuotaStatus{}, error(nil)
	switch {
	case r.ownUsage:
		standing, err = request.RateUsageQuery(c.context)
	case r.timed && c.hasSmallBody() && !r.streamsBody(c.request): // the time of another query begins when its body has arrived
		standing, err = request.RateQuery(c.context, time.Now(), func() time.Duration {
			if s.readBody(c, r) != nil {
				return 0
			}
			return c.timeout()
		})
	default:
		standing, err = request.Rate(c.context)
	}
	if standing.Terms != nil {
		setRateHeaders(c.response.Header(), standing, c.arrivedMs)
	}
	return err
}

// timeout returns the timeout_ms of a query whose body has not been parsed, or 0. The handler reports a faulty body.
func (c *call) timeout() time.Duration {
	defer c.load.Yield()
	text, err := c.text()
	if err != nil {
		return 0
	}
	timeout, _ := body.TimeoutOf(text, c.load.Pace) // the handler meets the cause of an interruption again
	return timeout
}

// quota is one of a tenant's limits as the headers show it. Times are in seconds.
type quota struct {
	name                       string
	limit, window, left, reset uint64
}

// appendQuotas appends the limits that a tenant has, the rate first. standing.Terms must not be nil.
func appendQuotas(quotas []quota, standing meter.QuotaStatus, nowMs int64) []quota {
	if standing.Rated {
		window := uint64(1)
		if standing.PerSecond > 0 {
			window = max(1, (standing.Burst+standing.PerSecond-1)/standing.PerSecond)
		}
		quotas = append(quotas, quota{"rate", standing.Burst, window, standing.Level, seconds(time.Duration(standing.FullInNs))})
	}
	const month = 31 * 24 * 3600
	reset := seconds(time.Duration(standing.EndsAtMs-nowMs) * time.Millisecond)
	if limit, limited := standing.Requests.Number(); limited {
		quotas = append(quotas, quota{"requests", limit, month, meter.Left(standing.Requests, standing.UsedRequests), reset})
	}
	if limit, limited := standing.Writes.Number(); limited {
		quotas = append(quotas, quota{"writes", limit, month, meter.Left(standing.Writes, standing.UsedWrites), reset})
	}
	return quotas
}

// setRateHeaders sets the headers of a tenant that has at least one limit. The X- headers show the first one, which is
// the rate if there is one, since it is the first to be exceeded.
func setRateHeaders(header http.Header, standing meter.QuotaStatus, nowMs int64) {
	quotas := appendQuotas(make([]quota, 0, 3), standing, nowMs)
	text, first := make([]byte, 0, 256), quotas[0]
	var ends [len(rateHeaders)]int // of the values, which share one string
	for _, q := range quotas {
		text = appendItem(text, 0, q.name, ";q=", q.limit, ";w=", q.window)
	}
	ends[0] = len(text)
	for _, q := range quotas {
		text = appendItem(text, ends[0], q.name, ";r=", q.left, ";t=", q.reset)
	}
	ends[1] = len(text)
	for i, number := range [...]uint64{first.limit, first.left, first.reset} {
		text = strconv.AppendUint(text, number, 10)
		ends[2+i] = len(text)
	}
	all, values, start := string(text), make([]string, len(rateHeaders)), 0
	for i, name := range rateHeaders {
		values[i], start = all[start:ends[i]], ends[i]
		header[name] = values[i : i+1 : i+1]
	}
}

var rateHeaders = [...]string{headerPolicy, headerRateLimit, headerLimit, headerRemaining, headerReset}

// appendItem appends an item with two parameters to the list that begins at start, such as `"rate";q=200;w=2`.
func appendItem(list []byte, start int, name, key1 string, value1 uint64, key2 string, value2 uint64) []byte {
	if len(list) > start {
		list = append(list, ", "...)
	}
	list = append(append(append(list, '"'), name...), '"')
	list = strconv.AppendUint(append(list, key1...), value1, 10)
	return strconv.AppendUint(append(list, key2...), value2, 10)
}

// seconds rounds a duration up to whole seconds.
func seconds(d time.Duration) uint64 { return uint64(max(0, (d+time.Second-1)/time.Second)) }

// The usual values of headerCost, allocated once.
var (
	costFree  = []string{"requests=0, writes=0"}
	costRead  = []string{"requests=1, writes=0"}
	costWrite = []string{"requests=1, writes=1"}
)

// setCost sets the header with the units that the tenant was charged. It runs when the response begins, when the cost
// is known.
func (c *call) setCost() {
	cost := costFree
	switch charged := c.charge.Cost(); charged {
	case admission.Cost{}:
	case admission.Cost{Requests: 1}:
		cost = costRead
	case admission.Cost{Requests: 1, Writes: 1}:
		cost = costWrite
	default:
		cost = []string{fmt.Sprintf("requests=%d, writes=%d", charged.Requests, charged.Writes)}
	}
	c.response.Header()[headerCost] = cost
}

// countTraffic counts the bytes of a finished request.
func (s *Server) countTraffic(p tenancy.Principal, c *call) {
	sent := uint64(max(0, c.response.Size))
	if _, headOnly := c.response.Writer.(headWriter); headOnly {
		sent = 0
	}
	s.service.Pipeline().CountTraffic(p, admission.Traffic{BytesIn: uint64(len(c.body)) + c.uploaded, BytesOut: sent})
}
