package hivehub

import (
	"net/http"
	"sync/atomic"
)

// call identifies a call of either contract.
type call uint8

const (
	callHealth call = iota
	callUserDatabases
	callUserQuota
	callUsage
	callUsers
	callKeys
	callKey
	// The calls from here on are those of HiveHub's SDK, which make the published contract.
	callDatabase
	callAddUsage
	callGenerateKey
	callListKeys
	callGetKey
	callRevokeKey
	callCount
)

// callTable has the method and path template of each call.
var callTable = [callCount]struct{ method, path string }{
	callHealth:        {http.MethodGet, "/health"},
	callUserDatabases: {http.MethodGet, "/api/internal/nexus/user/{userId}/databases"},
	callUserQuota:     {http.MethodGet, "/api/internal/nexus/user/{userId}/quota"},
	callUsage:         {http.MethodPost, "/api/internal/nexus/usage/update"},
	callUsers:         {http.MethodGet, "/api/internal/nexus/users"},
	callKeys:          {http.MethodGet, "/api/internal/nexus/keys"},
	callKey:           {http.MethodGet, "/api/internal/nexus/keys/{keyId}"},
	callDatabase:      {http.MethodGet, "/api/internal/nexus/users/{userId}/database"},
	callAddUsage:      {http.MethodPut, "/api/internal/nexus/users/{userId}/usage"},
	callGenerateKey:   {http.MethodPost, "/api/internal/access-keys/generate"},
	callListKeys:      {http.MethodGet, "/api/internal/access-keys"},
	callGetKey:        {http.MethodGet, "/api/internal/access-keys/{keyId}"},
	callRevokeKey:     {http.MethodDelete, "/api/internal/access-keys/{keyId}"},
}

func (c call) method() string { return callTable[c].method }

// ofSDK reports whether the call belongs to the published contract.
func (c call) ofSDK() bool { return c >= callDatabase }

// repeatable reports whether the call may be sent again after a failure. A second report would be counted again, and a
// second request for a key would make another key.
func (c call) repeatable() bool { return c != callAddUsage && c != callGenerateKey }

// maxResponse returns the maximum size of the response's body, in bytes.
func (c call) maxResponse() int {
	if c == callListKeys {
		return maxListing
	}
	return MaxBody
}

// String returns the method and path template, which name the call in errors, metrics and /dev/calls.
func (c call) String() string { return callTable[c].method + " " + callTable[c].path }

// callCounter counts the tries of a call.
type callCounter struct{ tries, failures atomic.Uint64 }

// CallCount is how often a call was tried, and how many tries failed.
type CallCount struct {
	// Call is the method and path template.
	Call            string
	Tries, Failures uint64
}

// Calls returns the number of tries per call since the client was created. Safe for concurrent use.
func (c *Client) Calls() []CallCount {
	counts := make([]CallCount, 0, callCount)
	for i := range callCount {
		counts = append(counts, CallCount{Call: i.String(), Tries: c.counters[i].tries.Load(), Failures: c.counters[i].failures.Load()})
	}
	return counts
}

// CallsSent returns the number of all tries since the client was created.
func (c *Client) CallsSent() uint64 {
	sum := uint64(0)
	for i := range c.counters {
		sum += c.counters[i].tries.Load()
	}
	return sum
}
