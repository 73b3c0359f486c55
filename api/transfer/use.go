package transfer

import (
	"context"
	"regexp"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// namedTarget is a Target that knows the names of its database, which depend on aliases and on the caller's home database.
type namedTarget interface {
	IsNamed(ctx context.Context, name string) (bool, error)
}

// withoutUse matches the usual statements of a dump, which need not be parsed again: USE would come before these words.
var withoutUse = regexp.MustCompile(`^(?i:CREATE|MERGE|MATCH|UNWIND)`)

// checkUse returns a fault for a statement whose USE names another database than the target.
func (p *pass) checkUse(r *record.Record) (*record.Fault, error) {
	target, ok := p.config.Target.(namedTarget)
	if !ok || withoutUse.MatchString(r.Names[0]) {
		return nil, nil
	}
	query, err := cypher.Prepare(r.Names[0])
	if err != nil {
		return nil, err
	}
	name, err := query.Database("", value.SortedMap(r.Keys, r.Values))
	if err != nil {
		return record.Faultf(r.Line, 0, "%v", err), nil
	}
	if name == "" {
		return nil, nil
	}
	if own, err := target.IsNamed(p.ctx, name); own || err != nil {
		return nil, err
	}
	return record.Faultf(r.Line, 0, "USE names %.64q, which is not the database of this import: import into that database, or name the script by itself to nexus import", name), nil
}
