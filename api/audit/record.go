package audit

import (
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// Outcome is how a request ended.
type Outcome string

// The outcomes.
const (
	// OK: it succeeded.
	OK Outcome = "ok"
	// Denied: refused because of the credential, a permission, the tenant's status, a rate or a quota.
	Denied Outcome = "denied"
	// Failed: it was admitted and did not succeed.
	Failed Outcome = "failed"
)

// Record describes one request, administrative act or denial. Texts are truncated to maxText bytes. There is no field for
// parameters, property values or secrets.
type Record struct {
	Time time.Time
	// TenantID and KeyID are "" if there is none: operators have no tenant, unknown keys no id.
	TenantID, KeyID string
	// Function is the name of the requested permission.
	Function string
	Outcome  Outcome
	// Code is the error code, "" for OK.
	Code string
	// Object is the target of an administrative act: the id of a tenant, key or node, or the name of a database.
	Object string
	// Rows is the number of rows in the answer; a negative value is left out.
	Rows      int64
	Duration  time.Duration
	RequestID string
	// Database is the one that a query, tool or transfer asked for. Between nodes it travels in an extension.
	Database string `msgpack:"-"`
	// TraceID is the trace id in the request's W3C traceparent; "" for none. It travels in an extension too.
	TraceID string `msgpack:"-"`
	// Action names an administrative act, TenantName is its tenant's name at that time, and Changes are its effects. They travel
	// in the extension too.
	Action     string   `msgpack:"-"`
	TenantName string   `msgpack:"-"`
	Changes    []Change `msgpack:"-"`
}

// Entry is a record with its place in the chain.
type Entry struct {
	Record
	Seq        uint64
	Node       string
	Prev, Hash string
}

// Head identifies the last line of a chain.
type Head struct {
	Seq  uint64
	Hash string
}

const (
	// maxText bounds each text of a record.
	maxText = 256
	// hashHex is the length of a hash in the file.
	hashHex = 2 * sha256.Size
	// hashKey comes before a line's hash, lineEnd after it.
	hashKey = `,"hash":"`
	lineEnd = `"}`
	// sealBytes is the length of the part of a line that its hash does not cover.
	sealBytes = len(hashKey) + hashHex + len(lineEnd)
	// maxLine bounds a line; escaping can make a text six times as long.
	maxLine = 16 << 10
	// timeFormat has milliseconds, in UTC.
	timeFormat = "2006-01-02T15:04:05.000Z"
)

// genesis returns the hash to which a node's first line is chained.
func genesis(nodeID string) string {
	sum := sha256.Sum256([]byte("nexus audit 1\x00" + nodeID))
	return hex.EncodeToString(sum[:])
}

// appendFields appends the fields of a record's line, without the fields that link it into the chain.
func appendFields(dst []byte, r *Record, node string) []byte {
	dst = append(dst, `"time":"`...)
	dst = appendTime(dst, r.Time.UTC())
	dst = append(dst, '"')
	dst = appendText(dst, "node", node)
	dst = appendText(dst, "tenant_id", r.TenantID)
	dst = appendText(dst, "key_id", r.KeyID)
	dst = appendText(dst, "function", r.Function)
	if r.Action != "" {
		dst = appendText(dst, "action", r.Action)
	}
	if r.TenantName != "" {
		dst = appendText(dst, "tenant_name", r.TenantName)
	}
	dst = appendText(dst, "outcome", string(r.Outcome))
	if r.Code != "" {
		dst = appendText(dst, "code", r.Code)
	}
	if r.Object != "" {
		dst = appendText(dst, "object", r.Object)
	}
	if r.Database != "" {
		dst = appendText(dst, "database", r.Database)
	}
	if r.Rows >= 0 {
		dst = append(dst, `,"rows":`...)
		dst = strconv.AppendInt(dst, r.Rows, 10)
	}
	dst = append(dst, `,"duration_ms":`...)
	dst = strconv.AppendInt(dst, r.Duration.Milliseconds(), 10)
	dst = appendText(dst, "request_id", r.RequestID)
	if r.TraceID != "" {
		dst = appendText(dst, "trace_id", r.TraceID)
	}
	if len(r.Changes) > 0 {
		dst = appendChanges(dst, r.Changes)
	}
	return dst
}

// appendTime appends a time in timeFormat. The library is several times as fast for whole seconds in RFC 3339.
func appendTime(dst []byte, utc time.Time) []byte {
	dst = utc.AppendFormat(dst, time.RFC3339)
	ms := utc.Nanosecond() / 1e6
	return append(dst[:len(dst)-1], '.', byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10), 'Z')
}

// appendText appends a text field, as null if the text is empty.
func appendText(dst []byte, name, text string) []byte {
	dst = append(dst, ',', '"')
	dst = append(dst, name...)
	dst = append(dst, '"', ':')
	if text == "" {
		return append(dst, "null"...)
	}
	return value.AppendJSONString(dst, text[:min(len(text), maxText)])
}
