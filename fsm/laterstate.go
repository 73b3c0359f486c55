package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// LaterState is a copy of a restored state that applies the rest of the archive, for [Offline.WithdrawnBy].
type LaterState struct {
	*Offline
	// formerNames has the names that tenants have taken before command.LevelIdentities, when no record kept them beyond the next rename.
	formerNames map[tenancy.ID][]tenancy.Fact
}

// NewLaterState takes a copy of the restored state.
func NewLaterState(copied *Offline) *LaterState {
	return &LaterState{copied, map[tenancy.ID][]tenancy.Fact{}}
}

// Replay applies the next entry.
func (l *LaterState) Replay(entry *Entry) error {
	keepsNames := l.FeatureLevel() >= command.LevelIdentities
	if err := l.Offline.Replay(entry); err != nil || keepsNames {
		return err
	}
	_, err := consult(l.Directory(), func(r *roster) bool {
		for _, c := range CommandsOf(entry) {
			for _, name := range namesAskedFor(c) { // the state says who has it, since the command may have been refused
				holder := r.nameHolder(name)
				if fact, has := r.facts(holder).Named(name); has {
					l.formerNames[holder] = append(l.formerNames[holder], fact)
				}
			}
		}
		return true
	})
	return err
}

func namesAskedFor(c command.Command) (names []string) {
	switch c := c.(type) {
	case *command.CreateTenant:
		return []string{c.Name}
	case *command.AdoptTenant:
		return []string{c.Account.Name}
	case *command.UpdateTenant:
		return []string{c.Account.Name}
	case *command.ChangeTenant:
		if c.Name != nil {
			return []string{*c.Name}
		}
	case *command.PublishTenants:
		if c.Facts != nil {
			for _, facts := range c.Facts.Tenants {
				names = append(names, facts.Name)
			}
		}
	}
	return names
}

// record returns all that the state knows or knew of a tenant.
func (l *LaterState) record(r *roster, id tenancy.ID) tenancy.Record {
	record := r.record(id)
	record.Add(l.formerNames[id]...)
	return record
}
