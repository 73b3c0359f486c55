package transfer

import (
	"regexp"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// withoutUse matches the usual statements of a dump, which need not be parsed again: USE would come before these words.
var withoutUse = regexp.MustCompile(`^(?i:CREATE|MERGE|MATCH|UNWIND)`)

// checkUse returns a fault for a statement whose USE names another database than the target.
func (p *pass) checkUse(r *record.Record) (*record.Fault, error) {
	if withoutUse.MatchString(r.Names[0]) {
		return nil, nil
	}
	query, err := cypher.PreparePaced(r.Names[0], func(int64) error { return p.config.Grow(0) }) // its source has reserved the memory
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
	if own, err := p.config.Target.IsNamed(p.ctx, name); own || err != nil {
		return nil, err
	}
	return record.Faultf(r.Line, 0, "USE names %.64q, which is not the database of this import: import into that database, or name the script by itself to nexus import", name), nil
}
