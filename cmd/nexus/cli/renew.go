package cli

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/peer"
)

type renewOptions struct {
	dir                string
	life               time.Duration
	authority, offline bool
}

func (p setupCommands) renewCommand() *cobra.Command {
	var o renewOptions
	command := &cobra.Command{
		Use: "renew --data DIR", Short: "Renew the certificates of the nodes, and of the authority, while they serve", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.renew(c.Context(), o) },
	}
	flags := command.Flags()
	flags.StringVar(&o.dir, "data", "", "directory of \"cluster init\", with the authority's key")
	flags.DurationVar(&o.life, "valid", peer.CertificateLife, "how long the certificates are valid from now")
	flags.BoolVar(&o.authority, "authority", false, "renew the authority's certificate too")
	flags.BoolVar(&o.offline, "offline", false, "only write the certificates to the nodes' directories in --data")
	return command
}

func (p setupCommands) renew(ctx context.Context, o renewOptions) error {
	if o.dir == "" || o.life <= 0 {
		return usage("--data is required, the directory of \"cluster init\", and --valid must be positive")
	}
	if o.authority {
		if err := provision.RenewAuthority(o.dir, o.life); err != nil {
			return err
		}
		p.printer().Note("give clients the new %s before their copy expires", filepath.Join(o.dir, provision.FileAuthority))
	}
	authority, err := provision.LoadAuthority(o.dir)
	if err != nil {
		return err
	}
	if !o.authority && time.Until(authority.Expiry()) < o.life {
		p.printer().Note("the authority expires earlier, on %s: --authority renews it too", authority.Expiry().Format(time.DateOnly))
	}
	if !o.offline {
		return p.renewMembers(ctx, authority, o.life)
	}
	folders, err := provision.RenewFolders(o.dir, authority, o.life)
	if err != nil {
		return err
	}
	if len(folders) == 0 {
		return usage("%s has no directory of a node: copy each node's %s into a directory of its own there", o.dir, provision.FileCertificate)
	}
	p.printer().Note("next: copy %s and %s from %s to their nodes, then send SIGHUP or start them", provision.FileCertificate, provision.FileAuthority, strings.Join(folders, ", "))
	return nil
}

func (p setupCommands) renewMembers(ctx context.Context, authority *peer.Authority, life time.Duration) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	before, err := cluster.API().Cluster().Certificates(ctx)
	if err != nil {
		return err
	}
	var nodes, certificates []string
	for _, c := range before.Certificates {
		renewed, err := authority.Renew([]byte(c.Certificate), life)
		if err != nil {
			return err
		}
		nodes = append(nodes, c.ID)
		certificates = append(certificates, string(renewed))
	}
	request := types.RenewalRequest{Authority: string(authority.CertificatePEM()), Nodes: nodes, Certificates: certificates}
	after, err := cluster.API().Cluster().RenewCertificates(ctx, request)
	if err != nil {
		return err
	}
	left := slices.Clone(after.Missing)
	for _, c := range after.Certificates {
		if !slices.Contains(certificates, c.Certificate) {
			left = append(left, fmt.Sprintf("%s (%s)", c.Name, cmp.Or(c.Refusal, "it responded too late")))
		}
	}
	if err := p.printValue(after, "certificates", []string{"name", "id", "expires_at", "authority_expires_at"}); err != nil || len(left) == 0 {
		return err
	}
	return &partlyDone{fmt.Sprintf("not renewed: %s; run this again when they respond, or use --offline", strings.Join(left, ", "))}
}
