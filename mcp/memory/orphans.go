package memory

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
)

// orphans returns the nodes of facts whose entity or relation Cypher has deleted. No tool shows them, but they still have their texts.
func (d *deletion) orphans() (found []graph.NodeID) {
	reached := map[graph.NodeID]bool{}
	for id := range d.nodes(labelEntity) {
		for f := range d.linkedFacts(d.entity(id)) {
			if id, hasNode := d.indexed(f); hasNode {
				reached[id] = true
				d.bytes += 32
			}
		}
	}
	for _, label := range []string{labelFact, labelEntry} {
		ids := d.nodes(label)
		if d.scope != "" && !isIndexedWhole(d.view) { // this reads the facts of all scopes
			ids = d.withScope(d.label(label), d.scope)
		}
		for id := range ids {
			if !reached[id] {
				found = append(found, id)
			}
		}
	}
	return found
}

// maxNamedOrphans bounds the ids in an error.
const maxNamedOrphans = 200

// checkOrphans refuses a selection that may include an orphan, of which nothing shows any more whose it is.
func (f *forgetting) checkOrphans() error {
	ids := slices.DeleteFunc(f.orphans(), func(id graph.NodeID) bool {
		o := f.observation(&entity{name: f.text(id, "about")}, id)
		text := o.subject.name + "\x00" + o.content() + o.sources()
		isPicked := f.is(id, labelEntry) || slices.ContainsFunc(o.statements(), func(s *statement) bool { return f.picks(o, s, f.episode) })
		return len(f.Entities) > 0 && !f.mentions.in(text) && !f.unknown.in(text) || len(f.Facts) > 0 && !slices.Contains(f.Facts, o.text) || !isPicked
	})
	if len(ids) == 0 {
		return nil
	}
	return apierror.New(apierror.BadRequest, "Cypher has deleted the entity or relation of %d facts that may be selected, but not their own nodes. "+
		"Delete those first: MATCH (n) WHERE id(n) IN [%s] DETACH DELETE n. Nothing was changed", len(ids), strings.Join(each(first(ids, maxNamedOrphans), func(id graph.NodeID) string { return fmt.Sprint(id) }), ", "))
}
