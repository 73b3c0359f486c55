package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/tenancy"
)

// admitRestricted refuses a caller with a data role unless the route is marked as filtered. Such a caller only reads, and its
// Idempotency-Key is dropped: the records are shared by the tenant's keys, and hold responses to the others.
func admitRestricted(p tenancy.Principal, r *route, request *http.Request) error {
	if !r.filtered {
		return p.CheckUnrestricted(r.method + " " + r.path)
	}
	request.Header.Del(headerIdempotencyKey)
	return nil
}

// readRestriction adds the fields data_role and attributes to a binding. home is the database of a key that names none. An empty or
// null role is an error: taken as absent, it would widen the key.
func readRestriction(o *body.Object, binding tenancy.Binding, role *string, attributes map[string]any, home string) tenancy.Binding {
	if role == nil {
		if o.Present("data_role") {
			o.Refuse("data_role", "cannot be null: leave it out for a key that sees all data")
		} else if o.Present("attributes") {
			o.Refuse("attributes", "requires data_role: a key without one sees all data")
		}
		return binding
	}
	if _, err := tenancy.NewRestriction(*role, nil); err != nil {
		o.Refuse("data_role", "is invalid: %s", err)
	}
	restriction, err := tenancy.NewRestriction(*role, attributes)
	if err != nil {
		o.Refuse("attributes", "is invalid: %s", err)
	}
	restricted, err := binding.Restrict(restriction, home)
	if err != nil {
		o.Refuse("scope", "is invalid: %s", err)
	}
	return restricted
}
