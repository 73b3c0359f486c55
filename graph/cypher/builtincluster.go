package cypher

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// routeSeconds is how long a client may use a routing table, as with Bolt's message ROUTE.
const routeSeconds = 30

// clusterProcedures tell no more of the cluster than Bolt's routing table does.
func clusterProcedures() []*fn.Procedure {
	routing := fn.Procedure{
		Name: "dbms.routing.getRoutingTable", Description: "the Bolt addresses of the nodes that write, read and route", Server: true, Optional: 1,
		Params: []fn.Param{{Name: "context", Types: fn.Map}, {Name: "database", Types: fn.Text}}, Columns: []string{"ttl", "servers"}, Call: deployed(routingTable),
	}
	deprecated := routing
	deprecated.Name, deprecated.DeprecatedBy = "dbms.cluster.routing.getRoutingTable", routing.Name
	return []*fn.Procedure{&routing, &deprecated, {
		Name: "dbms.cluster.overview", Description: "the live nodes, with their role for each of your databases", Server: true,
		Columns: []string{"id", "addresses", "databases", "groups"}, Call: deployed(overview),
	}, {
		Name: "dbms.info", Description: "your tenant, as the database `system`", Server: true, Columns: []string{"id", "name", "creationDate"},
		Call: deployed(func(d fn.Deployment, _ []value.Value, yield func([]value.Value) error) error {
			id, created := d.Tenant()
			return yield(textValues([]string{id, "system", created.UTC().Format(creationLayout)}))
		}),
	}}
}

// deployed returns the body of a procedure that has no rows outside a cluster.
func deployed(call func(fn.Deployment, []value.Value, func([]value.Value) error) error) func(*fn.Context, []value.Value, func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		if d, ok := c.Server.(fn.Deployment); ok {
			return call(d, args, yield)
		}
		return nil
	}
}

func routingTable(d fn.Deployment, args []value.Value, yield func([]value.Value) error) error {
	asked := func(name string) bool { return strings.EqualFold(name, args[1].Str()) }
	known := func(one fn.Database) bool { return asked(one.Name) || slices.ContainsFunc(one.Aliases, asked) }
	if !args[1].IsNull() && !asked("") && !slices.ContainsFunc(d.Databases(), known) {
		return invalid("the database %.80q does not exist", args[1].Str())
	}
	role := func(name string, addresses []string) value.Value {
		return value.MapOf(value.NewMap([]string{"addresses", "role"}, []value.Value{value.List(textValues(addresses)), value.String(name)}))
	}
	all, leader := d.BoltAddresses()
	return yield([]value.Value{value.Int(routeSeconds), value.List([]value.Value{role("WRITE", leader), role("READ", all), role("ROUTE", all)})})
}

func overview(d fn.Deployment, _ []value.Value, yield func([]value.Value) error) error {
	all, leader := d.BoltAddresses()
	for _, address := range all {
		role := "FOLLOWER"
		if slices.Contains(leader, address) {
			role = "LEADER"
		}
		var roles value.MapBuilder
		for _, database := range d.Databases() {
			roles.Set(database.Name, value.String(role))
		}
		addresses := value.List([]value.Value{value.String("bolt://" + address)})
		if err := yield([]value.Value{value.String(address), addresses, value.MapOf(roles.Map()), value.List(nil)}); err != nil {
			return err
		}
	}
	return nil
}
