package cells

import (
	"cmp"
	"context"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// planImport asks the home where an import goes. It refuses what the admission would refuse, so that nothing is copied in vain.
var planImport = method[importQuestion, Grant]{name: "plan-import"}

// planTimeout leaves the home time to ask every cell.
const planTimeout = 4 * callTimeout

// Source describes the file of an import, and what the operator means by it.
type Source struct {
	// Account is the result of tenancy.EncodeAccount for the file's tenant.
	Account []byte
	// Service is the id of the file's service, or of its cluster if it names none.
	Service, ClusterID string
	// ChosenAs is the name by which the operator has chosen the tenant in a backup; "" for an id.
	ChosenAs string
	// SameTenant asks for the tenant itself. Otherwise the import is a copy, or has no admission and brings only data.
	SameTenant bool
	// Named says that the operator has given a name.
	Named bool
	// Into is the tenant that the operator has named, or zero.
	Into tenancy.ID
	// Replaced has the ids of the file's keys for which the import brings new ones, in the order of those, which come first.
	Replaced []string
}

type importQuestion struct {
	Source
	// Admission is nil for an import that brings only data. Its id does not count.
	Admission packed[*command.AdmitTenant]
	// Label is one that the cell must have.
	Label string
	// Fixed says that the asking cell takes the import. Grant then asks for an id, unless the tenant has one.
	Fixed, Grant bool
	// CopyID is the id of a copy that has begun.
	CopyID tenancy.ID
}

// Grant is what the home allows an import.
type Grant struct {
	// Location has no tenant until one is granted.
	tenancy.Location
	// Name is the one that the tenant will get. Lost says that the service still has the tenant.
	Name string
	Lost bool
	// Version is that of the tenant's fsm.Standing.
	Version uint64
	// Issued is the id in the file, if this service has issued it to the tenant itself.
	Issued tenancy.ID
	// Keys are the facts about the keys of the tenant itself. They may be newer than the file.
	Keys []tenancy.Fact
	// Revoked are those of Source.Replaced that no longer work, and so get no replacement.
	Revoked []string
}

// plan runs on the leader of the home, or of a single cluster.
func (i *Importer) plan(ctx context.Context, from tenancy.CellID, q importQuestion) (plan Grant, err error) {
	if err := i.checkDeciding(ctx); err != nil {
		return plan, err
	}
	file, err := tenancy.DecodeAccount(q.Account)
	if err != nil {
		return plan, apierror.New(apierror.BadRequest, "The account of the import is not valid: %s", err)
	}
	original, served, err := i.findOriginal(ctx, file, &q)
	if err != nil {
		return plan, err
	}
	if q.Admission == nil {
		return i.planData(original)
	}
	c, err := q.Admission.unpack()
	if err != nil {
		return plan, err
	}
	a := &c.Admission
	switch {
	case q.SameTenant && served:
		return plan, apierror.New(apierror.AlreadyExists, "The file's tenant exists here as %s: --replace gives it the file's data, and --name makes a copy. "+
			"To take the file's keys and revocations too, delete the tenant first", original.Tenant)
	case q.SameTenant:
		plan.Tenant = original.Tenant
		plan.Lost = original.Exists()
		record, err := i.Machine.Directory().Record(original.Tenant)
		if err != nil {
			return plan, err
		}
		plan.Version = original.Version()
		plan.Keys = slices.DeleteFunc(record.Facts, func(f tenancy.Fact) bool { return f.Key == "" })
		if i.IsOwn(&q.Source) {
			plan.Issued = file.ID
		}
	case !q.Named && !served:
		return plan, apierror.New(apierror.BadRequest, "The file's tenant is not served here. Use --same-tenant to bring it in with its keys, or --name NAME for a copy with new keys")
	default:
		plan.Tenant = q.CopyID
	}
	if plan.Revoked, err = i.Machine.Directory().EndedAmong(q.Replaced); err != nil {
		return plan, err
	}
	if plan.Cell, err = i.chooseCell(&q, from, a, original); err != nil {
		return plan, err
	}
	a.Account.ID = plan.Tenant
	a.Cell = plan.Cell
	amended, err := i.Machine.Directory().CheckAdmission(a)
	if err != nil {
		return plan, err
	}
	plan.Name = amended.Account.Name
	if q.Grant && plan.Tenant.IsZero() {
		plan.Tenant, err = i.grantID(ctx, &q, file, plan.Issued)
	}
	return plan, err
}

func (i *Importer) checkDeciding(ctx context.Context) error {
	if i.Machine.FeatureLevel() < command.LevelIdentities {
		return errLowLevel("The home")
	}
	if !i.cells().Member() {
		return nil
	}
	cells, err := i.home.directory.check(1)
	if err != nil {
		return err
	}
	i.home.rooms.awaitReports(ctx, cells)
	if slices.ContainsFunc(i.home.statuses(), func(s Status) bool { return !s.Silent() && s.Report.Level < command.LevelIdentities }) {
		_, err = i.survey(ctx, presenceQuestion{}, fsm.Standing{}) // a report may be a second old
	}
	return err
}

// IsOwn reports whether a file says that it is of this service. A removed cell may have gone on as a service with ids of its own, so its
// cluster's id does not count.
func (i *Importer) IsOwn(s *Source) bool {
	isCell := func(cell *tenancy.Cell) bool {
		return cell.ClusterID == s.ClusterID && cell.State != tenancy.CellRemoved
	}
	return s.Service == i.Machine.Service() || s.ClusterID == i.Machine.ClusterID() || slices.ContainsFunc(i.cells().All(), isCell)
}

// findOriginal returns the tenant that has the file's identity, and whether a cell has its data.
func (i *Importer) findOriginal(ctx context.Context, file *tenancy.Account, q *importQuestion) (s fsm.Standing, served bool, err error) {
	if s, err = i.lookUp(file, q); err != nil {
		return s, false, err
	}
	served = s.State == fsm.StatePlaced
	retained := i.onlyRetains(s.Tenant)
	if asks := q.SameTenant || !q.Named && !(q.Fixed && q.Admission != nil); i.cells().Member() && asks {
		holder, err := i.survey(ctx, presenceQuestion{tenancy.IdentityOf(file), s.Tenant}, s)
		if err != nil && (q.SameTenant || !transient(err)) { // a copy is right wherever its original is
			return s, false, err
		}
		served = !holder.Served.IsZero() || served && err != nil
		retained = holder.Retained
		if s, err = i.lookUp(file, q); err != nil {
			return s, false, err
		}
		s.Tenant = cmp.Or(holder.Served, s.Tenant)
	}
	if q.Fixed && !q.SameTenant { // what was begun as a copy stays one
		served = true
	} else if retained && (q.SameTenant || !q.Named && q.Into.IsZero()) {
		return s, false, apierror.New(apierror.AlreadyExists, "HiveHub has deleted the user of the file's tenant %s, whose data is still retained: "+
			"reactivate the user at the hub, or use --name NAME for a copy", s.Tenant)
	}
	return s, served, i.checkChosenName(file, &q.Source, s)
}

// lookUp finds a tenant by its identity. One that was lost before the service knew identities must be named by the operator. If such a
// tenant was deleted, nothing shows whose its id was, so no import gets that id.
func (i *Importer) lookUp(file *tenancy.Account, q *importQuestion) (fsm.Standing, error) {
	directory := i.Machine.Directory()
	source := &q.Source
	if !source.SameTenant {
		return directory.Find(file)
	}
	s, isSame, err := directory.FindReturning(file, i.IsOwn(source))
	if err != nil || !source.Into.IsZero() && source.Into == s.Tenant {
		return s, err
	}
	if s.Exists() && !isSame && i.Hub() == nil { // without a hub, each service chooses its own user ids
		return s, apierror.New(apierror.AlreadyExists, "Tenant %s has the file's user id %q, but the file is of another tenant, and no hub says that both are one customer. "+
			"If they are, add --into id:%[1]s. Otherwise use --name NAME instead of --same-tenant, for a copy without a user", s.Tenant, file.UserID)
	}
	named, err := directory.Standing(cmp.Or(source.Into, file.ID))
	switch unidentified := named.Exists() && named.Identity == "" && named.Tenant != s.Tenant; {
	case err != nil:
		return s, err
	case source.Into.IsZero() && unidentified && s.Tenant.IsZero() && i.IsOwn(source):
		return s, apierror.New(apierror.BadRequest, "The identity of tenant %s is not known, as it was lost before the upgrade. If the file is of that tenant, add --into id:%[1]s", file.ID)
	case source.Into.IsZero():
		return s, nil
	case !unidentified || s.Exists() || file.UserID != "":
		return s, apierror.New(apierror.AlreadyExists, "Tenant %s is not known to be the file's tenant: leave out --into", source.Into)
	}
	return named, i.checkBelongsTo(named.Tenant, file, q)
}

// checkBelongsTo refuses a file for a lost tenant without an identity, unless it has one of that tenant's keys, or is of this service
// and has the tenant's id and name. Neither an id nor a name suffices, since every service gives out the same ones.
func (i *Importer) checkBelongsTo(id tenancy.ID, file *tenancy.Account, q *importQuestion) error {
	c, err := q.Admission.unpack()
	if err != nil {
		return err
	}
	directory := i.Machine.Directory()
	for _, key := range c.Keys {
		if holder, err := directory.Tenant(tenancy.RouteOfKey(key.ID)); err != nil || holder == id {
			return err
		}
	}
	if holder, err := directory.NameHolder(file.Name); err != nil || holder == id && file.ID == id && i.IsOwn(&q.Source) {
		return err
	}
	return apierror.New(apierror.AlreadyExists, "The file may be that of another customer than the lost tenant %s: it has none of that tenant's keys, and is not a file of this service with its id and name. "+
		`Use another file, or give the lost tenant up with "nexus tenant delete id:%[1]s" and leave out --into`, id)
}

// checkChosenName refuses a name that means one tenant in a backup of this service, and another one now.
func (i *Importer) checkChosenName(file *tenancy.Account, source *Source, original fsm.Standing) error {
	if source.ChosenAs == "" || original.State == fsm.StateUnknown && !i.IsOwn(source) {
		return nil
	}
	holder, err := i.Machine.Directory().NameHolder(source.ChosenAs)
	if err != nil || holder.IsZero() || holder == cmp.Or(original.Tenant, file.ID) {
		return err
	}
	if holder == file.ID { // two services have given out that id
		return apierror.New(apierror.BadRequest, "The backup's %q is tenant %s here, and another tenant has that name. Use --tenant id:%s if you mean the backup's", source.ChosenAs, original.Tenant, file.ID)
	}
	return apierror.New(apierror.BadRequest, "%q is tenant %s in the backup, and tenant %s now, so they may be two customers. "+
		"Use --tenant id:%[2]s for the earlier one's data, or --tenant id:%[3]s for the present one's, if the backup has it", source.ChosenAs, file.ID, holder)
}

func (i *Importer) planData(original fsm.Standing) (Grant, error) {
	if !original.Exists() {
		return Grant{}, apierror.New(apierror.NotFound, "The file's tenant does not exist here: --same-tenant brings it back, and --into names another tenant for its data")
	}
	if original.State == fsm.StateStranded {
		return Grant{}, ErrLostTarget(original.Tenant)
	}
	return Grant{Location: original.Location}, nil
}

// ErrLostTarget refuses to give only data to a lost tenant: its keys and its plan were lost with it, and are only in its own files.
func ErrLostTarget(id tenancy.ID) error {
	return apierror.New(apierror.AlreadyExists, "Tenant %s is lost: first bring it back from one of its own files, with --same-tenant", id)
}

// chooseCell keeps a lost tenant in its cell, and an interrupted import where it was begun. Otherwise a tenant goes where its
// original is, or to a cell like that, if that cell has labels or is dedicated.
func (i *Importer) chooseCell(q *importQuestion, from tenancy.CellID, a *command.Admission, original fsm.Standing) (tenancy.CellID, error) {
	cells := i.cells()
	if !cells.Member() {
		return 0, nil
	}
	former, known := cells.Cell(original.Cell)
	if q.SameTenant && original.State == fsm.StatePlaced {
		if q.Label != "" && !former.Has(q.Label) || q.Fixed && from != former.ID {
			return 0, apierror.New(apierror.BadRequest, "Tenant %s is lost in cell %s: leave out --cell to bring it back there", original.Tenant, former.Name)
		}
		return former.ID, nil
	}
	if q.Fixed {
		return from, nil
	}
	if at := slices.IndexFunc(cells.All(), func(c *tenancy.Cell) bool { return c.ClusterID == q.ClusterID }); !known && at >= 0 {
		former = cells.All()[at]
		known = true
	}
	special := known && q.Label == "" && (former.Dedicated || len(former.Labels) > 0)
	for _, s := range i.home.statuses() {
		if s.Silent() || s.State != tenancy.CellOpen || q.Label != "" && !s.Has(q.Label) || special && former.State == tenancy.CellOpen && s.ID != former.ID {
			continue
		}
		if slices.ContainsFunc(s.Report.Imports, func(open OpenImport) bool { return open.continues(&q.Source, a, original.Tenant) }) {
			return s.ID, nil
		}
	}
	w := wish{required: q.Label, preferred: preferredBy(a.Account.UserID, a.Account.Plan)}
	switch {
	case special && former.State == tenancy.CellOpen:
		w.required = former.Name
		w.only = former.ID
	case special:
		w.from = former
	}
	chosen, err := i.home.rooms.chooser(cells).choose(w)
	if w.from != nil && apierror.CodeOf(err) == apierror.NotFound {
		return 0, apierror.New(apierror.BadRequest, "The file's tenant was in cell %s, and no open cell is like that: choose one with --cell", former.Name)
	}
	return chosen, err
}

func (i *Importer) grantID(ctx context.Context, q *importQuestion, file *tenancy.Account, issued tenancy.ID) (tenancy.ID, error) {
	c := &command.GrantTenantID{Issued: issued}
	if q.SameTenant {
		c.Identity = tenancy.IdentityOf(file)
	}
	id, _, err := operation.Made[tenancy.ID](i.propose(ctx, c))
	return id, err
}
