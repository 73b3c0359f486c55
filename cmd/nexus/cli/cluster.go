package cli

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// clusterCommands manage a running cluster and its members.
type clusterCommands struct{ *program }

func (p *program) cluster() clusterCommands { return clusterCommands{p} }

func (p clusterCommands) clusterCommand() *cobra.Command {
	command := &cobra.Command{Use: "cluster", Short: "Create, inspect and manage a cluster", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(p.setup().clusterInitCommand(), p.doctor().clusterStatusCommand(), p.clusterMembersCommand(), p.transferLeaderCommand(),
		p.drainCommand(), p.removeCommand(), p.setup().inviteCommand(), p.setup().joinCommand(), p.setup().renewCommand(), p.setup().recoverCommand())
	command.AddCommand(p.clusterLimitsCommand(), p.clusterEraseCommand(), p.clusterExpiryCommand(), p.repairTimeCommand(), p.setup().secretsCommand(), p.setup().seedCommand())
	return command
}

// needsSubcommand is the error of a command that was called without a subcommand.
func needsSubcommand(c *cobra.Command, _ []string) error {
	return usage("%s requires a subcommand: see %s --help", c.CommandPath(), c.CommandPath())
}

func (p setupCommands) clusterInitCommand() *cobra.Command {
	var dir string
	var nodes, add, join []string
	command := &cobra.Command{
		Use:   "init --data DIR --node NAME=HOST:PEERPORT ...",
		Short: "Create the files of a new cluster: a complete directory for each node",
		Long: `Creates the certificates, the operator key and a complete directory for each node of a new cluster.

Each node uses five ports:

  PEERPORT-2   HTTP
  PEERPORT-1   RPC, for the npm SDK; on loopback only
  PEERPORT     Raft and requests between nodes
  PEERPORT+1   gossip, TCP and UDP
  PEERPORT+2   Bolt, for Neo4j's drivers`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			switch {
			case dir == "":
				return usage("--data is required: the directory to create")
			case len(nodes) > 0 && len(add) > 0:
				return usage("--node creates a new cluster and --add extends one: use only one of them")
			case len(nodes) > 0:
				return p.clusterInit(dir, nodes)
			case len(add) > 0:
				return p.clusterAdd(dir, add, join)
			}
			return usage("--node NAME=HOST:PEERPORT is required, once for each node")
		},
	}
	flags := command.Flags()
	flags.StringVar(&dir, "data", "", "directory for the cluster's files")
	flags.StringArrayVar(&nodes, "node", nil, "a node as NAME=HOST:PEERPORT; it uses the five ports from PEERPORT-2 to PEERPORT+2")
	flags.StringArrayVar(&add, "add", nil, "an additional node for the cluster in --data, as NAME=HOST:PEERPORT")
	flags.StringSliceVar(&join, "join", nil, "with --add: peer addresses of the running cluster")
	return command
}

func parseNodes(texts []string) ([]provision.NodeSpec, error) {
	nodes := make([]provision.NodeSpec, 0, len(texts))
	for _, text := range texts {
		node, err := provision.ParseNode(text)
		if err != nil {
			return nil, usage("%s", err)
		}
		nodes = append(nodes, node)
	}
	return nodes, nil
}

func (p setupCommands) clusterInit(dir string, texts []string) error {
	nodes, err := parseNodes(texts)
	if err != nil {
		return err
	}
	made, err := provisionOrRollBack(dir, func() (provision.Made, error) { return provision.Init(dir, nodes) })
	if err != nil {
		return err
	}
	if err := p.printNodes(made); err != nil {
		return err
	}
	printer := p.printer()
	printer.Note("operator key: %s", filepath.Join(dir, provision.FileOperatorKey))
	printer.Note("keep %s safe and do not copy it to the nodes", filepath.Join(dir, provision.FileAuthorityKey))
	return nil
}

func (p setupCommands) clusterAdd(dir string, texts, join []string) error {
	nodes, err := parseNodes(texts)
	if err != nil {
		return err
	}
	if len(join) == 0 {
		return usage("--add requires --join ADDR,...: peer addresses of the running cluster")
	}
	for i, node := range nodes {
		made, err := provisionOrRollBack(dir, func() (provision.Made, error) { return provision.Add(dir, node, join) })
		if err != nil {
			if i > 0 {
				return &partlyDone{fmt.Sprintf("%d of %d nodes were added, then an error occurred: %v", i, len(nodes), err)}
			}
			return err
		}
		if err := p.printNodes(made); err != nil {
			return err
		}
	}
	return nil
}

// printNodes prints the nodes whose folders were created.
func (p setupCommands) printNodes(made provision.Made) error {
	type row struct {
		ID        string `json:"id"`
		Name      string `json:"name"`
		HTTP      string `json:"http"`
		Peer      string `json:"peer"`
		Gossip    string `json:"gossip"`
		Data      string `json:"data"`
		ClusterID string `json:"cluster_id"`
	}
	rows := make([]row, 0, len(made.Nodes))
	for _, n := range made.Nodes {
		rows = append(rows, row{n.ID, n.Name, n.HTTP(), n.Peer(), n.Gossip(), n.Dir, made.ClusterID})
	}
	return p.printValue(map[string]any{"nodes": rows}, "nodes", []string{"name", "id", "http", "peer", "data"})
}

func (p clusterCommands) clusterMembersCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "members",
		Short: "List the members of the cluster",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return p.list(c.Context(), "/cluster/members", "members", []string{"name", "id", "http", "peer", "state", "role"})
		},
	}
}

// leaderTimeout is how long to wait for the new leader.
const leaderTimeout = 10 * time.Second

func (p clusterCommands) transferLeaderCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "transfer-leader [NODE]",
		Short: "Transfer leadership to a node (id or unique name), or to one that the cluster chooses",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			var node string
			if len(arguments) == 1 {
				node = arguments[0]
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			before, err := readLeader(c.Context(), cluster)
			if err != nil {
				return err
			}
			if err := cluster.API().Cluster().TransferLeadership(c.Context(), node); err != nil {
				return err
			}
			return p.awaitLeader(c.Context(), cluster, func(now leader) bool {
				if len(arguments) == 1 {
					return now.ID == arguments[0] || now.Name == arguments[0]
				}
				return now != before
			})
		},
	}
}

// leader is the leading node as seen by a node; empty if unknown.
type leader struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// readLeader asks a node for the leader.
func readLeader(ctx context.Context, cluster *client.Client) (leader, error) {
	status, err := cluster.API().Cluster().Status(ctx)
	if err != nil {
		return leader{}, err
	}
	for _, node := range status.Nodes {
		if status.Leader != nil && node.ID == *status.Leader {
			return leader{node.ID, node.Name}, nil
		}
	}
	return leader{}, nil
}

// awaitLeader waits until the expected node leads, and prints it. The node that is asked may learn about it late.
func (p clusterCommands) awaitLeader(ctx context.Context, cluster *client.Client, wanted func(leader) bool) error {
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	var other leader
	for {
		now, err := readLeader(ctx, cluster)
		if err == nil && now != (leader{}) && wanted(now) {
			return p.printValue(map[string]any{"leaders": []leader{now}}, "leaders", []string{"name", "id"})
		} else if err == nil {
			other = now
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			if other != (leader{}) {
				return errors.New("the leader stepped down, but " + other.Name + " won the election: run the command again")
			}
			return errors.Join(errors.New("leadership was transferred, but the new leader is not known yet"), err)
		}
	}
}
