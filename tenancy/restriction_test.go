package tenancy

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

func TestRestriction_KeepsAnyAttributesApart(t *testing.T) {
	name, text := rapid.SampledFrom([]string{"user", "use", "user 2"}), rapid.StringOf(rapid.RuneFrom([]rune("user\t\n\"\\[],7")))
	scalar := rapid.OneOf(text.AsAny(), rapid.Int64().AsAny())
	attributes := rapid.MapOf(name, rapid.OneOf(scalar, rapid.SliceOfN(scalar, 0, 3).AsAny()))
	seed.Check(t, func(t *rapid.T) {
		drawn := attributes.Draw(t, "attributes")
		r, err := NewRestriction("r", drawn)
		if err != nil {
			t.Skip(err)
		}
		if parsed, err := ParseRestriction(r.Role(), r.AttributeText()); err != nil || parsed != r {
			t.Fatalf("%+v was read as %+v, with the error %v", r, parsed, err)
		}
		only, want := r.Only([]string{"user"}).Attributes(), map[string]any(nil)
		if user, has := drawn["user"]; has {
			want = map[string]any{"user": user}
		}
		got, _ := json.Marshal(only)
		if wanted, _ := json.Marshal(want); string(got) != string(wanted) {
			t.Fatalf("got %s, want %s", got, wanted)
		}
	})
}

func TestRestriction_RefusesWhatItCannotStore(t *testing.T) {
	for _, attributes := range []map[string]any{
		{"": "x"}, {"a\tb": "x"}, {"a": nil}, {"a": true}, {"a": json.Number("1.5")}, {"a": []any{[]any{}}}, {"a": "\xff"}, {"a": strings.Repeat("x", MaxAttributeBytes)},
	} {
		if _, err := NewRestriction("r", attributes); err == nil {
			t.Errorf("%.40v was accepted", attributes)
		}
	}
	for _, stored := range [][2]string{{"", "a\t1\n"}, {"r", "a\t"}, {"r", "b\t1\na\t1\n"}} {
		if _, err := ParseRestriction(stored[0], stored[1]); err == nil {
			t.Errorf("%q was accepted", stored)
		}
	}
}

func TestRestriction_IsPartOfAKeyRecord(t *testing.T) {
	record := sampleKey()
	restriction, err := NewRestriction("member", map[string]any{"user": "ann é", "teams": []any{int64(1), "red"}})
	if err == nil {
		record.Narrowing.Binding, err = Binding{}.Restrict(restriction, "default")
	}
	if err != nil {
		t.Fatal(err)
	}
	data, err := EncodeKeyRecord(record)
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "key_record_restricted", data)
	if back, err := DecodeKeyRecord(data); err != nil || !reflect.DeepEqual(back, record) {
		t.Errorf("%+v was decoded as %+v with error %v", record, back, err)
	}
}
