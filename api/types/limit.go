package types

import (
	"encoding/json"
	"errors"
	"strconv"
)

// Limit is a number, unlimited (null in JSON), or unset. The zero value is unset: the field is omitted from a request,
// and the plan's limit applies.
type Limit struct {
	set, limited bool
	number       uint64
}

// LimitOf returns the limit n. A limit of 0 allows nothing.
func LimitOf(n uint64) Limit { return Limit{set: true, limited: true, number: n} }

// NoLimit returns the limit that allows everything.
func NoLimit() Limit { return Limit{set: true} }

// IsZero reports whether the limit is unset.
func (l Limit) IsZero() bool { return !l.set }

// Number returns the limit's number, and false if it is unlimited or unset.
func (l Limit) Number() (uint64, bool) { return l.number, l.limited }

// String returns the number, "none" or "unset".
func (l Limit) String() string {
	switch {
	case l.limited:
		return strconv.FormatUint(l.number, 10)
	case l.set:
		return "none"
	}
	return "unset"
}

// MarshalJSON implements json.Marshaler. An unset limit is an error, because null would mean unlimited.
func (l Limit) MarshalJSON() ([]byte, error) {
	switch {
	case l.limited:
		return strconv.AppendUint(nil, l.number, 10), nil
	case l.set:
		return []byte("null"), nil
	}
	return nil, errors.New("the limit is unset: use LimitOf or NoLimit")
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *Limit) UnmarshalJSON(data []byte) error {
	var number *uint64
	if err := json.Unmarshal(data, &number); err != nil {
		return err
	}
	*l = NoLimit()
	if number != nil {
		*l = LimitOf(*number)
	}
	return nil
}

// Limits are a tenant's limits. Those of stored data apply to all its databases together.
type Limits struct {
	Burst               Limit `json:"burst,omitzero" doc:"The requests that may arrive at once. With a rate, null means twice the rate."`
	MaxDatabases        Limit `json:"max_databases,omitzero" doc:"The number of databases; null for no limit."`
	MaxDerivedKeys      Limit `json:"max_derived_keys,omitzero" doc:"The number of derived keys; null for no limit."`
	MaxNodes            Limit `json:"max_nodes,omitzero" doc:"The nodes in all databases together; null for no limit."`
	MaxQueryMemoryBytes Limit `json:"max_query_memory_bytes,omitzero" doc:"The memory of one query; null for no limit."`
	MaxQueryMs          Limit `json:"max_query_ms,omitzero" doc:"The time of one query, with its waits; null for no limit."`
	MaxRelationships    Limit `json:"max_relationships,omitzero" doc:"The relationships in all databases together; null for no limit."`
	MaxResultRows       Limit `json:"max_result_rows,omitzero" doc:"The rows of one result; null for no limit."`
	MaxStorageBytes     Limit `json:"max_storage_bytes,omitzero" doc:"The size of all databases together; null for no limit."`
	RequestsPerMonth    Limit `json:"requests_per_month,omitzero" doc:"The statements in a month, reading or writing; null for no limit."`
	RequestsPerSecond   Limit `json:"requests_per_second,omitzero" doc:"The rate of requests at all nodes together; null for no limit."`
	WritesPerMonth      Limit `json:"writes_per_month,omitzero" doc:"The statements in a month that can write; null for no limit."`
}
