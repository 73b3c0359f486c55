package bolt

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// openResults are the results that the client has not read to their end. Only a transaction has more than one.
type openResults struct {
	all   []*result
	bytes int64   // of those whose statements have ended
	last  int64   // id
	spare *result // may be nil
}

// next returns an empty result.
func (o *openResults) next() *result {
	r := o.spare
	o.spare = nil
	if r == nil {
		r = new(result)
	}
	*r = result{}
	r.row = r.firstRow[:0]
	return r
}

// recycle keeps a result for the next statement. It must have succeeded and been read to its end, so that no query refers to it.
// It is cleared: an idle session must not hold on to parameters, rows or a version of the graph.
func (o *openResults) recycle(r *result) {
	*r = result{}
	o.spare = r
}

const maxOpenResults = 1000

func (o *openResults) add(r *result) error {
	if len(o.all) >= maxOpenResults {
		return &failure{codeInvalid, fmt.Sprintf("The transaction has %d results that were not read to their end", len(o.all))}
	}
	r.id = o.last
	o.last++
	o.all = append(o.all, r)
	return nil
}

// count adds the memory of a result that stays open after its statement has ended.
func (o *openResults) count(r *result) {
	r.held = r.bytes()
	o.bytes += r.held
}

// find returns a result by its id, or the last one for -1.
func (o *openResults) find(id int64) *result {
	for i := len(o.all) - 1; i >= 0; i-- {
		if id == -1 || o.all[i].id == id {
			return o.all[i]
		}
	}
	return nil
}

func (o *openResults) remove(r *result) {
	for i, one := range o.all {
		if one == r {
			o.all = slices.Delete(o.all, i, i+1)
			o.bytes -= r.held
			r.load.Release()
			return
		}
	}
}

// drop forgets all results.
func (o *openResults) drop() {
	for _, r := range o.all {
		r.kept, r.deserted = nil, true
		r.load.Release()
	}
	o.all = nil
	o.bytes = 0
	o.last = 0
}

func (s *session) pull(f []value.Value) error { return s.rows(f[0], "PULL", false) }

func (s *session) discard(f []value.Value) error { return s.rows(f[0], "DISCARD", true) }

// rows answers PULL and DISCARD.
func (s *session) rows(extra value.Value, name string, discard bool) error {
	e := extraOf(extra)
	n := e.int("n", everything)
	id := e.int("qid", -1)
	if e.err != nil {
		return e.err
	}
	r := s.results.find(id)
	if r == nil {
		return s.results.refuse(name + " has no open result")
	}
	if n == 0 || n < everything {
		return s.results.refuse(name + " must ask for at least one row, or -1 for all")
	}
	s.usage.active = true
	return r.request(n, discard)
}

// refuse returns the failure of a wrong PULL or DISCARD. Outside of a transaction it comes too late to undo the statement.
func (o *openResults) refuse(message string) error {
	if len(o.all) > 0 && !o.all[0].inTx && o.all[0].err == nil {
		message += ". The statement has run outside of a transaction, so whatever it wrote is committed: do not repeat it"
	}
	return &failure{codeInvalid, message}
}
