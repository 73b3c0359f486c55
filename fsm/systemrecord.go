package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// This file encodes and finds the records that the state machine keeps in the store's system space.

// systemRecordFormat is the first byte of the system records that encodeSystemRecord produces.
const systemRecordFormat = 1

// encodeSystemRecord encodes a system record: the format byte, then an array of the count fields that describe visits. It
// panics if a field exceeds its limit, which cannot happen for values from a decoded command.
func encodeSystemRecord(count int, describe func(*fields.Codec)) []byte {
	encoded, err := fields.Write([]byte{systemRecordFormat}, func(f *fields.Codec) {
		f.Length(count, count)
		describe(f)
	})
	if err != nil {
		panic(fmt.Sprintf("fsm: cannot encode a record: %v", err))
	}
	return encoded
}

// decodeSystemRecord decodes a system record that encodeSystemRecord produced. Errors wrap fields.ErrMalformed.
func decodeSystemRecord(raw []byte, count int, describe func(*fields.Codec)) error {
	if len(raw) == 0 {
		return fields.Malformed("an empty record")
	}
	if raw[0] != systemRecordFormat {
		return fields.Malformed("record format %d, but this release reads format %d", raw[0], systemRecordFormat)
	}
	return fields.Read(raw[1:], func(f *fields.Codec) {
		if length := f.Length(count, count); !f.Failed() && length != count {
			f.Fail(fields.Malformed("a record of %d fields, not %d", length, count))
		}
		describe(f)
	})
}

// hasFields reports whether encodeSystemRecord has produced a record with a count of fields, which must be below 16.
func hasFields(raw []byte, count byte) bool { return len(raw) > 1 && raw[1] == 0x90|count }

// loadSystemRecords decodes a record of kind store.Cluster. If there is no such record, describe is not called.
func loadSystemRecords(sys store.System, suffix []byte, count int, describe func(*fields.Codec)) error {
	raw, found, err := sys.Read(store.Cluster, suffix)
	if err != nil || !found {
		return err
	}
	return decodeSystemRecord(bytes.Clone(raw), count, describe)
}

// errStopLoading ends a scan early.
var errStopLoading = errors.New("scan stopped early")

// firstSystemRecord returns copies of the first record of a kind whose suffix is at least from, or nil.
func firstSystemRecord(sys store.System, kind store.SystemKind, from []byte) (suffix, value []byte, err error) {
	err = sys.Scan(kind, from, func(s, v []byte) error {
		suffix = bytes.Clone(s)
		value = bytes.Clone(v)
		return errStopLoading
	})
	if errors.Is(err, errStopLoading) {
		err = nil
	}
	return suffix, value, err
}

// tenantSuffix returns the key suffix, or the start of it, of a tenant's system records.
func tenantSuffix(id tenancy.ID) []byte { return binary.BigEndian.AppendUint64(nil, id.Number()) }
