package bolt

import (
	"errors"
	"strings"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/graph/value"
)

// routeSeconds is how long a client may use a routing table. It is short, since a client that meets a node which is gone asks
// again anyway, but learns of new nodes only then.
const routeSeconds = 30

// route is ROUTE: the leader writes, all live nodes read and route.
func (s *session) route(f []value.Value) error {
	if f[0].Kind() != value.KindMap || f[1].Kind() != value.KindList {
		return broken(codeInvalid, "ROUTE needs a map and a list of bookmarks")
	}
	options := f[2]
	if !s.version.atLeast(4, 4) { // the field is the name of the database, or null
		options = value.MapOf(value.NewMap([]string{"db"}, []value.Value{f[2]}))
	}
	e := extraOf(options)
	database := strings.ToLower(e.text("db"))
	if e.err != nil {
		return e.err
	}
	if err := s.renew(); err != nil {
		return err
	}
	service := s.server.config.Service
	if err := service.HasDatabase(s.context, s.principal, database); admission.IsNotFound(err) {
		return &failure{codeNoDatabase, "Unable to get a routing table for database '" + s.named(database) + "' because this database does not exist"}
	} else if err != nil && (database != "" || s.principal.Tenant().IsZero() || !lacksPermission(err)) {
		return err
	}
	all, writers := service.BoltAddresses(s.context)
	if len(all) == 0 {
		return &failure{codeUnavailable, "No node of the cluster can be reached over Bolt at the moment"}
	}
	table := &fields{}
	answer := &fields{}
	table.int("ttl", routeSeconds)
	table.text("db", s.named(database))
	table.key("servers")
	table.bytes = packstream.AppendListSize(table.bytes, 3)
	for _, role := range []struct {
		name  string
		nodes []string
	}{{"WRITE", writers}, {"READ", all}, {"ROUTE", all}} {
		server := &fields{}
		server.text("role", role.name)
		server.key("addresses")
		server.bytes = packstream.AppendListSize(server.bytes, len(role.nodes))
		for _, address := range role.nodes {
			server.bytes = packstream.AppendString(server.bytes, address)
		}
		table.bytes = server.appendTo(table.bytes)
	}
	answer.key("rt")
	answer.bytes = table.appendTo(answer.bytes)
	return s.succeed(answer)
}

// lacksPermission reports whether a key may run no query. A driver that gives each query its own key connects with such a one, and needs a table too.
func lacksPermission(err error) bool {
	refused, ok := errors.AsType[*apierror.Error](err)
	return ok && refused.Code == apierror.FunctionNotAllowed
}
