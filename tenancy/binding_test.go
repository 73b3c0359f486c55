package tenancy

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func bound(t *testing.T, scope string, databases ...string) Binding {
	t.Helper()
	b, err := NewBinding(databases, scope)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestNewBinding_RefusesWhatWouldConfineNothingOrTooMuch(t *testing.T) {
	for name, c := range map[string]struct {
		databases []string
		scope     string
	}{
		"an empty list":      {databases: []string{}},
		"an empty name":      {databases: []string{""}},
		"a comma in a name":  {databases: []string{"a,b"}},
		"too many databases": {databases: slices.Repeat([]string{"a"}, MaxBoundDatabases+1)},
		"a blank scope":      {scope: " \t"},
		"a long scope":       {scope: strings.Repeat("x", MaxScopeBytes+1)},
		"a scope not UTF-8":  {scope: "\xff"},
	} {
		if b, err := NewBinding(c.databases, c.scope); err == nil {
			t.Errorf("%s: got %+v, want an error", name, b)
		}
	}
}

func TestBinding_ComparesWholeCanonicalNames(t *testing.T) {
	b := bound(t, "", "sales", "neo4j", "default", "sales")
	if got := b.Databases(); !slices.Equal(got, []string{"sales", "default"}) || b.Resolve("") != "sales" || b.Resolve("neo4j") != "default" {
		t.Errorf("got the databases %q with the home %q", got, b.Home())
	}
	for _, other := range []string{"sale", "sales2", "sales,default", ""} {
		if b.Includes(other) {
			t.Errorf("%q counts as bound", other)
		}
	}
	if all := (Binding{}); !all.Includes("any") || all.Home() != DefaultDatabase {
		t.Error("the zero Binding confines something")
	}
}

func TestBinding_NarrowNeverWidens(t *testing.T) {
	parent := bound(t, "ann", "a", "b")
	for _, c := range []struct{ child, want Binding }{
		{Binding{}, parent},
		{bound(t, "", "b"), bound(t, "ann", "b")},
		{bound(t, "ann"), parent},
		{child: bound(t, "", "a", "c")},
		{child: bound(t, "Ann")},
	} {
		got, err := parent.Narrow(c.child)
		if _, refused := errors.AsType[*BindingError](err); got != c.want || refused != c.want.IsZero() {
			t.Errorf("%+v: got %+v and error %v, want %+v", c.child, got, err, c.want)
		}
	}
}

func TestPrincipalOf_ABindingLimitsThePermissions(t *testing.T) {
	account := &Account{ID: IDFromNumber(1), Status: StatusActive}
	principalWith := func(b Binding) Principal {
		p, err := PrincipalOf(&KeyRecord{Role: RoleTenant, Tenant: account.ID, AllowedFunctions: EveryPermission(), Narrowing: Narrowing{Binding: b}}, account, 0)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	free, inDatabase, inScope := principalWith(Binding{}), principalWith(bound(t, "", "a")), principalWith(bound(t, "ann"))
	for _, f := range Permissions() {
		if want := free.Allows(f) && f != PermissionAuditRead; inDatabase.Allows(f) != want {
			t.Errorf("bound to a database: %s is allowed: %t, want %t", f, !want, want)
		}
		if want := f.Memory() || f == PermissionHealthRead || f == PermissionKeyDerive; inScope.Allows(f) != want {
			t.Errorf("bound to a scope: %s is allowed: %t, want %t", f, !want, want)
		}
	}
	if _, err := PrincipalOf(sampleDerivedKey(), &Account{ID: sampleKey().Tenant}, 0); !errors.Is(err, ErrInvalidToken) {
		t.Errorf("a derived key without its parent: got %v, want ErrInvalidToken", err)
	}
}
