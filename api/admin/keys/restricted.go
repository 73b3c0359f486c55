package keys

import "github.com/hivellm/nexus/tenancy"

// CheckBinding refuses a data role while a node may not know those. It must precede Create and Derive on the node that has received
// the request: a leader of the previous release would make the key without its role. Errors are *apierror.Error.
func (a *Admin) CheckBinding(binding tenancy.Binding) error {
	if binding.Restriction().IsZero() {
		return nil
	}
	if err := a.config.Machine.Features().CheckRoles(); err != nil {
		return a.config.Gate.Explain(err)
	}
	return nil
}
