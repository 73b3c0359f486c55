package cli

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/restore"
	"github.com/hivellm/nexus/tenancy"
)

// An imported tenant may be a customer who returns, whose programs must go on with their keys, or a trial copy, which must never get a
// live key. The file cannot say which, and ids do not either: two clusters give out the same ones. So the command compares the file's
// cluster with the clusters that this service has been, and the file's tenant with the tenant that has its id now.
//
// Invariants:
//
//   - A tenant is the same one only if its id and its time of creation agree.
//   - If the file is of this service and the tenant cannot be looked up, it counts as one that still exists, and the copy gets new keys.
//
// An example: a file of cell 2 has the tenant acme. While acme exists, the origin is originOwn, and the import is a copy with new keys.
// After cell 2 was removed by force, the directory has acme as given up. The same file then has originGivenUp, and the new tenant takes
// acme's place and keeps its keys.

// origin says how the tenant of an image is related to the service that imports it (docs/specs/cells.md#keys-of-copies).
type origin int

const (
	// originStranger is a tenant of an unrelated service.
	originStranger origin = iota
	// originRelative is from a cluster that shares a past with this service, and may have given out the tenant's id by itself.
	originRelative
	// originMoved was deleted here, and has been written in such a cluster.
	originMoved
	// originOwn is a tenant that this service has, or has deleted.
	originOwn
	// originMissing is of this service too, but a restore or a recovery has left no trace of it.
	originMissing
	// originGivenUp was lost with a cell that was removed by force.
	originGivenUp
)

func (o origin) isOwn() bool { return o >= originOwn }

// findOrigin compares the image's cluster, and its tenant, with those that the service has had.
func (t *tenantImport) findOrigin(ctx context.Context, o tenantOptions) (origin, error) {
	var cells types.CellList
	if err := t.cluster.Into(ctx, http.MethodGet, cellsPath, nil, &cells); err != nil && t.askedCell != "" {
		return 0, err
	}
	id := t.image.ClusterID()
	root, named := t.image.Service() // a cell's backup that was restored by itself has the id of the cell
	if !named {
		root = id
	}
	current := id == t.clusterID || isCell(cells, id)
	removed := slices.Contains(cells.RemovedClusters, id) || slices.Contains(cells.RemovedClusters, root)
	ours := current || root == cells.Service || !removed && (isCell(cells, root) || slices.Contains(cells.FormerClusters, root))
	sister := ours && !current && !removed && t.isOfSister(cells)

	if (ours || removed) && t.askedCell != "" {
		switch known, err := t.recall(ctx, "id", t.account.ID.String()); {
		case known.GivenUp && (ours || known.Name == t.account.Name || !t.image.WrittenSinceRestore(t.account.ID)): // a former cell has ids of its own
			t.line, err = t.findLine(ctx, known)
			return originGivenUp, err
		case known.Deleted && ours:
			return originOwn, nil
		case err != nil && t.exitCode(client.Adapt(err)) != refusal.ExitUnavailable:
			return 0, err
		}
	}
	if !ours && !removed && !named && t.askedCell != "" {
		known, givenUp, err := t.findGivenUp(ctx)
		if givenUp {
			t.line, err = t.findLine(ctx, known)
			return originGivenUp, err
		} else if err != nil && t.exitCode(client.Adapt(err)) != refusal.ExitUnavailable {
			return 0, err
		}
	}
	var now types.Tenant
	err := t.service.Into(ctx, http.MethodGet, "/admin/tenants/"+t.account.ID.String()+"?deleted=true", nil, &now)
	same, answered := err == nil && isSameTenant(now, &t.account), err == nil || hasCode(err, refusal.NotFound)
	switch {
	case same && sister && now.Status == string(tenancy.StatusDeleted) && t.image.WrittenSinceRestore(t.account.ID):
		return originMoved, nil
	case same, ours && !answered:
		return originOwn, nil
	case sister:
		return originRelative, nil
	case ours:
		return originMissing, nil
	case !answered && !named && (o.replace || o.into != "") && t.exitCode(client.Adapt(err)) != refusal.ExitUnavailable:
		return 0, err
	case removed && err != nil:
		return originRelative, nil
	}
	t.foreign = named || err == nil || answered && t.hasNeverHad(ctx)
	return originStranger, nil
}

// findGivenUp recognizes a given-up tenant in an export that names no service, and whose cluster's id a restore has erased: by its id and one of
// its keys, or by its id and name if it has no keys.
func (t *tenantImport) findGivenUp(ctx context.Context) (known types.KnownTenant, found bool, err error) {
	known, err = t.recall(ctx, "id", t.account.ID.String())
	if !known.GivenUp {
		return known, false, err
	}
	if len(t.image.Registry().KeysOf(t.account.ID)) == 0 {
		return known, known.Name == t.account.Name, nil
	}
	holders, err := t.keyHolders(ctx)
	return known, slices.Contains(slices.Collect(maps.Values(holders)), known.ID), err
}

// hasNeverHad reports whether the directory lacks the id of the image's tenant. If it cannot be asked, the answer is no.
func (t *tenantImport) hasNeverHad(ctx context.Context) bool {
	if t.askedCell == "" {
		return true
	}
	known, err := t.recall(ctx, "id", t.account.ID.String())
	return err == nil && !known.Deleted && !known.GivenUp
}

// maxSuccessions bounds how often a tenant is followed to its successor.
const maxSuccessions = 64

// findLine returns a tenant that was given up, and those that have taken its place in turn. The home lacks a link if it was restored, or
// an earlier release has made the successor. So a tenant that was given up with one of the keys belongs to the line too.
func (t *tenantImport) findLine(ctx context.Context, original types.KnownTenant) (line []types.KnownTenant, err error) {
	line = append(line, original)
	follow := func(id string, ifGivenUp bool) error {
		for id != "" && !isIn(line, id) && len(line) <= maxSuccessions {
			next, err := t.recall(ctx, "id", id)
			if err != nil || ifGivenUp && !next.GivenUp {
				return err
			}
			line = append(line, next)
			id = next.Successor
			ifGivenUp = false
		}
		return nil
	}
	err = follow(original.Successor, false)
	for _, key := range t.image.Registry().KeysOf(t.account.ID) {
		var holder types.KnownTenant
		if err == nil && key.Narrowing.Parent == "" && key.RevokedAtMs == 0 {
			holder, err = t.recall(ctx, "key_id", key.ID)
		}
		err = cmp.Or(err, follow(holder.ID, true))
	}
	return line, err
}

// isPredecessor reports whether a tenant was given up, and is in the line of the image's. Of a missing one only its keys tell that.
func (t *tenantImport) isPredecessor(ctx context.Context, id string) (_ bool, err error) {
	line := t.line
	if id != "" && t.origin == originMissing && t.askedCell != "" {
		line, err = t.findLine(ctx, types.KnownTenant{})
	}
	return slices.ContainsFunc(line, func(one types.KnownTenant) bool { return one.GivenUp && one.ID == id }), err
}

func isIn(line []types.KnownTenant, id string) bool {
	return slices.ContainsFunc(line, func(one types.KnownTenant) bool { return one.ID == id })
}

// last returns the end of the line; zero unless the image's tenant was given up.
func (t *tenantImport) last() types.KnownTenant {
	if len(t.line) == 0 {
		return types.KnownTenant{}
	}
	return t.line[len(t.line)-1]
}

// noteSuccessor adds the tenant that is filled to the line, unless an earlier successor still exists.
func (t *tenantImport) noteSuccessor(ctx context.Context, to types.Tenant) error {
	last := t.last()
	if !last.GivenUp && !last.Deleted || isIn(t.line, to.ID) {
		return nil
	}
	return resolve(ctx, t.cluster, to.ID, types.Resolution{Action: types.ResolveSucceed, Predecessor: last.ID})
}

// isSuccessor reports whether the tenant that is filled takes the place of the image's: it has its name, and was created by this run or
// by one that was interrupted. Such a tenant has only keys from the image.
func (t *tenantImport) isSuccessor(ctx context.Context, to types.Tenant, o tenantOptions) (bool, error) {
	displaced := t.origin >= originMissing && o.name == "" && naming{t}.isDisplaced(to)
	wasItsName := slices.ContainsFunc(t.line, func(one types.KnownTenant) bool { return one.Name == to.Name })
	if named := displaced || to.Name == t.account.Name || wasItsName; !named || o.into == "" {
		return named, nil
	}
	keys, err := t.cluster.InCell(to.Cell).API().Admin().Keys(ctx)
	return !slices.ContainsFunc(keys, func(key types.Key) bool {
		_, had := t.image.Registry().Key(key.KeyID)
		return !had && key.TenantID != nil && *key.TenantID == to.ID
	}), err
}

func isCell(cells types.CellList, clusterID string) bool {
	return slices.ContainsFunc(cells.Cells, func(c types.Cell) bool { return c.ClusterID == clusterID })
}

// isOfSister reports whether the image of another cluster is newer than the restore that made a single cluster. One of the two was
// then made from the other's backup, and both have gone on, as two services.
func (t *tenantImport) isOfSister(cells types.CellList) bool {
	if t.askedCell != "" {
		return false
	}
	if cells.RestoredAt == nil {
		service, named := t.image.Service()
		return named && service == cells.Service && cells.Service == t.clusterID
	}
	return restore.Format(t.image.Time) > *cells.RestoredAt
}

// isSameTenant reports whether an account in a backup belongs to a present tenant: an import keeps the id where it can, but never the time of creation.
func isSameTenant(now types.Tenant, then *tenancy.Account) bool {
	return now.ID == then.ID.String() && now.CreatedAt != nil && *now.CreatedAt == restore.Format(time.UnixMilli(then.CreatedAtMs))
}
