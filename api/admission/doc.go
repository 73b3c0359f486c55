// Package admission decides who may do what, and charges for it.
//
//	Gate.Authenticate   turns a credential into a principal: 401 for an invalid key, 503 if this node can no longer judge
//	                    keys, 403 for a suspended tenant
//	Gate.Check          the only place that checks a permission: the key must have it, and the control plane must allow it
//	Gate.Forwarded      the leader's own check of a request that another node authenticated
//	Gate.Reauthorize    the principal, as it is now, of a key that this node admitted earlier
//	Gate.Recheck        checks an admitted principal again, with a newer registry
//	Gate.Rate           counts a request against its tenant's rate
//	Gate.Charge         charges a request to its tenant's monthly quota, after every check that could refuse it unrun
//	FindDatabaseFor     the database of a request, within its principal's binding
//	Gate.Registry       tenants and keys as a strong read sees them, for a principal that may see them
//
// A request is charged once, on the node that received it (R13): against the rate before its body is read, against the
// monthly quota right before it runs. The leader authorizes forwarded requests again and never charges them. Operators have
// no tenant and no limits.
//
// It knows nothing of what a request does.
package admission
