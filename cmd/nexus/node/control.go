package node

import (
	"fmt"
	"log/slog"
	"net/http"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// hubSecrets are zero where none is configured.
type hubSecrets struct {
	serviceKey, events, gateway tenancy.Secret
	gatewayCA                   string // in PEM
}

func readHubSecrets(hub config.HiveHub) (s hubSecrets, err error) {
	if hub.URL == "" {
		return s, nil
	}
	s.serviceKey = hub.ServiceKey
	if hub.ServiceKeyFile != "" {
		if s.serviceKey, err = provision.ReadKey(hub.ServiceKeyFile); err != nil {
			return s, fmt.Errorf("hivehub.service_key_file: %w", err)
		}
	}
	if hub.EventsSecretFile != "" {
		if s.events, err = provision.ReadKey(hub.EventsSecretFile); err != nil {
			return s, fmt.Errorf("hivehub.events_secret_file: %w", err)
		}
	}
	if hub.Gateway.SecretFile != "" {
		if s.gateway, err = provision.ReadKey(hub.Gateway.SecretFile); err != nil {
			return s, fmt.Errorf("hivehub.gateway_secret_file: %w", err)
		}
	}
	if hub.Gateway.CAFile != "" {
		pem, err := provision.ReadKey(hub.Gateway.CAFile)
		if err != nil {
			return s, fmt.Errorf("hivehub.gateway_ca_file: %w", err)
		}
		s.gatewayCA = pem.Reveal()
	}
	return s, nil
}

// hubGateway returns what recognizes HiveHub's gateway, nil if none is configured.
func hubGateway(hub config.HiveHub, secrets hubSecrets) (*rest.Gateway, error) {
	if hub.Gateway == (config.HubGateway{}) {
		return nil, nil
	}
	return rest.NewGateway(secrets.gateway, []byte(secrets.gatewayCA), hub.Gateway.Name)
}

// controlSettings returns the settings for HiveHub, nil if none is configured.
func controlSettings(hub config.HiveHub, secrets hubSecrets, transport http.RoundTripper, logger *slog.Logger) (settings *control.Settings, err error) {
	if hub.URL == "" {
		return nil, nil
	}
	settings = &control.Settings{
		Poll: hub.Poll, UsageEvery: hub.UsageEvery, Windows: hivehub.Windows{Fresh: hub.Fresh, Stale: hub.Stale},
		Expired: hub.Expired, Retention: hub.Retention, Contract: hub.EffectiveContract(), Published: hub.PublishedSettings(),
	}
	if !secrets.events.IsZero() {
		if settings.Verifier, err = hivehub.NewVerifier(secrets.events); err != nil {
			return nil, err
		}
	}
	if settings.Client, err = hivehub.New(hivehub.Config{URL: hub.URL, ServiceKey: secrets.serviceKey, Timeout: hub.Timeout, Transport: transport, Logger: logger}); err != nil {
		return nil, fmt.Errorf("hivehub.url: %w", err)
	}
	return settings, nil
}
