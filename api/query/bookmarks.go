package query

import (
	"github.com/hivellm/nexus/api/bookmark"
	"github.com/hivellm/nexus/tenancy"
)

// NewestBookmark returns the newest of a tenant's bookmarks, "" for none. Errors are *refusal.Error.
func (e *Engine) NewestBookmark(tenant tenancy.ID, texts []string) (string, error) {
	newest, at := "", bookmark.Position{}
	for _, text := range texts {
		position, err := e.consistency.OpenBookmark(tenant, text)
		if err != nil {
			return "", e.Explain(err)
		}
		if newest == "" || position.Index > at.Index {
			newest, at = text, position
		}
	}
	return newest, nil
}
