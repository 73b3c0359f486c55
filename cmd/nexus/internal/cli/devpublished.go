package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

// devHubGateway, in the hub's folder, has the gateway's secret. A development cluster with this file uses the published
// contract, and its nodes serve TLS, without which the secret would not count.
const devHubGateway = "gateway.secret"

// publishDevHub gives a new hub its gateway, and the nodes the published contract.
func publishDevHub(dir string, nodes []provision.NodeSpec, url string) error {
	if err := os.WriteFile(filepath.Join(dir, devHubFolder, devHubGateway), []byte(randomSecret("hsg_")+"\n"), 0o600); err != nil {
		return fmt.Errorf("create HiveHub's directory: %w", err)
	}
	certificate := fmt.Sprintf("[http]\ntls_cert_file = %q\ntls_key_file = %q\n", provision.FileCertificate, provision.FileKey)
	hub := fmt.Sprintf(`[hivehub]
url = %[1]q
contract = "published"
service_key_file = "../%[2]s/%[3]s"
gateway_secret_file = "../%[2]s/%[4]s"
validate_keys = true
key_lifetime = "30s"
plan = %[5]q
poll = "2s"
report_usage = true
usage_every = "5s"
`, url, devHubFolder, serviceKeyName, devHubGateway, devPlan)
	for _, n := range nodes {
		file := filepath.Join(dir, n.Name, provision.FileConfig)
		text, err := os.ReadFile(file)
		if err == nil {
			var kept []string
			for line := range strings.Lines(strings.Replace(string(text), "[http]\n", certificate, 1)) {
				if !strings.HasPrefix(line, "# Plain HTTP") {
					kept = append(kept, line)
				}
			}
			err = os.WriteFile(file, []byte(strings.Join(kept, "")+hub), 0o600)
		}
		if err != nil {
			return fmt.Errorf("add HiveHub to the configuration of node %s: %w", n.Name, err)
		}
	}
	return nil
}

// findContract reads the contract of the hub's folder, and returns an error if the flag contradicts it.
func (d *development) findContract(h *devHub) error {
	_, err := os.Stat(filepath.Join(h.dir, devHubGateway))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("read HiveHub's directory: %w", err)
	}
	contract := hivehub.ContractExtended
	if err == nil {
		contract, h.caFile = hivehub.ContractPublished, filepath.Join(d.dir, provision.FileAuthority)
	}
	if wanted := d.options.contract; wanted != "" && wanted != contract {
		return usage("%s contains a cluster with the %s contract: omit --contract or use another --data", d.dir, contract)
	}
	return nil
}

// published reports whether there is a hub, and it has the published contract.
func (h *devHub) published() bool { return h != nil && h.caFile != "" }

// url returns the base URL of a node.
func (d *development) url(n *devNode) string {
	if d.hub.published() {
		return "https://" + n.HTTP
	}
	return "http://" + n.HTTP
}

// connect returns a client of some nodes, or of all if none is given.
func (d *development) connect(key tenancy.Secret, nodes ...*devNode) (*client.Client, error) {
	if len(nodes) == 0 {
		nodes = d.nodes
	}
	options := client.Options{Key: key}
	for _, n := range nodes {
		options.Addresses = append(options.Addresses, d.url(n))
	}
	if d.hub.published() {
		options.CAFile = d.hub.caFile
	}
	return client.New(options)
}

// publishedCommands returns commands to try: through the gateway, with the hub's key at a node, and for the operator.
func (d *development) publishedCommands() string {
	node, tenant := d.nodes[0], d.state.Tenants[0]
	const query = `'{"query": "MATCH (p:Person) RETURN p.name ORDER BY p.name"}'`
	return "\nTry:\n" +
		fmt.Sprintf("  curl -s %s%s/cypher -H 'Authorization: Bearer %s' -d %s\n", d.hub.url(), devhub.GatewayPath, tenant.Key, query) +
		fmt.Sprintf("  curl -s --cacert %s %s/cypher -H 'Authorization: Bearer %s' -d %s\n", d.hub.caFile, d.url(node), tenant.Key, query) +
		fmt.Sprintf("  %s hub check %s --service-key-file %s --user-id %s\n", commandName(), d.hub.url(), filepath.Join(d.hub.dir, serviceKeyName), *tenant.UserID) +
		fmt.Sprintf("  %s doctor --addr %s --ca-file %s --key-file %s\n", commandName(), d.url(node), d.hub.caFile, filepath.Join(d.dir, provision.FileOperatorKey)) +
		fmt.Sprintf("Neo4j's drivers connect to bolt+ssc://%s, with a tenant's key as the password.\n", node.Bolt)
}
