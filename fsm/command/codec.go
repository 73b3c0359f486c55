package command

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// version is the first byte of every command.
const version = 1

// ErrUnknown is wrapped by the error for data that only another release can read: an entry or command of another
// version, or a kind that is not in the table. A node that finds it in the log must stop.
var ErrUnknown = errors.New("unknown to this release: install the one that the other nodes run")

// InvalidError means that a command is inconsistent or exceeds a limit. Such a command was either never proposed, or
// was rejected by every node.
type InvalidError struct{ Err error }

// Error implements error.
func (e *InvalidError) Error() string { return "invalid command: " + e.Err.Error() }

// APIError implements apierror.Coded.
func (e *InvalidError) APIError() *apierror.Error {
	if own := apierror.Of(e.Err); own != nil {
		return own
	}
	return apierror.New(apierror.BadRequest, "%s", apierror.Sentence(e.Err.Error()))
}

// Unwrap returns the cause.
func (e *InvalidError) Unwrap() error { return e.Err }

// Encode returns a command's bytes: a version, a kind, then the fields of the header and the command as msgpack. If
// they exceed MaxBytes, the error is a *graph.LimitError; if no node could read a field, it is an *InvalidError.
func Encode(c Command) ([]byte, error) {
	encoded, err := fields.Write([]byte{version, byte(c.kind())}, func(f *fields.Codec) { describe(f, c) })
	var beyond *fields.BoundError
	switch {
	case errors.As(err, &beyond) && beyond.Max < MaxBytes:
		return nil, &InvalidError{err}
	case beyond != nil:
		return nil, tooLarge(beyond.Found)
	case err != nil:
		return nil, fmt.Errorf("encode a command: %w", err)
	case len(encoded) > MaxBytes:
		return nil, tooLarge(len(encoded))
	}
	return encoded, nil
}

func tooLarge(found int) error {
	return fmt.Errorf("encode a command: %w", &graph.LimitError{Limit: "command bytes", Max: MaxBytes, Found: uint64(found)})
}

// Decode decodes the result of Encode. Errors wrap fields.ErrMalformed or ErrUnknown. Only the operations of a
// GraphWrite share memory with data.
func Decode(data []byte) (Command, error) {
	if len(data) < 2 || len(data) > MaxBytes {
		return nil, fields.Malformed("a command of %d bytes", len(data))
	}
	if data[0] != version {
		return nil, fmt.Errorf("command version %d: %w", data[0], ErrUnknown)
	}
	row, ok := known(kind(data[1]))
	if !ok {
		return nil, fmt.Errorf("command kind %d: %w", data[1], ErrUnknown)
	}
	c := row.make()
	if err := fields.Read(data[2:], func(f *fields.Codec) { describe(f, c) }); err != nil {
		return nil, fmt.Errorf("command kind %d: %w", data[1], err)
	}
	return c, nil
}

func describe(f *fields.Codec, c Command) {
	c.Head().fields(f)
	c.fields(f)
}

// TenantNumber encodes or decodes a tenant id as its number.
func TenantNumber(f *fields.Codec, id *tenancy.ID) {
	number := id.Number()
	f.Uint(&number)
	if f.Reading() {
		*id = tenancy.IDFromNumber(number)
	}
}

// place encodes or decodes a tenant id and a database id.
func place(f *fields.Codec, tenant *tenancy.ID, database *tenancy.DatabaseID) {
	TenantNumber(f, tenant)
	f.Uint32((*uint32)(database))
}

// Stamp encodes or decodes the stamp of a graph version.
func Stamp(f *fields.Codec, s *graph.VersionID) {
	f.Uint(&s.Term)
	f.Uint(&s.Sequence)
}

func keyRecord(f *fields.Codec, record *tenancy.KeyRecord) {
	fields.Encoded(f, record, maxRecordBytes, tenancy.EncodeKeyRecord, tenancy.DecodeKeyRecord)
}
