package tenants

import (
	"context"
	"log/slog"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// checkSettingsLevel refuses a setting that a leader of an earlier release would not see.
func (a *Admin) checkSettingsLevel(ctx context.Context, p tenancy.Principal) error {
	if _, err := a.config.Gate.Registry(ctx, p, tenancy.FunctionTenantWrite); err != nil {
		return err
	}
	if err := a.config.Machine.Features().CheckSettings(); err != nil {
		return a.config.Gate.Explain(err)
	}
	return nil
}

// Proposer proposes a command and waits for its outcome.
type Proposer = func(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error)

// WithSettings returns a proposer that gives the tenants which HiveHub creates some settings. Below its feature level the commands go
// without them, since they also revoke keys.
func WithSettings(propose Proposer, settings tenancy.Settings, machine *fsm.Machine, logger *slog.Logger) Proposer {
	settings = settings.WithoutDefaults()
	setting := func(users int) tenancy.Settings {
		if users == 0 || settings.IsZero() {
			return tenancy.Settings{}
		}
		if err := machine.Features().CheckSettings(); err != nil {
			logger.Warn("the settings of [compatibility] are not applied to the tenants that HiveHub creates", "error", err)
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
