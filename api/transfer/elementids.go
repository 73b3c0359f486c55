package transfer

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Element ids in properties stay valid only in a tenant with the same form. Whichever file or database they come from, they pass here.

// checkElementIDs reports the first element id that is not of the target's form. The record is good all the same, so that
// skipping bad lines imports all.
func (p *pass) checkElementIDs(r *record.Record) error {
	for _, setting := range []tenancy.Cypher{tenancy.CypherNexus, tenancy.CypherNeo4j} {
		form := answer.IDForm(setting)
		if p.formChecked[form] || !hasElementID(r, form) {
			continue
		}
		p.formChecked[form] = true
		target, err := p.config.Target.Describe(p.ctx)
		if has := target.Cypher; err == nil && has != "" && has != setting.String() {
			err = p.Fault(record.Faultf(r.Line, 0, "the data has element ids such as %s, which match nothing in a tenant whose setting cypher is %s: "+
				"import it into a tenant with --cypher %s, or keep them as mere text with --on-error skip", form.Append(nil, value.KindNode, 0), has, setting))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func hasElementID(r *record.Record, form fn.IDForm) bool {
	isID := func(text string) bool { kind, _ := form.Parse(text); return kind != value.KindNull }
	if r.Kind == record.Statement { // its values are literals
		for part := range strings.FieldsFuncSeq(r.Names[0], func(c rune) bool { return c == '\'' || c == '"' }) {
			if isID(part) {
				return true
			}
		}
	}
	var holds func(v value.Value) bool
	holds = func(v value.Value) bool {
		return v.Kind() == value.KindString && isID(v.Str()) || v.Kind() == value.KindList && v.Packed() == nil && slices.ContainsFunc(v.List(), holds)
	}
	return slices.ContainsFunc(r.Values, holds)
}
