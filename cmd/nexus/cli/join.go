package cli

import (
	"context"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// setupCommands make and change the files with which nodes start.
type setupCommands struct{ *program }

func (p *program) setup() setupCommands { return setupCommands{p} }

func (p setupCommands) inviteCommand() *cobra.Command {
	var dir string
	var valid time.Duration
	command := &cobra.Command{
		Use: "invite NAME=HOST:PEERPORT --data DIR", Short: "Print a one-time token with which a new node fetches its files", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			nodes, err := parseNodes(arguments)
			if err != nil {
				return err
			}
			if dir == "" || valid < time.Second || valid > 24*time.Hour {
				return usage("--data is required, the directory of \"cluster init\", and --valid must be from 1s to 24h")
			}
			return p.invite(c.Context(), dir, nodes[0], valid)
		},
	}
	command.Flags().StringVar(&dir, "data", "", "directory of \"cluster init\", with the authority's key")
	command.Flags().DurationVar(&valid, "valid", time.Hour, "how long the token can be used")
	return command
}

func (p setupCommands) invite(ctx context.Context, dir string, node provision.NodeSpec, valid time.Duration) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	status, err := cluster.API().Cluster().Status(ctx)
	if err != nil {
		return err
	}
	var peers []string
	for _, member := range status.Nodes {
		if member.Name == node.Name || member.Peer == node.Peer() {
			return usage("a member has this name or address (%s at %s): choose others, or remove it first with \"nexus cluster remove\"", member.Name, member.Peer)
		}
		peers = append(peers, member.Peer)
	}
	shared, err := p.invitationSettings(ctx, cluster, dir)
	if err != nil {
		return err
	}
	token := provision.NewToken()
	sealed, err := token.InviteWith(dir, status.ClusterID, node, peers, shared)
	if err != nil {
		return err
	}
	hash := token.Ticket().Hash()
	held, err := cluster.API().Cluster().Invite(ctx, types.InvitationRequest{
		TicketSHA256: base64.StdEncoding.EncodeToString(hash[:]), Sealed: base64.StdEncoding.EncodeToString(sealed), ValidSeconds: int64(valid.Seconds()),
	})
	if err != nil {
		return err
	}
	token.Peer = held.Peer
	defer p.printer().Note("next, on %s within %s: nexus cluster join --data DIR, and paste the token", node.Host, valid)
	if p.format != "" {
		return p.printRow(map[string]any{"name": node.Name, "token": token.Reveal()}, []string{"name", "token"})
	}
	_, err = fmt.Fprintln(p.out, token.Reveal())
	return err
}

// invitationSettings fetches the settings that must be equal on all nodes.
func (p setupCommands) invitationSettings(ctx context.Context, cluster *client.Client, dir string) (provision.Shared, error) {
	answer, err := cluster.API().Cluster().InvitationSettings(ctx)
	if err != nil {
		return provision.Shared{}, err
	}
	if answer.Sealed == "" {
		p.printer().Note("warning: no node has reported its settings, so the invitation carries no settings: copy [hivehub] and the others to the new nexus.toml")
		return provision.Shared{}, nil
	}
	sealed, err := base64.StdEncoding.DecodeString(answer.Sealed)
	if err != nil {
		return provision.Shared{}, fmt.Errorf("decode the cluster's settings: %w", err)
	}
	return provision.OpenShared(dir, sealed)
}

func (p setupCommands) joinCommand() *cobra.Command {
	var dir, tokenFile string
	command := &cobra.Command{
		Use: "join --data DIR", Short: "Fetch the files of a new node with the token of \"cluster invite\"", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if dir == "" {
				return usage("--data is required: the new node's data directory")
			}
			token, err := p.readToken(c.Context(), tokenFile)
			if err != nil {
				return usage("%s", err)
			}
			if err := token.Join(c.Context(), dir); err != nil {
				return err
			}
			p.printer().Note("next: nexus serve --config %s", filepath.Join(dir, provision.FileConfig))
			return nil
		},
	}
	command.Flags().StringVar(&dir, "data", "", "data directory of the new node")
	command.Flags().StringVar(&tokenFile, "token-file", "", "file with the token (default: standard input)")
	return command
}

func (p setupCommands) readToken(ctx context.Context, file string) (provision.Token, error) {
	if file != "" {
		return provision.ReadToken(file)
	}
	if isTerminal(p.in) {
		fmt.Fprint(p.notes, "token: ")
	}
	line, err := p.readLine(ctx)
	if err != nil {
		return provision.Token{}, err
	}
	return provision.ParseToken(line)
}
