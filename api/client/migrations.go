package client

import (
	"cmp"
	"context"
	"net/http"

	"github.com/hivellm/nexus/api/types"
)

// Migrate applies the scripts of a list that the database lacks (docs/MIGRATIONS.md). It is safe to repeat. An [*Error] names the
// script at fault, and has what was applied before it.
func (c *Client) Migrate(ctx context.Context, request types.MigrationRequest) (types.MigrationReport, error) {
	request.Database = cmp.Or(request.Database, c.database)
	return doJSON[types.MigrationReport](ctx, c, Request{Method: http.MethodPost, Path: "/migrations", Safe: true}, request)
}

// Migrations returns the record of migrations in a tenant's database, which is "" for the default one.
func (a Admin) Migrations(ctx context.Context, tenant, database string) (types.MigrationRecord, error) {
	return get[types.MigrationRecord](ctx, a.client, tenantPath(tenant)+"/migrations"+databaseParameter(database))
}
