package fsm

import (
	"encoding/binary"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// The home marks the tenants that were lost with removed cells, so that listing them does not read the whole directory.

// strandedPrefix begins the records of kind store.Directory that mark such a tenant.
const strandedPrefix = "l"

// markStranded follows a change of a tenant's placement.
func (b *directoryBatch) markStranded(p *Placement) {
	if !b.atLevel(command.LevelIdentities) {
		return
	}
	sys := b.records.System()
	suffix := tenantKeyed(strandedPrefix, p.Tenant)
	if b.isStranded(p) {
		sys.Set(store.Directory, suffix, []byte{systemRecordFormat})
	} else if _, marked, err := sys.Read(store.Directory, suffix); marked {
		sys.Delete(store.Directory, suffix)
	} else {
		b.must(err)
	}
}

func (b *directoryBatch) isStranded(p *Placement) bool {
	if cell, known := b.state.cells.Cell(p.Cell); !known || cell.State != tenancy.CellRemoved || !p.HasData() {
		return false
	}
	status, err := readStatus(b.records.System().System, p.Tenant)
	b.must(err)
	return status.Successor.IsZero()
}

// routeLost lets the name and the keys of a tenant that the home has lost lead to it. Its backup may have no routes, and only the owner publishes any.
func (b *directoryBatch) routeLost(id tenancy.ID) {
	p := b.placement(id)
	if b.state.cells.Self != tenancy.HomeCell || !b.atLevel(command.LevelIdentities) || p.Cell != tenancy.HomeCell || p.Deleted() {
		return
	}
	record := b.readRecord(id)
	had := routeSet(p.Routes)
	holderOf := b.routeHolders()
	for _, key := range record.Keys {
		if !had[key] && len(p.Routes) < command.MaxRoutes && holderOf(key).Cell == 0 {
			p.Routes = append(p.Routes, key)
			b.setRoute(key, id)
		}
	}
	b.setPlacement(&p)
	if name, named := record.Name(); named {
		b.routeName(name.Name)
	}
}

// markAllStranded follows the removal of a cell, and the raise to command.LevelIdentities.
func (b *directoryBatch) markAllStranded() {
	if b.state.cells.Self != tenancy.HomeCell {
		return
	}
	var stranded []Placement
	b.must(b.records.System().Scan(store.Directory, []byte(placementPrefix), func(_, raw []byte) error {
		var p Placement // no other prefix sorts after that of placements
		err := decodeSystemRecord(raw, placementFields, p.fields)
		if !b.cellExists(p.Cell) {
			stranded = append(stranded, p)
		}
		return err
	}))
	for i := range stranded {
		b.markStranded(&stranded[i])
	}
}

// Stranded returns the first of the tenants that were lost with removed cells, and the number of all. Only the home has any.
func (d Directory) Stranded(limit int) (first []tenancy.ID, all int, err error) {
	err = d.scanPrefix(store.Directory, strandedPrefix, nil, func(rest, _ []byte) error {
		if len(rest) != 8 {
			return fields.Malformed("the mark of a lost tenant in %d bytes", len(rest))
		}
		all++
		if all <= limit {
			first = append(first, tenancy.IDFromNumber(binary.BigEndian.Uint64(rest)))
		}
		return nil
	})
	return first, all, err
}
