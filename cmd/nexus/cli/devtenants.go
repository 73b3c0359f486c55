package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// devTenants are the tenants of a development cluster; the first gets the sample graph.
var devTenants = []string{"acme", "globex"}

// populate creates the tenants, their keys and the sample graph, unless an earlier run has, and writes dev.json.
func (d *development) populate(ctx context.Context) error {
	admin, err := d.connect(d.operator)
	if err != nil {
		return err
	}
	earlier := d.state
	d.state = devState{OperatorKey: d.operator.Reveal(), Hub: d.hub.state()}
	for _, n := range d.nodes {
		d.state.Nodes = append(d.state.Nodes, n.devNodeState)
	}
	for i, name := range devTenants {
		if k := slices.IndexFunc(earlier.Tenants, func(t devTenantState) bool { return t.Name == name }); k >= 0 {
			kept, err := d.replaceUnknownKey(ctx, admin, earlier.Tenants[k])
			if err != nil {
				return err
			}
			d.state.Tenants = append(d.state.Tenants, kept)
			continue
		}
		made, err := d.makeTenant(ctx, admin, name)
		if err != nil {
			return err
		}
		d.state.Tenants = append(d.state.Tenants, made)
		if i == 0 && !d.options.noSample {
			if err := d.loadSampleFor(ctx, made); err != nil {
				return err
			}
		}
	}
	d.described = true
	return writeDevState(d.dir, d.state)
}

// makeTenant creates a tenant, for a user of the hub if there is one, and waits until every node knows its key. The tenant exists
// if an earlier run ended before writing dev.json.
func (d *development) makeTenant(ctx context.Context, admin *client.Client, name string) (devTenantState, error) {
	made := devTenantState{Name: name}
	request := types.TenantRequest{Name: name}
	if d.hub != nil {
		made = d.hub.tenants[name]
		request.UserID = *made.UserID
	}
	if d.hub != nil && d.hub.contract == hivehub.ContractExtended { // its feeds bring the tenant and the key
		if err := d.awaitKey(ctx, made); err != nil {
			return made, err
		}
		return nameDevTenant(ctx, admin, made)
	}
	tenant, err := admin.API().Admin().CreateTenant(ctx, request)
	if apiclient.ErrorCode(err) == types.CodeAlreadyExists {
		tenant, err = admin.API().Admin().TenantByName(ctx, name)
	}
	if err != nil {
		return made, fmt.Errorf("create tenant %s: %w", name, err)
	}
	made.ID = tenant.ID
	return d.addKey(ctx, admin, made)
}

// addKey creates a key for a tenant, and waits until every node knows it.
func (d *development) addKey(ctx context.Context, admin *client.Client, tenant devTenantState) (devTenantState, error) {
	ofHub, err := d.storesHubKeys(ctx, admin)
	if err == nil && ofHub {
		tenant.Key, err = d.createHubKey(ctx, admin, tenant)
	} else if err == nil {
		var key types.Key
		key, err = admin.API().Admin().CreateKey(ctx, types.KeyRequest{TenantID: tenant.ID, Name: "dev"})
		tenant.Key = key.Key
	}
	if err != nil {
		return tenant, fmt.Errorf("create a key for tenant %s: %w", tenant.Name, err)
	}
	return tenant, d.awaitKey(ctx, tenant)
}

func (d *development) addresses() []string {
	var list []string
	for _, n := range d.nodes {
		list = append(list, n.HTTP)
	}
	return list
}

// keyTimeout is how long to wait until every node knows a new key.
const keyTimeout = 10 * time.Second

// awaitKey waits until every node has applied a new key. Followers do so a heartbeat later.
func (d *development) awaitKey(ctx context.Context, tenant devTenantState) error {
	ctx, cancel := context.WithTimeoutCause(ctx, keyTimeout, fmt.Errorf("a node still does not know the key of tenant %s after %s", tenant.Name, keyTimeout))
	defer cancel()
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for _, n := range d.nodes {
		node, err := d.connect(tenancy.NewSecret(tenant.Key), n)
		if err != nil {
			return err
		}
		for {
			if _, err := node.API().Health(ctx); err == nil {
				break
			}
			select {
			case <-ticker.C:
			case <-ctx.Done():
				return context.Cause(ctx)
			}
		}
	}
	return nil
}

// loadSampleFor creates the sample graph in a tenant's database.
func (d *development) loadSampleFor(ctx context.Context, tenant devTenantState) error {
	// Prefer the last node: it is probably a follower, and so tests forwarding.
	nodes := slices.Clone(d.nodes)
	slices.Reverse(nodes)
	own, err := d.connect(tenancy.NewSecret(tenant.Key), nodes...)
	if err != nil {
		return err
	}
	return loadSample(ctx, own)
}

// loadSample creates the sample graph in an empty database.
func loadSample(ctx context.Context, own *client.Client) error {
	stats, err := own.API().Stats(ctx, "")
	if err != nil {
		return fmt.Errorf("read the size of the sample's database: %w", err)
	}
	if stats.NodeCount > 0 {
		return nil
	}
	if _, err := own.API().Query(ctx, sampleGraph, nil, apiclient.WithoutIdempotencyKey()); err != nil {
		return fmt.Errorf("create the sample graph: %w", err)
	}
	return nil
}

// sampleGraph creates people, teams and the services that they own.
const sampleGraph = `CREATE
  (ada:Person {name: "Ada", joined: 2019}), (grace:Person {name: "Grace", joined: 2020}), (alan:Person {name: "Alan", joined: 2021}),
  (edsger:Person {name: "Edsger", joined: 2021}), (barbara:Person {name: "Barbara", joined: 2023}),
  (storage:Team {name: "storage"}), (edge:Team {name: "edge"}),
  (graphs:Service {name: "graphs", tier: 1}), (billing:Service {name: "billing", tier: 1}), (search:Service {name: "search", tier: 2}),
  (ada)-[:MEMBER_OF {lead: true}]->(storage), (grace)-[:MEMBER_OF]->(storage), (alan)-[:MEMBER_OF]->(edge),
  (edsger)-[:MEMBER_OF {lead: true}]->(edge), (barbara)-[:MEMBER_OF]->(edge),
  (ada)-[:KNOWS {since: 2019}]->(grace), (grace)-[:KNOWS {since: 2020}]->(alan), (alan)-[:KNOWS {since: 2021}]->(edsger),
  (edsger)-[:KNOWS {since: 2023}]->(barbara), (barbara)-[:KNOWS {since: 2023}]->(ada),
  (storage)-[:OWNS]->(graphs), (storage)-[:OWNS]->(search), (edge)-[:OWNS]->(billing),
  (billing)-[:DEPENDS_ON]->(graphs), (search)-[:DEPENDS_ON]->(graphs)`

// describe prints the nodes, the keys and three commands to try.
func (d *development) describe(ctx context.Context) error {
	if d.program.format == output.FormatJSON {
		return d.printState(d.state)
	}
	roles, err := d.roles(ctx)
	if err != nil {
		return err
	}
	table := output.Table{Columns: []string{"node", "http", "bolt", "role", "pid", "data"}}
	for _, n := range d.nodes {
		table.Rows = append(table.Rows, []string{n.Name, n.HTTP, n.Bolt, roles[n.ID], fmt.Sprint(n.Pid), n.Data})
	}
	keys := output.Table{Columns: []string{"tenant", "id", "key"}}
	for _, t := range d.state.Tenants {
		keys.Rows = append(keys.Rows, []string{t.Name, t.ID, t.Key})
	}
	printer := d.program.printer()
	if err := printer.Table(table); err != nil {
		return err
	}
	fmt.Fprintln(d.program.out)
	if err := printer.Table(keys); err != nil {
		return err
	}
	_, err = fmt.Fprint(d.program.out, d.commands(), d.cellCommands())
	return err
}

// commands returns three commands to try: one for each of the first two nodes, and one for the operator.
func (d *development) commands() string {
	if d.hub.hasGateway() {
		return d.gatewayCommands()
	}
	first := d.nodes[0]
	last := d.nodes[min(1, len(d.nodes)-1)]
	key := d.state.Tenants[0].Key
	curl := func(n *devNode, query string) string {
		return fmt.Sprintf("  curl -s http://%s/cypher -H 'Authorization: Bearer %s' -d '{\"query\": \"%s\"}'\n", n.HTTP, key, query)
	}
	return "\nTry:\n" +
		curl(first, `CREATE (p:Person {name: \"Me\"}) RETURN p`) +
		curl(last, "MATCH (p:Person) RETURN p.name ORDER BY p.name") +
		fmt.Sprintf("  %s cluster status --addr %s --key-file %s\n", commandName(), first.HTTP, filepath.Join(d.dir, provision.FileOperatorKey))
}
