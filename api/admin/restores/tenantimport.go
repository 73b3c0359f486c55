package restores

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// TenantImport asks for a tenant from a file. The same request begins the import, continues it and admits it.
type TenantImport struct {
	cells.Source
	// Replace and Into ask only for data, unless SameTenant is set. Without either, the import is a copy.
	Replace, FromOtherTenant bool
	// Name is "" unless the operator has given one.
	Name      string
	ReuseName bool
	// Keys are results of tenancy.EncodeKeyRecord: the new keys of a copy, or those of the tenant itself with the revoked ones.
	Keys    [][]byte
	NewKeys bool
	// Revoked has the revoked keys that come without a record.
	Revoked []tenancy.Route
	// Holds are the suspensions that the file shows.
	Holds []tenancy.Fact
	// Version is that of Begun, in the request that admits the import. Nonce tells this run of the command from all others.
	Version uint64
	Nonce   tenancy.Route
	// Plan has no tenant. Keep is how long what Replace replaces is retained.
	Plan Plan
	Keep time.Duration
}

// DataOnly reports whether the import is for a tenant that exists.
func (r *TenantImport) DataOnly() bool { return !r.SameTenant && (r.Replace || !r.Into.IsZero()) }

// EncodeTenantImport returns the body of a request.
func EncodeTenantImport(r *TenantImport) ([]byte, error) { return peer.Marshal(r) }

// DecodeTenantImport decodes the body of a request.
func DecodeTenantImport(encoded []byte) (*TenantImport, error) {
	r := new(TenantImport)
	if err := peer.Unmarshal(encoded, r); err != nil {
		return nil, apierror.New(apierror.BadRequest, "The body is not a valid request to import a tenant: %s", err)
	}
	r.Named = r.Name != ""
	return r, nil
}

// Begun is an import whose databases can be filled.
type Begun struct {
	Tenant  tenancy.ID
	Info    Info
	Version uint64
}

// Completion names a filled import.
type Completion struct {
	Restore ID
	Request TenantImport
}

// Admitted is the result of an import.
type Admitted struct {
	Account tenancy.Account
	// Replaced retains the former data after Replace; nil otherwise.
	Replaced *Info
}

// Locate returns the cell that takes an import, or 0 for this one. label may be "".
func (a *Admin) Locate(ctx context.Context, p tenancy.Principal, r *TenantImport, label string) (cell tenancy.CellID, err error) {
	if err := a.allowImport(p, r); err != nil {
		return 0, err
	}
	var admission *command.Admission
	if !r.DataOnly() {
		admission, err = a.admissionOf(r)
	}
	if err == nil {
		cell, err = a.config.Importer.Locate(ctx, r.Source, admission, label)
	}
	if err != nil {
		return 0, a.config.Gate.Explain(err)
	}
	return cell, nil
}

func (a *Admin) allowImport(p tenancy.Principal, r *TenantImport) error {
	if err := a.config.Gate.Allow(p, tenancy.PermissionTenantWrite); err != nil || len(r.Keys) == 0 && !r.SameTenant {
		return err
	}
	return a.config.Gate.Allow(p, tenancy.PermissionKeyWrite)
}

// BeginImport prepares hidden databases for the file's, or returns those of an interrupted run.
func (a *Admin) BeginImport(ctx context.Context, p tenancy.Principal, r *TenantImport) (Begun, error) {
	if err := a.allowImport(p, r); err != nil {
		return Begun{}, err
	}
	return a.begin.Do(ctx, p, *r)
}

// Admit makes a filled import take effect by one log entry. Repeating it has no second effect.
func (a *Admin) Admit(ctx context.Context, p tenancy.Principal, c Completion) (Admitted, error) {
	if err := a.allowImport(p, &c.Request); err != nil {
		return Admitted{}, err
	}
	return a.admit.Do(ctx, p, c)
}

// WorkingKeys returns the keys of a tenant that work. Call it after Admit, which checks the permission.
func (a *Admin) WorkingKeys(id tenancy.ID) []tenancy.KeyRecord {
	return slices.DeleteFunc(a.config.Machine.Registry().KeysOf(id), func(key tenancy.KeyRecord) bool { return !key.Live(a.config.Node.NowMs()) })
}

func (r *TenantImport) fileAccount() (*tenancy.Account, error) {
	file, err := tenancy.DecodeAccount(r.Account)
	if err != nil || tenancy.IdentityOf(file) == "" || file.Status == tenancy.StatusDeleted {
		return nil, apierror.New(apierror.BadRequest, "The account of the import is not that of a tenant")
	}
	return file, nil
}

// admissionOf returns what a request makes of the file's tenant. It has the file's id.
func (a *Admin) admissionOf(r *TenantImport) (*command.Admission, error) {
	file, err := r.fileAccount()
	if err != nil {
		return nil, err
	}
	if r.Replace || r.FromOtherTenant || r.Plan.Only != "" || r.NewKeys && !r.SameTenant {
		return nil, apierror.New(apierror.BadRequest, "An import is a copy, the same tenant, or only data")
	}
	if r.Nonce == (tenancy.Route{}) {
		return nil, apierror.New(apierror.BadRequest, "The import has no nonce")
	}
	if max(len(r.Keys), len(r.Replaced)) > command.MaxImportedKeys {
		return nil, apierror.New(apierror.PayloadTooLarge, "An import may have %d keys that work, and this one has %d: "+
			"create a tenant, and give it the data with --into and --from-other-tenant", command.MaxImportedKeys, len(r.Keys))
	}
	admission := &command.Admission{Nonce: r.Nonce, Account: *file, KeepsName: r.SameTenant && r.Name == "", EndsKeys: r.NewKeys}
	admission.GuardsFormerNames = !r.ReuseName && a.config.Importer.TokensNameTenants()
	admission.Ended = r.Revoked[:min(len(r.Revoked), command.MaxRoutes)]
	if admission.Facts, err = a.holdsOf(r); err != nil {
		return nil, err
	}
	account, plans := &admission.Account, a.config.Catalog.Table()
	if !r.SameTenant {
		if account.UserID != "" {
			account.Explicit = overridesOfCopy(plans, account)
			account.Operator = tenancy.OperatorChoice{}
		}
		account.Name += "-restored"
		account.UserID = ""
		account.Identity, account.CreatedAtMs = tenancy.NewIdentity(rand.Text()), a.config.Node.NowMs()
	} else if account.UserID == "" {
		account.Identity = tenancy.IdentityOf(file)
	}
	if plan, err := plans.Resolve(account.Plan, account.Explicit); err == nil && account.UserID == "" { // the plan may have other limits here
		account.Limits = plan.Limits
	}
	account.Name = cmp.Or(r.Name, account.Name)
	if err := tenancy.CheckNewAccountName(account.Name); err != nil {
		return nil, apierror.New(apierror.BadRequest, "%s: --name chooses another", err)
	}
	for _, encoded := range r.Keys {
		key, err := tenancy.DecodeKeyRecord(encoded)
		if err != nil || key.Role != tenancy.RoleTenant || key.Narrowing.Parent != "" {
			return nil, apierror.New(apierror.BadRequest, "A key of the import is not a valid record of a tenant's API key")
		}
		admission.Keys = append(admission.Keys, *key)
	}
	return admission, nil
}

// holdsOf returns the suspensions that an import adds. No resumption here was meant for a later file of another service, and no hub resumes a copy.
func (a *Admin) holdsOf(r *TenantImport) ([]tenancy.Fact, error) {
	var record tenancy.Record
	for _, hold := range r.Holds {
		if hold.Ended || hold.Kind != tenancy.FactSuspension && hold.Kind != tenancy.FactHubSuspension {
			return nil, apierror.New(apierror.BadRequest, "A hold of the import is not a suspension")
		}
		if !r.SameTenant {
			hold.Kind = tenancy.FactSuspension
		}
		if !r.SameTenant || !a.config.Importer.IsOwn(&r.Source) {
			hold = tenancy.NewHold(hold.Kind, fmt.Sprint(r.Service, " ", hold.ID, " ", hold.Epoch, " ", hold.AtMs, " ", r.Plan.AsOfMs), hold.AtMs)
		}
		record.Add(hold)
	}
	return record.Facts, nil
}

// overridesOfCopy returns the overrides of a HiveHub user's tenant for a copy, which the hub does not manage. A hub may send every
// limit, so only those that differ from the plan were meant as overrides. Without such a plan here, the copy just keeps its limits.
func overridesOfCopy(plans tenancy.PlanTable, account *tenancy.Account) tenancy.Limits {
	current, err := plans.Lookup(account.Plan)
	if err != nil {
		return tenancy.Limits{}
	}
	overrides := account.Explicit.Besides(current.Limits)
	if standard, err := (tenancy.PlanTable{}).Lookup(account.Plan); err == nil { // an operator may have changed it here
		overrides = overrides.Besides(standard.Limits)
	}
	return overrides
}

// allowed is an import that nothing refuses now.
type allowed struct {
	*command.Admission
	grant cells.Grant
	// recordUser follows the admission.
	recordUser func() error
}

// check runs before the copy and again before the admission. id is zero before the copy.
func (a *Admin) check(ctx context.Context, r *TenantImport, id tenancy.ID) (ok allowed, err error) {
	if ok.Admission, err = a.admissionOf(r); err != nil {
		return ok, err
	}
	if ok.grant, err = a.config.Importer.Check(ctx, r.Source, *ok.Admission, id); err != nil {
		return ok, err
	}
	if err := a.checkLimits(r, &ok); err != nil {
		return ok, err
	}
	if r.NewKeys {
		if err := a.endHubKeys(ctx, &ok); err != nil {
			return ok, err
		}
	} else if err := a.findHubRevocations(ctx, r, &ok); err != nil {
		return ok, err
	}
	ok.dropReplacements(r.Replaced)
	if !r.NewKeys {
		ok.addNewerKeys()
	}
	return ok, a.confirmUser(ctx, r, &ok)
}

// endHubKeys ends the keys that the tenant's user has at HiveHub. The user may have made or revoked some that no cell has heard of.
func (a *Admin) endHubKeys(ctx context.Context, ok *allowed) error {
	if a.config.Control == nil || ok.Account.UserID == "" {
		return nil
	}
	all, revoked, err := a.config.Control.FeedKeys(ctx, ok.Account.UserID)
	if err != nil {
		return apierror.New(apierror.NotReady, "%s", err)
	}
	ended := make([]tenancy.Route, len(all))
	for i, id := range all {
		ended[i] = tenancy.RouteOfKey(id)
	}
	ended = append(ended, ok.Ended...)
	ok.Ended = ended[:min(len(ended), command.MaxRoutes)]
	ok.grant.Revoked = append(ok.grant.Revoked, revoked...)
	return nil
}

// findHubRevocations asks HiveHub about the keys that a copy would replace. The feed brings no revocation for a tenant that no cell
// has. While the hub is down, a served tenant's keys work as this service last heard of them, so its copy need not wait.
func (a *Admin) findHubRevocations(ctx context.Context, r *TenantImport, ok *allowed) error {
	file, err := r.fileAccount()
	if err != nil || a.config.Control == nil || file.UserID == "" || len(r.Replaced) == 0 {
		return err
	}
	_, revoked, err := a.config.Control.FeedKeys(ctx, file.UserID)
	if err != nil && a.config.Machine.Registry().TenantOfUser(file.UserID).IsZero() {
		return apierror.New(apierror.NotReady, "%s", err)
	}
	ok.grant.Revoked = append(ok.grant.Revoked, revoked...)
	return nil
}

// hasOnlyKnownKeys reports whether the file is of this service, or the service has had all the keys that the import makes work.
func (ok *allowed) hasOnlyKnownKeys() bool {
	isNew := func(key tenancy.KeyRecord) bool {
		_, known := tenancy.Record{Facts: ok.grant.Keys}.Find(tenancy.FactKey, tenancy.RouteOfKey(key.ID))
		return !known && (key.RevokedAtMs == 0 || key.GraceUntilMs != 0)
	}
	return !ok.grant.Issued.IsZero() || !slices.ContainsFunc(ok.Keys, isNew)
}

// dropReplacements leaves out the new keys whose originals were revoked after the file was made.
func (ok *allowed) dropReplacements(originals []string) {
	var kept []tenancy.KeyRecord
	for i, key := range ok.Keys {
		if i >= len(originals) || !slices.Contains(ok.grant.Revoked, originals[i]) {
			kept = append(kept, key)
		}
	}
	ok.Keys = kept
}

// addNewerKeys adds the keys that the tenant has got after the file was made, and the grace periods of their predecessors.
func (ok *allowed) addNewerKeys() {
	for _, key := range (tenancy.Record{Tenant: ok.grant.Tenant, Facts: ok.grant.Keys}).UnrevokedKeys() {
		switch at := slices.IndexFunc(ok.Keys, func(k tenancy.KeyRecord) bool { return k.ID == key.ID }); {
		case at >= 0 && ok.Keys[at].RevokedAtMs == 0 && key.RevokedAtMs != 0:
			ok.Keys[at] = key
		case at < 0 && len(ok.Keys) < command.MaxImportedKeys && !slices.Contains(ok.Ended, tenancy.RouteOfKey(key.ID)):
			ok.Keys = append(ok.Keys, key)
		}
	}
}

// checkLimits lets a tenant come back above its limits if it is lost, or if they are those of the file: it was above them there too.
func (a *Admin) checkLimits(r *TenantImport, ok *allowed) error {
	file, err := r.fileAccount()
	if err != nil || r.Plan.IgnoreLimits || ok.grant.Lost {
		return err
	}
	limits, had := ok.Account.Limits, file.Limits
	same := limits.MaxNodes == had.MaxNodes && limits.MaxRelationships == had.MaxRelationships &&
		limits.MaxStorageBytes == had.MaxStorageBytes && limits.MaxDatabases == had.MaxDatabases
	largest := ok.Account.MaxDatabaseBytes.Or(tenancy.LimitOf(cmp.Or(a.config.Machine.MaxDatabaseBytes(), fsm.DefaultMaxDatabaseBytes)))
	var sum tenancy.Usage
	for _, d := range r.Plan.Databases {
		sum = sum.Plus(tenancy.Usage{Nodes: d.Size.Nodes, Relationships: d.Size.Relationships, Bytes: d.Size.Bytes, Databases: 1})
		if refused := tenancy.CheckDatabaseGrowth(largest, 0, d.Size.Bytes); refused != nil {
			return a.explainExcess(refused)
		}
	}
	if refused := tenancy.CheckGrowth(limits, tenancy.Usage{}, sum); refused != nil && !same {
		return a.explainExcess(refused)
	}
	return nil
}

func (a *Admin) confirmUser(ctx context.Context, r *TenantImport, ok *allowed) (err error) {
	user := ok.Account.UserID
	ok.recordUser = func() error { return nil }
	switch {
	case user == "", a.config.Control == nil && (r.NewKeys || ok.hasOnlyKnownKeys()):
		return nil
	case a.config.Control == nil:
		return apierror.New(apierror.BadRequest, "The tenant is that of HiveHub's user %s, and this cluster has no hub that could revoke its keys: add --new-keys", user)
	}
	ok.HubStatus, ok.Keys, ok.recordUser, err = a.config.Control.ConfirmImport(ctx, user, ok.Keys)
	if errors.Is(err, control.ErrUnknownUser) {
		return apierror.New(apierror.NotFound, "HiveHub does not know the user %s: --name makes a copy without a user", user)
	} else if err != nil {
		return apierror.New(apierror.NotReady, "%s", err)
	}
	return nil
}

func (a *Admin) beginImport(ctx context.Context, p tenancy.Principal, r TenantImport) (Begun, uint64, error) {
	if r.DataOnly() {
		return a.beginData(ctx, p, &r)
	}
	ok, err := a.check(ctx, &r, tenancy.ID{})
	if err == nil {
		err = a.config.Node.CheckDisks()
	}
	if err != nil {
		return Begun{}, 0, err
	}
	id, result, err := a.config.Importer.Begin(ctx, r.Source, *ok.Admission, ok.grant, command.PrepareRestore{Databases: r.Plan.Databases, AsOfMs: r.Plan.AsOfMs})
	set, index, err := operation.Made[fsm.DatabaseSet](result, err)
	if err != nil {
		return Begun{}, 0, err
	}
	return Begun{id, a.describeSet(id, set), ok.grant.Version}, index, nil
}

func (a *Admin) admitImport(ctx context.Context, _ tenancy.Principal, c Completion) (Admitted, uint64, error) {
	id, err := tenancy.ParseID(c.Restore.Tenant)
	if err != nil {
		return Admitted{}, 0, fsm.ErrTenantUnknown
	}
	if c.Request.DataOnly() {
		return a.admitData(ctx, id, &c)
	}
	if err := a.config.Importer.Conclude(ctx, id); err != nil { // an earlier request may have sealed it
		return Admitted{}, 0, err
	}
	if open, _ := a.config.Machine.Registry().Import(id); open.Set.ID == c.Restore.Set && open.Tenant == id {
		if err := a.admitOpen(ctx, &c.Request, open); err != nil && !a.config.Machine.Registry().MadeLive(id, c.Restore.Set) {
			return Admitted{}, 0, err
		}
	}
	registry := a.config.Machine.Registry()
	account, exists := registry.Account(id)
	if !exists || !registry.MadeLive(id, c.Restore.Set) {
		return Admitted{}, 0, fsm.ErrSetUnknown
	}
	if account.Admission != fsm.AdmissionNumber(c.Request.Nonce) { // two commands can fill one import
		return Admitted{}, 0, apierror.New(apierror.AlreadyExists, "Another command has finished this import, as tenant %s with the name %q. "+
			"The keys, revocations and suspensions of this command were not applied", id, account.Name)
	}
	return Admitted{Account: *account}, a.config.Machine.Applied(), nil
}

func (a *Admin) admitOpen(ctx context.Context, r *TenantImport, open fsm.OpenImport) error {
	verified, err := a.verifyImport(ctx, open.Tenant, &open.Set, r)
	if err != nil {
		return err
	}
	ok, err := a.check(ctx, r, open.Tenant)
	if err != nil {
		return err
	}
	if ok.grant.Tenant != open.Tenant {
		return apierror.New(apierror.AlreadyExists, "The file's tenant is not tenant %s: run the import again", open.Tenant)
	}
	ok.Account.ID = open.Tenant
	ok.Issued = ok.grant.Issued
	ok.Version = r.Version
	if err := a.config.Importer.Admit(ctx, &command.AdmitTenant{Admission: *ok.Admission, Set: open.Set.ID, Verified: verified}); err != nil {
		return err
	}
	_ = ok.recordUser() // otherwise the next poll, or the tenant's first request, reads the hub
	return nil
}

// verifyImport is verifySet for a set that must have the databases of a request.
func (a *Admin) verifyImport(ctx context.Context, id tenancy.ID, set *fsm.DatabaseSet, r *TenantImport) ([]graph.VersionID, error) {
	announced := func(m fsm.SetMember, d command.RestoreDatabase) bool { return m.Digest == d.Digest }
	if set.Retained() || set.Copy || set.Only != r.Plan.Only || !slices.EqualFunc(set.Members, r.Plan.Databases, announced) {
		return nil, fsm.ErrSetUnknown
	}
	verified, err := a.verifySet(ctx, id, set)
	return verified, explainRestoreMemory(err)
}
