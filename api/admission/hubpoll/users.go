package hubpoll

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// absentMemory is how long a user whom the hub does not know is not looked up again.
	absentMemory = 10 * time.Second
	// queuedHold is longer than any wait in the queue of polls. The poll itself sets the hold anew.
	queuedHold = 24 * time.Hour
	// maxWitnesses is how many other users are asked for before a 404 is put down to the route; witnessCandidates how many
	// are considered.
	maxWitnesses, witnessCandidates = 3, 256
	// unreadEvery is how often the leader may look for tenants whose user it has never read.
	unreadEvery = 2 * time.Second
	// idlePage is how many idle users are taken from the index at once.
	idlePage = 64
)

// ErrUnknownUser says that the hub does not know a user, or that the user can have no tenant in this month.
var ErrUnknownUser = errors.New("HiveHub does not know the user")

// errOtherCell is not remembered: the user may come to this cell.
var errOtherCell = errors.New("the user is not placed in this cell")

// errUnconfirmed is the fault of a user whose 404 may be the route's.
var errUnconfirmed = errors.New("a 404 does not count while the route answers for no other user either")

func (t *term) admitUser(userID string) *outcome {
	switch {
	case t.hasTenant(userID):
		return settled(nil)
	case t.absent.has(userID):
		return settled(ErrUnknownUser)
	}
	return t.newUsers.join(userID, "", func(ctx context.Context) error {
		_, recorded, err := t.poll(ctx, waitedFor, userID)
		if err == nil {
			err = recorded.wait(ctx)
		}
		if err == nil && !t.hasTenant(userID) || errors.Is(err, ErrUnknownUser) {
			t.absent.set(userID, absentMemory)
			return ErrUnknownUser
		}
		return err
	})
}

func (p *Poller) hasTenant(userID string) bool {
	_, ok := p.Machine.Registry().Account(p.hub.Tenant(userID))
	return ok
}

// Confirm asks the hub about a user for whom the operator creates a tenant. Once the tenant exists, record puts the answer
// into the log.
func (p *Poller) Confirm(ctx context.Context, userID string) (row hivehub.UserRow, record func() error, err error) {
	t := p.current.Load()
	if t == nil {
		return row, nil, hivehub.ErrNotRunning
	}
	asking, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	asked := time.Now()
	row, database, err := t.readUser(asking, waitedFor, userID)
	if err == nil && database == nil {
		err = ErrUnknownUser
	}
	if err != nil {
		return row, nil, err
	}
	return row, func() error { return t.recordUser(row, database, asked).wait(ctx) }, nil
}

// Reread reads a user's limits now, and returns when they are in the log. A 404 is an error, and changes nothing.
func (p *Poller) Reread(ctx context.Context, userID string) error {
	t := p.current.Load()
	if t == nil {
		return hivehub.ErrNotRunning
	}
	asking, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	asked := time.Now()
	database, err := t.readDatabase(asking, waitedFor, userID)
	if err != nil {
		return err
	}
	return t.recordUser(database.Row(userID, t.fallbackPlan(userID)), &database, asked).wait(ctx)
}

// Refresh has the limits of users with requests read again, if they are due. It does not wait.
func (p *Poller) Refresh(userIDs []string) error {
	t := p.current.Load()
	if t == nil {
		return hivehub.ErrNotRunning
	}
	for _, id := range userIDs {
		if time.Since(t.hub.CheckedAt(id)) >= t.RefreshAfter() {
			t.enqueue(id)
		}
	}
	return nil
}

func (t *term) enqueue(userID string) {
	if !t.polled.claim(userID, queuedHold) {
		return
	}
	queue := t.active
	if t.userFaults.Has(userID) {
		queue = t.failing
	}
	select {
	case queue <- userID:
	default:
		t.polled.set(userID, 0)
	}
}

// findIdleUsers passes on the users that were not polled for long, the oldest first.
func (t *term) findIdleUsers(ctx context.Context, idle chan<- string) {
	var after hivehub.UserCheck
	for {
		page := t.hub.CheckedBefore(time.Now().Add(-t.idleAfter()), after, idlePage)
		for _, after = range page {
			if !t.polled.claim(after.UserID, queuedHold) {
				continue
			}
			select {
			case idle <- after.UserID:
			case <-ctx.Done():
				return
			}
		}
		if len(page) < idlePage {
			after = hivehub.UserCheck{}
			if !t.pause(ctx, func() time.Duration { return min(time.Minute, t.idleAfter()/4) }) {
				return
			}
		}
	}
}

// findUnreadUsers reads the users that have a tenant and no row: those of imported tenants, and of tenants from before the cluster had
// a hub. It looks only after the number of tenants has changed, and until it finds none. It reads them one by one and last of
// all, so that a user with a request waits for none of them.
func (t *term) findUnreadUsers(ctx context.Context) {
	for settledAt := -1; leader.Sleep(ctx, unreadEvery); {
		registry := t.Machine.Registry()
		if registry.TenantCount() == settledAt {
			continue
		}
		settledAt = registry.TenantCount()
		for _, account := range registry.Tenants() {
			if account.Status != tenancy.StatusDeleted && !t.hub.Knows(&account) && hivehub.CheckPublishedUserID(account.UserID) == nil && registry.CheckOwned(account.ID) == nil {
				settledAt = -1
				if ctx.Err() == nil && t.polled.claim(account.UserID, t.RefreshAfter()) {
					_, _, _ = t.poll(ctx, idleUser, account.UserID) // it records its failure
				}
			}
		}
	}
}

// pollUsers polls the users of a queue until ctx ends.
func (t *term) pollUsers(ctx context.Context, c class, queue <-chan string) {
	for {
		select {
		case id := <-queue:
			began := time.Now()
			_, _, _ = t.poll(ctx, c, id) // it records its failure
			t.polled.set(id, max(t.RefreshAfter()-time.Since(began), 2*t.recordEvery()))
		case <-ctx.Done():
			return
		}
	}
}

// poll reads a user's limits and records them. After an error the last known ones stay. The database is nil if the hub no
// longer knows the user, who is then suspended.
func (t *term) poll(ctx context.Context, c class, userID string) (*hivehub.Database, *outcome, error) {
	asked := time.Now()
	row, database, err := t.readUser(ctx, c, userID)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, nil, err
	case errors.Is(err, ErrUnknownUser):
		t.userFaults.Set(userID, nil)
		return nil, nil, err
	case err != nil:
		t.count(func(c *hivehub.Counts) { c.PullFailures++ })
		if !t.userFaults.Has(userID) {
			t.Logger.Warn("a user's limits were not read: the last known ones stay", "user", userID, "error", err)
		}
		if t.hasTenant(userID) {
			t.userFaults.Set(userID, err)
		}
		return nil, nil, err
	}
	t.count(func(c *hivehub.Counts) { c.Pulls++ })
	t.userFaults.Set(userID, nil)
	if t.Placer != nil && t.Placer.Place(ctx, []hivehub.UserRow{row})[0] != hivehub.HostedHere {
		return nil, nil, errOtherCell
	}
	return database, t.recordUser(row, database, asked), nil
}

// readUser returns the row that the hub's answer makes of a user, and that answer unless it is a 404.
func (t *term) readUser(ctx context.Context, c class, userID string) (hivehub.UserRow, *hivehub.Database, error) {
	database, err := t.readDatabase(ctx, c, userID)
	known, isKnown := t.hub.User(userID)
	account, hasAccount := t.Machine.Registry().Account(t.Machine.Registry().TenantOfUser(userID))
	if !isKnown && hasAccount { // an imported tenant, or one from before the cluster had a hub
		known = hivehub.UserRow{UserID: userID, Status: tenancy.StatusActive, Plan: account.Plan, Limits: account.Limits}
		isKnown = true
	}
	if errors.Is(err, hivehub.ErrNotFound) && (!isKnown || known.Status == tenancy.StatusActive) {
		if !t.routeAnswers(ctx, c) && (isKnown || !t.answersWithoutUsers(ctx, c)) {
			return known, nil, fmt.Errorf("%w: %w", err, errUnconfirmed)
		}
		database, err = t.readDatabase(ctx, c, userID) // the route may have come back in between
	}
	switch {
	case err == nil:
		return database.Row(userID, t.fallbackPlan(userID)), &database, nil
	case !errors.Is(err, hivehub.ErrNotFound):
		return known, nil, err
	case !isKnown || known.Status == tenancy.StatusDeleted: // only the extended contract deletes users
		return known, nil, ErrUnknownUser
	}
	if !hasAccount || account.Status != tenancy.StatusSuspended { // or the user's return would lift the operator's suspension too
		known.Status = tenancy.StatusSuspended
	}
	return known, nil, nil
}

func (t *term) readDatabase(ctx context.Context, c class, userID string) (hivehub.Database, error) {
	asked := time.Now()
	database, err := t.Client.Database(t.pacer.paced(ctx, c), userID)
	if err == nil {
		t.contactMs.Store(asked.UnixMilli())
		t.noWitness.set(userID, 0)
	} else if ctx.Err() == nil {
		t.noWitness.set(userID, t.RefreshAfter())
	}
	return database, err
}

// activeUsers returns some active users of this cluster, the most recently confirmed first.
func (t *term) activeUsers() []string {
	return slices.DeleteFunc(t.hub.CheckedLast(witnessCandidates), func(id string) bool {
		row, _ := t.hub.User(id)
		return row.Status != tenancy.StatusActive
	})
}

// routeAnswers reports whether the route of limits answers for some active user now. A hub that has lost or moved the route
// answers 404 for everybody.
func (t *term) routeAnswers(ctx context.Context, c class) bool {
	cells, _ := t.Placer.(interface {
		OtherUsers(context.Context) []string
	})
	return t.answersFor(ctx, c, t.activeUsers()) || cells != nil && t.answersFor(ctx, c, cells.OtherUsers(ctx))
}

// answersWithoutUsers reports whether a cluster that has no active user reaches the hub. That is enough to refuse a newcomer, since
// nothing is stored about one.
func (t *term) answersWithoutUsers(ctx context.Context, c class) bool {
	if len(t.activeUsers()) > 0 {
		return false
	}
	_, err := t.listKeys(ctx, c)
	return err == nil
}

func (t *term) answersFor(ctx context.Context, c class, users []string) bool {
	asked := 0
	for _, id := range users {
		if t.noWitness.has(id) {
			continue
		}
		_, err := t.readDatabase(ctx, c, id)
		asked++
		if err == nil || asked == maxWitnesses {
			return err == nil
		}
	}
	return false
}

// recordUser records a change at once, and a confirmation together with others. The database may be nil.
func (t *term) recordUser(row hivehub.UserRow, database *hivehub.Database, asked time.Time) *outcome {
	known, _ := t.hub.User(row.UserID)
	row.LimitVersion = 0
	row.Period = known.Period
	row.ResetsAtMs = known.ResetsAtMs
	changed := row != known || known.ResetsAtMs == 0 || !t.hasTenant(row.UserID)
	if changed && known.Status != "" && row.Status != known.Status {
		t.Logger.Info("a hub user's status changed", "user", row.UserID, "from", known.Status, "to", row.Status)
	}
	figures, read := t.hub.Figures(row.UserID)
	newReading := database != nil && t.storesUpdates() && (!read || figures.Shown != database.Shown || figures.Credits != database.Credits)
	expired := t.Schedule.Get().Windows.State(time.Now(), t.hub.CheckedAt(row.UserID)) == hivehub.StateExpired
	return t.recorder.record(changed || expired, func(a *answers) {
		if changed {
			a.poll.Users = append(a.poll.Users, row)
		}
		a.poll.Checks = append(a.poll.Checks, hivehub.UserCheck{UserID: row.UserID, AtMs: asked.UnixMilli()})
		if newReading {
			a.update.Readings = append(a.update.Readings, hivehub.Reading{UserID: row.UserID, Shown: database.Shown, Credits: database.Credits})
		}
	})
}

// beginMonths begins the next month of the users whose month has ended. It needs no hub.
func (t *term) beginMonths(ctx context.Context) {
	for leader.Sleep(ctx, time.Second) {
		for after := ""; ; {
			now := time.Now()
			if cluster := t.Machine.Time(); cluster.Trusted {
				now = time.UnixMilli(cluster.SettledMs)
			}
			over := t.hub.PeriodsOver(now, after, hivehub.MaxChangeRows)
			if len(over) == 0 || t.propose(ctx, answers{poll: hivehub.Poll{NewMonth: over}}) != nil {
				break
			}
			if t.Machine.Ledger().LogTimeMs() < now.Add(-proposeTimeout).UnixMilli() { // it is still catching up
				break
			}
			after = over[len(over)-1]
		}
	}
}

// fallbackPlan returns the plan that the operator has set for a user, or else that of hivehub.plan. The latter can be created only in a
// running cluster, and has the limits of the smallest plan until then.
func (t *term) fallbackPlan(userID string) tenancy.Plan {
	registry := t.Machine.Registry()
	if account, ok := registry.Account(registry.TenantOfUser(userID)); ok && account.Operator.Plan != "" {
		if plan, err := registry.Plans().Lookup(account.Operator.Plan); err == nil {
			return plan
		}
	}
	plan, err := registry.Plans().Lookup(t.Plan)
	if err != nil {
		t.planMissing.Do(func() {
			t.Logger.Error(`hivehub.plan is not defined: its tenants have the limits of free until "nexus plan create"`, "error", err)
		})
		plan, _ = tenancy.LookupPlan(hivehub.FallbackPlan)
		plan.Name = t.Plan
	}
	return plan
}
