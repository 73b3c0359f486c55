package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// TenantStatus is a tenant's status since a change of it, or since the tenant's arrival in a cell.
type TenantStatus struct {
	Tenant tenancy.ID
	Status tenancy.AccountStatus
	// HubStatus is what HiveHub had last said about the tenant's user; "" if nothing.
	HubStatus tenancy.AccountStatus
	// Epoch and RevisionMs order the changes of a tenant, as they order its publications.
	Epoch      uint64
	RevisionMs int64
	// Chosen says that an operator has set the tenant's status, then or earlier. Otherwise it was only noted, as at an arrival.
	Chosen bool
	// Successor has taken the place of this tenant, which was lost with a removed cell; only the home knows it. Predecessor is the
	// reverse, which the successor's cell keeps and publishes, so that a restored home learns the link again.
	Successor, Predecessor tenancy.ID
}

// TenantStatusFields is the number of fields of a TenantStatus.
const TenantStatusFields = 8

// Fields encodes or decodes a status. Commands and the store use the same encoding.
func (s *TenantStatus) Fields(f *fields.Codec) {
	TenantNumber(f, &s.Tenant)
	fields.Text(f, &s.Status, maxCellText)
	fields.Text(f, &s.HubStatus, maxCellText)
	f.Uint(&s.Epoch)
	f.Int(&s.RevisionMs)
	f.Bool(&s.Chosen)
	TenantNumber(f, &s.Successor)
	TenantNumber(f, &s.Predecessor)
}

// After reports whether s is the later of two statuses of one tenant. The zero value is before all others.
func (s *TenantStatus) After(other *TenantStatus) bool {
	return s.Epoch > other.Epoch || s.Epoch == other.Epoch && s.RevisionMs > other.RevisionMs
}

// ByHub reports whether HiveHub has suspended or deleted the tenant's user. The operator does not decide then.
func (s *TenantStatus) ByHub() bool { return s.HubStatus != "" && s.HubStatus != tenancy.StatusActive }

// NoteStatuses stores statuses that another cell knows, unless the stored ones are later. It changes no account.
type NoteStatuses struct {
	Header
	Statuses []TenantStatus
}

func (*NoteStatuses) kind() kind { return kindNoteStatuses }

func (c *NoteStatuses) fields(f *fields.Codec) {
	fields.List(f, &c.Statuses, MaxPlacements, func(f *fields.Codec, s *TenantStatus) { s.Fields(f) })
}
