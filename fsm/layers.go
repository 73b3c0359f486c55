package fsm

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// maxLayers limits the layers of one database.
const maxLayers = 1 << 16

// layers tracks the store layers that multi-part writes have added on top of a database's base records (see
// store.View). It is guarded by the apply lock.
type layers struct {
	over   []uint32 // committed layers, lowest first; copied on write
	last   uint32   // the highest layer number assigned so far
	staged *staged  // the multi-part write in progress, or nil
}

// staged is the intermediate result of a multi-part write. It is invisible to readers until the last part is applied.
type staged struct {
	term  uint64
	next  uint32 // the number of the next expected part
	layer uint32
	from  store.FirstIDs // the first node and relationship ids that the write allocates
	meta  graph.Meta
	graph *graph.Graph // nil if the database is not in memory
}

// view returns the store layers that make up the database's newest version, or nil if it has only base records.
func (d *database) view() *store.View {
	switch {
	case d.layers == nil:
		return nil
	case d.layers.staged == nil:
		return &store.View{Layers: d.layers.over}
	}
	return &store.View{Layers: d.layers.over, Until: &d.layers.staged.from}
}

// view returns the store layers of a database in a state that has not been published yet.
func (st *state) view(at place) *store.View {
	if t, ok := st.tenants.Get(at.tenant.Number()); ok {
		if d := t.byNumber(at.database); d != nil {
			return d.view()
		}
	}
	return nil
}

// fields defines the encoding of a database's layer record. The metadata of a staged write is stored in that write's
// layer instead.
func (l *layers) fields(f *fields.Codec) {
	fields.List(f, &l.over, maxLayers, func(f *fields.Codec, n *uint32) { f.Uint32(n) })
	f.Uint32(&l.last)
	fields.Optional(f, &l.staged, func(f *fields.Codec, s *staged) {
		f.Uint(&s.term)
		f.Uint32(&s.next)
		f.Uint32(&s.layer)
		f.Uint(&s.from.Nodes)
		f.Uint(&s.from.Relationships)
	})
}

const layerFields = 3

// storeLayers stores the database's layer record, or deletes it if no layers are left.
func (d *database) storeLayers(sys store.BatchSystem) {
	if len(d.layers.over) == 0 && d.layers.staged == nil {
		d.layers = nil
		sys.Delete(store.Layers, databaseSuffix(d.place))
		return
	}
	sys.Set(store.Layers, databaseSuffix(d.place), encodeSystemRecord(layerFields, d.layers.fields))
}

// loadLayers reads the layer records of all databases. The tenants must already be loaded.
func (st *state) loadLayers(s *store.Store) error {
	return s.System().Scan(store.Layers, nil, func(suffix, value []byte) error {
		if len(suffix) != 12 {
			return fields.Malformed("a layer record key of %d bytes", len(suffix))
		}
		t, ok := st.tenants.Get(binary.BigEndian.Uint64(suffix))
		if !ok {
			return fields.Malformed("layers of a tenant that does not exist")
		}
		d := t.byNumber(tenancy.DatabaseID(binary.BigEndian.Uint32(suffix[8:])))
		if d == nil {
			return fields.Malformed("layers of a database that does not exist")
		}
		d.layers = &layers{}
		if err := decodeSystemRecord(value, layerFields, d.layers.fields); err != nil {
			return err
		}
		st.layered = append(st.layered, d)
		if one := d.layers.staged; one != nil {
			var err error
			view := &store.View{Layers: append(slices.Clone(d.layers.over), one.layer)}
			if one.meta, err = graph.LoadMeta(s.Space(d.place.tenant, d.place.database).Seen(view)); err != nil {
				return fmt.Errorf("the multi-part write in database %s of tenant %s: %w", d.Name, d.place.tenant, err)
			}
		}
		return nil
	})
}
