package tenants

import (
	"context"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Proposer proposes a command and waits for its outcome.
type Proposer = func(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error)

// WithSettings returns a proposer that gives the tenants which HiveHub creates some settings.
func WithSettings(propose Proposer, settings tenancy.Settings) Proposer {
	settings = settings.WithoutDefaults()
	setting := func(users int) tenancy.Settings {
		if users == 0 {
			return tenancy.Settings{}
		}
		return settings
	}
	return func(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error) {
		return propose(ctx, func(h command.Header) command.Command {
			made := make(h)
			switch c := made.(type) {
			case *command.HubChange:
				c.Settings = setting(len(c.Change.Users))
			case *command.HubPoll:
				c.Settings = setting(len(c.Poll.Users))
			}
			return made
		})
	}
}
