package fsm

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// hubVerdicts has the last that HiveHub has said of keys and users after a backup, in the published contract. A restored cluster
// must not admit them as the backup does until it can ask the hub.
type hubVerdicts struct {
	keys map[string]hivehub.KeyUpdate
	// copies has the keys that the gateway names; nil for one that has ended.
	copies    map[string]*hivehub.ValidatedKey
	suspended map[string]hivehub.UserRow
}

// note returns the keys that a command revokes.
func (v *hubVerdicts) note(c command.Command) (revoked []string) {
	if v.keys == nil {
		*v = hubVerdicts{map[string]hivehub.KeyUpdate{}, map[string]*hivehub.ValidatedKey{}, map[string]hivehub.UserRow{}}
	}
	switch c := c.(type) {
	case *command.HubUpdate:
		for _, update := range c.Update.Keys {
			if update.Revoked {
				revoked = append(revoked, update.KeyID)
			} else {
				v.keys[update.KeyID] = update
			}
		}
	case *command.HubPoll:
		for _, row := range c.Poll.Users {
			if delete(v.suspended, row.UserID); row.Status == tenancy.StatusSuspended {
				v.suspended[row.UserID] = row
			}
		}
		for _, key := range c.Poll.Keys {
			v.copies[key.ID] = &key
		}
		for _, id := range c.Poll.RejectedKeys {
			v.copies[id] = nil
		}
	}
	return revoked
}

// repeatKeys applies the verdicts to the keys that the state has.
func (v *hubVerdicts) repeatKeys(b *hubBatch) {
	var unread HubOutcome
	for _, id := range slices.Sorted(maps.Keys(v.keys)) {
		b.updateKey(v.keys[id], &unread)
	}
	for _, id := range slices.Sorted(maps.Keys(v.copies)) {
		if _, known := b.state.hub.polls.keys.Get(id); known && v.copies[id] != nil {
			b.applyValidatedKey(*v.copies[id], &unread)
		} else {
			b.forgetKey(id)
		}
	}
}

func (v *hubVerdicts) repeatUsers(b *hubBatch) {
	var unread HubOutcome
	for _, id := range slices.Sorted(maps.Keys(v.suspended)) {
		if _, known := b.state.hub.users.Get(id); known {
			b.applyPolledUser(v.suspended[id], &unread)
		}
	}
}
