package rest

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// keyHandlers serves API keys.
type keyHandlers struct {
	keys   *keys.Admin
	router *cells.Router
}

func (keyHandlers) From(s *Server) keyHandlers {
	return keyHandlers{s.service.Components().Keys, s.cells}
}

func keyRowOf(r tenancy.KeyRecord) types.Key {
	return types.Key{
		KeyID: r.ID, TenantID: orNull(r.Tenant.String()), Role: string(r.Role), Name: r.Name,
		AllowedFunctions: permissionsOf(r.AllowedFunctions),
		CreatedAt:        timestamp(r.CreatedAtMs), ExpiresAt: timestamp(r.ExpiresAtMs),
		RevokedAt: timestamp(r.RevokedAtMs), GraceUntil: timestamp(r.GraceUntilMs),
		Databases: r.Narrowing.Binding.Databases(), Scope: r.Narrowing.Binding.Scope(), ParentKeyID: r.Narrowing.Parent,
		HubKeyID: r.Narrowing.HubID, DataRole: r.Narrowing.Binding.Restriction().Role(), Attributes: r.Narrowing.Binding.Restriction().Attributes(),
	}
}

func permissionsOf(set tenancy.PermissionSet) types.Permissions {
	if set.Absent() {
		return nil
	}
	return listOf(set.Names())
}

func newKeyRow(made keys.Issued) types.Key {
	row := keyRowOf(made.Record)
	row.Key = made.Text
	return row
}

func (h keyHandlers) list(c *call) error { return c.answerKeys(h.keys.List, h.router.Others()) }

// listOwn is GET /keys.
func (h keyHandlers) listOwn(c *call) error { return c.answerKeys(h.keys.ListOwn, nil) }

// listOfTenant is GET /admin/tenants/{id}/keys.
func (h keyHandlers) listOfTenant(c *call) error {
	return c.answerKeys(func(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
		return h.keys.ListOfTenant(ctx, p, c.parameter("id"))
	}, nil)
}

func (c *call) answerKeys(list func(context.Context, tenancy.Principal) ([]tenancy.KeyRecord, error), otherCells []string) error {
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

func (h keyHandlers) show(c *call) error {
	if err := h.keys.RefuseEarlierImport(c.parameter("id")); err != nil {
		return err
	}
	records, err := h.keys.List(c.context, c.principal)
	if err != nil {
		return err
	}
	for _, r := range records {
		if r.ID == c.parameter("id") {
			return c.answer(http.StatusOK, keyRowOf(r))
		}
	}
	return apierror.New(apierror.NotFound, "There is no key with this id")
}

// create is POST /admin/keys. The default role is tenant.
func (h keyHandlers) create(c *call) error {
	var spec keys.Spec
	err := c.fields(func(o *body.Object) { spec = readKeySpec(o) })
	if err = cmp.Or(err, h.keys.CheckBinding(spec.Binding)); err != nil {
		return err
	}
	made, err := h.keys.Create(c.context, c.principal, spec)
	if err != nil {
		return err
	}
	c.auditKey(made.Record)
	return c.answer(http.StatusCreated, newKeyRow(made))
}

// auditKey names a key in the request's audit record, which its tenant can then read.
func (c *call) auditKey(key tenancy.KeyRecord) {
	request := lifecycleOf(c.echo)
	request.Object, request.TenantID = cmp.Or(request.Object, key.ID), key.Tenant.String()
}

func readKeySpec(o *body.Object) keys.Spec {
	var request types.KeyRequest
	o.Decode(&request)
	spec := keys.Spec{Tenant: request.TenantID, Name: request.Name, ExpiresAtMs: parseTime(o, "expires_at", o.Name("expires_at"))}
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
	spec.Permissions, spec.Binding = readPermissions(o, request.AllowedFunctions, role), readBinding(o, request.Databases, request.Scope)
	spec.Binding = readRestriction(o, spec.Binding, request.DataRole, request.Attributes, tenancy.DefaultDatabase)
	if spec.Operator && !spec.Binding.IsZero() {
		o.Refuse("role", "must be \"tenant\" for a key with databases, a scope or a data role")
	}
	if err := spec.Binding.CheckPermissions(spec.Permissions); err != nil {
		o.Refuse("allowed_functions", "is invalid: %s", err)
	}
	spec.HubPermissions = readHubPermissions(o, &request)
	return spec
}

// readHubPermissions returns the permissions of a key that HiveHub is to generate, and nil for any other key.
func readHubPermissions(o *body.Object, request *types.KeyRequest) []hivehub.Permission {
	switch {
	case !request.Hub && o.Present("hub_permissions"):
		o.Refuse("hub_permissions", "requires \"hub\": true")
	case !request.Hub:
	case request.Role == string(tenancy.RoleOperator):
		o.Refuse("hub", "is not allowed for an operator key")
	case request.AllowedFunctions != nil:
		o.Refuse("allowed_functions", "is not allowed for a key of HiveHub, which has hub_permissions")
	case !o.Present("hub_permissions"):
		return hivehub.Permissions()
	case len(request.HubPermissions) == 0:
		o.Refuse("hub_permissions", "must name a permission: leave it out for all four")
	default:
		permissions, err := hivehub.ParsePermissions(request.HubPermissions)
		if err != nil {
			o.Refuse("hub_permissions", "is invalid: %s", err)
		}
		return permissions
	}
	return nil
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

// readPermissions converts the field allowed_functions; nil is absent.
func readPermissions(o *body.Object, list []string, role tenancy.Role) tenancy.PermissionSet {
	var names *[]string
	if list != nil {
		names = &list
	}
	permissions, err := tenancy.PermissionSetOf(names)
	if err == nil {
		err = permissions.CheckFor(role)
	}
	if err != nil {
		o.Refuse("allowed_functions", "is invalid: %s", err)
	}
	return permissions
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

func (h keyHandlers) revoke(c *call) error {
	revoke := h.keys.Revoke
	if force, err := c.boolQuery("force"); err != nil {
		return err
	} else if force {
		revoke = h.keys.ForceRevoke
	}
	record, err := revoke(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	c.auditKey(record)
	return c.answer(http.StatusOK, keyRowOf(record))
}

// rotate is POST /admin/keys/{id}/rotate {"grace_seconds"}. Without a grace period the old key is revoked
// immediately.
func (h keyHandlers) rotate(c *call) error {
	var request types.RotateRequest
	if err := c.decodeOptional(&request); err != nil {
		return err
	}
	rotation := keys.Rotation{ID: c.parameter("id"), GraceMs: 1000 * request.GraceSeconds}
	made, err := h.keys.Rotate(c.context, c.principal, rotation)
	if err != nil {
		return err
	}
	c.auditKey(made.Record)
	return c.answer(http.StatusCreated, newKeyRow(made))
}

// derive is POST /keys/derived.
func (h keyHandlers) derive(c *call) error {
	var spec keys.DerivedSpec
	err := c.fields(func(o *body.Object) {
		var request types.DerivedKeyRequest
		o.Decode(&request)
		spec = keys.DerivedSpec{
			Name: request.Name, Lifetime: time.Duration(request.LifetimeSeconds) * time.Second,
			Permissions: readPermissions(o, request.AllowedFunctions, tenancy.RoleTenant), Binding: readBinding(o, request.Databases, request.Scope),
		}
		spec.Binding = readRestriction(o, spec.Binding, request.DataRole, request.Attributes, c.principal.Binding().Home())
	})
	if err = cmp.Or(err, h.keys.CheckBinding(spec.Binding)); err != nil {
		return err
	}
	made, err := h.keys.Derive(c.context, c.principal, spec, &c.charge)
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = made.Record.ID
	return c.answer(http.StatusCreated, newKeyRow(made))
}

// listDerived is GET /keys/derived.
func (h keyHandlers) listDerived(c *call) error { return c.answerKeys(h.keys.ListDerived, nil) }

// revokeDerived is DELETE /keys/derived/{id}.
func (h keyHandlers) revokeDerived(c *call) error {
	record, err := h.keys.RevokeDerived(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, keyRowOf(record))
}
