package rest

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission/meter"
)

// Rate limit headers: those of the IETF draft and the older X- ones. They are absent if the tenant has no limits.
const (
	headerPolicy    = "Ratelimit-Policy"
	headerRateLimit = "Ratelimit"
	headerLimit     = "X-Ratelimit-Limit"
	headerRemaining = "X-Ratelimit-Remaining"
	headerReset     = "X-Ratelimit-Reset"
)

const (
	monthSeconds = 31 * 24 * 3600
	// policyBits gives the number of policies that are kept. The tenants of one plan share one.
	policyBits = 8
)

// rateHeaders sets the rate limit headers. Nearly every response has them, so the two that depend only on the limits are formatted
// once. The zero value is ready, and safe for concurrent use.
type rateHeaders struct {
	policies [1 << policyBits]atomic.Pointer[ratePolicy] // by a hash of the terms; a later one replaces an earlier one
}

// ratePolicy has the values of headerPolicy and headerLimit. It is immutable.
type ratePolicy struct {
	terms         meter.Terms
	policy, limit []string
}

func (h *rateHeaders) policyOf(terms *meter.Terms) *ratePolicy {
	const golden = 0x9e3779b97f4a7c15
	requests, _ := terms.Requests.Number()
	writes, _ := terms.Writes.Number()
	slot := &h.policies[((terms.Burst*golden+requests)*golden+writes)*golden>>(64-policyBits)]
	policy := slot.Load()
	if policy == nil || policy.terms != *terms {
		policy = newRatePolicy(*terms)
		slot.Store(policy)
	}
	return policy
}

func newRatePolicy(terms meter.Terms) *ratePolicy {
	var items, limits []string
	add := func(name string, limit, windowSeconds uint64) {
		items = append(items, fmt.Sprintf("%q;q=%d;w=%d", name, limit, windowSeconds))
		limits = append(limits, strconv.FormatUint(limit, 10))
	}
	if terms.Rated {
		window := uint64(1)
		if terms.PerSecond > 0 {
			window = max(1, (terms.Burst+terms.PerSecond-1)/terms.PerSecond)
		}
		add("rate", terms.Burst, window)
	}
	if limit, limited := terms.Requests.Number(); limited {
		add("requests", limit, monthSeconds)
	}
	if limit, limited := terms.Writes.Number(); limited {
		add("writes", limit, monthSeconds)
	}
	return &ratePolicy{terms: terms, policy: []string{strings.Join(items, ", ")}, limit: limits[:1:1]}
}

// set sets the headers of a tenant that has at least one limit. The X- headers show the first one, which is the rate if there is
// one, since it is the first to be exceeded. Their values are parts of the value of headerRateLimit.
func (h *rateHeaders) set(header http.Header, standing meter.QuotaStatus, nowMs int64) {
	text := make([]byte, 0, 192)
	if standing.Rated {
		text = strconv.AppendUint(append(text, `, "rate";r=`...), standing.Level, 10)
		text = strconv.AppendUint(append(text, ";t="...), seconds(time.Duration(standing.FullInNs)), 10)
	}
	reset := strconv.AppendUint(append(make([]byte, 0, 24), ";t="...), seconds(time.Duration(standing.EndsAtMs-nowMs)*time.Millisecond), 10)
	if _, limited := standing.Requests.Number(); limited {
		text = append(strconv.AppendUint(append(text, `, "requests";r=`...), meter.Left(standing.Requests, standing.UsedRequests), 10), reset...)
	}
	if _, limited := standing.Writes.Number(); limited {
		text = append(strconv.AppendUint(append(text, `, "writes";r=`...), meter.Left(standing.Writes, standing.UsedWrites), 10), reset...)
	}
	list := string(text[len(", "):])
	first := list[strings.IndexByte(list, '=')+1:]
	if end := strings.IndexByte(first, ','); end >= 0 {
		first = first[:end]
	}
	between := strings.IndexByte(first, ';')
	values := []string{list, first[:between], first[between+len(";t="):]}
	policy := h.policyOf(standing.Terms)
	header[headerPolicy], header[headerLimit] = policy.policy, policy.limit
	header[headerRateLimit] = values[0:1:1]
	header[headerRemaining] = values[1:2:2]
	header[headerReset] = values[2:3:3]
}

// seconds rounds a duration up to whole seconds.
func seconds(d time.Duration) uint64 { return uint64(max(0, (d+time.Second-1)/time.Second)) }
