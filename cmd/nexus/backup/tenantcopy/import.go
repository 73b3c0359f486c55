package tenantcopy

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// Import sends one tenant of an image to a running cluster, which decides all else. The caller sets the first four fields, and calls Run once.
type Import struct {
	Console Console
	Image   *restore.Image
	Account tenancy.Account
	// Request has the operator's intent. Run adds what the image says.
	Request restores.TenantImport

	// LeftHubKeys is set by Run if a key which works gets no replacement, since HiveHub has generated it.
	LeftHubKeys bool
	// secrets has the texts of the new keys by their ids.
	secrets map[string]string
	// tookIDForm says that the import has changed the setting cypher of its target.
	tookIDForm bool
}

// Result describes an admitted import. Its new keys have their texts.
type Result struct {
	types.ImportedTenant
	Databases []Database
	Source    *Source
}

// Run begins the import, fills it, and has it admitted. only names the one database to take; "" takes all.
func (t *Import) Run(ctx context.Context, cluster *client.Client, only string) (result Result, err error) {
	if result.Source, err = t.describe(only); err != nil {
		return result, err
	}
	body, err := restores.EncodeTenantImport(&t.Request)
	if err != nil {
		return result, err
	}
	var begun types.TenantImport
	if err := t.post(ctx, cluster, "/admin/imports", body, &begun); err != nil {
		return result, err
	}
	cluster = cluster.InCell(begun.Cell)
	path := fmt.Sprintf("%s/%d", RestoresPath(begun.TenantID), begun.Restore.ID)
	if result.Databases, err = t.fill(ctx, cluster, path, begun, result.Source); err != nil {
		return result, err
	}
	result.ImportedTenant, err = t.admit(ctx, cluster, path, begun)
	return result, err
}

// fill copies the databases into the hidden restore at a path.
func (t *Import) fill(ctx context.Context, cluster *client.Client, path string, begun types.TenantImport, data *Source) (databases []Database, _ error) {
	if t.Request.DataOnly() {
		if err := t.takeIDForm(ctx, cluster, data, begun.TenantID); err != nil {
			_, _ = cluster.Do(ctx, http.MethodDelete, path, nil) // otherwise it expires
			return nil, err
		}
	}
	for _, d := range data.databases {
		copied, err := data.copyDatabase(ctx, importTarget{cluster, path, d.Name}, d, false)
		if err != nil {
			t.noteUnfinished(begun)
			return nil, fmt.Errorf("database %s: %w", d.Name, err)
		}
		databases = append(databases, copied)
	}
	return databases, nil
}

// admit makes the filled restore visible.
func (t *Import) admit(ctx context.Context, cluster *client.Client, path string, begun types.TenantImport) (done types.ImportedTenant, _ error) {
	t.Request.Version = begun.Version
	body, err := restores.EncodeTenantImport(&t.Request)
	if err != nil {
		return done, err
	}
	switch err := t.post(ctx, cluster, path+"/admit", body, &done); {
	case errors.As(err, new(*restore.UnknownOutcome)), err != nil && ctx.Err() != nil:
		t.noteUnknown(begun)
		return done, err
	case err != nil:
		t.noteUnfinished(begun)
		return done, err
	}
	for i, key := range done.Keys {
		done.Keys[i].Key = t.secrets[key.KeyID]
	}
	return done, nil
}

// post repeats a request while the service is not ready for it, and says once what it waits for.
func (t *Import) post(ctx context.Context, cluster *client.Client, path string, body []byte, into any) error {
	noted := false
	return UntilKnown(ctx, func() error {
		err := cluster.Into(ctx, http.MethodPost, path, client.Raw(body), into)
		if problem, refused := errors.AsType[*client.Problem](err); refused && problem.Status == http.StatusServiceUnavailable && !noted {
			t.Console.Note("trying again: %s", problem.Detail)
			noted = true
		}
		return err
	})
}

// takeIDForm gives an existing tenant the source's form of element ids.
func (t *Import) takeIDForm(ctx context.Context, cluster *client.Client, data *Source, id string) error {
	to, err := cluster.API().Admin().Tenant(ctx, id)
	if err != nil {
		return err
	}
	err = data.giveIDForm(ctx, cluster, to, false)
	t.tookIDForm = err == nil && to.Cypher != t.Account.Cypher.String()
	return err
}

func (t *Import) noteUnfinished(begun types.TenantImport) {
	discard := fmt.Sprintf("nexus tenant restores discard id:%s %d --yes", begun.TenantID, begun.Restore.ID)
	if begun.Cell != "" {
		discard += " --cell " + begun.Cell
	}
	changed := "no tenant"
	if t.tookIDForm {
		changed = "only the tenant's setting cypher"
	}
	t.Console.Note("this command has changed %s. Repeating it resumes the import; what was copied is deleted after 24 hours, or by %q", changed, discard)
}

func (t *Import) noteUnknown(begun types.TenantImport) {
	if t.Request.DataOnly() {
		t.Console.Note(`restore %d may have been swapped in: if so, "nexus tenant restores ls id:%s" no longer lists it`, begun.Restore.ID, begun.TenantID)
		return
	}
	t.Console.Note("the import may have been admitted as tenant %s, or may still be: repeating the command finishes it, or says that the tenant exists", begun.TenantID)
	if len(t.secrets) > 0 {
		t.Console.Note(`its new keys were not printed: if it exists, "nexus key rotate" replaces them`)
	}
}
