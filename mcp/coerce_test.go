package mcp

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

func unlimited(int64) error { return nil }

// Every argument of every tool that is not a string is also accepted in equivalent forms.
func TestArguments_EquivalentForms(t *testing.T) {
	forms := map[string]struct {
		plain      string
		equivalent []string
		invalid    []string
	}{
		"integer": {`5`, []string{`5.0`, `5e0`, `"5"`, `"5.0"`, `" 5 "`}, []string{`5.5`, `"5.5"`, `"five"`, `"null"`, `"\"5\""`, `true`, `[5]`}},
		"boolean": {`true`, []string{`"true"`}, []string{`"yes"`, `1`, `"1"`}},
		"array":   {`[]`, []string{`"[]"`}, []string{`"a"`, `"{}"`, `{}`}},
		"object":  {`{}`, []string{`"{}"`}, []string{`"[]"`, `[]`}},
	}
	seen := map[string]int{}
	for i := range table {
		for _, f := range table[i].fields {
			seen[f.kind.name]++
			f.kind.min = min(f.kind.min, 5)
			read := func(form string) (value.Value, error) {
				a, err := readArguments(json.RawMessage(`{"`+f.name+`":`+form+`}`), []field{f}, unlimited)
				if err != nil {
					return value.Null, err
				}
				return a.value(f.name), nil
			}
			if f.narrows {
				for _, empty := range []string{`""`, `" "`, `[]`} {
					if _, err := read(empty); err == nil || !strings.Contains(err.Error(), f.name+" is empty") {
						t.Errorf("%s of %s as %s: got %v, want a refusal", f.name, table[i].name(), empty, err)
					}
				}
				f.narrows = false
			}
			plain, err := read(forms[f.kind.name].plain)
			for _, form := range forms[f.kind.name].equivalent {
				if got, other := read(form); err != nil || other != nil || string(value.AppendJSON(nil, got)) != string(value.AppendJSON(nil, plain)) {
					t.Errorf("%s of %s as %s: got %s, %v, want %s, %v", f.name, table[i].name(), form, value.AppendJSON(nil, got), other, value.AppendJSON(nil, plain), err)
				}
			}
			refused := f.required || f.name == "database" || f.name == "scope"
			if open, err := read(`""`); f.kind.min > 0 && (refused == (err == nil) || !refused && !open.IsNull()) {
				t.Errorf("%s of %s as an empty string: got %v, %v, want an error (%t), or else absent", f.name, table[i].name(), open, err, refused)
			}
			for _, form := range forms[f.kind.name].invalid {
				if _, err := read(form); err == nil {
					t.Errorf("%s of %s accepts %s, want an error", f.name, table[i].name(), form)
				}
			}
		}
	}
	if seen["integer"] < 10 || seen["array"] < 10 || seen["object"] < 5 || seen["boolean"] < 1 || seen["string"] < 10 {
		t.Errorf("too few arguments were checked: %v", seen)
	}
}

// The memory of a parsed string is reserved before it is parsed.
func TestArguments_ReserveMemoryBeforeParsing(t *testing.T) {
	reserved := int64(0)
	full := func(bytes int64) error {
		reserved = bytes
		return apierror.New(apierror.Overloaded, "memory")
	}
	_, err := readArguments(json.RawMessage(`{"labels":"[[],[],[]]"}`), []field{{name: "labels", kind: names}}, full)
	var refused *apierror.Error
	if !errors.As(err, &refused) || refused.Code != apierror.Overloaded || reserved < 4*200 {
		t.Errorf("reserved %d bytes, then %v, want at least %d and OVERLOADED", reserved, err, 4*200)
	}
}

// TestTools_ThoseOfTheMemoryTakeAScope: a key that is bound to a scope gets every tool whose permission counts as the memory's.
func TestTools_ThoseOfTheMemoryTakeAScope(t *testing.T) {
	for _, tool := range table {
		if has := slices.ContainsFunc(tool.fields, func(f field) bool { return f.name == fieldScope.name }); has != tool.takesScope() {
			t.Errorf("%s: it has the field scope: %t, but counts as a tool of the memory: %t", tool.permission, has, !has)
		}
	}
}
