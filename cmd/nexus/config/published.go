package config

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// minKeyLifetime leaves time to record a validation before it is over.
const minKeyLifetime = time.Second

// HubGateway configures how HiveHub's gateway proves itself: by a secret, or by a client certificate for a DNS name.
type HubGateway struct{ SecretFile, CAFile, Name string }

// PublishedSettings returns the settings of the published contract, nil under the extended one.
func (h HiveHub) PublishedSettings() *control.Published {
	if h.Contract != hivehub.ContractPublished {
		return nil
	}
	settings := h.Published
	settings.Gateway = h.Gateway != HubGateway{}
	return &settings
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

func usageFields(c *Config, text string) (err error) {
	c.HiveHub.Published.UsageFields, err = hivehub.ParseUsageFields(strings.Split(text, ","))
	return err
}

// checkContract refuses settings that would have no effect, or the wrong one.
func (c *Config) checkContract(where string) error {
	hub, p, gateway := c.HiveHub, c.HiveHub.Published, c.HiveHub.Gateway
	published, hasGateway := hub.Contract == hivehub.ContractPublished, gateway != HubGateway{}
	const needsPublished = `requires hivehub.contract = "published"`
	for _, rule := range []struct {
		key     string
		set, ok bool
		what    string
	}{
		{"hivehub.contract", published, hub.URL != "", "requires hivehub.url"},
		{"hivehub.rate", p.Rate != 0, published, needsPublished},
		{"hivehub.limits_route", p.Route != "", published, needsPublished},
		{"hivehub.plan", p.Plan != "", published, needsPublished},
		{"hivehub.gateway_secret_file", gateway.SecretFile != "", published, needsPublished},
		{"hivehub.gateway_ca_file", gateway.CAFile != "", published, needsPublished},
		{"hivehub.gateway_name", gateway.Name != "", published, needsPublished},
		{"hivehub.validate_keys", p.ValidateKeys, published, needsPublished},
		{"hivehub.key_lifetime", p.KeyLifetime != 0, published, needsPublished},
		{"hivehub.allow", hub.allowSet, published, needsPublished},
		{"hivehub.report_usage", p.ReportUsage, published, needsPublished},
		{"hivehub.usage_fields", p.UsageFields != nil, published, needsPublished},
		{"hivehub.events_secret_file", hub.EventsSecretFile != "", !published, `requires hivehub.contract = "extended": the published one has no events`},
		{"hivehub.gateway_ca_file", gateway.CAFile != "", gateway.Name != "", "requires hivehub.gateway_name"},
		{"hivehub.gateway_name", gateway.Name != "", gateway.CAFile != "", "requires hivehub.gateway_ca_file"},
		{"hivehub.gateway_secret_file", gateway.SecretFile != "", c.HTTP.TLSCertFile != "", "requires http.tls_cert_file: the secret counts only over TLS"},
		{"hivehub.gateway_ca_file", gateway.CAFile != "", c.HTTP.TLSCertFile != "", "requires http.tls_cert_file"},
		{"hivehub.key_lifetime", p.KeyLifetime != 0, p.ValidateKeys, "requires hivehub.validate_keys = true"},
		{"hivehub.key_lifetime", p.KeyLifetime != 0, p.KeyLifetime >= minKeyLifetime, "must be at least " + minKeyLifetime.String()},
		{"hivehub.allow", hub.allowSet, hasGateway || p.ValidateKeys, "requires a gateway or hivehub.validate_keys = true"},
		{"hivehub.usage_fields", p.UsageFields != nil, p.ReportUsage, "requires hivehub.report_usage = true"},
		{"hivehub.usage_every", hub.UsageEvery != 0 && published, p.ReportUsage, "requires hivehub.report_usage = true in the published contract"},
	} {
		if rule.set && !rule.ok {
			return &Error{where, rule.key + " " + rule.what}
		}
	}
	return nil
}

// sharedPublished returns what Shared adds or changes in the published contract.
func (h HiveHub) sharedPublished() map[string]any {
	p := h.Published.WithDefaults()
	values := map[string]any{
		"hivehub.rate":          strconv.Itoa(p.Rate),
		"hivehub.limits_route":  p.Route,
		"hivehub.plan":          p.Plan,
		"hivehub.gateway_name":  h.Gateway.Name,
		"hivehub.validate_keys": p.ValidateKeys,
		"hivehub.key_lifetime":  p.KeyLifetime.String(),
		"hivehub.allow":         p.Allowed.Items(),
		"hivehub.report_usage":  p.ReportUsage,
		"hivehub.usage_fields":  p.UsageFields.Items(),
	}
	if h.Poll == 0 {
		values["hivehub.poll"] = hivehub.DefaultUserPoll.String()
	}
	return values
}
