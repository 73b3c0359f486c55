package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// LaterState is a copy of a restored state that applies the rest of the archive, for [Offline.WithdrawnBy].
type LaterState struct {
	*Offline
	// witnessed has the names and keys that tenants have got before command.LevelIdentities. No record kept those beyond a rename or a move.
	witnessed map[tenancy.ID]tenancy.Record
	// elsewhere has the tenants that were in other cells when this one left its service. What it keeps of them then looks like a deletion.
	elsewhere map[tenancy.ID]formerTenant
}

type formerTenant struct {
	record    tenancy.Record
	admission uint64 // of its account; a later import has another
}

// NewLaterState takes a copy of the restored state.
func NewLaterState(copied *Offline) *LaterState {
	return &LaterState{copied, map[tenancy.ID]tenancy.Record{}, map[tenancy.ID]formerTenant{}}
}

// Replay applies the next entry.
func (l *LaterState) Replay(entry *Entry) error {
	if err := l.noteLeaving(entry); err != nil {
		return err
	}
	hasRecords := l.FeatureLevel() >= command.LevelIdentities
	if err := l.Offline.Replay(entry); err != nil || hasRecords {
		return err
	}
	_, err := consult(l.Directory(), func(r *roster) bool {
		for _, c := range CommandsOf(entry) {
			l.witness(r, c)
		}
		return true
	})
	return err
}

// noteLeaving precedes the application of an entry.
func (l *LaterState) noteLeaving(entry *Entry) error {
	leaves := func(c command.Command) bool {
		set, ok := c.(*command.SetCells)
		return ok && set.Membership != nil && set.Membership.Self == 0
	}
	if !l.Registry().Cells().Member() || !slices.ContainsFunc(CommandsOf(entry), leaves) {
		return nil
	}
	_, err := consult(l.Directory(), func(r *roster) bool {
		for _, t := range r.tenants.Values() {
			if !t.phase().Owns() && t.phase() != tenancy.PhaseDiverged { // a diverged copy stays as a tenant
				l.elsewhere[t.account.ID] = formerTenant{r.record(t.account.ID), t.account.Admission}
			}
		}
		return true
	})
	return err
}

// isElsewhere reports whether a tenant was in another cell when this one left its service, and has not come back.
func (l *LaterState) isElsewhere(r *roster, id tenancy.ID) bool {
	former, was := l.elsewhere[id]
	t, known := r.tenants.Get(id.Number())
	return was && known && t.dropped() && t.account.Admission == former.admission
}

// witness notes what the state says of the names and keys that a command mentions. The command itself may have been refused.
func (l *LaterState) witness(r *roster, c command.Command) {
	note := func(id tenancy.ID, fact tenancy.Fact, keys ...tenancy.Route) {
		l.witnessed[id] = tenancy.Record{Tenant: id, Facts: []tenancy.Fact{fact}, Keys: keys}.Merged(l.witnessed[id])
	}
	for _, name := range namesAskedFor(c) {
		holder := r.nameHolder(name)
		if fact, has := r.facts(holder).Named(name); has {
			note(holder, fact)
		}
	}
	for _, id := range keysChangedBy(c) {
		if key, known := r.keys.Get(id); known && !key.Tenant.IsZero() && isLasting(key) {
			note(key.Tenant, tenancy.KeyFact(key), tenancy.RouteOfKey(id))
		}
	}
}

func keysChangedBy(c command.Command) []string {
	switch c := c.(type) {
	case *command.CreateKey:
		if c.Rotation != nil {
			return []string{c.Record.ID, c.Rotation.KeyID}
		}
		return []string{c.Record.ID}
	case *command.RevokeKey:
		return []string{c.KeyID}
	}
	return nil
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
	if l.isElsewhere(r, id) {
		return l.elsewhere[id].record.Merged(l.witnessed[id])
	}
	return r.record(id).Merged(l.witnessed[id])
}
