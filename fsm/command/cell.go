package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Bounds of the commands of cells.
const (
	// MaxPlacements bounds the tenants of one command, and MaxRoutes the routes of one tenant.
	MaxPlacements = 1024
	MaxRoutes     = 1 << 16
	// MaxCellNodes bounds each list of a cell's nodes, MaxOperatorKeys the operators' keys that the home shares.
	MaxCellNodes    = 4096
	MaxOperatorKeys = 4096

	maxCellText = 1024
)

// Membership is a cluster's place among the cells.
type Membership struct {
	// Service is the id of the cluster that became the first home. Self is 0 unless the cluster is a cell.
	Service string
	Self    tenancy.CellID
	// Generation names the history of the home, which a restore or a recovery ends, to which this cell has published all its
	// tenants.
	Generation string
	// Unconfirmed is set by a restore or a recovery. The cell serves no tenant until it has compared them with the directory.
	Unconfirmed bool
}

// Fields encodes or decodes a membership.
func (m *Membership) Fields(f *fields.Codec) {
	fields.Text(f, &m.Service, MaxClusterID)
	f.Uint32((*uint32)(&m.Self))
	fields.Text(f, &m.Generation, maxCellText)
	f.Bool(&m.Unconfirmed)
}

// SetCells changes what a cluster knows of the cells. At the home it is the origin of that knowledge; other cells get it from there.
type SetCells struct {
	Header
	// Membership replaces the cluster's, unless it is nil. One with Self 0 makes the cluster independent again.
	Membership *Membership
	// Cursors is where a new cell begins to read HiveHub's changes: the users before them have their cells.
	Cursors *hivehub.Cursors
	// Cells replace the records with their ids. Revision is the home's log index up to which they are complete.
	Cells    []tenancy.Cell
	Revision uint64
	// Operators are keys of the home's operators, which work in every cell.
	Operators []tenancy.KeyRecord
}

func (*SetCells) kind() kind { return kindSetCells }

func (c *SetCells) fields(f *fields.Codec) {
	fields.Optional(f, &c.Membership, func(f *fields.Codec, m *Membership) { m.Fields(f) })
	fields.Optional(f, &c.Cursors, func(f *fields.Codec, c *hivehub.Cursors) {
		fields.Text(f, &c.Users, hivehub.MaxCursor)
		fields.Text(f, &c.Keys, hivehub.MaxCursor)
	})
	fields.List(f, &c.Cells, tenancy.MaxCells, Cell)
	f.Uint(&c.Revision)
	fields.List(f, &c.Operators, MaxOperatorKeys, keyRecord)
}

// CellFields is the number of fields of a Cell.
const CellFields = 11

// Cell encodes or decodes the record of a cell. Commands and the store use the same encoding.
func Cell(f *fields.Codec, c *tenancy.Cell) {
	text := func(f *fields.Codec, s *string) { fields.Text(f, s, maxCellText) }
	f.Uint32((*uint32)(&c.ID))
	text(f, &c.Name)
	fields.Text(f, &c.State, maxCellText)
	fields.List(f, &c.Labels, tenancy.MaxCellLabels, text)
	f.Bool(&c.Dedicated)
	f.Uint(&c.CapacityBytes)
	fields.Text(f, &c.ClusterID, MaxClusterID)
	f.Bytes(&c.Authority, maxRecordBytes)
	fields.List(f, &c.Addresses, MaxCellNodes, text)
	fields.List(f, &c.RemovedNodes, MaxCellNodes, text)
	f.Uint(&c.Revision)
}

// Publication is a tenant's location with everything that names it.
type Publication struct {
	tenancy.Location
	// RevisionMs orders the publications of one epoch: it is the owner's fsm.Time.RevisionMs.
	RevisionMs int64
	Routes     []tenancy.Route
}

// Fields encodes or decodes a publication.
func (p *Publication) Fields(f *fields.Codec) {
	Location(f, &p.Location)
	f.Int(&p.RevisionMs)
	Routes(f, &p.Routes)
}

// Location encodes or decodes a tenant's location.
func Location(f *fields.Codec, l *tenancy.Location) {
	TenantNumber(f, &l.Tenant)
	f.Uint32((*uint32)(&l.Cell))
	f.Uint(&l.Epoch)
}

// Routes encodes or decodes a list of routes.
func Routes(f *fields.Codec, list *[]tenancy.Route) {
	fields.List(f, list, MaxRoutes, func(f *fields.Codec, r *tenancy.Route) { f.Fixed(r[:]) })
}

// NewPlacement asks for a tenant in a cell.
type NewPlacement struct {
	Cell tenancy.CellID
	// Routes name the tenant. If one of them names a tenant already, that is the result.
	Routes []tenancy.Route
	// Tenant is the number that an imported tenant keeps unless it was given out; usually zero.
	Tenant tenancy.ID
}

// PlaceTenants gives new tenants their numbers and cells, at the home. The result is a []tenancy.Location.
type PlaceTenants struct {
	Header
	Placements []NewPlacement
}

func (*PlaceTenants) kind() kind { return kindPlaceTenants }

func (c *PlaceTenants) fields(f *fields.Codec) {
	fields.List(f, &c.Placements, MaxPlacements, func(f *fields.Codec, p *NewPlacement) {
		f.Uint32((*uint32)(&p.Cell))
		Routes(f, &p.Routes)
		TenantNumber(f, &p.Tenant)
	})
}

// PublishTenants records at the home what cells say about their tenants. Older publications change nothing.
type PublishTenants struct {
	Header
	Publications []Publication
	// Aliases add routes that only HiveHub could resolve to tenants, whose owners may never publish them.
	Aliases []Alias
	// NextTenant is above all numbers that the publishing cell has seen.
	NextTenant uint64
	// Facts is nil below LevelRestores.
	Facts *Facts
}

// Facts is what the directory remembers besides routes, so that the restore of a cell does not undo it.
type Facts struct {
	// Tenants has an element for each publication.
	Tenants []TenantFacts
}

// TenantFacts is zero unless the tenant's owner publishes it.
type TenantFacts struct {
	Name    string
	Revoked []Revocation
}

// Revocation says that a key was revoked or rotated.
type Revocation struct {
	Key tenancy.Route
	// Final says that the key has no grace period.
	Final bool
	// ExpiresAtMs is the key's own expiry, after which the directory forgets it; 0 for never.
	ExpiresAtMs int64
}

func tenantFacts(f *fields.Codec, t *TenantFacts) {
	fields.Text(f, &t.Name, tenancy.MaxAccountName)
	fields.List(f, &t.Revoked, MaxRoutes, revocation)
}

func revocation(f *fields.Codec, r *Revocation) {
	f.Fixed(r.Key[:])
	f.Bool(&r.Final)
	f.Int(&r.ExpiresAtMs)
}

// CopiedRecord is the directory's record of a tenant that a cell has lost, or that was deleted there after its backup.
type CopiedRecord struct {
	Publication
	Name string
}

// CopiedRecordFields is the number of fields of a CopiedRecord.
const CopiedRecordFields = 6

// Fields encodes or decodes a record.
func (r *CopiedRecord) Fields(f *fields.Codec) {
	r.Publication.Fields(f)
	fields.Text(f, &r.Name, tenancy.MaxAccountName)
}

// CopyDirectory stores in a restored cell what only the home has known since that restore.
type CopyDirectory struct {
	Header
	Records     []CopiedRecord
	Revocations []Revocation
}

func (*CopyDirectory) kind() kind { return kindCopyDirectory }

func (c *CopyDirectory) fields(f *fields.Codec) {
	fields.List(f, &c.Records, MaxPlacements, func(f *fields.Codec, r *CopiedRecord) { r.Fields(f) })
	fields.List(f, &c.Revocations, MaxRoutes, revocation)
}

// KeyOrigin is what a cell remembers of a key of a tenant that was deleted in it. fsm.KeyOrigin describes the fields.
type KeyOrigin struct {
	Key          tenancy.Route
	IssuedHere   bool
	RetiredBelow uint64
}

// NoteKeyOrigins stores in a restored home the keys of tenants that were deleted since its backup.
type NoteKeyOrigins struct {
	Header
	Origins []KeyOrigin
}

func (*NoteKeyOrigins) kind() kind { return kindNoteKeyOrigins }

func (c *NoteKeyOrigins) fields(f *fields.Codec) {
	fields.List(f, &c.Origins, MaxRoutes, func(f *fields.Codec, o *KeyOrigin) {
		f.Fixed(o.Key[:])
		f.Bool(&o.IssuedHere)
		f.Uint(&o.RetiredBelow)
	})
}

// Alias is a route to a tenant.
type Alias struct {
	Route  tenancy.Route
	Tenant tenancy.ID
}

func (c *PublishTenants) kind() kind {
	if c.Facts != nil {
		return kindPublishFacts
	}
	return kindPublishTenants
}

func (c *PublishTenants) fields(f *fields.Codec) {
	fields.List(f, &c.Publications, MaxPlacements, func(f *fields.Codec, p *Publication) { p.Fields(f) })
	fields.List(f, &c.Aliases, MaxPlacements, func(f *fields.Codec, a *Alias) {
		f.Fixed(a.Route[:])
		TenantNumber(f, &a.Tenant)
	})
	f.Uint(&c.NextTenant)
	if c.Facts != nil {
		fields.List(f, &c.Facts.Tenants, MaxPlacements, tenantFacts)
	}
}

// GrantMove gives an attempt to move a tenant its epoch, at the home, and notes its target. The result is the epoch, a uint64.
type GrantMove struct {
	Header
	// From is the location that the source claims. The new epoch is above After.
	From   tenancy.Location
	After  uint64
	Target tenancy.CellID
}

func (*GrantMove) kind() kind { return kindGrantMove }

func (c *GrantMove) fields(f *fields.Codec) {
	Location(f, &c.From)
	f.Uint(&c.After)
	f.Uint32((*uint32)(&c.Target))
}

// Reservation lets a cell create the tenant that the home has placed in it: the one with the route of its user or, without a
// user, of its name.
type Reservation struct {
	Route tenancy.Route
	tenancy.Location
}

// PublishedMark says that the home has a tenant's routes as they were at a log index.
type PublishedMark struct {
	Tenant tenancy.ID
	Index  uint64
}

// NoteDirectory records in a cell what the home has answered.
type NoteDirectory struct {
	Header
	Reservations []Reservation
	Published    []PublishedMark
}

func (*NoteDirectory) kind() kind { return kindNoteDirectory }

func (c *NoteDirectory) fields(f *fields.Codec) {
	fields.List(f, &c.Reservations, MaxPlacements, func(f *fields.Codec, r *Reservation) {
		f.Fixed(r.Route[:])
		Location(f, &r.Location)
	})
	fields.List(f, &c.Published, MaxPlacements, func(f *fields.Codec, m *PublishedMark) {
		TenantNumber(f, &m.Tenant)
		f.Uint(&m.Index)
	})
}
