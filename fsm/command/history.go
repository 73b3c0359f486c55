package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// MaxFormerCells bounds the cells that a tenant remembers having lived in.
const MaxFormerCells = 16

// AddArrivingHistory gives an arriving tenant its past, before the seal. Repeating it changes nothing.
type AddArrivingHistory struct {
	Header
	Tenant tenancy.ID
	Epoch  uint64
	// Origins has the number that each database had where it was created, in the order of BeginArrival. NextDatabase is above all
	// numbers that the tenant has used.
	Origins      []uint32
	NextDatabase uint32
	// Cells are the former owners, the source last.
	Cells []tenancy.CellID
	// DeletedMs is when HiveHub reported the tenant's user as deleted, or 0.
	DeletedMs int64
	// Usage has the months that the source keeps, without leases. The last one is current, and its totals come with the seal.
	Usage ledger.Book
}

func (*AddArrivingHistory) kind() kind { return kindAddArrivingHistory }

func (c *AddArrivingHistory) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	f.Uint(&c.Epoch)
	fields.List(f, &c.Origins, MaxRestoreDatabases, (*fields.Codec).Uint32)
	f.Uint32(&c.NextDatabase)
	fields.List(f, &c.Cells, MaxFormerCells, func(f *fields.Codec, id *tenancy.CellID) { f.Uint32((*uint32)(id)) })
	f.Int(&c.DeletedMs)
	fields.Encoded(f, &c.Usage, maxRecordBytes, ledger.EncodeBook, ledger.DecodeBook)
}
