package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// devHubFolder is the hub's folder in that of the cluster.
	devHubFolder = "hub"
	// devHubAddress is the file with the hub's address, devHubEvents that with the secret for events.
	devHubAddress = "address"
	devHubEvents  = "events.secret"
	// devHubTimeout is how long to wait for the hub to start.
	devHubTimeout = 10 * time.Second
	// devPlan is the plan of the sample tenants.
	devPlan = "unlimited"
)

// devHub is the hub of a development cluster with its process.
type devHub struct {
	dir, address string
	serviceKey   tenancy.Secret
	contract     string
	caFile       string // of the nodes' TLS; "" unless the hub has a gateway
	process      *nodeProcess
	tenants      map[string]devTenantState // new sample tenants by name, without the ids that the cluster assigns
}

// makeDevHub creates the hub's folder with its keys and address. contract is the value of --contract.
func makeDevHub(dir, address, contract string) error {
	folder := filepath.Join(dir, devHubFolder)
	if _, _, err := serviceKey(folder, ""); err != nil {
		return err
	}
	type file struct{ name, content string }
	var files []file
	switch contract {
	case hivehub.ContractExtended:
		files = append(files, file{devHubEvents, randomSecret("hse_")})
	case hivehub.ContractPublished:
		files = append(files, file{devHubGateway, randomSecret("hsg_")})
	}
	for _, file := range append(files, file{devHubAddress, address}) {
		if err := os.WriteFile(filepath.Join(folder, file.name), []byte(file.content+"\n"), 0o600); err != nil {
			return fmt.Errorf("create HiveHub's directory: %w", err)
		}
	}
	return nil
}

// devHubSettings returns the hub's part of a node's configuration. root is the path from the node's folder to that of --data, and
// contract the value of --contract.
func devHubSettings(root, url, contract string) string {
	file := func(name string) string { return path.Join(root, devHubFolder, name) }
	settings := fmt.Sprintf("[hivehub]\nurl = %q\nservice_key_file = %q\npoll = \"2s\"\nusage_every = \"5s\"\n", url, file(serviceKeyName))
	if contract == hivehub.ContractExtended {
		return settings + fmt.Sprintf("contract = \"extended\"\nevents_secret_file = %q\n", file(devHubEvents))
	}
	settings += fmt.Sprintf("contract = \"published\"\nplan = %q\ntimeout = \"3s\"\n", devPlan)
	if contract == hivehub.ContractPublished {
		settings += fmt.Sprintf("gateway_secret_file = %q\n", file(devHubGateway))
	}
	return settings
}

// findHub reads the hub's folder, if the cluster was created with a hub.
func (d *development) findHub() error {
	folder := filepath.Join(d.dir, devHubFolder)
	address, err := os.ReadFile(filepath.Join(folder, devHubAddress))
	switch {
	case errors.Is(err, fs.ErrNotExist) && d.options.contract != "":
		return usage("%s contains a cluster without a HiveHub: omit --contract or use another --data", d.dir)
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("read HiveHub's directory: %w", err)
	case d.options.noHub:
		return usage("%s contains a cluster with a HiveHub: omit --no-hub or use another --data", d.dir)
	}
	h := &devHub{dir: folder, address: strings.TrimSpace(string(address)), tenants: map[string]devTenantState{}}
	if h.serviceKey, err = provision.ReadKey(filepath.Join(folder, serviceKeyName)); err != nil {
		return err
	}
	d.hub = h
	return d.findContract(h)
}

func (h *devHub) url() string { return "http://" + h.address }

// arguments returns the arguments of "nexus hub".
func (h *devHub) arguments(nodes []string) []string {
	arguments := []string{"hub", "--data", h.dir, "--listen", h.address, "--contract", h.contract}
	if h.hasGateway() {
		return append(arguments, "--gateway", "https://"+strings.Join(nodes, ",https://"),
			"--gateway-secret-file", filepath.Join(h.dir, devHubGateway), "--ca-file", h.caFile)
	}
	if h.contract == hivehub.ContractPublished {
		return arguments
	}
	push := make([]string, 0, len(nodes))
	for _, n := range nodes {
		push = append(push, "http://"+n)
	}
	return append(arguments, "--events-secret-file", filepath.Join(h.dir, devHubEvents), "--push", strings.Join(push, ","))
}

// command returns the command line that restarts the hub.
func (h *devHub) command(program string, nodes []string) string {
	return program + " " + strings.Join(h.arguments(nodes), " ")
}

func (h *devHub) start(executable string, nodes []string) (err error) {
	h.process, err = startNodeProcess(nodeProcessSpec{
		Name: "hub", Executable: executable, LogFile: filepath.Join(h.dir, "hub.log"), Arguments: append(h.arguments(nodes), "--stop-with-input"),
	})
	return err
}

func (h *devHub) stop() error {
	if h.process == nil {
		return nil
	}
	return h.process.Stop(devStopTimeout)
}

// state returns the hub's part of dev.json, nil without a hub.
func (h *devHub) state() *devHubState {
	if h == nil {
		return nil
	}
	state := &devHubState{URL: h.url(), Pid: h.process.Pid(), ServiceKey: h.serviceKey.Reveal(), CAFile: h.caFile}
	if h.hasGateway() {
		state.Gateway = h.url() + devhub.GatewayPath
	}
	return state
}

// enroll registers the sample tenants at the hub, unless an earlier run has done so.
func (d *development) enroll(ctx context.Context) error {
	if d.hub == nil {
		return nil
	}
	known := map[string]bool{}
	for _, t := range d.state.Tenants {
		known[t.Name] = true
	}
	for _, name := range devTenants {
		if known[name] {
			continue
		}
		made, err := d.hub.register(ctx, name)
		if err != nil {
			return fmt.Errorf("register tenant %s at HiveHub: %w", name, err)
		}
		d.hub.tenants[name] = made
	}
	return nil
}

// await waits until the hub responds.
func (h *devHub) await(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, devHubTimeout, fmt.Errorf("HiveHub does not respond after %s; see %s", devHubTimeout, filepath.Join(h.dir, "hub.log")))
	defer cancel()
	hub, err := h.client(h.serviceKey)
	if err != nil {
		return err
	}
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		if _, err := hub.Do(ctx, http.MethodGet, "/dev/calls", nil); err == nil {
			return nil
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-h.process.Done():
			return fmt.Errorf("HiveHub failed to start (%s):\n%s", h.process.Outcome(), lastLines(filepath.Join(h.dir, "hub.log"), 5))
		}
	}
}

func (h *devHub) client(key tenancy.Secret) (*client.Client, error) {
	return client.New(client.Options{Addresses: []string{h.url()}, Key: key})
}

// register creates a user with the sample plan, and in the extended contract a key. The password is derived from the service key, so that a run
// can continue after an earlier one that ended before writing dev.json.
func (h *devHub) register(ctx context.Context, name string) (devTenantState, error) {
	registration := map[string]string{"email": name + "@example.org", "password": h.serviceKey.Reveal(), "full_name": name}
	var user struct {
		User struct {
			ID string `json:"id"`
		} `json:"user"`
		Token string `json:"access_token"`
	}
	anonymous, err := h.client(tenancy.Secret{})
	if err != nil {
		return devTenantState{}, err
	}
	if err := anonymous.Into(ctx, http.MethodPost, "/api/auth/register", registration, &user); err != nil {
		delete(registration, "full_name")
		if again := anonymous.Into(ctx, http.MethodPost, "/api/auth/login", registration, &user); again != nil {
			return devTenantState{}, errors.Join(err, again)
		}
	}
	account, err := h.client(tenancy.NewSecret(user.Token))
	if err != nil {
		return devTenantState{}, err
	}
	if _, err := account.Do(ctx, http.MethodPost, "/api/subscriptions/upgrade", map[string]string{"plan": devPlan}); err != nil {
		return devTenantState{}, err
	}
	if h.contract == hivehub.ContractPublished {
		return devTenantState{Name: name, UserID: &user.User.ID}, nil
	}
	var key struct {
		Text string `json:"access_key"`
	}
	if err := account.Into(ctx, http.MethodPost, "/v1/access-keys", map[string]string{"name": "dev", "environment": "live"}, &key); err != nil {
		return devTenantState{}, err
	}
	return devTenantState{Name: name, UserID: &user.User.ID, Key: key.Text}, nil
}

// nameDevTenant renames a user's tenant, whose name is the user's id, to the sample's name.
func nameDevTenant(ctx context.Context, admin *client.Client, made devTenantState) (devTenantState, error) {
	all, err := admin.Tenants(ctx)
	if err != nil {
		return made, err
	}
	for _, t := range all {
		if t.UserID != nil && *t.UserID == *made.UserID {
			made.ID = t.ID
			_, err := admin.API().Admin().UpdateTenant(ctx, t.ID, types.TenantChange{Name: &made.Name})
			return made, err
		}
	}
	return made, fmt.Errorf("the cluster has no tenant of user %s", *made.UserID)
}
