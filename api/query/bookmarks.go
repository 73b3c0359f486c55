package query

import (
	"encoding/base64"
	"strings"

	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/tenancy"
)

// NewestBookmark returns the newest of a tenant's bookmarks, "" for none. It is for Neo4j's protocols, whose reads are strong
// anyway. A driver shares its bookmarks among all its sessions, so those of other tenants, of earlier histories and of Neo4j are
// passed over. Errors are *apierror.Error.
func (e *Engine) NewestBookmark(tenant tenancy.ID, texts []string) (string, error) {
	newest := ""
	at := bookmark.Position{}
	for _, text := range texts {
		position, err := e.consistency.OpenBookmark(tenant, text)
		if err != nil && (bookmark.WellFormed(text) || isOfNeo4j(text)) {
			continue
		} else if err != nil {
			return "", e.Explain(err)
		}
		if newest == "" || position.Index > at.Index {
			newest, at = text, position
		}
	}
	return newest, nil
}

// isOfNeo4j reports whether a text has the form of Neo4j's bookmarks: "FB:" and base64.
func isOfNeo4j(text string) bool {
	encoded, found := strings.CutPrefix(text, "FB:")
	if !found || encoded == "" {
		return false
	}
	_, err := base64.StdEncoding.DecodeString(encoded)
	return err == nil
}
