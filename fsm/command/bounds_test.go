package command

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// sizes are every limit that a field may have, and the sizes one below and one above it.
func sizes() (list []int) {
	bounds := []int{
		0, 1, 16, 32, tenancy.MaxDatabaseName, tenancy.MaxPlanName, MaxNodeID, tenancy.MaxUserID, MaxIdempotencyKey, MaxResident, hivehub.MaxCursor,
		maxHubRows, MaxMarkDigests, 16 << 10, MaxTextBytes, 1 << 20,
	}
	for _, bound := range size.Long(bounds[:len(bounds)-1], bounds) {
		list = append(list, max(0, bound-1), bound, bound+1)
	}
	return list
}

// TestEncode_ResultCanBeDecoded: every node must be able to read whatever Encode accepts. The test sets every
// field of every command to sizes and values around every limit, and to invalid text.
func TestEncode_ResultCanBeDecoded(t *testing.T) {
	tried, taken := 0, 0
	for _, s := range samples() {
		try := func(what string) {
			tried++
			raw, err := Encode(s.command)
			if err != nil {
				return // refused, so it never gets into the log
			}
			taken++
			back, err := Decode(raw)
			if err != nil {
				t.Fatalf("%s: %s was encoded but cannot be decoded: %v", s.name, what, err)
			}
			if again, err := Encode(back); err != nil || !bytes.Equal(again, raw) {
				t.Fatalf("%s: %s changes when it is decoded and encoded again: %v", s.name, what, err)
			}
		}
		vary(reflect.ValueOf(s.command).Elem(), s.name, try)
	}
	if refused := tried - taken; taken < 1000 || refused < 1000 {
		t.Errorf("%d commands accepted, %d refused; want at least 1000 of each", taken, refused)
	}
}

// vary sets each field below v to one value after another, and resets it.
func vary(v reflect.Value, what string, try func(string)) {
	if !v.CanSet() && v.Kind() != reflect.Struct {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			vary(v.Elem(), what, try)
			with(v, reflect.Zero(v.Type()), what+" absent", try)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			vary(v.Field(i), what+"."+v.Type().Field(i).Name, try)
		}
	case reflect.Slice:
		varySlice(v, what, try)
	case reflect.String:
		for _, size := range sizes() {
			with(v, reflect.ValueOf(strings.Repeat("x", size)).Convert(v.Type()), fmt.Sprintf("%s of %d bytes", what, size), try)
		}
		for _, text := range []string{"\xff", "a\x00b", "Straße", " ", "\u202e"} {
			with(v, reflect.ValueOf(text).Convert(v.Type()), fmt.Sprintf("%s %q", what, text), try)
		}
	case reflect.Int, reflect.Int64:
		for _, number := range []int64{0, 1, -1, 1<<32 - 1, 1 << 32, 1<<63 - 1, -1 << 63} {
			with(v, reflect.ValueOf(number).Convert(v.Type()), fmt.Sprintf("%s %d", what, number), try)
		}
	case reflect.Uint8, reflect.Uint32, reflect.Uint64:
		for _, number := range []uint64{0, 1, 127, 128, 1<<32 - 1, 1<<64 - 1} {
			with(v, reflect.ValueOf(number).Convert(v.Type()), fmt.Sprintf("%s %d", what, number), try)
		}
	}
}

// varySlice makes a list longer and shorter, and varies its first element.
func varySlice(v reflect.Value, what string, try func(string)) {
	if v.Len() == 0 {
		return
	}
	element := v.Index(0)
	for _, size := range sizes() {
		if element.Kind() == reflect.Struct && size > 2*MaxMarkDigests {
			continue
		}
		list := reflect.MakeSlice(v.Type(), size, size)
		for i := range size {
			list.Index(i).Set(element)
		}
		with(v, list, fmt.Sprintf("%s of %d", what, size), try)
	}
	if element.Kind() != reflect.Uint8 {
		vary(element, what+"[0]", try)
	}
}

func with(v, value reflect.Value, what string, try func(string)) {
	before := reflect.New(v.Type()).Elem()
	before.Set(v)
	v.Set(value)
	try(what)
	v.Set(before)
}
