package hivehub

import (
	"context"
	"slices"
)

// Host says which cell follows a user. Every cell reads all of the hub's changes, and applies those of its own users.
type Host uint8

// The answers of a Placer.
const (
	// HostedHere is also the answer of a cluster that is not a cell.
	HostedHere Host = iota
	HostedElsewhere
	// HostUndecided means that the home cannot be asked, or that the user's tenant is on its way here. The cursors then stay, so
	// that the rows are read again.
	HostUndecided
	// HostNone means that the user has no cell yet.
	HostNone
)

// Placer finds the cells of users.
type Placer interface {
	// Place returns the host of each user, and gives a cell to those that have none. A row with only its id is only looked up.
	Place(ctx context.Context, users []UserRow) []Host
}

// hosts asks the placer, if there is one.
func (r *Reconciler) hosts(ctx context.Context, users []UserRow) []Host {
	if r.placer == nil {
		return make([]Host, len(users))
	}
	return r.placer.Place(ctx, users)
}

// ownUsers returns the rows of this cell's users. complete is false if that is not yet known of some.
func (r *Reconciler) ownUsers(ctx context.Context, users []UserRow) (own []UserRow, complete bool) {
	hosts := r.hosts(ctx, users)
	for i, host := range hosts {
		if host == HostedHere {
			own = append(own, users[i])
		}
	}
	return own, !slices.Contains(hosts, HostUndecided)
}
