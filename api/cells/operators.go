package cells

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The home's operator keys work in every cell, so their end in any cell must reach all: the earlier end wins.

// shareKeys gives the home operator keys that have ended in a cell, or that succeed one of its own.
var shareKeys = method[packed[*command.SetCells], struct{}]{name: "share_keys"}

// endsBefore reports whether a record ends its key earlier than another does.
func endsBefore(record, other *tenancy.KeyRecord) bool {
	return record.RevokedAtMs != 0 && (other.RevokedAtMs == 0 || record.GraceUntilMs == 0 && other.GraceUntilMs != 0)
}

// applyKeys proposes a command with operator keys. SetCells leaves a rotated key alone, so one that was also revoked needs more.
func (c *Config) applyKeys(ctx context.Context, cmd *command.SetCells) error {
	_, err := c.propose(ctx, cmd)
	for _, key := range cmd.Operators {
		if own, known := c.Machine.Registry().Key(key.ID); err == nil && known && own.Tenant.IsZero() && endsBefore(&key, own) {
			_, err = c.propose(ctx, &command.RevokeKey{KeyID: key.ID})
		}
	}
	return err
}

func (h *home) serveKeys(ctx context.Context, _ tenancy.CellID, request packed[*command.SetCells]) (none struct{}, err error) {
	c, err := request.unpack()
	if err != nil {
		return none, err
	}
	return none, h.applyKeys(ctx, &command.SetCells{Operators: c.Operators})
}

func (m *member) sendKeys(ctx context.Context, keys ...tenancy.KeyRecord) error {
	request, err := pack(&command.SetCells{Operators: keys})
	if err == nil {
		_, err = shareKeys.call(ctx, m.links, tenancy.HomeCell, request)
	}
	return err
}

// shareEndedKeys tells the home of its keys that have ended here. The caller holds syncing.
func (m *member) shareEndedKeys(ctx context.Context) (err error) {
	defer func() { m.note(&m.unshared, err) }()
	var ended []tenancy.KeyRecord
	for i := range m.homeKeys {
		if own, known := m.Machine.Registry().Key(m.homeKeys[i].ID); known && endsBefore(own, &m.homeKeys[i]) {
			ended = append(ended, *own)
		}
	}
	if len(ended) == 0 {
		return nil
	}
	return m.sendKeys(ctx, ended...)
}

// ownKeys returns the operator keys that work here, and that the home lacks. Other cells have them too if a restore of the home has
// lost them. The caller holds syncing.
func (m *member) ownKeys() []tenancy.KeyRecord {
	if m.homeKeys == nil { // this is the home, or the first report
		return nil
	}
	return slices.DeleteFunc(m.Machine.Registry().KeysOf(tenancy.ID{}), func(key tenancy.KeyRecord) bool {
		return !key.Live(m.Node.NowMs()) || m.isHomeKey(key.ID)
	})
}

// followsHome reports whether the cluster gets its operator keys from another one.
func (m *member) followsHome() bool {
	cells := m.cells()
	return cells.Self > tenancy.HomeCell && !cells.Removed() && !cells.Unconfirmed
}

// HomeKeys returns the home's operator keys if a key is among them, as far as this cell's leader knows. At the home it returns nil.
func (a *Admin) HomeKeys(ctx context.Context, id string) []tenancy.KeyRecord {
	m := a.member
	if !m.followsHome() || m.syncing.enter(ctx) != nil {
		return nil
	}
	defer m.syncing.leave()
	if !m.isHomeKey(id) {
		return nil
	}
	return m.homeKeys
}

func (m *member) isHomeKey(id string) bool {
	return slices.ContainsFunc(m.homeKeys, func(key tenancy.KeyRecord) bool { return key.ID == id })
}

// EndOperatorKey runs end, which revokes or rotates a key in this cell, and tells the home. The successor of one of the home's keys
// goes there first, so a rotation needs the home. A revocation reaches it with a later heartbeat otherwise.
func (a *Admin) EndOperatorKey(ctx context.Context, id string, successor *tenancy.KeyRecord, end func() error) error {
	m := a.member
	if !m.followsHome() {
		return end()
	}
	var homeErr error
	if successor != nil {
		_, homeErr = m.sync(ctx)
	}
	if err := m.syncing.enter(ctx); err != nil {
		return err
	}
	defer m.syncing.leave()
	if successor != nil && (m.homeKeys == nil || m.isHomeKey(id)) {
		if homeErr == nil {
			homeErr = m.sendKeys(ctx, *successor)
		}
		if homeErr != nil {
			return homeErr
		}
	}
	if err := end(); err != nil || m.away.Load() {
		return err
	}
	if err := m.shareEndedKeys(ctx); err != nil && !transient(err) {
		return err
	}
	if key, known := m.Machine.Registry().Key(id); known && key.Tenant.IsZero() && !m.isHomeKey(id) {
		ctx, cancel := context.WithTimeout(ctx, publishPatience)
		defer cancel()
		_ = m.sendRevocations(ctx, revocationsOf([]tenancy.KeyRecord{*key})) // the next heartbeat sends it too
	}
	return nil
}
