package rpc

import (
	"cmp"
	"strings"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/sdk"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

func (c *call) listDatabases() error {
	databases, err := c.service.Databases(c.context, c.lifecycle.Principal)
	if err != nil {
		return err
	}
	return c.answer(fields{"databases": answer.ListOf(databases, sdk.Database), "defaultDatabase": value.String(c.home())}.value())
}

func (c *call) createDatabase() error {
	return c.changed("Database created", c.service.AddDatabase(c.context, c.lifecycle.Principal, c.arguments[0].Str(), &c.charge))
}

func (c *call) dropDatabase() error {
	name := c.arguments[0].Str()
	if name == c.databaseName() && name != tenancy.DefaultDatabase {
		return apierror.New(apierror.BadRequest, "This connection uses the database %q: switch to another one first", name)
	}
	return c.changed("Database deleted", c.service.DropDatabase(c.context, c.lifecycle.Principal, name, &c.charge))
}

func (c *call) useDatabase() error {
	name := c.arguments[0].Str()
	if name == "" {
		return apierror.New(apierror.BadRequest, "The name of the database is empty")
	}
	err := c.service.CheckDatabase(c.context, c.lifecycle.Principal, name)
	if err == nil {
		c.session.use(name, c.home())
	}
	return c.changed("Database selected", err)
}

// changed answers a request about the database in its argument.
func (c *call) changed(message string, err error) error {
	if err != nil {
		return err
	}
	c.lifecycle.Object = c.arguments[0].Str()
	return c.answer(fields{"success": value.Bool(true), "name": c.arguments[0], "message": value.String(message)}.value())
}

func (c *call) currentDatabase() error { return c.answer(value.String(c.databaseName())) }

func (c *call) home() string { return c.lifecycle.Principal.Binding().Home() }

func (c *call) databaseName() string { return cmp.Or(c.database, c.home()) }

// stats has the fields of GET /stats.
func (c *call) stats() error {
	s, err := c.service.Stats(c.context, c.lifecycle.Principal, c.database)
	if err == nil {
		err = c.load.Hold() // until the answer is written
	}
	defer c.load.Yield()
	if err != nil {
		return err
	}
	return c.answer(fields{
		"node_count": value.Int(int64(s.Nodes)), "relationship_count": value.Int(int64(s.Relationships)),
		"labels": counts(s.Labels), "relationship_types": counts(s.RelationshipTypes),
		"property_keys": value.Int(int64(s.PropertyKeys)), "indexes": value.Int(int64(s.Indexes)), "storage_bytes": value.Int(int64(s.StorageBytes)),
	}.value())
}

func counts(list []describe.NameCount) value.Value {
	byName := fields{}
	for _, n := range list {
		byName[n.Name] = value.Int(int64(n.Count))
	}
	return byName.value()
}

// fromSchema returns a handler that answers with a part of the database's schema.
func fromSchema(part func(api.Schema) value.Value) func(*call) error {
	return func(c *call) error {
		schema, err := c.service.Schema(c.context, c.lifecycle.Principal, c.database)
		if err == nil {
			err = c.load.Hold() // until the answer is written
		}
		defer c.load.Yield()
		if err != nil {
			return err
		}
		return c.answer(part(schema))
	}
}

func nameOf(n describe.NameCount) value.Value { return value.String(n.Name) }

func labels(s api.Schema) value.Value { return answer.ListOf(s.Labels, nameOf) }

func relationshipTypes(s api.Schema) value.Value { return answer.ListOf(s.RelationshipTypes, nameOf) }

func propertyKeys(s api.Schema) value.Value { return answer.ListOf(s.PropertyKeys, value.String) }

func indexes(s api.Schema) value.Value {
	return answer.ListOf(s.Indexes, func(d graph.IndexDefinition) value.Value {
		return fields{
			"name": value.String(d.Name), "label": value.String(strings.Join(d.LabelsOrTypes, "|")),
			"properties": answer.ListOf(d.Properties, value.String), "type": value.String(d.Kind.String()),
		}.value()
	})
}
