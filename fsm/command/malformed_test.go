package command

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/fsm/fields"
)

// encodeUnchecked encodes a command without checking any limit, as an earlier release did.
func encodeUnchecked(t *testing.T, k kind, values ...any) []byte {
	t.Helper()
	var buffer bytes.Buffer
	buffer.Write([]byte{version, byte(k)})
	encoder := msgpack.NewEncoder(&buffer)
	encoder.UseCompactInts(true)
	for _, v := range append([]any{uint64(3), int64(testTimeMs), make([]byte, 16)}, values...) {
		if err := encoder.Encode(v); err != nil {
			t.Fatal(err)
		}
	}
	return buffer.Bytes()
}

// TestDecode_ItsVerdictNeverChanges: logs contain these malformed commands, and every node skipped them. A release that
// accepted one would diverge. Unknown commands are different: other nodes apply them.
func TestDecode_ItsVerdictNeverChanges(t *testing.T) {
	long := strings.Repeat("x", 70_000)
	write := func(strings []string, ops []byte) []byte {
		return encodeUnchecked(t, kindGraphWrite, uint64(1), uint64(0), false, uint64(0), uint64(0), uint64(3), uint64(1), strings, uint64(1), ops, []byte{}, []byte{}, []byte{})
	}
	for name, c := range map[string]struct {
		raw  []byte
		want error
	}{
		"a key id that is no text":      {encodeUnchecked(t, kindRevokeKey, "\xff"), fields.ErrMalformed},
		"a key id that is too long":     {encodeUnchecked(t, kindRevokeKey, long), fields.ErrMalformed},
		"a user id that is too long":    {encodeUnchecked(t, kindCreateTenant, "x", long, "free", nil, nil), fields.ErrMalformed},
		"an index's name":               {write([]string{long}, []byte{1}), fields.ErrMalformed},
		"a database's name":             {encodeUnchecked(t, kindCreateDatabase, uint64(1), long), fields.ErrMalformed},
		"a node's id of 129 bytes":      {encodeUnchecked(t, kindRemoveMember, strings.Repeat("n", 129)), fields.ErrMalformed},
		"a field too many":              {encodeUnchecked(t, kindRevokeKey, "id", "more"), fields.ErrMalformed},
		"a field too few":               {encodeUnchecked(t, kindRevokeKey), fields.ErrMalformed},
		"a field of another type":       {encodeUnchecked(t, kindRevokeKey, 7), fields.ErrMalformed},
		"a malformed account":           {encodeUnchecked(t, kindUpdateTenant, []byte{1, 2}), fields.ErrMalformed},
		"a malformed key record":        {encodeUnchecked(t, kindCreateKey, []byte{1, 2}, false), fields.ErrMalformed},
		"a malformed tick":              {encodeUnchecked(t, kindLedgerTick, []byte{1, 2}, []any{}), fields.ErrMalformed},
		"nothing":                       {nil, fields.ErrMalformed},
		"a kind of a later release":     {encodeUnchecked(t, 200), ErrUnknown},
		"a version of a later release":  {[]byte{version + 1, 1}, ErrUnknown},
		"a kind that never was":         {encodeUnchecked(t, 0), ErrUnknown},
		"an ordinary write":             {write([]string{"x"}, []byte{1}), nil},
		"a name of the longest kind":    {write([]string{long[:MaxTextBytes]}, []byte{1}), nil},
		"a key's id of the longest one": {encodeUnchecked(t, kindRevokeKey, long[:MaxTextBytes]), nil},
	} {
		if _, err := Decode(c.raw); !errors.Is(err, c.want) {
			t.Errorf("%s: error %v, want %v", name, err, c.want)
		}
	}
	if _, err := Unpack([]byte{timedVersion + 1}); !errors.Is(err, ErrUnknown) {
		t.Errorf("an entry of a later release: error %v, want ErrUnknown", err)
	}
}
