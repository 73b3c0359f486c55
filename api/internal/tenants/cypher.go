package tenants

import (
	"context"
	"log/slog"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// unlessDefault returns the setting cypher as a command has it.
func unlessDefault(c tenancy.Cypher) *tenancy.Cypher {
	if c == tenancy.CypherNexus {
		return nil
	}
	return &c
}

// checkCypherLevel refuses a setting that a leader of an earlier release would not see.
func (a *Admin) checkCypherLevel(ctx context.Context, p tenancy.Principal) error {
	if _, err := a.config.Gate.Registry(ctx, p, tenancy.FunctionTenantWrite); err != nil {
		return err
	}
	if err := a.config.Machine.Features().CheckCypher(); err != nil {
		return a.config.Gate.Explain(err)
	}
	return nil
}

// Proposer proposes a command and waits for its outcome.
type Proposer = func(ctx context.Context, make func(fsm.Header) fsm.Command) (fsm.Result, error)

// WithCypher returns a proposer that gives the tenants which HiveHub creates a setting. Below its feature level the commands go
// without it, since they also revoke keys.
func WithCypher(propose Proposer, cypher tenancy.Cypher, machine *fsm.Machine, logger *slog.Logger) Proposer {
	setting := func(users int) *tenancy.Cypher {
		if users == 0 || cypher == tenancy.CypherNexus {
			return nil
		}
		if err := machine.Features().CheckCypher(); err != nil {
			logger.Warn("compatibility.cypher is not applied to the tenants that HiveHub creates", "error", err)
			return nil
		}
		return &cypher
	}
	return func(ctx context.Context, make func(fsm.Header) fsm.Command) (fsm.Result, error) {
		return propose(ctx, func(h fsm.Header) fsm.Command {
			made := make(h)
			switch c := made.(type) {
			case *fsm.HubChange:
				c.Cypher = setting(len(c.Change.Users))
			case *fsm.HubPoll:
				c.Cypher = setting(len(c.Poll.Users))
			}
			return made
		})
	}
}
