package api

import (
	"context"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// Methods for the tools of agents. Each requires its tool's own permission and charges a tenant one request. The cost is
// stored in charged, which may be nil. Errors are *apierror.Error.

// ToolReport is what the MCP frontend reports about a finished request, for the records of the HTTP server that received it.
type ToolReport struct {
	// Charge is set before the tool runs.
	Charge *admission.Charge
	// Permission is the one that the request needs; zero if the request was for no tool, resource or prompt.
	Permission tenancy.Permission
	// Rows is the number of rows in the answer; negative for none.
	Rows int64
	// Refused is nil if the request succeeded.
	Refused *apierror.Error
	// Database is the canonical name of the database that the request asked for, if any.
	Database string
}

// Tools answers the MCP tools that run no query.
type Tools struct{ *Service }

// Tools returns the part that answers the MCP tools that run no query.
func (s *Service) Tools() Tools { return Tools{s} }

// ToolSchema describes a database for mcp.get_schema: exact counts, and the properties and patterns in a sample.
func (s Tools) ToolSchema(ctx context.Context, p tenancy.Principal, database string, charged *admission.Charge) (describe.Description, error) {
	if err := s.beginTool(ctx, p, tenancy.PermissionMCPGetSchema, database, charged); err != nil {
		return describe.Description{}, err
	}
	var d describe.Description
	err := s.inspect(ctx, p, tenancy.PermissionMCPGetSchema, database, func(g *graph.Graph, pace func() error) (err error) {
		d, err = describe.Graph(g, pace)
		return err
	})
	return d, err
}

// ToolStats returns a database's counts for mcp.get_stats.
func (s Tools) ToolStats(ctx context.Context, p tenancy.Principal, database string, charged *admission.Charge) (Stats, error) {
	if err := s.beginTool(ctx, p, tenancy.PermissionMCPGetStats, database, charged); err != nil {
		return Stats{}, err
	}
	return s.stats(ctx, p, tenancy.PermissionMCPGetStats, database)
}

// ToolDatabases lists the principal's databases for mcp.list_databases.
func (s Tools) ToolDatabases(ctx context.Context, p tenancy.Principal, charged *admission.Charge) ([]DatabaseInfo, error) {
	if err := s.gate.Allow(p, tenancy.PermissionMCPListDatabases); err != nil {
		return nil, err
	}
	if err := s.gate.Charge(ctx, p, false, charged); err != nil {
		return nil, s.Explain(err)
	}
	registry, err := s.gate.Registry(ctx, p, tenancy.PermissionMCPListDatabases)
	if err != nil {
		return nil, err
	}
	return s.databases.List(registry, p)
}

// ToolClusterStatus returns the cluster as this node sees it, for the operator's mcp.cluster_status.
func (s Tools) ToolClusterStatus(ctx context.Context, p tenancy.Principal) (survey.Status, error) {
	if err := s.Allow(p, tenancy.PermissionMCPClusterStatus); err != nil {
		return survey.Status{}, err
	}
	return s.node.Status(ctx), nil
}

// ToolTenants lists the accounts by number, for the operator's mcp.list_tenants.
func (s Tools) ToolTenants(ctx context.Context, p tenancy.Principal) ([]tenancy.Account, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.PermissionMCPListTenants)
	if err != nil {
		return nil, err
	}
	return registry.Tenants(), nil
}

// ToolTenantUsage returns one tenant's account and usage, for the operator's mcp.tenant_usage.
func (s Tools) ToolTenantUsage(ctx context.Context, p tenancy.Principal, id string) (tenants.Usage, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.PermissionMCPTenantUsage)
	if err != nil {
		return tenants.Usage{}, err
	}
	account, err := admission.FindTenant(s.machine, id)
	if err != nil {
		return tenants.Usage{}, s.Explain(err)
	}
	return tenants.Usage{Account: *account, Usage: registry.Usage(account.ID)}, nil
}

// beginTool authorizes a tenant's call, and charges it after all checks that could refuse it.
func (s Tools) beginTool(ctx context.Context, p tenancy.Principal, f tenancy.Permission, database string, charged *admission.Charge) error {
	if err := s.gate.Check(p, f); err != nil {
		return s.Explain(err)
	}
	if _, err := admission.FindDatabaseFor(s.machine.Registry(), p, database); err != nil {
		return s.Explain(err)
	}
	if err := s.gate.Charge(ctx, p, false, charged); err != nil {
		return s.Explain(err)
	}
	return nil
}
