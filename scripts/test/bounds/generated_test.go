package bounds

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/size"
)

// largeArguments has, by the beginning of a type, the largest value that fits beside others into a query's memory on the plan free.
var largeArguments = [][2]string{
	{"STRING", "text"}, {"LIST", "list"}, {"MAP", "map"}, {"INTEGER", "1000000000"}, {"FLOAT", "1e9"}, {"NUMBER", "1000000000"}, {"BOOLEAN", "true"},
	{"NODE", "nodes[0]"}, {"RELATIONSHIP", "relationships(path)[0]"}, {"PATH", "path"}, {"DURATION", "duration('P1000Y')"}, {"VECTOR", "list"},
	{"DATE", "date()"}, {"ZONED", "datetime()"}, {"LOCAL", "localdatetime()"}, {"POINT", "point({x: 1, y: 1})"}, {"ANY", "list"},
	{"BYTES", "list"}, {"UUID", "uuid()"},
}

// largeLists are the lists with which each procedure is called.
var largeLists = map[string]string{"nodes": "nodes", "names": "[i IN range(1, 10 * size(nodes)) | 'name' + i]"}

// signature is a procedure or a function, with the types of its parameters.
type signature struct {
	name  string
	types []string
}

// signatures lists what SHOW PROCEDURES or SHOW FUNCTIONS has.
func (r *rig) signatures(kind string) (all []signature) {
	var shown struct{ Rows [][2]json.RawMessage }
	r.must(http.MethodPost, "/cypher", `{"query":"SHOW `+kind+` YIELD name, argumentDescription"}`, &shown)
	for _, row := range shown.Rows {
		var s signature
		var parameters []struct{ Type string }
		if err := cmp.Or(json.Unmarshal(row[0], &s.name), json.Unmarshal(row[1], &parameters)); err != nil {
			r.t.Fatal(err)
		}
		for _, p := range parameters {
			s.types = append(s.types, p.Type)
		}
		all = append(all, s)
	}
	return all
}

// arguments returns the entry of largeArguments for each parameter.
func (s signature) arguments(t *testing.T) (arguments []string) {
	for _, typeName := range s.types {
		at := slices.IndexFunc(largeArguments, func(a [2]string) bool { return strings.HasPrefix(typeName, a[0]) })
		if at < 0 {
			t.Fatalf("%s takes %s, which largeArguments lacks", s.name, typeName)
		}
		arguments = append(arguments, largeArguments[at][1])
	}
	return arguments
}

func TestProcedures_StayWithinBounds(t *testing.T) {
	r := newRig(t)
	for _, s := range r.signatures("PROCEDURES") {
		if arguments := s.arguments(t); size.IsLong() || s.name == "db.cdc.query" || s.name == "apoc.meta.data" {
			t.Run(s.name, func(t *testing.T) { r.attackProcedure(t, s.name, arguments) })
		}
	}
}

// firstColumn returns the YIELD clause for a procedure's first column, or "" if it has none.
func (r *rig) firstColumn(procedure string) string {
	var columns struct{ Rows [][][]struct{ Name string } }
	r.must(http.MethodPost, "/cypher", `{"query":"SHOW PROCEDURES YIELD name, returnDescription WHERE name = '`+procedure+`' RETURN returnDescription"}`, &columns)
	if returned := columns.Rows[0][0]; len(returned) > 0 {
		return " YIELD `" + returned[0].Name + "` AS result"
	}
	return ""
}

// attackProcedure calls a procedure in a statement that fails in the end, so that the next one finds the same graph.
func (r *rig) attackProcedure(t *testing.T, name string, arguments []string) {
	r.t = t
	yield := r.firstColumn(name)
	for _, list := range slices.Sorted(maps.Keys(largeLists)) {
		given := map[string]string{"text": fmt.Sprintf("apoc.text.repeat('word ', %d)", 100*r.nodes), "list": largeLists[list], "map": "{}"}
		values := slices.Clone(arguments)
		for i, argument := range values {
			values[i] = cmp.Or(given[argument], argument)
		}
		query := "MATCH (n:Item) WITH collect(n) AS nodes MATCH path = ()-->() WITH nodes, path LIMIT 1 " +
			"CALL " + name + "(" + strings.Join(values, ", ") + ")" + yield + " WITH count(*) AS rows RETURN rows / 0"
		call := request{http.MethodPost, "/cypher", `{"query":` + strconv.Quote(query) + `}`, jsonHeaders}
		r.judge(t, len(call.body), r.connections, r.measure(slices.Repeat([]request{call}, r.connections)))
		if !slices.Contains(arguments, "list") {
			return
		}
	}
}

// schema is a tool's JSON schema, or a part of it.
type schema struct {
	Type                         string
	Enum                         []string
	Maximum, MaxLength, MaxItems int
	Items                        *schema
	AnyOf                        []*schema
	Properties                   map[string]*schema
	Required                     []string
}

// small returns a valid value. Its strings differ by number.
func (s *schema) small(number int) string {
	switch {
	case s.AnyOf != nil:
		return s.AnyOf[0].small(number)
	case s.Enum != nil:
		return strconv.Quote(s.Enum[0])
	}
	switch s.Type {
	case "string":
		return fmt.Sprintf(`"name %d"`, number)
	case "boolean":
		return "false"
	case "array":
		return "[" + s.Items.small(number) + "]"
	case "object":
		return s.object(number, "", "")
	}
	return "1"
}

// object returns an object with its required members, and with another value for one member.
func (s *schema) object(number int, member, value string) string {
	var members []string
	if member != "" {
		members = append(members, strconv.Quote(member)+":"+value)
	}
	for _, name := range s.Required {
		if name != member {
			members = append(members, strconv.Quote(name)+":"+s.Properties[name].small(number))
		}
	}
	if s.Properties == nil {
		members = append(members, fmt.Sprintf(`"k":%d`, number))
	}
	return "{" + strings.Join(members, ",") + "}"
}

// large returns the largest valid value of up to so many bytes, or "" if the schema has only small ones.
func (s *schema) large(bytes, number int) string {
	switch {
	case s.AnyOf != nil:
		return s.AnyOf[0].large(bytes, number)
	case s.Type == "string" && s.Enum == nil:
		return repeated(min(bytes, cmp.Or(s.MaxLength, bytes)), fmt.Sprintf(`"n%d `, number), "w#", " ", `"`)
	case s.Type == "array":
		items := make([]string, min(s.MaxItems, max(1, bytes/64)))
		for i := range items {
			items[i] = cmp.Or(s.Items.large(bytes/len(items), i), s.Items.small(i))
		}
		return "[" + strings.Join(items, ",") + "]"
	case s.Type == "object" && s.Properties == nil:
		return repeated(bytes, "{", `"p#":1`, ",", "}")
	case s.Type == "object":
		for _, name := range slices.Backward(s.Required) {
			if value := s.Properties[name].large(bytes*3/4, number); value != "" {
				return s.object(number, name, value)
			}
		}
	}
	return ""
}

// crowded returns a list of objects in which a member has as many short items as fit into so many bytes.
func (s *schema) crowded(bytes int, member string, item *schema) string {
	count := min(s.Items.Properties[member].MaxItems, 300)
	items := make([]string, count)
	for i := range items {
		items[i] = strings.Replace(item.small(i), "name ", "", 1)
	}
	list := "[" + strings.Join(items, ",") + "]"
	objects := make([]string, min(s.MaxItems, max(1, bytes/(len(list)+64))))
	for i := range objects {
		objects[i] = s.Items.object(i, member, list)
	}
	return "[" + strings.Join(objects, ",") + "]"
}

// crowdedInputs returns an input for each form of item of each list within the objects of a tool's list.
func (t tool) crowdedInputs(name string) (inputs []input) {
	outer := t.InputSchema.Properties[name]
	if outer.Items == nil {
		return nil
	}
	for _, member := range slices.Sorted(maps.Keys(outer.Items.Properties)) {
		if inner := outer.Items.Properties[member].Items; inner != nil {
			for form, item := range append(inner.AnyOf, inner)[:max(1, len(inner.AnyOf))] {
				inputs = append(inputs, input{name: fmt.Sprint(name, ".", member, form), body: func(bytes int) string {
					return t.call(t.InputSchema.object(0, name, outer.crowded(bytes-1024, member, item)))
				}})
			}
		}
	}
	return inputs
}

// placeArguments choose where a tool works. Only a short name of something that exists lets it begin.
var placeArguments = []string{"database", "scope", "bookmark", "cursor", "embedder"}

type tool struct {
	Name        string
	InputSchema *schema
}

func (t tool) call(arguments string) string {
	return `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + t.Name + `","arguments":` + arguments + `}}`
}

func (r *rig) tools() []tool {
	var listed struct{ Result struct{ Tools []tool } }
	r.must(http.MethodPost, "/mcp", `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`, &listed)
	if len(listed.Result.Tools) == 0 {
		r.t.Fatal("no tool is listed")
	}
	return listed.Result.Tools
}

func TestTools_StayWithinBounds(t *testing.T) {
	r := newRig(t)
	for _, tool := range r.tools() {
		call, s := tool.call, tool.InputSchema
		inputs := []input{fixed("plain", call(s.small(0)))}
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			if member := s.Properties[name]; len(member.large(smallestInput, 0)) > smallestInput/8 && !slices.Contains(placeArguments, name) {
				inputs = append(inputs, input{name: name, body: func(bytes int) string { return call(s.object(0, name, member.large(bytes-1024, 0))) }})
			}
			inputs = append(inputs, tool.crowdedInputs(name)...)
		}
		if !size.IsLong() && tool.Name != "read_cypher" && tool.Name != "recall" {
			continue
		}
		for _, in := range inputs {
			t.Run(tool.Name+"/"+in.name, func(t *testing.T) { r.attack(t, http.MethodPost, "/mcp", in) })
		}
	}
}
