package eachtenant

import (
	"context"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
)

// runOnce runs the script of Options.Once in one database, as an unordered migration.
func (j *Job) runOnce(ctx context.Context, db *apiclient.Client, r *Report) error {
	report, err := db.Migrate(ctx, types.MigrationRequest{
		Scripts: []types.MigrationScript{{Name: j.options.Once, Text: j.script.text}}, Parameters: j.options.Parameters, DryRun: j.options.DryRun, Unordered: true,
	})
	r.take(report, err)
	if err == nil && len(r.Applied)+len(r.Pending) == 0 {
		r.Status = Unchanged
	}
	r.Applied, r.Pending = nil, nil
	return err
}
