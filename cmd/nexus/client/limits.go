package client

import (
	"encoding/json"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// TenancyLimits converts the limits in a response for the rules of package tenancy. Both types have the same JSON form.
func TenancyLimits(wire types.Limits) (limits tenancy.Limits, err error) {
	encoded, err := json.Marshal(wire)
	if err == nil {
		err = json.Unmarshal(encoded, &limits)
	}
	return limits, err
}
