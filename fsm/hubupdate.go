package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
)

// hubFiguresPrefix begins the key of a user's hivehub.Figures. These records sort after the users, which are therefore loaded first.
const hubFiguresPrefix = "w"

// applyUpdate makes keys follow their records at HiveHub, and stores what the hub has shown and was sent of users' usage.
func (b *hubBatch) applyUpdate(c *command.HubUpdate) Result {
	out := &HubOutcome{}
	for _, update := range c.Update.Keys {
		b.updateKey(update, out)
	}
	for _, reading := range c.Update.Readings {
		b.changeFigures(reading.UserID, func(f *hivehub.Figures) {
			f.Shown = reading.Shown
			f.Credits = reading.Credits
		})
	}
	for _, report := range c.Update.Reports {
		b.changeFigures(report.UserID, func(f *hivehub.Figures) {
			f.Highest = f.Highest.Max(report.Highest)
			f.Last = report.Last
		})
	}
	return Result{Value: out}
}

// updateKey never brings back a revoked key. It leaves the key of a tenant that is fenced or has left to the tenant's next cell.
func (b *hubBatch) updateKey(update hivehub.KeyUpdate, out *HubOutcome) {
	known, ok := b.state.keys.Get(update.KeyID)
	if !ok || known.Narrowing.HubID == "" {
		return
	}
	if t, ok := b.state.tenants.Get(known.Tenant.Number()); !ok || !t.phase().Serves() {
		return
	}
	next := *known
	if update.Revoked {
		next = known.Revoked(b.state.clock.logTimeMs)
	} else {
		next.AllowedFunctions = update.Permissions
		next.ExpiresAtMs = update.ExpiresAtMs
		next.AuthVersion++
	}
	if b.keys.set(&next) != nil {
		out.Refused++
		return
	}
	if b.atLevel(command.LevelIdentities) { // the home's record keeps the change for a restore of this cell
		b.cells.markUnpublished(next.Tenant)
	}
	out.Keys = append(out.Keys, next.ID)
}

// changeFigures changes the figures of a user. A received report that has shown is no longer awaited.
func (b *hubBatch) changeFigures(userID string, change func(*hivehub.Figures)) {
	user, ok := b.state.hub.users.Get(userID)
	if !ok {
		return
	}
	var figures hivehub.Figures
	if user.figures != nil {
		figures = *user.figures
	}
	change(&figures)
	figures.Highest = figures.Highest.Max(figures.Shown)
	if figures.Last.Received && figures.Last.ShowsIn(figures.Shown) {
		figures.Last = hivehub.Increment{}
	}
	next := *user
	next.figures = &figures
	b.records.System().Set(store.Hub, []byte(hubFiguresPrefix+userID), encodeSystemRecord(figuresFields, figuresCodec(&figures)))
	b.state.hub.putUser(&next)
	b.changed = true
}

// deleteFigures deletes the stored figures of a user whose record is about to be deleted or replaced.
func (b *hubBatch) deleteFigures(userID string) {
	if user, ok := b.state.hub.users.Get(userID); ok && user.figures != nil {
		b.records.System().Delete(store.Hub, []byte(hubFiguresPrefix+userID))
	}
}

const figuresFields = 20

func figuresCodec(figures *hivehub.Figures) func(*fields.Codec) {
	return func(f *fields.Codec) {
		command.HubSize(f, &figures.Shown)
		command.HubCredits(f, &figures.Credits)
		command.HubReported(f, &figures.Reported)
	}
}

// loadFigures decodes a user's figures. The users must already be loaded.
func (h *hubState) loadFigures(userID string, raw []byte) error {
	user, ok := h.users.Get(userID)
	if !ok {
		return fields.Malformed("the figures of a hub user that does not exist")
	}
	next := *user
	next.figures = &hivehub.Figures{}
	if err := decodeSystemRecord(raw, figuresFields, figuresCodec(next.figures)); err != nil {
		return err
	}
	h.putUser(&next)
	return nil
}
