package cli

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/admin/health"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// keyHolder is a tenant that has a key, in the cell that lists it.
type keyHolder struct {
	tenant, cell string
	works        bool
}

// addSharedKeys adds a failure for each key that two tenants have, as after a restore by an earlier release. One cluster cannot store a
// key twice, so this compares the lists of the cells, which may run any release.
func (p doctorCommands) addSharedKeys(ctx context.Context, cluster *client.Client, d *health.Diagnosis) {
	if !slices.ContainsFunc(d.Findings, func(f health.Finding) bool { return f.Check == "cells" }) {
		return
	}
	holders := p.keyHolders(ctx, cluster)
	for _, id := range slices.Sorted(maps.Keys(holders)) {
		var tenants, revocations []string
		for _, h := range holders[id] {
			tenants = append(tenants, h.tenant+" in "+h.cell)
			if h.works {
				revocations = append(revocations, fmt.Sprintf("nexus key revoke %s --cell %s", id, h.cell))
			}
		}
		if len(revocations) > 0 && slices.ContainsFunc(holders[id], func(h keyHolder) bool { return h.tenant != holders[id][0].tenant }) {
			d.Add("keys", "", health.Failure.Because("key %s belongs to %s, so its requests may have reached either graph", id, strings.Join(tenants, " and ")).
				Next("give its user a new key of the right tenant, and look for its writes in the other; then: "+strings.Join(revocations, "; ")))
		}
	}
}

// keyHolders returns the tenants of each key by its id. It notes the cells that it could not read.
func (p doctorCommands) keyHolders(ctx context.Context, cluster *client.Client) map[string][]keyHolder {
	var list types.CellList
	if err := cluster.Into(ctx, http.MethodGet, cellsPath, nil, &list); err != nil {
		p.printer().Note("the cells' keys were not compared: %v", err)
	}
	holders := map[string][]keyHolder{}
	for _, cell := range list.Cells {
		ctx, cancel := context.WithTimeout(ctx, lookTimeout)
		keys, err := cluster.InCell(cell.Name).API().Admin().Keys(ctx)
		cancel()
		if apiclient.ErrorCode(err) == types.CodeFunctionNotAllowed {
			p.printer().Note("the cells' keys were not compared: that needs the permission key.read")
			break
		} else if err != nil {
			p.printer().Note("the keys of cell %s were not compared with those of the others: %v", cell.Name, err)
		}
		for _, key := range keys {
			if key.TenantID != nil {
				holders[key.KeyID] = append(holders[key.KeyID], keyHolder{*key.TenantID, cell.Name, key.RevokedAt == nil || key.GraceUntil != nil})
			}
		}
	}
	return holders
}
