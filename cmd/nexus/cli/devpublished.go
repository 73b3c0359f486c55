package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// devHubGateway, in the hub's folder, has the gateway's secret. The nodes of a development cluster with this file serve TLS,
	// without which the secret would not count.
	devHubGateway = "gateway.secret"
	// devCellsAuthority has the certificate authorities of all cells, if there are several and they serve TLS.
	devCellsAuthority = "cells-ca.pem"
)

// serveTLS has the nodes of a new cell serve TLS with the certificates of their peer channel. root is the folder of --data.
func serveTLS(root, dir string, nodes []provision.NodeSpec) error {
	certificate := fmt.Sprintf("[http]\ntls_cert_file = %q\ntls_key_file = %q\n", provision.FileCertificate, provision.FileKey)
	for _, n := range nodes {
		err := editConfig(filepath.Join(dir, n.Name), func(line string) string {
			if strings.HasPrefix(line, "# Plain HTTP") {
				return ""
			}
			return strings.Replace(line, "[http]\n", certificate, 1)
		})
		if err != nil {
			return err
		}
	}
	if dir == root {
		return nil
	}
	var authorities [][]byte
	for position := 0; provision.Exists(filepath.Join(root, devCellName(position))); position++ {
		authority, err := os.ReadFile(filepath.Join(root, devCellName(position), provision.FileAuthority))
		if err != nil {
			return fmt.Errorf("read a cell's certificate authority: %w", err)
		}
		authorities = append(authorities, authority)
	}
	return os.WriteFile(filepath.Join(root, devCellsAuthority), bytes.Join(authorities, nil), 0o600)
}

// dropRemovedSettings migrates a node's configuration, into which "nexus dev" may have written settings that no longer exist.
func dropRemovedSettings(dir string) error {
	return editConfig(dir, func(line string) string {
		name, _, _ := strings.Cut(line, " = ")
		if slices.Contains(config.RemovedSettings, "hivehub."+name) {
			return ""
		}
		return line
	})
}

// editConfig replaces each line of a node's configuration file. It writes the file only if that changes it.
func editConfig(dir string, edit func(line string) string) error {
	file := filepath.Join(dir, provision.FileConfig)
	text, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("read a node's configuration: %w", err)
	}
	var edited strings.Builder
	for line := range strings.Lines(string(text)) {
		edited.WriteString(edit(line))
	}
	if edited.String() == string(text) {
		return nil
	}
	if err := os.WriteFile(file+".new", []byte(edited.String()), 0o600); err != nil {
		return fmt.Errorf("write a node's configuration: %w", err)
	}
	return os.Rename(file+".new", file)
}

// findContract reads the contract from the secrets in the hub's folder, and returns an error if the flag contradicts it.
func (d *development) findContract(h *devHub) error {
	var failure error
	exists := func(file string) bool {
		_, err := os.Stat(file)
		if !errors.Is(err, os.ErrNotExist) {
			failure = errors.Join(failure, err)
		}
		return err == nil
	}
	h.contract = hivehub.ContractPublished
	if exists(filepath.Join(h.dir, devHubGateway)) {
		h.caFile = filepath.Join(d.dir, provision.FileAuthority)
	} else if exists(filepath.Join(h.dir, devHubEvents)) {
		h.contract = hivehub.ContractExtended
	}
	if all := filepath.Join(d.dir, devCellsAuthority); exists(all) {
		h.caFile = all
	}
	if failure != nil {
		return fmt.Errorf("read HiveHub's directory: %w", failure)
	}
	switch wanted := d.options.contract; {
	case wanted != "" && wanted != h.contract:
		return usage("%s contains a cluster with the %s contract: omit --contract or use another --data", d.dir, h.contract)
	case wanted == hivehub.ContractPublished && !h.hasGateway():
		return usage("%s contains a cluster without a gateway and TLS: omit --contract or use another --data", d.dir)
	}
	return nil
}

// hasGateway reports whether there is a hub, and it has a gateway.
func (h *devHub) hasGateway() bool { return h != nil && h.caFile != "" }

// url returns the base URL of a node.
func (d *development) url(n *devNode) string {
	if d.hub.hasGateway() {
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
	if d.hub.hasGateway() {
		options.CAFile = d.hub.caFile
	}
	return client.New(options)
}

// createHubKey has the hub generate a tenant's key, and gives it to the tenant's user there, so that the gateway accepts it too.
func (d *development) createHubKey(ctx context.Context, admin *client.Client, tenant devTenantState) (string, error) {
	key, err := admin.API().Admin().CreateKey(ctx, types.KeyRequest{TenantID: tenant.ID, Name: "dev", Hub: true})
	if err != nil {
		return "", err
	}
	hub, err := d.hub.client(d.hub.serviceKey)
	if err != nil {
		return "", err
	}
	_, err = hub.Do(ctx, http.MethodPatch, "/dev/keys/"+key.HubKeyID, map[string]string{"user_id": *tenant.UserID})
	return key.Key, err
}

// replaceUnknownKey gives a tenant of an earlier run a new key if only the hub knows its present one, as no node accepts that.
func (d *development) replaceUnknownKey(ctx context.Context, admin *client.Client, tenant devTenantState) (devTenantState, error) {
	key, ofHub := tenancy.ParseHubKey(tenant.Key)
	if !ofHub || !d.hub.hasGateway() {
		return tenant, nil
	}
	_, err := admin.API().Admin().Key(ctx, key.ID)
	if apiclient.ErrorCode(err) != types.CodeNotFound {
		return tenant, err
	}
	d.program.printer().Note("tenant %s gets a new key: its former one works only through the gateway", tenant.Name)
	return d.addKey(ctx, admin, tenant)
}

// storesHubKeys reports whether the cluster has a gateway, and the feature level for keys that the hub generates.
func (d *development) storesHubKeys(ctx context.Context, admin *client.Client) (bool, error) {
	if !d.hub.hasGateway() {
		return false, nil
	}
	status, err := admin.API().Cluster().Status(ctx)
	return status.FeatureLevel >= command.LevelHubSDK, err
}

// gatewayCommands returns commands to try: through the gateway, with the same key at a node, and for the operator.
func (d *development) gatewayCommands() string {
	node, tenant := d.nodes[0], d.state.Tenants[0]
	const query = `'{"query": "MATCH (p:Person) RETURN p.name ORDER BY p.name"}'`
	commands := "\nTry:\n"
	if _, ofHub := tenancy.ParseHubKey(tenant.Key); ofHub {
		commands += fmt.Sprintf("  curl -s %s%s/cypher -H 'Authorization: Bearer %s' -d %s\n", d.hub.url(), devhub.GatewayPath, tenant.Key, query)
	}
	return commands +
		fmt.Sprintf("  curl -s --cacert %s %s/cypher -H 'Authorization: Bearer %s' -d %s\n", d.hub.caFile, d.url(node), tenant.Key, query) +
		fmt.Sprintf("  %s hub check %s --service-key-file %s --user-id %s\n", commandName(), d.hub.url(), filepath.Join(d.hub.dir, serviceKeyName), *tenant.UserID) +
		fmt.Sprintf("  %s doctor --addr %s --ca-file %s --key-file %s\n", commandName(), d.url(node), d.hub.caFile, filepath.Join(d.dir, provision.FileOperatorKey)) +
		fmt.Sprintf("Neo4j's drivers connect to bolt+ssc://%s, with a tenant's key as the password.\n", node.Bolt)
}
