package tenancy

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// Limits are a tenant's limits. In a request, a missing field is absent (the plan's limit applies) and null is none
// (unlimited).
type Limits struct {
	// Burst is how many requests may arrive at once.
	Burst Limit `json:"burst,omitzero" msgpack:"burst"`
	// MaxDatabases limits the tenant's databases, including "default".
	MaxDatabases Limit `json:"max_databases,omitzero" msgpack:"max_databases"`
	// MaxDerivedKeys limits the derived keys that have not ended. It may be absent even in resolved limits: see [Plan.DerivedKeys].
	MaxDerivedKeys Limit `json:"max_derived_keys,omitzero" msgpack:"-"`
	// MaxNodes limits the nodes of all its databases together.
	MaxNodes Limit `json:"max_nodes,omitzero" msgpack:"max_nodes"`
	// MaxQueryMemoryBytes limits the memory of one query.
	MaxQueryMemoryBytes Limit `json:"max_query_memory_bytes,omitzero" msgpack:"max_query_memory_bytes"`
	// MaxQueryMs limits the time of one query, including waiting, in milliseconds.
	MaxQueryMs Limit `json:"max_query_ms,omitzero" msgpack:"max_query_ms"`
	// MaxRelationships limits the relationships of all its databases together.
	MaxRelationships Limit `json:"max_relationships,omitzero" msgpack:"max_relationships"`
	// MaxResultRows limits the rows that one query returns.
	MaxResultRows Limit `json:"max_result_rows,omitzero" msgpack:"max_result_rows"`
	// MaxStorageBytes limits the storage of all its databases together.
	MaxStorageBytes Limit `json:"max_storage_bytes,omitzero" msgpack:"max_storage_bytes"`
	// RequestsPerMonth limits the request units of a period.
	RequestsPerMonth Limit `json:"requests_per_month,omitzero" msgpack:"requests_per_month"`
	// RequestsPerSecond limits the rate across the cluster.
	RequestsPerSecond Limit `json:"requests_per_second,omitzero" msgpack:"requests_per_second"`
	// WritesPerMonth limits the write units of a period.
	WritesPerMonth Limit `json:"writes_per_month,omitzero" msgpack:"writes_per_month"`
}

// limitField is one field of Limits.
type limitField struct {
	name string
	of   func(*Limits) *Limit
}

// limitFields lists the fields of Limits in the order of the API's documentation.
var limitFields = [...]limitField{
	{"max_nodes", func(l *Limits) *Limit { return &l.MaxNodes }},
	{"max_relationships", func(l *Limits) *Limit { return &l.MaxRelationships }},
	{"max_storage_bytes", func(l *Limits) *Limit { return &l.MaxStorageBytes }},
	{"max_databases", func(l *Limits) *Limit { return &l.MaxDatabases }},
	{"requests_per_second", func(l *Limits) *Limit { return &l.RequestsPerSecond }},
	{"burst", func(l *Limits) *Limit { return &l.Burst }},
	{"requests_per_month", func(l *Limits) *Limit { return &l.RequestsPerMonth }},
	{"writes_per_month", func(l *Limits) *Limit { return &l.WritesPerMonth }},
	{"max_query_ms", func(l *Limits) *Limit { return &l.MaxQueryMs }},
	{"max_result_rows", func(l *Limits) *Limit { return &l.MaxResultRows }},
	{"max_query_memory_bytes", func(l *Limits) *Limit { return &l.MaxQueryMemoryBytes }},
	{"max_derived_keys", func(l *Limits) *Limit { return &l.MaxDerivedKeys }},
}

// requiredLimits are the limits that every plan and account states. A new limit must be optional too, since stored accounts lack it.
var requiredLimits = slices.DeleteFunc(slices.Clone(limitFields[:]), func(field limitField) bool { return field.name == "max_derived_keys" })

// Over returns the limits, with absent ones taken from the plan.
func (l Limits) Over(plan Limits) Limits {
	for _, field := range limitFields {
		own := field.of(&l)
		*own = own.Or(*field.of(&plan))
	}
	return l
}

// Resolved reports whether no limit but MaxDerivedKeys is absent.
func (l Limits) Resolved() bool {
	for _, field := range requiredLimits {
		if field.of(&l).Absent() {
			return false
		}
	}
	return true
}

// Without returns the limits with the named ones absent. An unknown name is an error.
func (l Limits) Without(names []string) (Limits, error) {
	for _, name := range names {
		at := slices.IndexFunc(limitFields[:], func(field limitField) bool { return field.name == name })
		if at < 0 {
			return Limits{}, fmt.Errorf("%q is not the name of a limit, such as max_nodes", clip(name))
		}
		*limitFields[at].of(&l) = Limit{}
	}
	return l, nil
}

// Besides returns the limits that differ from those of a plan.
func (l Limits) Besides(plan Limits) Limits {
	for _, field := range limitFields {
		if *field.of(&l) == *field.of(&plan) {
			*field.of(&l) = Limit{}
		}
	}
	return l
}

// LacksBurst reports whether there is a rate without a burst, which by itself limits nothing.
func (l Limits) LacksBurst() bool {
	_, rated := l.RequestsPerSecond.Number()
	return rated && l.Burst.None()
}

// QueryTime returns MaxQueryMs, and false if there is no limit. Beyond a century it is a century, so that it can be added to a time.
func (l Limits) QueryTime() (time.Duration, bool) {
	const centuryMs = 100 * 365 * 24 * 3600 * 1000
	ms, limited := l.MaxQueryMs.Number()
	return time.Duration(min(ms, centuryMs)) * time.Millisecond, limited
}

// All yields the limits that are not absent, with their names.
func (l Limits) All() iter.Seq2[string, Limit] {
	return func(yield func(string, Limit) bool) {
		for _, field := range limitFields {
			if limit := *field.of(&l); !limit.Absent() && !yield(field.name, limit) {
				return
			}
		}
	}
}

// Names returns the names of the limits that are not absent.
func (l Limits) Names() (names []string) {
	for name := range l.All() {
		names = append(names, name)
	}
	return names
}

// taggedLimits is encoded by its tags, as every release reads it.
type taggedLimits Limits

// EncodeMsgpack encodes the tagged fields or, if MaxDerivedKeys is not absent, an array of those and that limit.
func (l Limits) EncodeMsgpack(encoder *msgpack.Encoder) error {
	if l.MaxDerivedKeys.Absent() {
		return encoder.Encode((*taggedLimits)(&l))
	}
	return encoder.Encode([]any{(*taggedLimits)(&l), l.MaxDerivedKeys})
}

// DecodeMsgpack decodes what EncodeMsgpack wrote.
func (l *Limits) DecodeMsgpack(decoder *msgpack.Decoder) error {
	if code, err := decoder.PeekCode(); err != nil || code != msgpcode.FixedArrayLow|2 {
		return decoder.Decode((*taggedLimits)(l))
	}
	if _, err := decoder.DecodeArrayLen(); err != nil {
		return err
	}
	return decoder.DecodeMulti((*taggedLimits)(l), &l.MaxDerivedKeys)
}

// ZeroLimits returns limits that allow nothing.
func ZeroLimits() Limits {
	zero := LimitOf(0)
	return Limits{
		Burst: zero, MaxDatabases: zero, MaxNodes: zero, MaxQueryMemoryBytes: zero, MaxQueryMs: zero, MaxRelationships: zero,
		MaxResultRows: zero, MaxStorageBytes: zero, RequestsPerMonth: zero, RequestsPerSecond: zero, WritesPerMonth: zero,
	}
}
