package rest

import (
	"context"
	"math"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/tenancy"
)

// keyRow is a key in a response.
type keyRow struct {
	KeyID            string              `json:"key_id"`
	Key              string              `json:"key,omitempty"` // with the secret; only in the response that creates it
	TenantID         *string             `json:"tenant_id"`
	Role             string              `json:"role"`
	Name             string              `json:"name"`
	AllowedFunctions tenancy.FunctionSet `json:"allowed_functions"`
	CreatedAt        *string             `json:"created_at"`
	ExpiresAt        *string             `json:"expires_at"`
	RevokedAt        *string             `json:"revoked_at"`
	GraceUntil       *string             `json:"grace_until,omitempty"`
}

func keyRowOf(r tenancy.KeyRecord) keyRow {
	return keyRow{
		KeyID: r.ID, TenantID: orNull(r.Tenant.String()), Role: string(r.Role), Name: r.Name,
		AllowedFunctions: r.AllowedFunctions,
		CreatedAt:        timestamp(r.CreatedAtMs), ExpiresAt: timestamp(r.ExpiresAtMs),
		RevokedAt: timestamp(r.RevokedAtMs), GraceUntil: timestamp(r.GraceUntilMs),
	}
}

func newKeyRow(made api.NewKey) keyRow {
	row := keyRowOf(made.Record)
	row.Key = made.Text
	return row
}

type keyList struct {
	Keys []keyRow `json:"keys"`
}

func (s *Server) listKeys(c *call) error { return c.answerKeys(s.service.Keys) }

// ownKeys is GET /keys.
func (s *Server) ownKeys(c *call) error { return c.answerKeys(s.service.OwnKeys) }

func (c *call) answerKeys(list func(context.Context, tenancy.Principal) ([]tenancy.KeyRecord, error)) error {
	if err := c.noBody(); err != nil {
		return err
	}
	records, err := list(c.context, c.principal)
	if err != nil {
		return err
	}
	rows := make([]keyRow, 0, len(records))
	for _, r := range records {
		rows = append(rows, keyRowOf(r))
	}
	return c.answer(http.StatusOK, keyList{rows})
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
	spec := api.KeySpec{Tenant: o.Text("tenant_id"), Name: o.RequiredText("name"), ExpiresAtMs: readTime(o, "expires_at")}
	role := tenancy.Role(o.Text("role"))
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
	functions, err := tenancy.FunctionSetOf(o.Texts("allowed_functions"))
	if err == nil {
		err = functions.CheckFor(role)
	}
	if err != nil {
		o.Refuse("allowed_functions", "is invalid: %s", err)
	}
	spec.Functions = functions
	return spec
}

// readTime reads a time in Unix milliseconds, 0 if absent.
func readTime(o *body.Object, field string) int64 {
	text := o.Text(field)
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
	rotation := api.KeyRotation{ID: c.parameter("id")}
	err := c.optionalFields(func(o *body.Object) {
		rotation.GraceMs = 1000 * o.Integer("grace_seconds", 0, math.MaxInt32)
	})
	if err != nil {
		return err
	}
	made, err := s.service.RotateKey(c.context, c.principal, rotation)
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, newKeyRow(made))
}
