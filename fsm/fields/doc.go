// Package fields reads and writes records as a sequence of msgpack values. The log and the system space of the store use it.
//
// A record describes its fields once, for both reading and writing:
//
//	func (c *RevokeKey) fields(f *fields.Codec) { fields.Text(f, &c.KeyID, MaxTextBytes) }
//
//	Write(head, describe)  returns the bytes; a field that exceeds its limit is an error
//	Read(data, describe)   sets the fields; strict: no nil, no other type, no length beyond the data, no extra bytes
//
// Invariants: Read accepts whatever Write returns. For an existing record, what Read accepts must never change: it is part of
// the log format.
//
// The package does not interpret the records.
package fields
