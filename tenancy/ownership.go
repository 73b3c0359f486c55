package tenancy

import "github.com/hivellm/nexus/api/apierror"

// Phase is where a tenant stands in one cell. The numbers are stored.
type Phase uint8

// The phases. A move takes the source through PhaseLeaving to PhaseGone, and the target through PhaseArriving and PhaseSealed to
// PhaseResident.
const (
	PhaseResident Phase = iota
	// PhaseLeaving is served while it is copied.
	PhaseLeaving
	// PhaseFenced is owned but not served, and nothing of it changes.
	PhaseFenced
	// PhaseDeparted belongs to another cell. Its copy is kept for the reads that still run.
	PhaseDeparted
	// PhaseGone has no data in this cell.
	PhaseGone
	// PhaseArriving is being copied to this cell.
	PhaseArriving
	// PhaseSealed is complete and verified, and waits for the source's decision.
	PhaseSealed
	// PhaseDiverged is a copy that was served beside another after a restore. It is kept for the operator, and nothing of it changes.
	PhaseDiverged
)

var phaseNames = [...]string{"resident", "leaving", "fenced", "departed", "gone", "arriving", "sealed", "diverged"}

// String returns the phase's name.
func (p Phase) String() string { return phaseNames[p] }

// Known reports whether the number is that of a phase.
func (p Phase) Known() bool { return int(p) < len(phaseNames) }

// Serves reports whether the cell runs the tenant's requests.
func (p Phase) Serves() bool { return p <= PhaseLeaving }

// Owns reports whether the tenant belongs to the cell.
func (p Phase) Owns() bool { return p <= PhaseFenced }

// Left reports whether the tenant neither belongs to the cell nor is on its way to it or from it.
func (p Phase) Left() bool { return p == PhaseGone || p == PhaseDiverged }

// Ownership is one cell's state of a tenant. The zero value is that of a tenant which was created before its cluster became
// a cell, and has never moved.
type Ownership struct {
	Phase Phase
	// Epoch is that of the newest ownership that the cell knows, and Owner its cell unless the phase Owns.
	Epoch uint64
	Owner CellID
	// Move is the epoch of the newest attempt to move that the cell has taken part in. The home gives out each epoch once.
	Move uint64
	// Target is where the running attempt goes; 0 between attempts.
	Target CellID
	// Wish is the label of the cells that the tenant is to move to, "" for any. Attempts counts the failed ones.
	Wish     string
	Attempts uint32
	// Failure is why the last attempt was rolled back.
	Failure string
	// ArrivedMs is the cluster's elapsed time at which the tenant last became resident by a move, or 0.
	ArrivedMs int64
}

// StepKind is a transition of an Ownership. The numbers are stored.
type StepKind uint8

// The steps.
const (
	// StepLeave asks for a move to the cells with the label Text.
	StepLeave StepKind = iota + 1
	// StepAttempt begins an attempt with a new epoch, to Cell.
	StepAttempt
	StepFence
	// StepDepart decides the move. It is the only step that passes a tenant on.
	StepDepart
	// StepRetry rolls an attempt back, and StepGiveUp also ends the move. Text is the reason.
	StepRetry
	StepGiveUp
	StepPurge
	// StepArrive begins a copy from Cell, which owns the tenant at OwnerEpoch.
	StepArrive
	StepSeal
	StepActivate
	StepDiscard
	// StepRelocate tells a restored cell that Cell owns the tenant at a newer epoch; 0 stands for the cell itself.
	StepRelocate
)

// The steps that reconcile a cell with the directory.
const (
	// StepDiverge tells an owner that Cell serves the tenant at Epoch. Its own cell and epoch say that the user has another tenant.
	// It also keeps a departed copy whose target has lost it.
	StepDiverge StepKind = iota + 20
	// StepDrop deletes a diverged copy.
	StepDrop
	// StepLose marks a tenant whose data the cell should have at Epoch, and StepFind ends that. They change no Ownership.
	StepLose
	StepFind
)

// Step is a transition with its arguments. Epoch names the attempt, so a late or repeated step changes no other.
type Step struct {
	Kind              StepKind
	Epoch, OwnerEpoch uint64
	Cell              CellID
	Text              string
}

// ErrStep says that a step does not apply to the tenant's phase, or belongs to another attempt.
var ErrStep = apierror.Sentinel(apierror.Conflict, "the move of the tenant is not at this step")

// After returns the residence after a step, or ErrStep.
func (r Ownership) After(s Step) (Ownership, error) {
	running := s.Epoch == r.Move
	newer := s.Epoch > max(r.Move, r.Epoch)
	switch k, p := s.Kind, r.Phase; {
	case k == StepLeave && p == PhaseResident:
		r.Phase = PhaseLeaving
		r.Wish = s.Text
		r.Attempts = 0
		r.Failure = ""
	case k == StepAttempt && p == PhaseLeaving && r.Target == 0 && newer && s.Cell != 0:
		r.Move = s.Epoch
		r.Target = s.Cell
	case k == StepFence && p == PhaseLeaving && running && r.Target != 0:
		r.Phase = PhaseFenced
	case k == StepDepart && p == PhaseFenced && running:
		r = Ownership{Phase: PhaseDeparted, Epoch: r.Move, Owner: r.Target, Move: r.Move}
	case k == StepRetry && (p == PhaseLeaving || p == PhaseFenced) && running:
		r.Phase = PhaseLeaving
		r.Target = 0
		r.Attempts++
		r.Failure = s.Text
	case k == StepGiveUp && (p == PhaseLeaving || p == PhaseFenced) && running:
		r.Phase = PhaseResident
		r.Target = 0
		r.Attempts++
		r.Failure = s.Text
	case k == StepPurge && p == PhaseDeparted && running:
		r.Phase = PhaseGone
	case k == StepDiverge && p <= PhaseDeparted && s.Epoch >= r.Epoch && s.Cell != 0:
		r = Ownership{Phase: PhaseDiverged, Epoch: s.Epoch, Owner: s.Cell, Move: max(r.Move, s.Epoch)}
	case k == StepDrop && p == PhaseDiverged:
		r.Phase = PhaseGone
	case p == PhaseDiverged:
		return r, ErrStep
	case k == StepArrive && !p.Owns() && newer:
		r = Ownership{Phase: PhaseArriving, Epoch: s.OwnerEpoch, Owner: s.Cell, Move: s.Epoch}
	case k == StepSeal && p == PhaseArriving && running:
		r.Phase = PhaseSealed
	case k == StepActivate && p == PhaseSealed && running:
		r = Ownership{Phase: PhaseResident, Epoch: r.Move, Move: r.Move}
	case k == StepDiscard && (p == PhaseArriving || p == PhaseSealed) && running:
		r.Phase = PhaseGone
	case k == StepRelocate && s.Cell != 0 && s.Epoch > r.Epoch:
		r = Ownership{Phase: PhaseGone, Epoch: s.Epoch, Owner: s.Cell, Move: max(r.Move, s.Epoch)}
	case k == StepRelocate && s.Epoch > r.Epoch && p != PhaseGone && p != PhaseArriving:
		r = Ownership{Phase: PhaseResident, Epoch: s.Epoch, Move: max(r.Move, s.Epoch)}
	default:
		return r, ErrStep
	}
	return r, nil
}

// Verdict is what a source says about one of its attempts.
type Verdict uint8

// The verdicts. All but VerdictOpen are final.
const (
	VerdictOpen Verdict = iota
	VerdictDeparted
	VerdictRolledBack
)

// VerdictOn tells the target of an attempt whether it owns the tenant. The residence must be that of a strong read.
func (r Ownership) VerdictOn(epoch uint64) Verdict {
	switch {
	case r.Move == epoch && r.Target != 0:
		return VerdictOpen
	case r.Epoch == epoch && !r.Phase.Owns():
		return VerdictDeparted
	}
	return VerdictRolledBack
}
