package graph_test

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/graph/viewtest"
	"github.com/hivellm/nexus/scripts/test/seed"
)

func unpaced(uint64) error { return nil }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// viewText describes what readers can learn of a graph beyond its entities: figures, names, index entries and search results.
func viewText(g *graph.Graph) string {
	meta := g.Meta()
	text := fmt.Sprintln(graphText(g), meta.Digest, meta.Nodes, meta.Relationships, meta.Bytes, meta.Expiry, g.Schema().Constraints(), graph.StateOf(g).Empty())
	labels, types, keys := g.Names()
	for _, names := range []func(func(string, bool) bool){labels, types, keys} {
		for name, used := range names {
			text += fmt.Sprintln(name, used, g.RecentlyFreed(name))
		}
	}
	for _, d := range g.Schema().Indexes() {
		text += fmt.Sprintln(d.ID, d.Name, d.State, d.OwningConstraint, d.Settings.Len())
		if x, isRange := g.Schema().Index(d.Name); isRange {
			text += fmt.Sprintln(d.Name, x.Len(), x.DistinctEstimate(), x.IsUnique())
		}
	}
	if words, err := g.Search("words", graph.FulltextIndex); err == nil {
		text += fmt.Sprintln(must(words.Words(graph.Words{Query: "ann bob"})))
	}
	if near, err := g.Search("near", graph.VectorIndex); err == nil {
		text += fmt.Sprintln(must(near.Nearest(graph.Nearest{Vector: []float32{1, 1}, K: 3})))
	}
	return text
}

func TestView_EqualsANaiveStrip(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		role, attributes := viewtest.DrawRole(t), viewtest.DrawAttributes(t)
		source := viewtest.DrawGraph(t)
		shared := must(graph.NewView(source, role, unpaced))
		own := must(shared.WithAttributes(attributes, unpaced))
		for range rapid.IntRange(1, 8).Draw(t, "writes") {
			before, beforeText := own, viewText(own.Graph())
			source = viewtest.DrawWrite(t, source)
			shared, own = must(shared.CatchUp(source, unpaced)), must(own.CatchUp(source, unpaced))
			fresh := must(must(graph.NewView(source, role, unpaced)).WithAttributes(attributes, unpaced))
			forked := must(shared.WithAttributes(attributes, unpaced))
			want := viewText(viewtest.Strip(source, role, attributes))
			for name, v := range map[string]*graph.View{"caught up": own, "built anew": fresh, "forked": forked} {
				if got := viewText(v.Graph()); got != want {
					t.Fatalf("the view that was %s has\n%s\nwant\n%s", name, got, want)
				}
				if kept, counted := v.Graph().RecountMemory(); kept != counted {
					t.Fatalf("the view that was %s accounts for %d bytes, and has %d", name, kept, counted)
				}
			}
			if got, want := viewText(shared.Graph()), viewText(viewtest.Strip(source, role, nil)); got != want {
				t.Fatalf("the view without attributes has\n%s\nwant\n%s", got, want)
			}
			if viewText(before.Graph()) != beforeText {
				t.Fatal("catching up has changed an earlier view")
			}
		}
	})
}

func grantAll(entity graph.EntityKind) graph.Privilege {
	return graph.Privilege{Action: graph.GrantMatch, Entity: entity}
}

func roleOf(privileges ...graph.Privilege) graph.Role {
	role := graph.Role{Name: "member"}
	role.Add(privileges...)
	return role
}

func TestView_TakesNoHistoryFromItsSource(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, wide)
	must(d.CreateNode([]string{"Sealed", "Z"}, nil))
	visible := must(d.CreateNode([]string{"A", "Z"}, nil))
	last := must(d.CreateNode([]string{"Sealed"}, nil))
	must(d.CreateRelationship("R", visible, last, nil))
	role := roleOf(grantAll(graph.NodeEntity), grantAll(graph.RelationshipEntity), graph.Privilege{Action: graph.DenyTraverse, Name: "Sealed"})
	g := must(graph.NewView(d.Graph(), role, unpaced)).Graph()
	if meta := g.Meta(); meta.NextNode != uint64(visible)+1 || meta.NextRelationship != 0 {
		t.Errorf("the next ids are %d and %d, which tell of hidden entities", meta.NextNode, meta.NextRelationship)
	}
	if got := graph.LabelsInOrder(g, visible); !slices.Equal(got, []string{"A", "Z"}) {
		t.Errorf("the order of the labels is %v, which a hidden node has caused", got)
	}
}

func TestView_EndsWithTheErrorOfItsPace(t *testing.T) {
	source, stop := social(t, 2000, 2), errors.New("stop")
	role := roleOf(grantAll(graph.NodeEntity), grantAll(graph.RelationshipEntity))
	var calls int
	must(graph.NewView(source, role, func(uint64) error { calls++; return nil }))
	if calls < 6000/128 {
		t.Fatalf("6000 entities were copied with %d checkpoints", calls)
	}
	for _, at := range []int{1, calls / 2, calls} {
		_, err := graph.NewView(source, role, func(uint64) error {
			if at--; at == 0 {
				return stop
			}
			return nil
		})
		if !errors.Is(err, stop) {
			t.Errorf("got %v", err)
		}
	}
}

func TestRole_HasOneRecordForEqualRules(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		role := viewtest.DrawRole(t)
		shuffled := roleOf(rapid.Permutation(slices.Concat(role.Privileges, role.Privileges)).Draw(t, "order")...)
		record := graph.RoleIn(graph.StateOf(withRoles(graph.Empty(), role)), role.Name)
		if other := graph.RoleIn(graph.StateOf(withRoles(graph.Empty(), shuffled)), role.Name); other != record {
			t.Fatalf("%v and %v differ", record, other)
		}
		if got := must(record.Decode(role.Name)); len(role.Privileges) > 0 && !reflect.DeepEqual(got, role) {
			t.Fatalf("got %v, want %v", got, role)
		}
	})
}

func withRoles(g *graph.Graph, roles ...graph.Role) *graph.Graph {
	d := graph.NewDraft(g, graph.VersionID{Sequence: g.Stamp().Sequence + 1}, wide)
	for _, role := range roles {
		must(0, graph.SetRole(d, role))
	}
	return d.Graph()
}

func TestRole_RecordIsGolden(t *testing.T) {
	role := roleOf(graph.Privilege{Action: graph.DenyRead, Entity: graph.RelationshipEntity, Name: "WROTE", Property: "fee"}, graph.Privilege{
		Action: graph.GrantMatch, Name: "Doc",
		Conditions: []graph.Condition{{Property: "team", In: true, Attribute: "teams"}, {Property: "level", Literal: value.AppendEncoded(nil, value.Int(1))}},
	})
	const want = `1 active [{"action":1,"entity":1,"name":"WROTE","property":"fee"},{"action":2,"entity":0,"name":"Doc","conditions":` +
		`[{"property":"level","literal":"AQ=="},{"property":"team","in":true,"attribute":"teams"}]}]`
	if got := graph.StateOf(withRoles(graph.Empty(), role)).Get("role/member"); got != want {
		t.Errorf("got %s", got)
	}
	for _, unknown := range []string{`2 active []`, `1 active [{"action":3}]`, `1 active [{"action":2,"unless":1}]`, `1 active [{"action":1,"conditions":[{"property":"a","attribute":"b"}]}]`} {
		if _, err := graph.RoleIn(graph.State{}.With("role/member", unknown), "member").Decode("member"); err == nil {
			t.Errorf("%s was decoded", unknown)
		}
	}
}

func TestPauseChangedRoles_KeepsOnlyEqualActiveRoles(t *testing.T) {
	named := func(name string, paused bool, privileges ...graph.Privilege) graph.Role {
		return graph.Role{Name: name, Paused: paused, Privileges: privileges}
	}
	all := grantAll(graph.NodeEntity)
	incoming := withRoles(graph.Empty(), named("equal", false, all), named("wider", false, all), named("dropped", false), named("still", false, all), named("came", true))
	replaced := withRoles(graph.Empty(), named("equal", false, all), named("wider", false), named("still", true, all), named("came", false))
	changes := must(graph.PauseChangedRoles(incoming.Stamp(), graph.StateOf(incoming), graph.StateOf(replaced)))
	after := must(graph.Apply(graph.Input{Meta: incoming.Meta(), Graph: incoming, Changes: changes})).Graph
	for name, record := range graph.RolesIn(graph.StateOf(after)) {
		if record.Active() != (name == "equal" || name == "came") || record.Rules() != graph.RoleIn(graph.StateOf(incoming), name).Rules() {
			t.Errorf("the role %s has the record %v", name, record)
		}
	}
}

func TestRole_DoesNotOverwriteAConcurrentChange(t *testing.T) {
	base := withRoles(graph.Empty(), roleOf())
	denial := graph.Privilege{Action: graph.DenyRead, Property: "salary"}
	for later, want := range map[*graph.Graph]error{withRoles(base, roleOf(denial)): graph.ErrRoleChanged, withRoles(base, graph.Role{Name: "other"}): nil} {
		d := graph.NewDraft(base, base.Stamp(), wide)
		d.AllowRebase()
		must(0, graph.SetRole(d, roleOf(grantAll(graph.NodeEntity))))
		committed := graph.NewDraft(later, graph.VersionID{Sequence: 9}, wide).Continue(d.Freeze())
		_, moved := d.Rebase(later, nil, nil)
		if !errors.Is(committed, want) || !errors.Is(moved, want) {
			t.Errorf("got %v, want %v", cmp.Or(committed, moved), want)
		}
	}
}
