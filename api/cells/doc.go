// Package cells makes clusters the cells of one service: it routes requests to the cell that owns their tenant, places new
// tenants, and moves tenants while they work. docs/specs/cells.md has the protocol; its states are tenancy.Residence.
//
//	Router     on every node: where a request runs, and holding it during a move (router.go, lookup.go, cache.go, holds.go)
//	Placer     gives new tenants their cells, through the home (placer.go), and renames them (rename.go)
//	Importer   takes tenants in from files (imports.go), as the home plans it (importplan.go) by their identities (identities.go)
//	Operations on every node: checks an operator's permission, and calls the leader's Admin (operations.go)
//	Admin      what operators do: invite, join, change, remove, move (admin.go, join.go)
//	home       on the home's leader: the records of cells (home.go), the directory (directory.go), who has a name (announce.go),
//	           the choice of a cell (choose.go), calling cells that have lost its addresses (findhome.go)
//	member     on each cell's leader: heartbeats (member.go), publishing (publish.go), operator keys (operators.go), plans (plans.go),
//	           reconciling with the directory (reconcile.go, records.go, revocations.go, hubkeys.go, relearn.go;
//	           at the home examine.go, rejoin.go; the operator's part discard.go)
//	mover      on the source's leader: runs moves (mover.go), each attempt a copy (copy.go) and a cutover (cutover.go)
//	           with the checks before (fit.go), its progress (jobs.go, moves.go), and the moves of a drain (drain.go)
//	receiver   on the target's leader (receiver.go), within its room (intake.go)
//	links      calls to other cells and to the nodes of this one (links.go)
//
// Invariants: a tenant changes its owner only by a step in the source's log. Every call between cells may be lost, late or
// repeated. Nothing that a placed tenant does in its own cell needs the home, except taking a name. A cluster that is not a cell pays one check
// for each request.
//
// It knows no client protocol: the frontends forward requests themselves, over a Link.
package cells
