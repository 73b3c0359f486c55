package cells

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// A cell's size is reported in steps, so that the noise of compactions does not decide between cells that are alike.
const storedStep, diskStep = 64 << 20, 1 << 30

// namedTenants bounds each list of tenants in a report.
const namedTenants = 50

// member is what a cell's leader does towards the home. It is safe for concurrent use.
type member struct {
	*Config
	links *links
	// wakeup starts the next heartbeat, and changed the next publication.
	wakeup, changed chan struct{}
	// away is set while the home does not answer, and inStep while it has all of this cell's publications of earlier histories.
	away, inStep atomic.Bool
	// outdated is set if the directory may have a claim that was given up, or a revocation that this cell has missed.
	outdated atomic.Bool
	// level is the lower of the feature levels of this cell and of the home.
	level atomic.Uint32
	// unreconciled, unshared and planFault hold the last errors that only an operator can end.
	unreconciled, unshared, planFault atomic.Pointer[string]
	// publishing is held while tenants are published, which keeps their order.
	publishing gate

	// syncing is held during a heartbeat, and guards the home's operator keys as this node has applied them, with their hash.
	syncing   gate
	homeKeys  []tenancy.KeyRecord
	operators [sha256.Size]byte
}

func newMember(c *Config, l *links) *member {
	m := &member{Config: c, links: l, wakeup: make(chan struct{}, 1), changed: make(chan struct{}, 1), publishing: newGate(), syncing: newGate()}
	recheck.serve(l, func(ctx context.Context, _ tenancy.CellID, at tenancy.Location) (struct{}, error) {
		m.outdated.Store(true) // its keys may have ended there too
		_, err := m.compare(ctx, []tenancy.Location{at})
		if err == nil {
			err = l.exchangeRecords(ctx, []tenancy.ID{at.Tenant}, true)
		}
		return struct{}{}, err
	})
	remind.serve(l, m.serveReminder)
	revokeShared.serve(l, m.serveRevokeShared)
	return m
}

// note keeps an error for the next reports, unless it may pass by itself.
func (m *member) note(into *atomic.Pointer[string], err error) {
	if err == nil {
		into.Store(nil)
	} else if !transient(err) {
		into.Store(&m.Explainer.Explain(err).Detail)
	}
}

// beat reports to the home until ctx ends.
func (m *member) beat(ctx context.Context) {
	var logged string
	var sent sentRevocations
	for again := true; again; again = pause(ctx, beatEvery, m.wakeup) {
		if !m.cells().Member() {
			continue
		}
		n, err := m.sync(ctx)
		m.away.Store(err != nil)
		if err == nil {
			err = m.catchUpWith(ctx, n, &sent)
		} else {
			err = errors.Join(err, m.fenceIfReplaced(ctx))
		}
		m.inStep.Store(err == nil)
		switch {
		case err == nil && logged != "":
			logged = ""
			m.outdated.Store(true)
			m.Logger.Info("the home cell answers again")
		case err != nil && err.Error() != logged && ctx.Err() == nil:
			logged = err.Error()
			m.Logger.Warn("this cell is not in step with the home", "error", err)
		}
	}
}

// sync sends a report, and applies the changes that the home answers with.
func (m *member) sync(ctx context.Context) (news, error) {
	if err := m.syncing.enter(ctx); err != nil {
		return news{}, err
	}
	defer m.syncing.leave()
	registry := m.Machine.Registry()
	cells := registry.Cells()
	report := m.describe(m.Node.Surveyed().Members)
	if report.DiskBytes == 0 { // there was no survey yet
		report = m.describe(m.Node.Members(ctx))
	}
	report.Revision = cells.Revision
	report.Operators = m.operators
	report.Generation = cells.Generation
	report.Unconfirmed = cells.Unconfirmed
	report.Tenants, report.Moving = registry.TenantCount(), len(cells.Moving())
	report.Lost, report.LostCount = cells.Lost(namedTenants)
	report.Diverged, report.DivergedCount = cells.Diverged(namedTenants)
	report.Unnamed = registry.UnnamedTenants(namedTenants)
	report.ActiveUsers, report.Disagreement = m.activeUsers(), *cmp.Or(m.unreconciled.Load(), m.unshared.Load(), m.planFault.Load(), new(""))
	m.reportMoves(&report)
	report.Imports = m.openImports()
	for _, open := range registry.Imports() {
		if open.Sealed { // the home may have admitted it
			report.Moving++
		}
	}
	var err error
	if report.Stranded, report.StrandedCount, err = m.Machine.Directory().Stranded(namedTenants); err != nil {
		return news{}, err
	}
	own := m.ownKeys()
	for i := range own {
		report.OwnKeys = append(report.OwnKeys, backedKeyOf(&own[i]))
	}
	n, err := heartbeat.call(ctx, m.links, tenancy.HomeCell, report)
	if err == nil {
		err = checkServedLevel("The home", n.Level)
	}
	if err == nil && n.Update != nil {
		err = m.applyNews(ctx, n)
	}
	for _, i := range n.Ended {
		if err == nil {
			_, err = m.propose(ctx, &command.RevokeKey{KeyID: own[i].ID})
		}
	}
	if err == nil && !m.cells().Removed() {
		_ = m.shareEndedKeys(ctx) // the next report has the error, and tries again
	}
	return n, err
}

func (m *member) applyNews(ctx context.Context, n news) error {
	update, err := n.Update.unpack()
	if err != nil {
		return err
	}
	if err := m.applyKeys(ctx, &command.SetCells{Cells: m.withoutRevived(update.Cells), Revision: update.Revision, Operators: update.Operators}); err != nil {
		return err
	}
	m.operators = n.Operators
	if len(update.Operators) > 0 {
		m.homeKeys = update.Operators
	}
	return nil
}

// describe returns the part of a report that is about the cluster's nodes.
func (c *Config) describe(members []survey.Member) Report {
	r := Report{
		RemovedNodes: c.Machine.Members().RemovedMembers(), StoredBytes: c.Machine.DiskUsage() / storedStep * storedStep,
		Version: c.Version, Level: c.Machine.FeatureLevel(),
	}
	if c.Hub() != nil { // otherwise nobody would ever accept the reports
		r.Unreported = c.Machine.Hub().Waiting()
	}
	r.OAuth = c.oauthIdentity()
	for _, m := range members {
		r.Addresses = append(r.Addresses, m.Peer)
		if disk := (m.DiskTotal + diskStep/2) / diskStep * diskStep; disk > 0 && (r.DiskBytes == 0 || disk < r.DiskBytes) {
			r.DiskBytes = disk
		}
	}
	slices.Sort(r.Addresses)
	return r
}

// catchUpWith does what a restore of the home, or of this cell, has left to do.
func (m *member) catchUpWith(ctx context.Context, n news, sent *sentRevocations) error {
	cells := m.cells()
	membership := cells.Membership
	if cells.Removed() {
		return nil
	}
	if err := m.syncPlans(ctx, n.PlanRevision); err != nil && transient(err) { // the next report has any other error
		return err
	}
	if err := m.shareRevocations(ctx, n, sent); err != nil { // before a restored home takes this cell's report for complete
		return err
	}
	if level := min(n.Level, m.Machine.FeatureLevel()); m.level.Swap(level) < level { // the first comparison at a level builds the records
		m.outdated.Store(true)
	}
	switch repairs := membership.Generation != n.Generation || membership.Unconfirmed; {
	case repairs && m.level.Load() < command.LevelIdentities:
		err := errRepairLevel("The home")
		if n.Level >= command.LevelIdentities {
			err = errRepairLevel("Cell " + m.nameOf(cells.Self))
		}
		m.note(&m.unreconciled, err)
		return err
	case membership.Generation != n.Generation:
		m.note(&m.unreconciled, nil)
		if err := m.publishAll(ctx); err != nil {
			return err
		}
		if err := m.sendCells(ctx); err != nil {
			return err
		}
		membership.Generation = n.Generation
	case membership.Unconfirmed && !n.Unconfirmed:
		if err := m.compareAll(ctx, true); err != nil {
			return err
		}
		membership.Unconfirmed = false
		m.outdated.Store(true)
		m.Logger.Info("the restored cell has compared its tenants with the directory, and serves them")
	default:
		return nil
	}
	_, err := m.propose(ctx, &command.SetCells{Membership: &membership})
	signal(m.wakeup)
	return err
}
