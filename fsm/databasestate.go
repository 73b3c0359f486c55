package fsm

import (
	"errors"

	"github.com/hivellm/nexus/graph"
)

// DatabaseState returns the Meta and the state records of a database's applied version, without loading the database.
func (m *Machine) DatabaseState(at Place) (meta graph.Meta, state graph.State, err error) {
	m.handles.RLock()
	defer m.handles.RUnlock()
	m.apply.Lock() // so that the layers are those of the snapshot
	d := m.Registry().find(place{at.Tenant, at.Database})
	if d == nil || m.store == nil {
		m.apply.Unlock()
		return meta, state, ErrDatabaseUnknown
	}
	view := m.store.Snapshot()
	records := view.Space(at.Tenant, at.Database).Seen(d.view())
	m.apply.Unlock()
	defer func() { err = errors.Join(err, view.Close()) }()
	if meta, err = graph.LoadMeta(records); err != nil {
		return meta, state, err
	}
	state, err = graph.LoadState(records)
	return meta, state, err
}
