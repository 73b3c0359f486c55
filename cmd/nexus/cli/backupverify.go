package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

func (p backupCommands) backupVerifyCommand() *cobra.Command {
	var o sourceOptions
	command := &cobra.Command{
		Use: "verify SOURCE", Short: "Verify a backup without a cluster, and list its contents", Args: cobra.ExactArgs(1),
		Long: "Restores into a temporary directory, compares every database with its digest, and copies it in memory as a restore of\nits tenant would.\n" + sourceHelp,
		RunE: func(c *cobra.Command, arguments []string) error {
			o.path = arguments[0]
			return p.withImage(c.Context(), &o, func(image *restore.Image) error { return p.verifyImage(c.Context(), image) })
		},
	}
	o.addFlags(command)
	return command
}

func (p backupCommands) verifyImage(ctx context.Context, image *restore.Image) error {
	noteIncomplete(p.printer(), image)
	rows := []map[string]any{}
	for _, tenant := range image.Registry().Tenants() {
		for _, d := range image.Registry().Databases(tenant.ID) {
			meta, err := verifyCopy(ctx, image, tenant.ID, d.Number)
			if err != nil {
				return fmt.Errorf("copy database %s of tenant %s: %w", d.Name, tenant.Name, err)
			}
			rows = append(rows, map[string]any{"tenant_id": tenant.ID.String(), "tenant": tenant.Name, "database": d.Name,
				"nodes": meta.Nodes, "relationships": meta.Relationships, "bytes": meta.Bytes, "digest": meta.Digest.String()})
		}
	}
	p.printer().Note("intact: cluster %s at index %d, %s", image.ClusterID(), image.Applied(), restore.Format(image.Time))
	return p.printValue(map[string]any{"cluster_id": image.ClusterID(), "index": image.Applied(), "time": restore.Format(image.Time),
		"age_seconds": ageSeconds(image), "databases": rows},
		"databases", []string{"tenant_id", "tenant", "database", "nodes", "relationships", "digest"})
}

// verifyCopy loads a database and copies it in memory, as the import of its tenant would copy it into a cluster.
func verifyCopy(ctx context.Context, image *restore.Image, tenant tenancy.ID, database tenancy.DatabaseID) (graph.Meta, error) {
	g, err := image.LoadOnce(tenant, database)
	if err != nil {
		return graph.Meta{}, err
	}
	report, err := restore.CopyDatabase(ctx, g, &memoryTarget{graph.Empty()}, func(_, _ uint64) {})
	return report.Source, err
}

// memoryTarget applies the pieces of a copy with all constraints.
type memoryTarget struct{ version *graph.Graph }

// Send implements restore.CopyTarget.
func (t *memoryTarget) Send(ctx context.Context, encoded []byte) (restore.CopyState, error) {
	if encoded != nil {
		piece, err := restores.DecodeImportPiece(encoded)
		if err != nil {
			return restore.CopyState{}, err
		}
		draft := graph.NewDraft(t.version, graph.VersionID{Term: 1, Sequence: t.version.Stamp().Sequence + 1}, restore.PieceLimits)
		draft.OnLongWork(ctx.Err)
		if err := draft.ReplayCopy(piece.Changes); err != nil {
			return restore.CopyState{}, err
		}
		t.version = draft.Graph()
	}
	return restore.CopyState{Digest: t.version.Meta().Digest.String()}, context.Cause(ctx)
}
