package tenancy

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// The names of all permissions, repeated here so that a change of the table is noticed.
const (
	promisedTenant = `cypher.read cypher.write schema.read schema.write stats.read database.read database.write
		data.import data.export tx audit.read health.read key.derive`
	promisedTools = `read_cypher write_cypher execute_cypher get_schema explain_cypher get_stats create_node
		create_relationship update_node delete_node find_nodes get_neighbors find_path upsert_graph list_databases
		create_entities create_relations add_observations delete_entities delete_observations delete_relations
		read_graph search_nodes open_nodes remember recall forget merge_entities connect list_scopes limit_scopes`
	promisedAdministrative = `metrics.read cluster.read cluster.write tenant.read tenant.write key.read key.write
		backup query.admin audit.admin mcp.cluster_status mcp.list_tenants mcp.tenant_usage`
)

func TestFunctions_AreTheDocumentedOnes(t *testing.T) {
	var want []string
	want = append(want, strings.Fields(promisedTenant)...)
	for tool := range strings.FieldsSeq(promisedTools) {
		want = append(want, "mcp."+tool)
	}
	administrative := strings.Fields(promisedAdministrative)
	want = append(want, administrative...)

	var have []string
	for _, f := range Permissions() {
		if f.Authenticator() != ByKey {
			if f.Grantable() || f.Administrative() || f.Charged() {
				t.Errorf("%s is not for keys, but is grantable, administrative or charged", f)
			}
			continue
		}
		have = append(have, f.Name())
		if f.Administrative() != slices.Contains(administrative, f.Name()) {
			t.Errorf("%s: got administrative %v", f, f.Administrative())
		}
		if !f.Grantable() {
			t.Errorf("%s cannot be granted", f)
		}
	}
	if !slices.Equal(have, want) {
		t.Errorf("got functions %v, want %v", have, want)
	}
}

func TestFunctions_TableIsComplete(t *testing.T) {
	if len(permissionTable) != lastListed+3 {
		t.Fatalf("got %d rows for %d functions, the zero function and two markers", len(permissionTable), lastListed)
	}
	seen := map[string]bool{}
	for _, f := range Permissions() {
		if f.Name() == "" || seen[f.Name()] || f.Authenticator() == ByNobody {
			t.Errorf("function %d %q has no name, a duplicate name, or no authenticator", f.number, f)
		}
		seen[f.Name()] = true
		if found, ok := LookupPermission(f.Name()); !ok || found != f {
			t.Errorf("%s is found as %s", f, found)
		}
		if tool := f.Tool(); tool != "" {
			if found, ok := LookupTool(tool); !ok || found != f {
				t.Errorf("tool %s is found as %s", tool, found)
			}
		}
	}
	if PermissionByPlan.Name() != "(by plan)" || PermissionAnyKey.Name() != "(any key)" || PermissionPeerJoin.Name() != "peer.join" ||
		PermissionMCPTenantUsage.Name() != "mcp.tenant_usage" || PermissionMCPOpenNodes.Name() != "mcp.open_nodes" || PermissionHealthRead.Name() != "health.read" {
		t.Error("functions do not match their rows")
	}
	for _, marker := range []Permission{{}, PermissionByPlan, PermissionAnyKey, {255}} {
		if _, ok := LookupPermission(marker.Name()); ok || marker.Grantable() || slices.Contains(Permissions(), marker) {
			t.Errorf("marker %q is treated as a function", marker)
		}
	}
	if _, ok := LookupTool(""); ok {
		t.Error("LookupTool found a tool without a name")
	}
}

func TestFunction_Charges(t *testing.T) {
	free := "schema.read stats.read database.read tx audit.read health.read"
	for _, f := range Permissions() {
		want := f.Authenticator() == ByKey && !f.Administrative() && !slices.Contains(strings.Fields(free), f.Name())
		if f.Charged() != want {
			t.Errorf("%s: got charged %v, want %v", f, f.Charged(), want)
		}
	}
	if !PermissionByPlan.Charged() || PermissionAnyKey.Charged() {
		t.Error("want PermissionByPlan charged, and PermissionAnyKey free")
	}
}

// modelAllows is the rule of docs/specs/keys.md, applied to names.
func modelAllows(role Role, list *[]string, name string) bool {
	administrative := slices.Contains(strings.Fields(promisedAdministrative), name)
	tool, isTool := strings.CutPrefix(name, "mcp.")
	tenants := slices.Contains(strings.Fields(promisedTenant), name) || isTool && slices.Contains(strings.Fields(promisedTools), tool)
	var may bool
	switch role {
	case RoleTenant:
		may = tenants
	case RoleOperator:
		may = administrative || name == "health.read"
	}
	return may && (list == nil || slices.Contains(*list, name))
}

func drawList(t *rapid.T) *[]string {
	if rapid.Bool().Draw(t, "absent") {
		return nil
	}
	var names []string
	for _, f := range Permissions() {
		names = append(names, f.Name())
	}
	names = append(names, "(by plan)", "(any key)", "mcp.", "future.function", "Cypher.Read")
	list := rapid.SliceOfN(rapid.SampledFrom(names), 0, 40).Draw(t, "list")
	return &list
}

func TestFunctionSet_AllowsAsTheRuleSays(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		list := drawList(t)
		set, err := PermissionSetOf(list)
		if err != nil {
			t.Fatal(err)
		}
		data, err := msgpack.Marshal(set)
		if err != nil {
			t.Fatal(err)
		}
		var stored PermissionSet
		if err := msgpack.Unmarshal(data, &stored); err != nil || !stored.Equal(set) {
			t.Fatalf("%+v was decoded as %+v with error %v", set, stored, err)
		}
		for _, role := range []Role{RoleTenant, RoleOperator, "", "root"} {
			for _, f := range append(Permissions(), PermissionByPlan, PermissionAnyKey, Permission{}) {
				want := modelAllows(role, list, f.Name())
				if set.Allows(role, f) != want || stored.Allows(role, f) != want {
					t.Fatalf("role %q, list %v, function %s: want allowed %v", role, list, f, want)
				}
			}
		}
	})
}

func TestFunctionSet_DistinguishesAbsentEmptyAndZero(t *testing.T) {
	empty, err := OnlyPermissions()
	if err != nil {
		t.Fatal(err)
	}
	if empty.Absent() || !EveryPermission().Absent() || !empty.Equal(PermissionSet{}) || empty.Equal(EveryPermission()) {
		t.Error("the absent and the empty set are not told apart")
	}
	list, _ := OnlyPermissions("tx", "cypher.read", "tx")
	for set, want := range map[string]PermissionSet{`null`: EveryPermission(), `[]`: empty, `["cypher.read","tx"]`: list} {
		if data, err := json.Marshal(want); err != nil || string(data) != set {
			t.Errorf("JSON %s, want %s (%v)", data, set, err)
		}
	}
	if err := json.Unmarshal([]byte(`[]`), &list); err == nil {
		t.Error("a FunctionSet was decoded from JSON")
	}
}

func TestFunctionSet_CheckForNamesWhatCannotBeGranted(t *testing.T) {
	for _, c := range []struct {
		role  Role
		name  string
		known bool
	}{
		{RoleTenant, "cypher.reed", false}, {RoleTenant, "tenant.write", true}, {RoleTenant, "peer.forward", true},
		{RoleOperator, "cypher.read", true}, {RoleOperator, "(by plan)", false}, {RoleTenant, "mcp.tenant_usage", true},
	} {
		set, err := OnlyPermissions("health.read", c.name)
		if err != nil {
			t.Fatal(err)
		}
		var refused *PermissionNameError
		if err := set.CheckFor(c.role); !errors.As(err, &refused) || refused.Name != c.name || refused.Known != c.known {
			t.Errorf("%s for %s: got %v, want a FunctionNameError with known %v", c.name, c.role, err, c.known)
		}
	}
	good, _ := OnlyPermissions("health.read", "mcp.tenant_usage")
	if err := good.CheckFor(RoleOperator); err != nil {
		t.Error(err)
	}
	if err := EveryPermission().CheckFor(RoleTenant); err != nil {
		t.Error(err)
	}
}

func TestFunctionSet_IsBounded(t *testing.T) {
	for _, bad := range [][]string{make([]string, 1), {"a\nb"}, {"\xff"}, {strings.Repeat("a", MaxPermissionName+1)}, make([]string, MaxPermissionNames+1)} {
		if _, err := OnlyPermissions(bad...); err == nil {
			t.Errorf("%d names %.20q were accepted", len(bad), bad[0])
		}
	}
}
