package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// defaultHubAddress is the default address of a hub in HiveHub's SDK.
	defaultHubAddress = "127.0.0.1:12000"
	// serviceKeyName is the default file of the service key in the hub's folder.
	serviceKeyName = "service.key"
)

// hubOptions are the flags of "nexus hub".
type hubOptions struct {
	dir, listen, keyFile, secretFile string
	push                             []string
	contract, gatewaySecretFile      string
	gateway                          []string
	stopWithInput                    bool
}

// hubCommands run and check a HiveHub.
type hubCommands struct{ *program }

func (p *program) hubs() hubCommands { return hubCommands{p} }

func (p hubCommands) hubCommand() *cobra.Command {
	var o hubOptions
	command := &cobra.Command{
		Use:   "hub --data DIR",
		Short: "Run a development HiveHub with users, plans, keys, quotas and usage",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx := c.Context()
			if o.stopWithInput {
				ended, cancel := untilEOF(ctx, p.in)
				defer cancel()
				ctx = ended
			}
			return p.hub(ctx, o)
		},
	}
	flags := command.Flags()
	flags.StringVar(&o.dir, "data", "", "directory for the hub's data; created if missing")
	flags.StringVar(&o.listen, "listen", defaultHubAddress, "host:port to listen on")
	flags.StringVar(&o.keyFile, "service-key-file", "", "file with the key that nodes must send (default: "+serviceKeyName+" in the directory; created if missing)")
	flags.StringSliceVar(&o.push, "push", nil, "nodes to send events to, such as http://127.0.0.1:15474")
	flags.StringVar(&o.secretFile, "events-secret-file", "", "file with the secret that signs events")
	flags.StringVar(&o.contract, "contract", "", `calls to serve: "published" or "extended" (default: those that the directory served last, and "published" in a new one)`)
	flags.StringSliceVar(&o.gateway, "gateway", nil, "published contract: nodes to pass requests under "+devhub.GatewayPath+" on to, such as https://127.0.0.1:15474; see also --ca-file")
	flags.StringVar(&o.gatewaySecretFile, "gateway-secret-file", "", "file with the secret that authenticates the gateway to the nodes")
	flags.BoolVar(&o.stopWithInput, "stop-with-input", false, "stop when standard input ends")
	_ = flags.MarkHidden("stop-with-input")
	command.AddCommand(p.hubCheckCommand())
	return command
}

// hub runs a development hub until the context ends.
func (p hubCommands) hub(ctx context.Context, o hubOptions) (err error) {
	if o.dir == "" {
		return usage("--data is required")
	}
	if (len(o.push) > 0) != (o.secretFile != "") {
		return usage("--push and --events-secret-file must be used together, because events are signed")
	}
	if o.contract == "" {
		if o.contract, err = o.defaultContract(); err != nil {
			return err
		}
	}
	if err := o.checkContract(); err != nil {
		return err
	}
	options := devhub.Options{Dir: o.dir, Contract: o.contract, Push: o.push, Logger: slog.New(slog.NewTextHandler(p.notes, nil))}
	if options.ServiceKey, o.keyFile, err = serviceKey(o.dir, o.keyFile); err != nil {
		return err
	}
	if o.secretFile != "" {
		if options.EventsSecret, err = provision.ReadKey(o.secretFile); err != nil {
			return usage("%s", err)
		}
	}
	if options.Gateway, err = p.hubGateway(o); err != nil {
		return usage("%s", err)
	}
	hub, err := devhub.Open(options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, hub.Close()) }()
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", o.listen)
	if err != nil {
		return fmt.Errorf("listen on %s: %w", o.listen, err)
	}
	if err := p.describeHub(listener.Addr().String(), hub.Routes(), o); err != nil {
		return errors.Join(err, listener.Close())
	}
	return hub.Serve(ctx, listener)
}

// defaultContract returns the contract without --contract. Only the extended one has events.
func (o hubOptions) defaultContract() (string, error) {
	if len(o.push) > 0 {
		return hivehub.ContractExtended, nil
	}
	contract, err := devhub.StoredContract(o.dir)
	return cmp.Or(contract, hivehub.ContractPublished), err
}

func (o hubOptions) checkContract() error {
	published := o.contract == hivehub.ContractPublished
	switch {
	case !published && o.contract != hivehub.ContractExtended:
		return usage("--contract must be extended or published")
	case published && len(o.push) > 0:
		return usage("--push requires --contract extended: the published one has no events")
	case !published && len(o.gateway) > 0:
		return usage("--gateway requires --contract published")
	case (len(o.gateway) > 0) != (o.gatewaySecretFile != ""):
		return usage("--gateway and --gateway-secret-file must be used together")
	}
	return nil
}

// hubGateway reads the files of the gateway, if there is one.
func (p hubCommands) hubGateway(o hubOptions) (gateway devhub.Gateway, err error) {
	gateway.Nodes = o.gateway
	if len(o.gateway) == 0 {
		return gateway, nil
	}
	if gateway.Secret, err = provision.ReadKey(o.gatewaySecretFile); err != nil {
		return gateway, err
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12}}
	gateway.Transport = transport
	if file := cmp.Or(p.caFile, os.Getenv(environmentCA)); file != "" {
		pem, err := os.ReadFile(file)
		if err != nil {
			return gateway, fmt.Errorf("read the CA certificate: %w", err)
		}
		if transport.TLSClientConfig.RootCAs = x509.NewCertPool(); !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(pem) {
			return gateway, fmt.Errorf("%s contains no PEM certificate", file)
		}
	}
	return gateway, nil
}

// describeHub prints the hub's routes and the file with its key.
func (p hubCommands) describeHub(address string, routes []string, o hubOptions) error {
	if host, _, err := net.SplitHostPort(address); err == nil && !net.ParseIP(host).IsLoopback() {
		p.printer().Note("warning: this development hub can be reached from other machines at %s, without TLS", address)
	}
	text, err := json.Marshal(struct {
		URL            string   `json:"url"`
		Data           string   `json:"data"`
		ServiceKeyFile string   `json:"service_key_file"`
		Push           []string `json:"push"`
		Routes         []string `json:"routes"`
	}{"http://" + address, o.dir, o.keyFile, append([]string{}, o.push...), routes})
	if err != nil {
		return err
	}
	return p.printer().Data(text, func() (output.Table, error) {
		table := output.Table{Columns: []string{"method", "url"}}
		for _, route := range routes {
			method, path, _ := strings.Cut(route, " ")
			table.Rows = append(table.Rows, []string{method, "http://" + address + path})
		}
		p.printer().Note("the service key is in %s; Ctrl-C stops the hub", o.keyFile)
		return table, nil
	})
}

// serviceKey reads the service key. The default file is created if it is missing.
func serviceKey(dir, file string) (tenancy.Secret, string, error) {
	if file != "" {
		key, err := provision.ReadKey(file)
		if err != nil {
			return key, file, usage("%s", err)
		}
		return key, file, nil
	}
	file = filepath.Join(dir, serviceKeyName)
	if key, err := provision.ReadKey(file); !errors.Is(err, fs.ErrNotExist) {
		return key, file, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return tenancy.Secret{}, file, fmt.Errorf("create the hub's directory: %w", err)
	}
	text := randomSecret("hsk_")
	if err := os.WriteFile(file, []byte(text+"\n"), 0o600); err != nil {
		return tenancy.Secret{}, file, fmt.Errorf("write the service key: %w", err)
	}
	return tenancy.NewSecret(text), file, nil
}

// randomSecret returns a random secret with a prefix that shows its kind.
func randomSecret(prefix string) string {
	var random [32]byte
	_, _ = rand.Read(random[:]) // never fails
	return prefix + hex.EncodeToString(random[:])
}
