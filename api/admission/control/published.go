package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/admission/hubpoll"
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
	// Plan provides the limits that the hub does not send.
	Plan string
	// Gateway means that the frontends can recognize the hub's gateway, so that the users it names are accepted.
	Gateway bool
	// Allowed limits what those users, and the keys that the hub has generated, may do.
	Allowed Allowed
	// UsageOff means that no usage is sent.
	UsageOff bool
}

// WithDefaults returns the effective settings.
func (s Published) WithDefaults() Published {
	s.Rate = cmp.Or(s.Rate, hivehub.DefaultCallRate)
	s.Plan = cmp.Or(s.Plan, hivehub.FallbackPlan)
	return s
}

// isDefault reports whether none of the settings is set.
func (s Published) isDefault() bool {
	return s.Rate == 0 && s.Plan == "" && !s.Gateway && s.Allowed.byKey == nil && !s.UsageOff
}

func newPoller(c Config) (*hubpoll.Poller, error) {
	s := c.Published.WithDefaults()
	switch err := tenancy.CheckPlanName(s.Plan); { // the plan itself may be created later
	case err != nil:
		return nil, fmt.Errorf("%w: %w", hivehub.ErrConfiguration, err)
	case s.Rate < 1 || s.Rate > MaxCallRate:
		return nil, fmt.Errorf("%w: the rate must be from 1 to %d", hivehub.ErrConfiguration, MaxCallRate)
	case c.Verifier != nil && c.Contract == hivehub.ContractPublished:
		return nil, fmt.Errorf("%w: the published contract has no events", hivehub.ErrConfiguration)
	}
	return hubpoll.New(hubpoll.Config{
		Client: c.Client, Machine: c.Machine, Command: c.Command, DelayMove: c.DelayMove, Placer: c.Placer, Logger: c.Logger,
		Rate: s.Rate, Plan: s.Plan, Schedule: &hivehub.Schedule{}, ReportUsage: !s.UsageOff,
	}), nil
}

// Polls reports whether the contract is the published one. Without a setting, the replicated state decides, so that a node which
// joins a cluster uses that cluster's contract.
func (p *Plane) Polls() bool {
	if p.config.Contract == "" {
		return !p.hub.CameFromFeeds()
	}
	return p.config.Contract == hivehub.ContractPublished
}

// EffectiveSettings returns the values of the settings whose defaults depend on the replicated state, by key.
func (p *Plane) EffectiveSettings() map[string]string {
	contract := hivehub.ContractExtended
	schedule := p.reconciler.Schedule()
	if p.Polls() {
		contract, schedule = hivehub.ContractPublished, p.poller.Schedule
	}
	return map[string]string{"hivehub.contract": contract, "hivehub.poll": schedule.Get().Poll.String()}
}

// Faults is what the leader could not get done, besides usage reports.
type Faults struct {
	// Limits are the users whose last known limits stay.
	Limits hivehub.LimitFaults
	// Keys is why the hub's keys were not all brought up to date.
	Keys string
}

// Faults returns none unless this node leads.
func (p *Plane) Faults() Faults {
	if !p.Polls() {
		return Faults{Limits: p.reconciler.LimitFaults()}
	}
	faults := p.poller.Faults()
	return Faults{Limits: faults.Limits, Keys: cmp.Or(faults.Keys, faults.Revocations)}
}

// addPolling completes a status by what only the published contract has.
func (p *Plane) addPolling(s *Status) {
	if !p.Polls() {
		return
	}
	s.ExpiredUsers = len(p.hub.CheckedBefore(time.Now().Add(-p.windows().Stale), hivehub.UserCheck{}, maxExpiredUsers))
	s.UsageOff = !p.poller.ReportUsage
	if s.UsageOff {
		s.Outbox = 0
		return
	}
	if err := p.poller.CheckLevel("usage reports"); err != nil {
		s.UsageWaits = err.Error()
	}
	s.Unshown = p.poller.Unshown()
}

// ErrUnknownUser means that the hub does not know a user.
var ErrUnknownUser = hubpoll.ErrUnknownUser

// ConfirmUser asks the hub about a user for whom the operator creates a tenant; record must follow once the tenant exists. It
// is for the leader, in the published contract. Errors are ErrUnknownUser and ErrNotAsked.
func (p *Plane) ConfirmUser(ctx context.Context, userID string) (row hivehub.UserRow, record func() error, err error) {
	row, record, err = p.poller.Confirm(ctx, userID)
	if err != nil && !errors.Is(err, ErrUnknownUser) {
		err = fmt.Errorf("%w: %w", ErrNotAsked, err)
	}
	return row, record, err
}

// RereadUser asks the hub about a user, and records its answer unless that is an error, such as hivehub.ErrNotFound. It is for the
// leader, in the published contract.
func (p *Plane) RereadUser(ctx context.Context, userID string) error {
	return p.poller.Reread(ctx, userID)
}

// CheckHubKeys returns a *fsm.LevelError until all members can store keys that the hub generates.
func (p *Plane) CheckHubKeys() error { return p.poller.CheckLevel("keys that HiveHub generates") }

// GenerateKey has the hub generate a key. The caller stores it, or else calls RevokeKey. It is for the leader, in the
// published contract.
func (p *Plane) GenerateKey(ctx context.Context, order hivehub.KeyOrder) (hivehub.AccessKey, tenancy.Secret, error) {
	return p.poller.GenerateKey(ctx, order)
}

// AdmitAtGateway lets the gateway name a key that the hub has generated after a moment, and that the cluster has stored.
func (p *Plane) AdmitAtGateway(key *hivehub.AccessKey, userID string, asked time.Time) {
	p.poller.AdmitAtGateway(key, userID, asked)
}

// ReadKey returns the hub's record of a key. It is for the leader, in the published contract.
func (p *Plane) ReadKey(ctx context.Context, hubID string) (hivehub.AccessKey, error) {
	return p.poller.ReadKey(ctx, hubID)
}

// NamesKey reports whether hivehub.allow has an item for one key of the hub.
func (p *Plane) NamesKey(hubID string) bool {
	_, named := p.config.Published.Allowed.byKey[hubID]
	return named
}

// RevokeKey tells the hub in the background that a key has ended. It does nothing unless this node leads in the published contract.
func (p *Plane) RevokeKey(hubID string) { p.poller.RevokeKey(hubID) }
