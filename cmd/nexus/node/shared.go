package node

import (
	"fmt"
	"os"
	"strings"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
)

// sharedSettings returns the settings that this node compares with the others, and passes on to invitations.
func sharedSettings(c *config.Config, hub hubSecrets, clusterSecret []byte) (s members.Settings, err error) {
	shared := provision.Shared{Values: c.SharedChanges(), ServiceKey: hub.serviceKey.Reveal(), EventsSecret: hub.events.Reveal()}
	shared.GatewaySecret = hub.gateway.Reveal()
	shared.GatewayCA = hub.gatewayCA
	s.Values = map[string]string{}
	for key, value := range c.Shared() {
		s.Values[key] = fmt.Sprint(value)
	}
	for _, secret := range c.SharedFiles() {
		content, err := os.ReadFile(secret.Path)
		if err != nil { // its user reports that. A new node gets no such file either
			s.Values[secret.Key] += " (unreadable)"
			continue
		}
		shared.AddFile(secret.Name, content)
		s.Values[secret.Key] += " (" + provision.Fingerprint(clusterSecret, strings.TrimSpace(string(content))) + ")"
	}
	if c.HiveHub.URL != "" {
		s.Values["hivehub.service_key_file"] = provision.Fingerprint(clusterSecret, shared.ServiceKey)
		s.Values["hivehub.events_secret_file"] = provision.Fingerprint(clusterSecret, shared.EventsSecret)
	}
	if c.HiveHub.URL != "" && c.HiveHub.EffectiveContract() != hivehub.ContractExtended {
		s.Values["hivehub.gateway_secret_file"] = provision.Fingerprint(clusterSecret, shared.GatewaySecret)
		s.Values["hivehub.gateway_ca_file"] = provision.Fingerprint(clusterSecret, shared.GatewayCA)
	}
	s.Sealed, err = shared.Seal(clusterSecret)
	return s, err
}
