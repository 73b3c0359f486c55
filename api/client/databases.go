package client

import (
	"cmp"
	"context"
	"net/http"
	"net/url"

	"github.com/hivellm/nexus/api/types"
)

func get[Out any](ctx context.Context, c *Client, path string) (Out, error) {
	return doJSON[Out](ctx, c, Request{Method: http.MethodGet, Path: path}, nil)
}

func post[Out any](ctx context.Context, c *Client, path string, in any) (Out, error) {
	return doJSON[Out](ctx, c, Request{Method: http.MethodPost, Path: path}, in)
}

func (c *Client) delete(ctx context.Context, path string) error {
	_, err := c.Do(ctx, Request{Method: http.MethodDelete, Path: path})
	return err
}

// Databases lists the tenant's databases.
func (c *Client) Databases(ctx context.Context) ([]types.Database, error) {
	list, err := get[types.DatabaseList](ctx, c, "/databases")
	return list.Databases, err
}

// CreateDatabase creates an empty database.
func (c *Client) CreateDatabase(ctx context.Context, name string) (types.NewDatabase, error) {
	return post[types.NewDatabase](ctx, c, "/databases", types.DatabaseRequest{Name: name})
}

// DropDatabase deletes a database with all its data.
func (c *Client) DropDatabase(ctx context.Context, name string) error {
	return c.delete(ctx, "/databases/"+url.PathEscape(name))
}

// Schema returns the labels, relationship types, property keys, indexes and constraints of a database; "" means
// [Config.Database].
func (c *Client) Schema(ctx context.Context, database string) (types.Schema, error) {
	return get[types.Schema](ctx, c, "/schema"+c.databaseQuery(database))
}

// Stats counts the contents of a database; "" means [Config.Database].
func (c *Client) Stats(ctx context.Context, database string) (types.DatabaseStats, error) {
	return get[types.DatabaseStats](ctx, c, "/stats"+c.databaseQuery(database))
}

func (c *Client) databaseQuery(database string) string {
	return databaseParameter(cmp.Or(database, c.database))
}

// databaseParameter returns the query string that names a database. The default one has none, since nodes refuse an empty name.
func databaseParameter(database string) string {
	if database == "" {
		return ""
	}
	return "?database=" + url.QueryEscape(database)
}

// Usage returns the tenant's usage and limits.
func (c *Client) Usage(ctx context.Context) (types.Usage, error) {
	return get[types.Usage](ctx, c, "/cluster/stats/self")
}

// Keys lists the tenant's API keys, without their secrets.
func (c *Client) Keys(ctx context.Context) ([]types.Key, error) {
	list, err := get[types.KeyList](ctx, c, "/keys")
	return list.Keys, err
}

// DeriveKey creates an expiring key with a part of the rights of the client's key. Its text is in the result only.
func (c *Client) DeriveKey(ctx context.Context, request types.DerivedKeyRequest) (types.Key, error) {
	return post[types.Key](ctx, c, "/keys/derived", request)
}

// DerivedKeys lists the keys that the client's key has derived and that have not ended.
func (c *Client) DerivedKeys(ctx context.Context) ([]types.Key, error) {
	list, err := get[types.KeyList](ctx, c, "/keys/derived")
	return list.Keys, err
}

// RevokeDerivedKey revokes a key that the client's key has derived.
func (c *Client) RevokeDerivedKey(ctx context.Context, id string) error {
	return c.delete(ctx, "/keys/derived/"+url.PathEscape(id))
}

// Health checks that a node is running and accepts the API key.
func (c *Client) Health(ctx context.Context) (types.Health, error) {
	return get[types.Health](ctx, c, "/health")
}
