package cells

import "github.com/hivellm/nexus/tenancy"

// A restore takes one cell back in time, while the other cells and the directory go on. The cell may then hold a tenant that has
// moved away or was deleted, and think that it still owns it. Simply following the directory would lose data: the home can be the
// one that was restored, the cell that the directory names may be gone, and the copy may have taken writes that exist nowhere else.
//
// So the cell compares epochs, which grow with each change of a tenant's owner, and keeps these invariants:
//
//   - Once all cells reach the home, at most one serves the tenant.
//   - A copy is deleted only if it was never written, or if the tenant has only moved, and has taken all its writes along. Any other
//     copy that loses is fenced, and the operator decides. That includes a copy on a recovered disk, and one written since any restore.
//   - An older epoch in the directory never moves a tenant. The cell's next publication corrects the directory instead.
//
// An example: east is backed up while it owns a tenant at epoch 3. The tenant moves to west, at epoch 4, and then east is restored.
// East serves nothing yet, so its copy is as the backup has it: it takes the newer location, and deletes the copy (relocate). If west
// has been removed meanwhile, the tenant is lost, and east keeps its outdated copy for the operator (diverge). If east had served the copy, as a
// restored home does whose backup knows no other cell, it stops, and keeps the copy if that was written (diverge).
//
// docs/specs/cells.md has the protocol, and TestReconcile_Model explores it.

// correction is what a cell does about one of its tenants, given the directory's record.
type correction uint8

const (
	keep         correction = iota
	relocate                // take the directory's location, which deletes the copy unless that is this cell
	takeBack                // keep serving, under a new epoch
	diverge                 // stop serving, and keep the copy if it was written
	purge                   // delete a departed copy, which leaves the tenant lost
	fenceDeleted            // keep the copy of a deleted tenant for the operator
	vacate                  // set aside a deletion or a copy, after which the tenant has come to this cell again: it is then lost
)

// copyState is what a correction depends on, besides the directory.
type copyState struct {
	tenancy.Ownership
	self tenancy.CellID
	// restored says that the copy is as a restore has left it, and is not served.
	restored bool
	// unique says that the copy may have writes that no move has taken to the tenant's present cell.
	unique bool
	// revived says that the cell is unconfirmed, and has the tenant's data.
	revived bool
	// tombstone says that the tenant was deleted here.
	tombstone    bool
	ownerRemoved bool // the directory's
	revisionMs   int64
}

// predates reports whether the directory has the tenant in this cell, from an import or a move that is later than the copy.
func (c copyState) predates(p placement) bool {
	return p.At.Cell == c.self && c.Epoch < p.Admitted && p.Admitted <= p.At.Epoch
}

// correction decides about a copy, given the directory's record of its tenant. Each case relies on those before it.
func (c copyState) correction(p placement) correction {
	switch newer := p.At.Epoch > c.Epoch; {
	case c.Phase.Left(): // the copy is gone, or waits for the operator
		return keep
	case !c.Phase.Owns() && !(newer && c.restored): // a move is under way, and decides
		return keep
	case c.Phase == tenancy.PhaseDeparted && p.At.Cell == c.self: // the tenant came back after the backup, so this copy is outdated
		return purge
	case !c.Phase.Owns(): // the backup was taken during a move that has ended since
		return relocate

	// From here on, the cell takes itself for the owner.
	case c.tombstone && newer && p.At.Cell == c.self && !p.deleted():
		return vacate
	case c.tombstone && newer:
		return relocate
	case p.Superseded && !c.tombstone: // its HiveHub user or its identity has another tenant
		return diverge
	case p.Held && !c.tombstone && p.At.Cell == c.self && p.At.Epoch >= c.Epoch: // deleted at a restored home
		return fenceDeleted
	case c.revived && p.deleted() && p.At.Epoch >= c.Epoch && (p.At.Cell == c.self || c.ownerRemoved): // deleted after the backup
		return fenceDeleted
	case c.predates(p):
		return vacate
	case !newer && c.restored && p.At.Epoch == c.Epoch && p.RevisionMs > c.revisionMs: // without a new epoch, its publications would be ignored
		return takeBack
	case !newer:
		return keep

	// From here on, the directory knows a later owner.
	case c.ownerRemoved:
		return diverge
	case c.restored && !c.unique, p.At.Cell == c.self: // nothing is lost: the data has moved on, or stays here
		return relocate
	}
	return diverge
}
