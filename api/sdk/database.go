package sdk

import (
	"context"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// The SDK's getDatabase sends showDatabase, and reads columns that Neo4j's listing does not have.
const (
	showDatabase    = "SHOW DATABASE $name"
	showWithFigures = showDatabase + ` YIELD * RETURN $name AS name, type, aliases, access, address, role, writer, requestedStatus,
		currentStatus, statusMessage, default, home, constituents, $path AS path, $createdAt AS createdAt, $nodeCount AS nodeCount,
		$relationshipCount AS relationshipCount, $storageSize AS storageSize`
)

// Database returns the SDK's DatabaseInfo. A database has no files of its own, so its path is that of its route.
func Database(d api.DatabaseInfo) value.Value {
	return value.MapOf(value.NewMap([]string{"name", "path", "createdAt", "nodeCount", "relationshipCount", "storageSize"}, []value.Value{
		value.String(d.Name), value.String("/databases/" + d.Name), value.Int(d.CreatedAtMs / 1000),
		value.Int(int64(d.Nodes)), value.Int(int64(d.Relationships)), value.Int(int64(d.Bytes)),
	}))
}

// AddFigures adds the columns of Database to the query of getDatabase, if the key may read them. It leaves any other request
// as it is.
func AddFigures(ctx context.Context, service *api.Service, request *statement.Request) error {
	if request.Query != showDatabase || !request.Principal.Allows(tenancy.PermissionDatabaseRead) {
		return nil
	}
	name, _ := request.Parameters.Lookup("name")
	if name.Kind() != value.KindString {
		return nil
	}
	databases, err := service.Databases(ctx, request.Principal)
	for _, d := range databases {
		if d.Name == tenancy.CanonicalDatabase(name.Str()) {
			d.Name = name.Str()
			request.Query, request.Parameters = showWithFigures, Database(d).Map()
		}
	}
	return err
}
