package hivehub

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	// MaxChangeRows is the maximum number of rows in a change.
	MaxChangeRows = 1_000
	// maxPages is the maximum number of pages in a pull; the next pull continues there.
	maxPages = 1_000
	// maxPeriods is the maximum number of users with an ended period that a pull looks up.
	maxPeriods = 100
	// maxLoggedRows is how many invalid rows of a page are logged individually.
	maxLoggedRows = 10
	// pullRecordsPerWindow: a complete pull is recorded in the log only after this part of the fresh window, so that an
	// idle cluster writes an entry every 20 s instead of one per poll.
	pullRecordsPerWindow = 3
)

// errManyPages says that a pull stopped at maxPages.
var errManyPages = errors.New("the hub has more changes than one pull can fetch")

// pull fetches all changes of users, then of keys, then new periods. Users come first, because a key must not arrive
// before its user. If a user is created in between, it is fetched by its id.
func (r *Reconciler) pull(ctx context.Context) error {
	began := time.Now()
	r.undecided = false
	if err := pullPages(ctx, r, r.machine.Cursors().Users, r.client.Users, r.applyUsers); err != nil {
		return fmt.Errorf("pull users: %w", err)
	}
	if err := pullPages(ctx, r, r.machine.Cursors().Keys, r.client.Keys, r.applyKeys); err != nil {
		return fmt.Errorf("pull keys: %w", err)
	}
	if err := r.pullPeriods(ctx); err != nil {
		return fmt.Errorf("pull periods: %w", err)
	}
	if last := r.machine.LastPull(); began.Sub(last) < r.schedule.Get().Windows.Fresh/pullRecordsPerWindow && !last.IsZero() {
		return nil
	}
	return r.propose(ctx, Change{PulledAt: began})
}

func (r *Reconciler) propose(ctx context.Context, change Change) error {
	if err := r.proposer.Propose(ctx, change); err != nil {
		return fmt.Errorf("propose changes of the hub: %w", err)
	}
	r.counts.users.Add(uint64(len(change.Users)))
	r.counts.keys.Add(uint64(len(change.Keys)))
	return nil
}

// pullPages fetches pages until there are no more changes. If the hub does not know the cursor, because it is another
// hub or lost its data, everything is fetched again; known rows change nothing.
func pullPages[Row any](ctx context.Context, r *Reconciler, cursor Cursor, fetch func(context.Context, Cursor) (Page[Row], error),
	apply func(context.Context, Page[Row]) error) error {
	for range maxPages {
		page, err := fetch(ctx, cursor)
		r.noFeeds.Store(errors.Is(err, ErrNotFound) && r.client.Health(ctx) == nil) // otherwise a proxy answers for the hub
		if errors.Is(err, ErrBadRequest) && cursor != "" {
			r.logger.Warn("the hub does not know our cursor: pulling everything again", "cursor", string(cursor))
			cursor = ""
			continue
		}
		if err != nil {
			return err
		}
		r.logRefused(page.Refused)
		rows := len(page.Rows) + len(page.Refused)
		if err := apply(ctx, page); err != nil {
			return err
		}
		if rows == 0 || page.Next == cursor {
			return nil
		}
		cursor = page.Next
	}
	return errManyPages
}

// logRefused logs invalid rows. Known records stay unchanged.
func (r *Reconciler) logRefused(rows []RowError) {
	r.counts.refused.Add(uint64(len(rows)))
	for i, row := range rows {
		if i == maxLoggedRows {
			r.logger.Error("more invalid rows from the hub", "rows", len(rows)-i)
			return
		}
		r.logger.Error("invalid row from the hub: the known record stays", "id", row.ID, "error", row.Err)
	}
}

// applyUsers proposes the changes of a page.
func (r *Reconciler) applyUsers(ctx context.Context, page Page[User]) error {
	changed := newUserChanges(r.machine)
	for i := range page.Rows {
		if row, usable := r.rowOf(&page.Rows[i].Quota, changed.known); usable {
			changed.add(row)
		}
	}
	rows, complete := r.ownUsers(ctx, changed.rows())
	move := r.moveOf(r.machine.Cursors().Users, page.Next, complete)
	for len(rows) > MaxChangeRows {
		if err := r.propose(ctx, Change{Users: rows[:MaxChangeRows]}); err != nil {
			return err
		}
		rows = rows[MaxChangeRows:]
	}
	if len(rows) == 0 && move == nil {
		return nil
	}
	return r.propose(ctx, Change{Users: rows, UsersMove: move})
}

// rowOf converts a quota. One with neither plan nor limits is a fault: a known user keeps its limits, and takes only a
// status that the hub names.
func (r *Reconciler) rowOf(q *Quota, lookUp func(string) (UserRow, bool)) (row UserRow, usable bool) {
	row = rowOfQuota(q)
	if !q.empty() {
		r.userFaults.Set(q.UserID, nil)
		return row, true
	}
	r.userFaults.Set(q.UserID, ErrNoLimits)
	r.logRefused([]RowError{{ID: clip(q.UserID), Err: ErrNoLimits}})
	known, usable := lookUp(q.UserID)
	row.Plan = known.Plan
	row.Explicit = known.Explicit
	row.Limits = known.Limits
	row.Status = cmp.Or(q.Status, known.Status)
	return row, usable
}

// LimitFaults describes the users whose last answer had neither plan nor limits; none while the reconciler does not run.
func (r *Reconciler) LimitFaults() LimitFaults { return r.userFaults.Summary() }

// moveOf returns the move of a cursor, nil if it stays. complete says that no row of the page has to be read again.
func (r *Reconciler) moveOf(from, to Cursor, complete bool) *CursorMove {
	r.undecided = r.undecided || !complete
	if from == to || r.undecided {
		return nil
	}
	return &CursorMove{From: from, To: to}
}

// userChanges collects changed users, each once, in order of arrival.
type userChanges struct {
	machine Machine
	order   []string
	changed map[string]UserRow
}

func newUserChanges(machine Machine) *userChanges {
	return &userChanges{machine: machine, changed: map[string]UserRow{}}
}

// known returns a user as it will be after this change.
func (c *userChanges) known(id string) (UserRow, bool) {
	if row, ok := c.changed[id]; ok {
		return row, true
	}
	return c.machine.User(id)
}

func (c *userChanges) add(row UserRow) {
	known, ok := c.known(row.UserID)
	if ok && !row.Supersedes(known) {
		return
	}
	if ok {
		row = row.Over(known)
	}
	if _, again := c.changed[row.UserID]; !again {
		c.order = append(c.order, row.UserID)
	}
	c.changed[row.UserID] = row
}

func (c *userChanges) rows() []UserRow {
	rows := make([]UserRow, 0, len(c.order))
	for _, id := range c.order {
		rows = append(rows, c.changed[id])
	}
	return rows
}

// applyKeys proposes the changes of a page in parts of limited size. The cursor moves with the last part.
func (r *Reconciler) applyKeys(ctx context.Context, page Page[Key]) error {
	hosts := r.hostsOfKeys(ctx, page.Rows)
	part := r.newKeyChanges(hosts)
	for i := range page.Rows {
		if part.full() {
			if err := r.propose(ctx, part.change()); err != nil {
				return err
			}
			part = r.newKeyChanges(hosts)
		}
		if err := part.add(ctx, &page.Rows[i]); err != nil {
			return err
		}
	}
	last := part.change()
	last.KeysMove = r.moveOf(r.machine.Cursors().Keys, page.Next, !slices.Contains(slices.Collect(maps.Values(hosts)), HostUndecided))
	if len(last.Users)+len(last.Keys) == 0 && last.KeysMove == nil {
		return nil
	}
	return r.propose(ctx, last)
}

// keyChanges collects changed keys, and their users if they are unknown.
type keyChanges struct {
	r             *Reconciler
	users         *userChanges
	unusableUsers map[string]bool // users without a valid quota at the hub
	hosts         map[string]Host // of the keys' users; findUser decides HostNone
	order         []string
	changed       map[string]KeyRow
}

// hostsOfKeys looks up the users of keys.
func (r *Reconciler) hostsOfKeys(ctx context.Context, keys []Key) map[string]Host {
	users := make([]UserRow, len(keys))
	hosts := map[string]Host{}
	for i := range keys {
		users[i].UserID = keys[i].UserID
	}
	for i, host := range r.hosts(ctx, users) {
		hosts[users[i].UserID] = host
	}
	return hosts
}

func (r *Reconciler) newKeyChanges(hosts map[string]Host) *keyChanges {
	return &keyChanges{r: r, hosts: hosts, users: newUserChanges(r.machine), unusableUsers: map[string]bool{}, changed: map[string]KeyRow{}}
}

func (c *keyChanges) full() bool { return len(c.order)+len(c.users.order) >= MaxChangeRows-1 }

func (c *keyChanges) change() Change {
	change := Change{Users: c.users.rows()}
	for _, id := range c.order {
		change.Keys = append(change.Keys, c.changed[id])
	}
	return change
}

// add adds a key. An invalid row is logged and ignored; it is an error if the hub does not respond.
func (c *keyChanges) add(ctx context.Context, key *Key) error {
	if host := c.hosts[key.UserID]; host == HostedElsewhere || host == HostUndecided {
		return nil
	}
	row := rowOfKey(key)
	known, ok := c.changed[row.KeyID]
	if !ok {
		known, ok = c.r.machine.Key(row.KeyID)
	}
	if ok {
		var err error
		if row, err = row.Follow(known); err != nil {
			c.r.logRefused([]RowError{{ID: key.KeyID, Err: err}})
			return nil
		}
		if row.Equal(known) {
			return nil
		}
	}
	if found, err := c.findUser(ctx, row.UserID); err != nil || !found {
		return err
	}
	if _, again := c.changed[row.KeyID]; !again {
		c.order = append(c.order, row.KeyID)
	}
	c.changed[row.KeyID] = row
	return nil
}

// findUser fetches a key's user from the hub if it is unknown.
func (c *keyChanges) findUser(ctx context.Context, id string) (bool, error) {
	if _, ok := c.users.known(id); ok {
		return true, nil
	}
	if c.unusableUsers[id] {
		return false, nil
	}
	row, found, err := c.r.fetchUser(ctx, id)
	if found && c.hosts[id] == HostNone {
		c.hosts[id] = c.r.hosts(ctx, []UserRow{row})[0]
		found = c.hosts[id] == HostedHere
	}
	if found {
		c.users.add(row)
	}
	c.unusableUsers[id] = !found
	return found, err
}

// fetchUser fetches a user from the hub. An invalid response is logged and not an error, because one broken user must
// not delay the revocation of another user's key.
func (r *Reconciler) fetchUser(ctx context.Context, id string) (row UserRow, found bool, err error) {
	quota, err := r.client.UserQuota(ctx, id)
	switch {
	case err == nil, errors.Is(err, ErrNoLimits):
		row, found = r.rowOf(&quota, r.machine.User)
		return row, found, nil
	case errors.Is(err, ErrNotFound), errors.Is(err, ErrSerialization), errors.Is(err, ErrBadRequest), errors.Is(err, ErrValidation):
		r.logRefused([]RowError{{ID: clip(id), Err: fmt.Errorf("fetch the user: %w", err)}})
		return UserRow{}, false, nil
	}
	return UserRow{}, false, err
}

// pullPeriods fetches users whose period has ended. If there are many, the next pull continues after the last one, so
// that users whose period never changes do not block the others. While periods do begin, that pull follows at once: a
// new month ends the periods of all users, and keys must not wait for them all.
func (r *Reconciler) pullPeriods(ctx context.Context) error {
	over := r.machine.PeriodsOver(time.Now(), r.lastPeriodUser, maxPeriods)
	r.lastPeriodUser = ""
	if len(over) == maxPeriods {
		r.lastPeriodUser = over[maxPeriods-1]
	}
	changed := newUserChanges(r.machine)
	for _, id := range over {
		row, found, err := r.fetchUser(ctx, id)
		if err != nil {
			return err
		}
		if found {
			changed.add(row)
		}
	}
	rows := changed.rows()
	if len(rows) == 0 {
		return nil
	}
	r.ReportNow() // report the ended periods promptly
	if err := r.propose(ctx, Change{Users: rows}); err != nil {
		return err
	}
	if r.lastPeriodUser != "" && slices.ContainsFunc(rows, func(row UserRow) bool { return row.ResetsAtMs > time.Now().UnixMilli() }) {
		wake(r.wakePull)
	}
	return nil
}
