package control

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Policies define what stays allowed when the state is expired: by plan, or else by the default. The zero value allows reads
// and refuses writes.
type Policies struct {
	Default hivehub.ExpiredPolicy
	ByPlan  map[string]hivehub.ExpiredPolicy
}

// policyNames are the names of the policies.
var policyNames = []struct {
	word   string
	policy hivehub.ExpiredPolicy
}{
	{"read", hivehub.ExpiredPolicy{}},
	{"write", hivehub.ExpiredPolicy{AllowWrites: true}},
	{"refuse", hivehub.ExpiredPolicy{RefuseReads: true}},
}

// ParsePolicies parses a list of policies. "read", "write" (reads and writes) and "refuse" say what stays allowed for all
// plans; "<plan>=<policy>" sets it for one.
func ParsePolicies(items []string) (Policies, error) {
	p := Policies{ByPlan: map[string]hivehub.ExpiredPolicy{}}
	for _, item := range items {
		plan, word, named := strings.Cut(item, "=")
		if !named {
			word = item
		}
		i := slices.IndexFunc(policyNames, func(row struct {
			word   string
			policy hivehub.ExpiredPolicy
		}) bool {
			return row.word == strings.TrimSpace(word)
		})
		switch {
		case i < 0:
			return p, fmt.Errorf(`%q is not "read", "write", "refuse" or "<plan>=<policy>"`, item)
		case named:
			p.ByPlan[strings.TrimSpace(plan)] = policyNames[i].policy
		default:
			p.Default = policyNames[i].policy
		}
	}
	return p, nil
}

// Items returns the list that ParsePolicies parses into p, in a fixed order.
func (p Policies) Items() []string {
	items := []string{policyName(p.Default)}
	for _, plan := range slices.Sorted(maps.Keys(p.ByPlan)) {
		items = append(items, plan+"="+policyName(p.ByPlan[plan]))
	}
	return items
}

func policyName(policy hivehub.ExpiredPolicy) string {
	for _, row := range policyNames {
		if row.policy == policy {
			return row.word
		}
	}
	return fmt.Sprintf("%+v", policy) // no setting yields it
}

func (p Policies) of(plan string) hivehub.ExpiredPolicy {
	if policy, ok := p.ByPlan[plan]; ok {
		return policy
	}
	for _, name := range slices.Sorted(maps.Keys(p.ByPlan)) {
		if strings.EqualFold(name, plan) {
			return p.ByPlan[name]
		}
	}
	return p.Default
}

// State returns how recent this node's data from the hub is, by its own machine and clock.
func (p *Plane) State() hivehub.State {
	state := p.windows().State(time.Now(), p.hub.LastPull())
	if before := p.state.Load(); before == nil || *before != state {
		p.logState(before, state)
	}
	return state
}

// logState logs a change of state, once even if several goroutines see it.
func (p *Plane) logState(before *hivehub.State, state hivehub.State) {
	if !p.state.CompareAndSwap(before, &state) {
		return
	}
	level, was := slog.LevelWarn, "unknown"
	if state == hivehub.StateFresh {
		level = slog.LevelInfo
	}
	if before != nil {
		was = string(*before)
	}
	p.logger.Log(context.Background(), level, "control plane state changed", "from", was, "to", state)
}

// Rule returns what an account may still do: everything, unless the last pull is too old. Accounts without a hub user are
// not restricted. hubKeyID is the hub's id of the caller's key, or "".
func (p *Plane) Rule(account *tenancy.Account, hubKeyID string) tenancy.ControlRule {
	if account.UserID == "" {
		return tenancy.ControlRule{}
	}
	state := p.stateOf(account.UserID, hubKeyID)
	if state != hivehub.StateExpired || p.Polls() && !p.Owns(account) { // the hub cannot be asked about such an id
		return tenancy.ControlRule{}
	}
	policy := p.config.Expired.of(account.Plan)
	return tenancy.ControlRule{RefuseReads: !state.AllowsReads(policy), RefuseWrites: !state.AllowsWrites(policy)}
}

// stateOf returns how recent a user's limits and the record of the key are, whichever is older. The extended contract confirms all
// users and keys at once.
func (p *Plane) stateOf(userID, hubKeyID string) hivehub.State {
	if !p.Polls() {
		return p.State()
	}
	confirmed := p.hub.CheckedAt(userID)
	if hubKeyID != "" {
		key, known := p.hub.ValidatedKey(hivehub.ValidatedKeyID(hubKeyID, userID))
		if known && key.ValidatedAtMs < confirmed.UnixMilli() {
			confirmed = time.UnixMilli(key.ValidatedAtMs)
		}
	}
	return p.windows().State(time.Now(), confirmed)
}

// Refused counts a call that was refused because of a Rule.
func (p *Plane) Refused() { p.counts.expiredRefusals.Add(1) }
