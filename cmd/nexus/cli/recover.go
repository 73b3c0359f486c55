package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
)

type recoverOptions struct {
	dirs   []string
	config string
	skip   []uint
	dryRun bool
}

func (p setupCommands) recoverCommand() *cobra.Command {
	var o recoverOptions
	command := &cobra.Command{
		Use:   "recover --data DIR ...",
		Short: "After the loss of a majority, make the best stopped survivor a cluster of one",
		Long: "Shows where the log of each directory ends and what may be lost, asks for the cluster's id, and keeps what it replaces.\n" +
			"All other members are removed permanently. If a majority of them can still be started, do that instead.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.recoverCluster(c.Context(), o) },
	}
	flags := command.Flags()
	flags.StringArrayVar(&o.dirs, "data", nil, "data directory of a stopped survivor; once for each that can be reached")
	flags.StringVar(&o.config, "config", "", "the survivor's configuration (default: nexus.toml in its directory)")
	flags.UintSliceVar(&o.skip, "skip-entry", nil, "skip this log entry, as the cluster did")
	flags.BoolVar(&o.dryRun, "dry-run", false, "only show the directories, to compare survivors on several machines")
	return command
}

func (p setupCommands) recoverCluster(ctx context.Context, o recoverOptions) (err error) {
	if len(o.dirs) == 0 {
		return usage("--data is required: the data directory of a stopped survivor")
	}
	var survivors []*restore.Survivor
	for _, dir := range o.dirs {
		s, unread := restore.OpenSurvivorContext(ctx, dir)
		if unread != nil {
			return unread
		}
		defer func() { err = errors.Join(err, s.Close()) }()
		survivors = append(survivors, s)
		if s.ClusterID != survivors[0].ClusterID {
			return usage("%s and %s belong to different clusters", o.dirs[0], dir)
		}
	}
	best := slices.MaxFunc(survivors, (*restore.Survivor).Compare)
	if err := p.printSurvivors(survivors, best); err != nil || o.dryRun {
		return err
	}
	if o.config == "" && os.Getenv("NEXUS_CLUSTER_SECRETS_DIR") == "" { // such a node may have no file
		o.config = filepath.Join(best.Dir, provision.FileConfig)
	}
	settings, err := config.Load(o.config, os.LookupEnv, nil)
	if err != nil {
		return fmt.Errorf("%w: name the node's configuration with --config", err)
	}
	settings.DataDir = best.Dir
	if err := checkAlone(ctx, settings, best); err != nil {
		return err
	}
	fmt.Fprintf(p.notes, "To continue, type the id of the cluster: %s\n", best.ClusterID)
	if err := p.confirm(ctx, best.ClusterID, "the cluster's id was not typed; nothing was changed"); err != nil {
		return err
	}
	from := fmt.Sprintf("index %d term %d", best.Log.EndIndex, best.Log.EndTerm)
	kept, err := best.Recover(ctx, indexesOf(o.skip), func() error { return node.RecordRecovery(settings, best.NodeID, from) })
	if err != nil {
		return err
	}
	p.printer().Note("recovered; what was replaced is in %s\nif tenants have expiry rules, %s\n%s\nnext: start this node, then add two with \"nexus cluster invite\" and make a backup",
		kept, clusterExpiryPaused, clusterRolesPaused)
	return nil
}

func (p setupCommands) printSurvivors(survivors []*restore.Survivor, best *restore.Survivor) error {
	var rows []map[string]any
	for _, s := range survivors {
		rows = append(rows, map[string]any{"data": s.Dir, "node_id": s.NodeID, "last_index": s.Log.EndIndex, "term": s.Log.EndTerm,
			"time": restore.Format(s.Time), "chosen": s == best})
	}
	err := p.printValue(map[string]any{"cluster_id": best.ClusterID, "folders": rows}, "folders", []string{"data", "node_id", "last_index", "term", "time", "chosen"})
	printer := p.printer()
	printer.Note("May be lost: writes, revocations and deletions that the cluster acknowledged after %s.", restore.Format(best.Time))
	printer.Note("Writes until then whose outcome was unknown may take effect. Earlier bookmarks become invalid.")
	for _, member := range best.Log.Members {
		if member.ID != best.NodeID {
			printer.Note("Removed permanently: node %s at %s.", member.ID, member.Peer)
		}
	}
	if len(survivors) > len(best.Log.Members)/2 {
		printer.Note("These directories are a majority: if their nodes start, no recovery is needed.")
	}
	return err
}

// checkAlone refuses a recovery beside a member that runs: it may know more, or go on as a second cluster. It also refuses
// another cluster's secrets, with which no member would answer and the recovered node would not start.
func checkAlone(ctx context.Context, c *config.Config, s *restore.Survivor) error {
	identity, err := peer.LoadIdentity(c.Peer.CertFile, c.Peer.KeyFile, c.Peer.CAFile)
	if c.Cluster.SecretsDir != "" { // the node's certificate may have ended with its container
		identity, err = provision.SecretsIdentity(c.Cluster.SecretsDir, s.NodeID)
	}
	if err != nil {
		return err
	}
	if identity.ClusterID != s.ClusterID {
		return &client.Problem{Code: apierror.Conflict,
			Detail: fmt.Sprintf("%s is of cluster %s, but %s belongs to cluster %s; nothing was changed", cmp.Or(c.Cluster.SecretsDir, c.Peer.CertFile), identity.ClusterID, s.Dir, s.ClusterID),
			Hint:   "put the cluster's own secrets back; if they are lost: nexus backup create --data DIR, and restore it with new ones"}
	}
	for _, member := range s.Log.Members {
		if raft.Answers(ctx, identity, member) {
			return &client.Problem{Code: apierror.Conflict, Detail: fmt.Sprintf("node %s at %s is running; nothing was changed", member.ID, member.Peer),
				Hint: "if the survivors are a majority, start them all; otherwise stop them, compare with --dry-run, and recover the best"}
		}
	}
	return nil
}
