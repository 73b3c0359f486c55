package tenancy

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// drawRecord draws from so few values that two records often have versions of one fact.
func drawRecord(t *rapid.T) Record {
	few := func(name string) int { return rapid.IntRange(0, 2).Draw(t, name) }
	record := Record{Identity: []Identity{"", NewIdentity("a"), NewIdentity("a")}[few("identity")], Complete: few("complete") == 0}
	for range 2 * few("facts") {
		name := fmt.Sprint(few("name"))
		fact := Fact{Kind: FactName, ID: RouteOfName(name), Name: name, Turn: uint64(few("turn"))}
		if few("kind") > 0 {
			fact = Fact{Kind: FactSuspension, ID: Route{byte(few("id"))}, Epoch: uint64(few("epoch"))}
		}
		fact.AtMs, fact.Ended = int64(few("time")), few("ended") == 0
		if few("about a key") == 0 {
			key := KeyRecord{ID: "AAAAAAAAAAAAAAAA", Role: RoleTenant, Kind: KeyLive, Tenant: IDFromNumber(1), AuthVersion: uint64(1 + few("version")), CreatedAtMs: 1}
			if few("rotated") > 0 {
				key = key.Rotated(5, int64(few("grace")))
			}
			ended := fact.Ended
			fact = KeyFact(&key)
			fact.Ended = fact.Ended || ended
		}
		record = record.Merged(Record{Facts: []Fact{fact}, Keys: []Route{{byte(few("key"))}}})
	}
	return record
}

func TestRecord_MergesInAnyOrder(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		a, b, c := drawRecord(t), drawRecord(t), drawRecord(t)
		all := a.Merged(b).Merged(c)
		for _, other := range []Record{a.Merged(b.Merged(c)), c.Merged(b).Merged(a), all.Merged(a), all.Merged(all)} {
			if !other.Equal(all) {
				t.Fatalf("got %+v and %+v", all, other)
			}
		}
	})
}

func TestRecord_KeepsItsNameAndItsHoldsWhenItIsFull(t *testing.T) {
	var record Record
	record.Add(Fact{Kind: FactName, ID: RouteOfName("shop"), Name: "shop", AtMs: 1}, NewHold(FactHubSuspension, "first", 2))
	for i := range MaxFacts + 10 {
		record.Add(NewHold(FactSuspension, fmt.Sprint(i), int64(3+i)))
		record.End(FactSuspension)
	}
	if name, _ := record.Name(); len(record.Facts) != MaxFacts || name.Name != "shop" || !record.Held(FactHubSuspension) {
		t.Errorf("got %d facts, the name %q and the holds %+v", len(record.Facts), name.Name, record.Holds())
	}
}

func TestRecord_LetsNoKindOfFactDisplaceAnother(t *testing.T) {
	kinds := []func(n int) Fact{
		func(n int) Fact { return Fact{Kind: FactSuspension, ID: routeOf('h', fmt.Sprint(n)), Ended: true} },
		func(n int) Fact { return Fact{Kind: FactKey, ID: RouteOfKey(fmt.Sprint(n)), Key: "works"} },
		func(n int) Fact { return Fact{Kind: FactName, ID: RouteOfName(fmt.Sprint(n)), Name: fmt.Sprint(n)} },
	}
	for frequent := range kinds {
		var record Record
		var wanted []Fact
		for n := range 2 * MaxFacts {
			kind := frequent
			if n < 300 || n >= 2*MaxFacts-len(kinds) { // the oldest and the newest facts are of all kinds
				kind = n % len(kinds)
			}
			fact := kinds[kind](n)
			fact.AtMs = int64(n)
			if record.Add(fact); kind != frequent || n >= 2*MaxFacts-100 {
				wanted = append(wanted, fact)
			}
		}
		for _, fact := range wanted {
			if !slices.Contains(record.Facts, fact) {
				t.Fatalf("many facts like %+v have displaced %+v", kinds[frequent](0), fact)
			}
		}
	}
}

func TestRecord_HoldsItsNewestKeysHoweverLargeTheyAre(t *testing.T) {
	databases := make([]string, MaxBoundDatabases)
	for i := range databases {
		databases[i] = fmt.Sprintf("d%0*d", MaxDatabaseName-1, i)
	}
	binding, badBinding := NewBinding(databases, "")
	restriction, badRestriction := NewRestriction(strings.Repeat("r", 63), map[string]any{"a": strings.Repeat("x", MaxAttributeBytes-16)})
	binding, badRole := binding.Restrict(restriction, databases[0])
	if err := errors.Join(badBinding, badRestriction, badRole); err != nil {
		t.Fatal(err)
	}
	hold := NewHold(FactSuspension, "seed", 1)
	record := Record{Tenant: IDFromNumber(1), Facts: []Fact{hold}}
	for i := range int64(700) {
		record.Add(KeyFact(&KeyRecord{
			ID: fmt.Sprintf("%016d", i), Name: strings.Repeat("n", MaxKeyName), Kind: KeyLive, Role: RoleTenant, Tenant: record.Tenant, CreatedAtMs: i + 1,
			AuthVersion: 1, SecretSHA256: SecretHash{1}, Narrowing: Narrowing{Binding: binding},
		}))
	}
	newest := slices.DeleteFunc(record.UnrevokedKeys(), func(key KeyRecord) bool { return key.CreatedAtMs <= 700-256 })
	if len(newest) != 256 || record.keyBytes() > maxKeyFactsBytes || !record.Held(FactSuspension) {
		t.Errorf("the record has %d of its newest keys in %d bytes, and its hold: %v", len(newest), record.keyBytes(), record.Held(FactSuspension))
	}
}
