// Package value has Cypher's values, with their comparison, encodings and arithmetic.
//
// Overview: value.go has the tagged Value of 24 bytes, map.go its sorted maps, ternary.go the three truth values. equal.go is
// =, compare.go the order of ORDER BY and <, and the hash for DISTINCT. encode.go and decode.go are the canonical encoding of
// records, commands and digests (docs/specs/value-encoding.md), ordered.go the encoding of index keys. storable.go decides
// what can be a property. json.go and parsejson.go are the JSON of the APIs, format.go prints floats. arithmetic.go has
// + - * / % ^. vector.go has vectors of numbers, floatlist.go packed lists of floats;
// appendfloats.go reads encoded numbers without making values. temporal.go has
// the temporal values, calendar.go counts days, zone.go has the embedded time zones. temporalscan.go and temporalparse.go parse
// strings, datefields.go and temporalmake.go maps; temporalformat.go is toString(). temporaladd.go adds durations, between.go
// measures them, truncate.go truncates, component.go returns components. duration.go and durationmake.go calculate durations
// exactly, with separate months, days and seconds.
//
// Invariants: a Value never changes, so any number of goroutines can use it. Each value has exactly one encoding. Equivalent
// values have equal hashes and equal index keys. All results depend only on the arguments: neither the current time nor time
// zones come from the host.
//
// It must never know graphs (a node is just an id here), tenants, files, clocks, or what a query is.
package value
