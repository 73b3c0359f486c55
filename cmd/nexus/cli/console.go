package cli

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/console"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// consoleAddress is fixed, since a browser keeps the history of queries by address.
	consoleAddress = "127.0.0.1:15470"
	// devConsoleOffset is the distance from the first node's HTTP port to the console's.
	devConsoleOffset = 9
)

func (p *program) consoleCommand() *cobra.Command {
	o := console.Options{NextLink: p.noteNextLink}
	command := &cobra.Command{
		Use:   "console",
		Short: "Serve the web console for a cluster on this machine, and print its link",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.AnyPort = !c.Flags().Changed("listen")
			return p.serveConsole(c.Context(), o)
		},
	}
	command.Flags().StringVar(&o.Listen, "listen", consoleAddress, "loopback address to serve on; a free port replaces the default if that is in use")
	return command
}

func (p *program) serveConsole(ctx context.Context, o console.Options) (err error) {
	if o.Cluster, err = p.client(); err != nil {
		return err
	}
	if secret := o.Cluster.Key(); !secret.IsZero() {
		key, err := console.NewKey("", secret.Reveal())
		if err != nil {
			return usage("--key-file or $%s: %s", environmentKey, err)
		}
		o.Keys = []console.Key{key}
	}
	server, err := console.Start(ctx, o)
	if errors.Is(err, console.ErrNotLoopback) {
		return usage("--listen %s: %s", o.Listen, err)
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(p.out, server.Link())
	p.printer().Note("open this link in a browser; it works once. Ctrl-C stops the console")
	<-ctx.Done()
	return server.Close()
}

func (p *program) noteNextLink(link string) {
	p.printer().Note("the console was opened; link for another browser: %s", link)
}

// startConsole starts a console with all keys of the development cluster, and prints its link.
func (d *development) startConsole(ctx context.Context) error {
	first, err := netip.ParseAddrPort(d.nodes[0].HTTP)
	o := console.Options{Listen: consoleAddress, AnyPort: true, Preview: true, NextLink: d.program.noteNextLink}
	if err == nil { // else the node's configuration was edited to a host name
		o.Listen = fmt.Sprintf("127.0.0.1:%d", int(first.Port())+devConsoleOffset)
	}
	if o.Cluster, err = d.connect(tenancy.Secret{}); err != nil {
		return err
	}
	for _, owner := range append([]devTenantState{{Name: "operator", Key: d.state.OperatorKey}}, d.state.Tenants...) {
		if owner.Key == "" { // a standalone node needs none
			continue
		}
		key, err := console.NewKey(owner.Name, owner.Key)
		if err != nil {
			return fmt.Errorf("read the key of %s: %w", owner.Name, err)
		}
		o.Keys = append(o.Keys, key)
	}
	if d.console, err = console.Start(ctx, o); err != nil || d.program.format == output.FormatJSON {
		return err
	}
	_, err = fmt.Fprintf(d.program.out, "Console: %s\n\n", d.console.Link())
	return err
}
