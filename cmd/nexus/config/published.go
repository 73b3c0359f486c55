package config

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// HubGateway configures how HiveHub's gateway proves itself: by a secret, or by a client certificate for a DNS name.
type HubGateway struct{ SecretFile, CAFile, Name string }

// EffectiveContract returns the contract that the settings choose, or "" if the cluster's state decides. Only the extended contract
// has events, so their secret chooses it too.
func (h HiveHub) EffectiveContract() string {
	if h.Contract == "" && h.EventsSecretFile != "" {
		return hivehub.ContractExtended
	}
	return h.Contract
}

// PublishedSettings returns the settings of the published contract.
func (h HiveHub) PublishedSettings() control.Published {
	settings := h.Published
	settings.Gateway = h.Gateway != HubGateway{}
	return settings
}

func callRate(c *Config, text string) error {
	rate, err := strconv.Atoi(text)
	if err != nil || rate < 1 || rate > control.MaxCallRate {
		return fmt.Errorf("invalid value %q: use a whole number from 1 to %d", text, control.MaxCallRate)
	}
	c.HiveHub.Published.Rate = rate
	return nil
}

func hubPlan(c *Config, text string) error {
	c.HiveHub.Published.Plan = text
	return tenancy.CheckPlanName(text)
}

func hubAllow(c *Config, text string) (err error) {
	c.HiveHub.allowSet = true
	c.HiveHub.Published.Allowed, err = control.ParseAllowed(strings.Split(text, ","))
	return err
}

func reportUsage(c *Config, text string) error {
	var report bool
	err := boolean(func(*Config) *bool { return &report })(c, text)
	c.HiveHub.Published.UsageOff = !report
	return err
}

// checkContract refuses settings that would have no effect, or the wrong one.
func (c *Config) checkContract(where string) error {
	hub := c.HiveHub
	p := c.HiveHub.Published
	gateway := c.HiveHub.Gateway
	published := hub.URL != "" && hub.EffectiveContract() != hivehub.ContractExtended
	const needsPublished = `requires hivehub.url and hivehub.contract = "published"`
	for _, rule := range []struct {
		key     string
		set, ok bool
		what    string
	}{
		{"hivehub.contract", hub.Contract == hivehub.ContractPublished, hub.URL != "", "requires hivehub.url"},
		{"hivehub.rate", p.Rate != 0, published, needsPublished},
		{"hivehub.plan", p.Plan != "", published, needsPublished},
		{"hivehub.gateway_secret_file", gateway.SecretFile != "", published, needsPublished},
		{"hivehub.gateway_ca_file", gateway.CAFile != "", published, needsPublished},
		{"hivehub.gateway_name", gateway.Name != "", published, needsPublished},
		{"hivehub.allow", hub.allowSet, published, needsPublished},
		{"hivehub.report_usage", p.UsageOff, published, needsPublished},
		{"hivehub.events_secret_file", hub.EventsSecretFile != "", hub.Contract != hivehub.ContractPublished, `requires hivehub.contract = "extended": the published one has no events`},
		{"hivehub.gateway_ca_file", gateway.CAFile != "", gateway.Name != "", "requires hivehub.gateway_name"},
		{"hivehub.gateway_name", gateway.Name != "", gateway.CAFile != "", "requires hivehub.gateway_ca_file"},
		{"hivehub.gateway_secret_file", gateway.SecretFile != "", c.HTTP.TLSCertFile != "", "requires http.tls_cert_file: the secret counts only over TLS"},
		{"hivehub.gateway_ca_file", gateway.CAFile != "", c.HTTP.TLSCertFile != "", "requires http.tls_cert_file"},
	} {
		if rule.set && !rule.ok {
			return &Error{where, rule.key + " " + rule.what}
		}
	}
	return nil
}

// sharedPublished returns what Shared adds or changes unless the contract is the extended one.
func (h HiveHub) sharedPublished() map[string]any {
	p := h.Published.WithDefaults()
	values := map[string]any{
		"hivehub.rate":         strconv.Itoa(p.Rate),
		"hivehub.plan":         p.Plan,
		"hivehub.gateway_name": h.Gateway.Name,
		"hivehub.allow":        p.Allowed.Items(),
		"hivehub.report_usage": !p.UsageOff,
	}
	if h.Poll == 0 && h.Contract == "" { // the default depends on the cluster's state
		values["hivehub.poll"] = ""
	} else if h.Poll == 0 {
		values["hivehub.poll"] = hivehub.DefaultUserPoll.String()
	}
	return values
}
