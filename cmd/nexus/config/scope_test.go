package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/hivehub"
)

// nodeSettings are the settings that each node has for itself. All others must be the cluster's: nodes compare them, and invitations
// carry them.
var nodeSettings = strings.Fields(`mode data_dir node.name http.listen http.tls_cert_file http.tls_key_file http.insecure health.listen
	bolt.listen bolt.advertise rpc.listen peer.listen peer.advertise peer.cert_file peer.key_file peer.ca_file gossip.listen gossip.key_file
	cluster.bootstrap cluster.peers cluster.join cluster.secret_file cluster.secrets_dir cluster.certificate_names cluster.statefulset
	cluster.token_file cell.await_join disk.reserve disk.stall_limit audit.max_bytes log.level log.slow_query log.slow_query_text log.format`)

// hubSecrets are compared and carried by their contents.
var hubSecrets = strings.Fields("hivehub.service_key_file hivehub.events_secret_file hivehub.gateway_secret_file hivehub.gateway_ca_file")

func TestSettings_EachIsTheNodesOrTheClusters(t *testing.T) {
	c := defaults()
	c.HiveHub.URL, c.HiveHub.Contract, c.OAuth.Issuer = "https://hub.example", hivehub.ContractPublished, "https://issuer.example"
	c.Cypher, c.Isolation = "neo4j", "read-committed"
	c.OAuth.AcceptAtHash, c.OAuth.DataRoleClaim = true, "role"
	shared := c.Shared()
	for _, s := range settings {
		_, clusters := shared[s.key]
		if nodes := slices.Contains(nodeSettings, s.key); nodes == (clusters || slices.Contains(hubSecrets, s.key)) {
			t.Errorf("%s must be in exactly one of Config.Shared and nodeSettings", s.key)
		}
	}
}
