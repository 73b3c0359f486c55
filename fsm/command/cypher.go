package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// The commands that create or change tenants have a second kind, which ends with the setting cypher.

func kindWithCypher(cypher *tenancy.Cypher, without, with kind) kind {
	if cypher == nil {
		return without
	}
	return with
}

func cypherField(f *fields.Codec, cypher *tenancy.Cypher) {
	if cypher != nil {
		fields.Text(f, cypher, maxWordBytes)
	}
}

// CypherOr returns the setting in a command, or the default if it has none.
func CypherOr(cypher *tenancy.Cypher) tenancy.Cypher {
	if cypher == nil {
		return tenancy.CypherNexus
	}
	return *cypher
}

// hasAccountWithCypher reports whether a command has an account that earlier releases cannot decode.
func hasAccountWithCypher(c Command) bool {
	switch c := c.(type) {
	case *AdoptTenant:
		return c.Account.Cypher != tenancy.CypherNexus
	case *UpdateTenant:
		return c.Account.Cypher != tenancy.CypherNexus
	case *BeginArrival:
		return c.Account.Cypher != tenancy.CypherNexus
	case *SealArrival:
		return c.Account.Cypher != tenancy.CypherNexus
	}
	return false
}
