package fsm

import (
	"errors"

	"github.com/hivellm/nexus/graph"
)

// DatabaseState returns the Meta and the state records of a database's applied version, without loading the database.
func (m *StateMachine) DatabaseState(at Place) (meta graph.Meta, state graph.State, err error) {
	err = m.residency.env.readRecords(place{at.Tenant, at.Database}, func(records graph.Reader) (err error) {
		if meta, err = graph.LoadMeta(records); err == nil {
			state, err = graph.LoadState(records)
		}
		return err
	})
	return meta, state, err
}

// readRecords calls read with the records of a database's applied version, while Apply goes on.
func (env environment) readRecords(at place, read func(graph.Reader) error) error {
	env.handles.RLock()
	defer env.handles.RUnlock()
	env.apply.Lock() // so that the layers match the snapshot
	d := env.registry().find(at)
	if d == nil || env.store() == nil {
		env.apply.Unlock()
		return ErrDatabaseUnknown
	}
	view := env.store().Snapshot()
	records := view.Space(at.tenant, at.database).Seen(d.view())
	env.apply.Unlock()
	return errors.Join(read(records), view.Close())
}
