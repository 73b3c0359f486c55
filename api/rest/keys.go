package rest

import (
	"context"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

func keyRowOf(r tenancy.KeyRecord) types.Key {
	return types.Key{
		KeyID: r.ID, TenantID: orNull(r.Tenant.String()), Role: string(r.Role), Name: r.Name,
		AllowedFunctions: permissionsOf(r.AllowedFunctions),
		CreatedAt:        timestamp(r.CreatedAtMs), ExpiresAt: timestamp(r.ExpiresAtMs),
		RevokedAt: timestamp(r.RevokedAtMs), GraceUntil: timestamp(r.GraceUntilMs),
		Databases: r.Narrowing.Binding.Databases(), Scope: r.Narrowing.Binding.Scope(), ParentKeyID: r.Narrowing.Parent,
	}
}

func permissionsOf(set tenancy.FunctionSet) types.Permissions {
	if set.Absent() {
		return nil
	}
	return listOf(set.Names())
}

func newKeyRow(made api.NewKey) types.Key {
	row := keyRowOf(made.Record)
	row.Key = made.Text
	return row
}

func (s *Server) listKeys(c *call) error { return c.answerKeys(s.service.Keys, s.cells.Others()) }

// ownKeys is GET /keys.
func (s *Server) ownKeys(c *call) error { return c.answerKeys(s.service.OwnKeys, nil) }

// tenantKeys is GET /admin/tenants/{id}/keys.
func (s *Server) tenantKeys(c *call) error {
	return c.answerKeys(func(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
		return s.service.TenantKeys(ctx, p, c.parameter("id"))
	}, nil)
}

func (c *call) answerKeys(list func(context.Context, tenancy.Principal) ([]tenancy.KeyRecord, error), otherCells []string) error {
	if err := c.noBody(); err != nil {
		return err
	}
	records, err := list(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]types.Key, 0, len(records))
	for _, r := range records {
		rows = append(rows, keyRowOf(r))
	}
	return c.answer(http.StatusOK, types.KeyList{Keys: rows, OtherCells: otherCells})
}

func (s *Server) showKey(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	records, err := s.service.Keys(c.context, c.principal)
	if err != nil {
		return err
	}
	for _, r := range records {
		if r.ID == c.parameter("id") {
			return c.answer(http.StatusOK, keyRowOf(r))
		}
	}
	return refusal.New(refusal.NotFound, "There is no key with this id")
}

// createKey is POST /admin/keys. The default role is tenant.
func (s *Server) createKey(c *call) error {
	var spec api.KeySpec
	err := c.fields(func(o *body.Object) { spec = readKeySpec(o) })
	if err != nil {
		return err
	}
	made, err := s.service.CreateKey(c.context, c.principal, spec)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = made.Record.ID
	return c.answer(http.StatusCreated, newKeyRow(made))
}

func readKeySpec(o *body.Object) api.KeySpec {
	var request types.KeyRequest
	o.Decode(&request)
	spec := api.KeySpec{Tenant: request.TenantID, Name: request.Name, ExpiresAtMs: parseTime(o, "expires_at", request.ExpiresAt)}
	role := tenancy.Role(request.Role)
	spec.Operator = role == tenancy.RoleOperator
	switch {
	case role == "":
		role = tenancy.RoleTenant
	case !role.Known():
		o.Refuse("role", "must be \"tenant\" or \"operator\"")
	}
	switch {
	case spec.Operator && spec.Tenant != "":
		o.Refuse("tenant_id", "is not allowed for an operator key")
	case !spec.Operator && spec.Tenant == "":
		o.Refuse("tenant_id", "is required for a tenant key")
	}
	spec.Functions, spec.Binding = readFunctions(o, request.AllowedFunctions, role), readBinding(o, request.Databases, request.Scope)
	if spec.Operator && !spec.Binding.IsZero() {
		o.Refuse("role", "must be \"tenant\" for a key with databases or a scope")
	}
	if err := spec.Binding.CheckFunctions(spec.Functions); err != nil {
		o.Refuse("allowed_functions", "is invalid: %s", err)
	}
	return spec
}

// readBinding converts the fields databases and scope. An empty or null one is an error: taken as absent, it would widen the key.
func readBinding(o *body.Object, databases []string, scope *string) tenancy.Binding {
	for _, field := range []string{"databases", "scope"} {
		if o.Present(field) && !o.Has(field) {
			o.Refuse(field, "cannot be null: leave it out for a key that is not bound")
		}
	}
	var name string
	if scope != nil {
		name = *scope
		if err := tenancy.CheckScope(name); err != nil {
			o.Refuse("scope", "is invalid: %s", err)
		}
	}
	binding, err := tenancy.NewBinding(databases, name)
	if err != nil {
		o.Refuse("databases", "is invalid: %s", err)
	}
	return binding
}

// readFunctions converts the field allowed_functions; nil is absent.
func readFunctions(o *body.Object, list []string, role tenancy.Role) tenancy.FunctionSet {
	var names *[]string
	if list != nil {
		names = &list
	}
	functions, err := tenancy.FunctionSetOf(names)
	if err == nil {
		err = functions.CheckFor(role)
	}
	if err != nil {
		o.Refuse("allowed_functions", "is invalid: %s", err)
	}
	return functions
}

// parseTime returns the value of a field in Unix milliseconds, 0 if it is empty.
func parseTime(o *body.Object, field, text string) int64 {
	if text == "" {
		return 0
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.UnixMilli() <= 0 {
		o.Refuse(field, "must be a time such as 2027-01-31T12:00:00Z")
		return 0
	}
	return at.UnixMilli()
}

func (s *Server) revokeKey(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	revoke := s.service.RevokeKey
	if force, err := c.query("force"); err != nil {
		return err
	} else if force == "true" {
		revoke = s.service.ForceRevokeKey
	}
	record, err := revoke(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, keyRowOf(record))
}

// rotateKey is POST /admin/keys/{id}/rotate {"grace_seconds"}. Without a grace period the old key is revoked
// immediately.
func (s *Server) rotateKey(c *call) error {
	var request types.RotateRequest
	if err := c.decodeOptional(&request); err != nil {
		return err
	}
	rotation := api.KeyRotation{ID: c.parameter("id"), GraceMs: 1000 * request.GraceSeconds}
	made, err := s.service.RotateKey(c.context, c.principal, rotation)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, newKeyRow(made))
}
