package writequeue

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
)

// ErrReplacing is the error of a write to a database whose replacement is running.
var ErrReplacing = apierror.Sentinel(apierror.Conflict, "the database is being replaced, which would discard this write. Nothing was applied")

// Replacing refuses the writes to a database until end is called. A tenant runs one replacement at a time.
func (l *Set) Replacing(at fsm.Place) (end func()) {
	l.replacing.Store(at, nil)
	return func() { l.replacing.Delete(at) }
}
