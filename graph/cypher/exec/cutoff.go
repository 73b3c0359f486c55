package exec

import (
	"errors"

	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// errRestIsWorse is how a cutoff ends the ordered scan before it.
var errRestIsWorse = errors.New("the rest of the scan is not needed")

func unlessCutOff(err error) error {
	if err == errRestIsWorse {
		return nil
	}
	return err
}

// cutoff is a plan.Cutoff.
type cutoff struct {
	*plan.Cutoff
	next   operator
	key    int
	sorted *sorted
	groups *aggregate
	// best has the best keys of the rows that have arrived, at most as many as are needed, as a heap with the worst one first.
	best []value.Value
	held int64
}

func (c *compiler) cutoff(o *plan.Cutoff) stage {
	key := c.key(o.Key)
	return func(next operator, p *pipe) operator {
		return &cutoff{Cutoff: o, next: next, key: key, sorted: p.sorted, groups: p.aggregate}
	}
}

func (o *cutoff) push(r *run) error {
	if err := o.sorted.evaluateLimit(r); err != nil {
		return err
	}
	needed := max(o.sorted.most, 1)
	if o.sorted.most < 0 {
		return o.next.push(r)
	}
	r.hit()
	key := storedProperty(r, r.row[o.Symbol.Slot], o.key)
	if int64(len(o.best)) == needed && o.isWorse(key, o.best[0]) {
		if o.Ends {
			return errRestIsWorse
		}
		return nil
	}
	before := o.arrived()
	err := o.next.push(r)
	added := o.arrived() - before
	if o.Grouped { // a later aggregation may merge the groups of one entity
		added = min(added, 1)
	}
	for ; added > 0 && o.add(r, key, needed); added-- {
	}
	return err
}

func (o *cutoff) arrived() int {
	if o.Grouped {
		return o.groups.groups.count()
	}
	return o.sorted.received
}

func (o *cutoff) isWorse(a, b value.Value) bool {
	if o.Descending {
		a, b = b, a
	}
	return value.Compare(a, b) > 0
}

// add returns false if a key is not among the best. Leaving one out for lack of memory only lets more rows pass.
func (o *cutoff) add(r *run, key value.Value, needed int64) bool {
	full, bytes := int64(len(o.best)) == needed, weight(key)
	if full && !o.isWorse(o.best[0], key) || r.checkMemory(4*(o.held+bytes)) != nil || !r.tryHold(bytes) {
		return false
	}
	o.held += bytes
	if full {
		o.held -= weight(o.best[0])
		r.release(weight(o.best[0]))
		o.replaceWorst(key)
		return true
	}
	o.best = append(o.best, key)
	for at := len(o.best) - 1; at > 0 && o.isWorse(key, o.best[(at-1)/2]); at = (at - 1) / 2 {
		o.best[at], o.best[(at-1)/2] = o.best[(at-1)/2], key
	}
	return true
}

func (o *cutoff) replaceWorst(key value.Value) {
	at := 0
	for child := 1; child < len(o.best); at, child = child, 2*child+1 {
		if child+1 < len(o.best) && o.isWorse(o.best[child+1], o.best[child]) {
			child++
		}
		if !o.isWorse(o.best[child], key) {
			break
		}
		o.best[at] = o.best[child]
	}
	o.best[at] = key
}

func (o *cutoff) finish(r *run) error {
	r.release(o.held)
	o.best, o.held = nil, 0
	return o.next.finish(r)
}
