package running

// Patience is the former name of Pauser.
//
// Deprecated: use Pauser.
type Patience = Pauser

// Piece is the former name of RunUninterrupted.
//
// Deprecated: use RunUninterrupted.
func (l *Load) Piece(work func()) error { return l.RunUninterrupted(work) }

// Rest is the former name of Yield.
//
// Deprecated: use Yield.
func (l *Load) Rest() { l.Yield() }

// Keep is the former name of PinVersion.
//
// Deprecated: use PinVersion.
func (q *Query) Keep(v Version) { q.PinVersion(v) }
