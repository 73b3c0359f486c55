package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

// auditCommands are the commands under "nexus audit".
type auditCommands struct{ *program }

func (p *program) audit() auditCommands { return auditCommands{p} }

func (p auditCommands) auditCommand() *cobra.Command {
	command := &cobra.Command{Use: "audit", Short: "Check a node's audit log", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(p.auditVerifyCommand(), p.auditHeadsCommand())
	return command
}

const (
	auditHeadsPath = "/admin/audit/heads"
	// maxHeadsBytes bounds the file of --heads.
	maxHeadsBytes = 16 << 20
)

func (p auditCommands) auditHeadsCommand() *cobra.Command {
	return &cobra.Command{
		Use: "heads", Short: "Show each node's latest audit record known to the cluster, for audit verify --heads (operator key)",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return p.list(c.Context(), auditHeadsPath, "heads", []string{"node_id", "seq", "hash"})
		},
	}
}

func (p auditCommands) auditVerifyCommand() *cobra.Command {
	var data, heads string
	var offline bool
	command := &cobra.Command{
		Use: "verify --data DIR", Short: "Find changed, deleted, reordered or truncated records in a node's audit log",
		Long: "Verifies the hash chains in DIR/audit, the node's own and those that it has inherited, and compares their ends with the latest records\n" +
			"known to the cluster. No key needs to be on the node: nexus audit heads | ssh NODE nexus audit verify --data DIR --heads -\n" +
			"Without --heads it asks the cluster, with an operator key. With --offline, records missing at the end are not detected.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if data == "" {
				return usage("--data is required: the data directory of a node")
			}
			if offline && heads != "" {
				return usage("--offline and --heads cannot be combined")
			}
			return p.verifyAudit(c.Context(), data, heads, offline)
		},
	}
	command.Flags().StringVar(&data, "data", "", "the node's data directory")
	command.Flags().StringVar(&heads, "heads", "", "file with the output of nexus audit heads, - for standard input; needs no key")
	command.Flags().BoolVar(&offline, "offline", false, "verify without contacting the cluster")
	return command
}

func (p auditCommands) verifyAudit(ctx context.Context, data, headsFile string, offline bool) error {
	id, err := provision.ReadNodeID(data)
	if err != nil {
		return err
	}
	if id == "" {
		return fmt.Errorf("%s is not the data directory of a node: it has no %s", data, provision.FileNodeID)
	}
	var known []types.AuditHead
	if !offline {
		if known, err = p.auditHeads(ctx, headsFile); err != nil {
			return fmt.Errorf("get the node's latest record from the cluster (without a key here, pass the output of nexus audit heads with --heads, or use --offline to skip this): %w", err)
		}
	}
	dir := filepath.Join(data, provision.FolderAudit)
	heads := headsOf(known, id)
	report, err := audit.Verify(dir, id, heads...)
	if err != nil {
		return err
	}
	if len(heads) == 0 {
		fmt.Fprintln(p.notes, "nexus: not compared with the cluster: records missing at the end would not be detected")
	}
	inherited, err := p.verifyInherited(dir, id, known)
	if err != nil {
		return err
	}
	chains := append([]any{chainRow(id, report, len(heads))}, inherited...)
	return p.printValue(map[string]any{"chains": chains}, "chains", []string{"node_id", "files", "records", "first", "last", "held_against", "hash"})
}

// verifyInherited checks the chains that a node has inherited, and that it still has each chain that the cluster has assigned to it.
func (p auditCommands) verifyInherited(dir, self string, known []types.AuditHead) (chains []any, err error) {
	ids, err := audit.InheritedFrom(dir)
	if err != nil {
		return nil, err
	}
	heirOf := map[string]bool{}
	for _, h := range known {
		if h.Heir == self {
			ids = append(ids, h.NodeID)
			heirOf[h.NodeID] = true
		} else if h.Lost {
			fmt.Fprintf(p.notes, "nexus: no member holds the records of %s: they were lost with it, displaced by newer ones, or deleted\n", h.NodeID)
		}
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		heads := headsOf(known, id)
		report, err := audit.VerifyInherited(dir, id, heirOf[id], heads...)
		if err != nil {
			return nil, err
		}
		heads = slices.DeleteFunc(heads, func(h audit.Head) bool { return h.Seq > report.Head.Seq })
		if len(heads) == 0 {
			fmt.Fprintf(p.notes, "nexus: the inherited records of %s were not compared with the cluster: records missing at the end would not be detected\n", id)
		}
		chains = append(chains, chainRow(id, report, len(heads)))
	}
	return chains, audit.VerifyCustody(dir)
}

func chainRow(id string, report audit.Report, heads int) map[string]any {
	return map[string]any{
		"node_id": id, "files": report.Files, "records": report.Records, "first": report.First, "last": report.Head.Seq,
		"hash": report.Head.Hash, "held_against": heads,
	}
}

// auditHeads returns the heads of the audit logs that the cluster has recorded.
func (p auditCommands) auditHeads(ctx context.Context, file string) ([]types.AuditHead, error) {
	text, err := p.readHeads(ctx, file)
	if err != nil {
		return nil, err
	}
	var answer types.AuditHeadList
	if json.Unmarshal(text, &answer) != nil || answer.Heads == nil {
		return nil, errors.New("this is not the output of nexus audit heads -o json")
	}
	return answer.Heads, nil
}

func headsOf(known []types.AuditHead, id string) (heads []audit.Head) {
	for _, h := range known {
		if h.NodeID == id {
			heads = append(heads, audit.Head{Seq: h.Seq, Hash: h.Hash})
		}
	}
	return heads
}

// readHeads reads the heads from a file or standard input, or asks the cluster if no file is named.
func (p auditCommands) readHeads(ctx context.Context, file string) ([]byte, error) {
	if file == "" {
		return p.fetch(ctx, http.MethodGet, auditHeadsPath, nil)
	}
	if file == "-" {
		return readText(p.in, "standard input", maxHeadsBytes)
	}
	return readTextFile(file, maxHeadsBytes)
}
