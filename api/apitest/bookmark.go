package apitest

import (
	"path/filepath"
	"testing"

	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// Bookmark returns a valid bookmark of a tenant for any position, even one that no node has reached.
func (c *Cluster) Bookmark(t testing.TB, tenant tenancy.ID, at bookmark.Position) string {
	t.Helper()
	secret, err := provision.ReadSecret(filepath.Join(c.dir, provision.FileSecret))
	sealer, err := bookmark.NewSealer(must(t, secret, err), c.ID)
	return must(t, sealer, err).Seal(tenant, at)
}
