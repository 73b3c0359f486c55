package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/input"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

func (p *program) auditCommand() *cobra.Command {
	command := &cobra.Command{Use: "audit", Short: "Check a node's audit log", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(p.auditVerifyCommand(), p.auditHeadsCommand())
	return command
}

const (
	auditHeadsPath = "/admin/audit/heads"
	// maxHeadsBytes bounds the file of --heads.
	maxHeadsBytes = 16 << 20
)

func (p *program) auditHeadsCommand() *cobra.Command {
	return &cobra.Command{
		Use: "heads", Short: "Show each node's latest audit record known to the cluster, for audit verify --heads (operator key)",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return p.list(c.Context(), auditHeadsPath, "heads", []string{"node_id", "seq", "hash"})
		},
	}
}

func (p *program) auditVerifyCommand() *cobra.Command {
	var data, heads string
	var offline bool
	command := &cobra.Command{
		Use: "verify --data DIR", Short: "Find changed, deleted, reordered or truncated records in a node's audit log",
		Long: "Verifies the hash chain in DIR/audit and compares its end with the node's latest record known to the cluster. No key needs to be\n" +
			"on the node: nexus audit heads | ssh NODE nexus audit verify --data DIR --heads -\n" +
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

func (p *program) verifyAudit(ctx context.Context, data, headsFile string, offline bool) error {
	id, err := provision.ReadNodeID(data)
	if err != nil {
		return err
	}
	if id == "" {
		return fmt.Errorf("%s is not the data directory of a node: it has no %s", data, provision.FileNodeID)
	}
	var heads []audit.Head
	if !offline {
		if heads, err = p.auditHeads(ctx, headsFile, id); err != nil {
			return fmt.Errorf("get the node's latest record from the cluster (without a key here, pass the output of nexus audit heads with --heads, or use --offline to skip this): %w", err)
		}
	}
	report, err := audit.Verify(filepath.Join(data, provision.FolderAudit), id, heads...)
	var broken *audit.BrokenError
	if errors.As(err, &broken) {
		return broken
	}
	if err != nil {
		return err
	}
	if len(heads) == 0 {
		fmt.Fprintln(p.notes, "nexus: not compared with the cluster: records missing at the end would not be detected")
	}
	chain := map[string]any{
		"node_id": id, "files": report.Files, "records": report.Records, "first": report.First, "last": report.Head.Seq,
		"hash": report.Head.Hash, "held_against": len(heads),
	}
	return p.printValue(map[string]any{"chains": []any{chain}}, "chains", []string{"node_id", "files", "records", "first", "last", "held_against", "hash"})
}

// auditHeads returns the heads of a node's audit log that the cluster has recorded.
func (p *program) auditHeads(ctx context.Context, file, id string) ([]audit.Head, error) {
	text, err := p.readHeads(ctx, file)
	if err != nil {
		return nil, err
	}
	var answer types.AuditHeadList
	if json.Unmarshal(text, &answer) != nil || answer.Heads == nil {
		return nil, errors.New("this is not the output of nexus audit heads -o json")
	}
	var heads []audit.Head
	for _, h := range answer.Heads {
		if h.NodeID == id {
			heads = append(heads, audit.Head{Seq: h.Seq, Hash: h.Hash})
		}
	}
	return heads, nil
}

// readHeads reads the heads from a file or standard input, or asks the cluster if no file is named.
func (p *program) readHeads(ctx context.Context, file string) ([]byte, error) {
	if file == "" {
		return p.fetch(ctx, http.MethodGet, auditHeadsPath, nil)
	}
	in := p.in
	if file != "-" {
		opened, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer opened.Close()
		in = opened
	}
	text, err := io.ReadAll(io.LimitReader(in, maxHeadsBytes))
	if err != nil {
		return nil, err
	}
	return input.Decode(text)
}
