package exec

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// A draft checks uniqueness at each operation, but the items of a SET take effect together: only the state after all of them
// counts. So a write that violates a constraint is postponed until the others are done. Meanwhile its property is absent, which
// takes the entity out of the constraint's index.

// postponed is a property, or with labels the labels, that a row of SET has yet to write.
type postponed struct {
	write  *write
	target value.Value
	key    string
	value  value.Value
	labels []string
}

func violatesUniqueness(err error) bool {
	return err != nil && errors.As(err, new(*graph.UniqueViolation))
}

// postpone removes a property until the end of the row.
func (r *run) postpone(p postponed) error {
	if _, err := r.setProperty(p.target, p.key, value.Null); err != nil {
		return err
	}
	r.postponed = append(r.postponed, p)
	return nil
}

// supersede drops the postponed writes to an entity that a later item replaces.
func (r *run) supersede(target value.Value, replaces func(p *postponed) bool) error {
	for i := len(r.postponed) - 1; i >= 0; i-- {
		if p := &r.postponed[i]; value.Equal(p.target, target) == value.True && replaces(p) {
			r.postponed = slices.Delete(r.postponed, i, i+1)
		}
	}
	return r.steps(len(r.postponed))
}

// writePostponed ends a row of SET. Now a violation is an error.
func (r *run) writePostponed() error {
	for _, p := range r.postponed {
		var err error
		if p.labels != nil {
			err = r.addLabels(p.target, p.labels)
		} else {
			err = r.store(p.target, p.key, p.value)
		}
		if err != nil {
			return convertError(p.write.At, err)
		}
	}
	return nil
}
