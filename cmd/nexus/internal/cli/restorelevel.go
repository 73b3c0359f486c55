package cli

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Cells are upgraded one at a time, so the feature level that counts for an import is the level of the cell that it fills.

func checkInPlace(features fsm.Features, o tenantOptions) error {
	if err := features.CheckRestoreInPlace(); o.replace && err != nil {
		return &client.Problem{Code: refusal.Conflict, Status: http.StatusConflict, Detail: err.Error()}
	}
	return nil
}

// checkContent refuses features that cannot store the databases which are to be copied.
func (t *tenantImport) checkContent(o tenantOptions) error {
	from := sourceOf(t.image.Machine, t.account.ID)
	if o.database != "" {
		from.databases = slices.DeleteFunc(from.databases, func(d fsm.Database) bool { return d.Name != tenancy.CanonicalDatabase(o.database) })
	}
	return from.checkLevel(t.features)
}

func (t *tenantImport) featuresOf(ctx context.Context, cell string) (fsm.Features, error) {
	status, err := t.cluster.InCell(cell).API().Cluster().Status(ctx)
	return fsm.Features(status.FeatureLevel), err
}

// enterCell takes the features of the target's cell, and refuses one that cannot store the image's tenant. A single cluster was
// checked at the start.
func (t *tenantImport) enterCell(ctx context.Context, cell string, o tenantOptions) (err error) {
	if t.askedCell == "" {
		return nil
	}
	if t.features, err = t.featuresOf(ctx, cell); err != nil {
		return err
	}
	if err = checkInPlace(t.features, o); err == nil {
		err = t.checkContent(o)
	}
	if err != nil {
		return fmt.Errorf("cell %s: %w", cell, err)
	}
	return nil
}

// checkCandidates refuses to create a tenant that may be placed in a cell which cannot store it. Deleting it afterwards would use up
// its id. label selects the cells, or is "" for any.
func (t *tenantImport) checkCandidates(ctx context.Context, label string) error {
	source := sourceOf(t.image.Machine, t.account.ID)
	if t.askedCell == "" || source.checkLevel(fsm.Features(command.LevelFirst)) == nil {
		return nil
	}
	var list types.CellList
	if err := t.service.Into(ctx, http.MethodGet, cellsPath, nil, &list); err != nil {
		return err
	}
	for _, cell := range list.Cells {
		candidate := label == "" && !cell.Dedicated || cell.Name == label || slices.Contains(cell.Labels, label)
		if !candidate || cell.State == string(tenancy.CellDraining) || cell.FeatureLevel == 0 || source.checkLevel(fsm.Features(cell.FeatureLevel)) == nil {
			continue
		}
		features, err := t.featuresOf(ctx, cell.Name) // the list may be a few seconds old
		if err == nil {
			err = source.checkLevel(features)
		}
		if err != nil && cell.Name == label {
			return fmt.Errorf("cell %s: %w", cell.Name, err)
		} else if err != nil {
			return fmt.Errorf("the tenant may be placed in cell %s (--cell chooses another): %w", cell.Name, err)
		}
	}
	return nil
}
