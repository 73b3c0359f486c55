package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/internal/hubpoll"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// MaxCallRate is the highest Published.Rate.
	MaxCallRate = 1_000
	// maxExpiredUsers is where the count of expired users stops.
	maxExpiredUsers = 1_000
)

// Published holds the settings of the published contract. Zero values stand for the defaults.
type Published struct {
	// Rate limits the cluster's calls to the hub per second.
	Rate int
	// Route is hivehub.RouteDatabases or hivehub.RouteQuota. Plan provides the limits that the hub omits.
	Route, Plan string
	// Gateway means that the frontends can recognize the hub's gateway, so that the users it names are accepted.
	Gateway bool
	// ValidateKeys accepts the hub's own keys, each for KeyLifetime after the hub has.
	ValidateKeys bool
	KeyLifetime  time.Duration
	// Allowed limits what those two kinds of callers may do.
	Allowed Allowed
	// ReportUsage sends usage, with UsageFields.
	ReportUsage bool
	UsageFields hivehub.UsageFields
}

// WithDefaults returns the effective settings.
func (s Published) WithDefaults() Published {
	s.Rate, s.Route, s.Plan = cmp.Or(s.Rate, hivehub.DefaultCallRate), cmp.Or(s.Route, hivehub.RouteDatabases), cmp.Or(s.Plan, hivehub.FallbackPlan)
	s.KeyLifetime = cmp.Or(s.KeyLifetime, hivehub.DefaultKeyLifetime)
	if s.UsageFields == nil {
		s.UsageFields = hivehub.DefaultUsageFields()
	}
	return s
}

func newPoller(c Config, schedule *hivehub.Schedule) (*hubpoll.Poller, error) {
	s := c.Published.WithDefaults()
	switch err := tenancy.CheckPlanName(s.Plan); { // the plan itself may be created later
	case err != nil:
		return nil, fmt.Errorf("%w: %w", hivehub.ErrConfiguration, err)
	case s.Rate < 1 || s.Rate > MaxCallRate || s.KeyLifetime < 0 || s.Route != hivehub.RouteDatabases && s.Route != hivehub.RouteQuota:
		return nil, fmt.Errorf("%w: the rate, the route or the lifetime of keys is invalid", hivehub.ErrConfiguration)
	case c.Verifier != nil:
		return nil, fmt.Errorf("%w: the published contract has no events", hivehub.ErrConfiguration)
	}
	config := hubpoll.Config{
		Client: c.Client, Machine: c.Machine, Command: c.Command, Placer: c.Placer, Logger: c.Logger, Rate: s.Rate, Route: s.Route, Plan: s.Plan,
		Schedule: schedule,
	}
	if s.ValidateKeys {
		config.KeyLifetime = s.KeyLifetime
	}
	if s.ReportUsage {
		config.UsageFields = s.UsageFields
	}
	return hubpoll.New(config), nil
}

// Polls reports whether the contract is the published one.
func (p *Plane) Polls() bool { return p.poller != nil }

// ValidatesKeys reports whether the hub's own keys are accepted. Their lifetime ends without a change of the registry.
func (p *Plane) ValidatesKeys() bool { return p.Polls() && p.poller.KeyLifetime > 0 }

// Faults is what the leader could not get done, besides usage reports.
type Faults struct {
	// Limits are the users whose last known limits stay.
	Limits hivehub.LimitFaults
	// Validation is why the last answer about a key could not be understood.
	Validation string
}

// Faults returns none unless this node leads.
func (p *Plane) Faults() Faults {
	if !p.Polls() {
		return Faults{Limits: p.reconciler.LimitFaults()}
	}
	faults := p.poller.Faults()
	return Faults{Limits: faults.Limits, Validation: faults.Validation}
}

// addPolling completes a status by what only the published contract has.
func (p *Plane) addPolling(s *Status) {
	if !p.Polls() {
		return
	}
	if err := p.poller.CheckLevel(); err != nil {
		s.Blocked = err.Error()
	}
	if s.UsageOff = p.poller.UsageFields == nil; s.UsageOff {
		s.Outbox = 0
	}
	s.ExpiredUsers = len(p.hub.CheckedBefore(time.Now().Add(-p.windows().Stale), hivehub.UserCheck{}, maxExpiredUsers))
}

// ErrUnknownUser means that the hub does not know a user.
var ErrUnknownUser = hubpoll.ErrUnknownUser

// ConfirmUser asks the hub about a user for whom the operator creates a tenant; record must follow once the tenant exists. It
// is for the leader, in the published contract. Errors are ErrUnknownUser, ErrNotAsked and *fsm.LevelError.
func (p *Plane) ConfirmUser(ctx context.Context, userID string) (row hivehub.UserRow, record func() error, err error) {
	if err := p.poller.CheckLevel(); err != nil {
		return row, nil, err
	}
	row, record, err = p.poller.Confirm(ctx, userID)
	if err != nil && !errors.Is(err, ErrUnknownUser) {
		err = fmt.Errorf("%w: %w", ErrNotAsked, err)
	}
	return row, record, err
}

// PlanAtHub asks the hub which plan it names for a user; "" for none. It is for the leader, in the published contract.
func (p *Plane) PlanAtHub(ctx context.Context, userID string) (string, error) {
	return p.poller.PlanAtHub(ctx, userID)
}
