package cells

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// An import fills a hidden tenant in one cell, and the home admits it by one entry (docs/specs/cells.md#imports). A cell other than
// the home first seals the import in its own log, and then asks until the home has decided. So an admitted tenant is served even if the
// command, the answer or the cell's leader is lost.

// admit has the home decide a sealed import. The answer has the admission with which the cell serves the tenant.
var admit = method[packed[*command.AdmitTenant], packed[*command.FinishImport]]{name: "admit"}

// Importer takes tenants in from files. Its methods run on the leader, except where they say otherwise. It is safe for concurrent use.
type Importer struct {
	*Config
	links  *links
	home   *home
	member *member
	// concluding is held from a seal until its decision, so that only one call about an import is under way.
	concluding gate
}

func newImporter(c *Config, l *links, h *home, p *Placer) *Importer {
	i := &Importer{Config: c, links: l, home: h, member: p.member, concluding: newGate()}
	planImport.serve(l, i.plan)
	admit.serve(l, i.serveAdmit)
	askPresence.serve(l, p.member.servePresence)
	askBarred.serve(l, c.serveBarred)
	askFormerName.serve(l, func(_ context.Context, _ tenancy.CellID, name string) (fsm.NameUse, error) {
		return c.Machine.Directory().LastUse(name)
	})
	askFormerKey.serve(l, func(_ context.Context, _ tenancy.CellID, id string) (fsm.FormerKey, error) {
		return c.Machine.Directory().FormerKey(id)
	})
	return i
}

// OpenImport is an import that a cell has begun.
type OpenImport struct {
	Tenant tenancy.ID
	Label  string
}

func (c *Config) openImports() (list []OpenImport) {
	for _, open := range c.Machine.Registry().Imports() {
		list = append(list, OpenImport{open.Tenant, open.Label})
	}
	return list
}

// labelOf tells the copies of one tenant with one name from all other imports, whose ids belong to an identity.
func labelOf(source *Source, a *command.Admission) string {
	if source.SameTenant {
		return "import"
	}
	var original tenancy.Identity
	if file, err := tenancy.DecodeAccount(source.Account); err == nil { // the plan of the import refuses any other
		original = tenancy.IdentityOf(file)
	}
	return fmt.Sprintf("import-%x", tenancy.RouteOfName(a.Account.Name+" "+string(original)))
}

func (o OpenImport) continues(source *Source, a *command.Admission, original tenancy.ID) bool {
	if source.SameTenant {
		return o.Tenant == original
	}
	return o.Label == labelOf(source, a)
}

// ask has the home plan an import. In a single cluster it must run on the leader.
func (i *Importer) ask(ctx context.Context, q importQuestion, a *command.Admission) (plan Grant, err error) {
	if i.Machine.FeatureLevel() < command.LevelIdentities {
		return plan, errLowLevel("The cluster")
	}
	if a != nil {
		if q.Admission, err = pack(&command.AdmitTenant{Admission: *a}); err != nil {
			return plan, err
		}
	}
	if !i.cells().Member() {
		return i.plan(ctx, 0, q)
	}
	return planImport.callWithin(ctx, planTimeout, i.links, tenancy.HomeCell, q)
}

// Locate returns the cell that takes an import, or 0 for this one. a is nil if it brings only data. Any node answers.
func (i *Importer) Locate(ctx context.Context, source Source, a *command.Admission, label string) (tenancy.CellID, error) {
	switch member := i.cells().Member(); {
	case !member && i.AwaitJoin:
		return 0, errAwaitsJoin
	case !member && label != "":
		return 0, errNoCells
	case !member:
		return 0, nil
	}
	if a == nil && !i.servedHere(&source).IsZero() { // a restore in place needs no home
		return 0, nil
	}
	plan, err := i.ask(ctx, importQuestion{Source: source, Label: label}, a)
	if plan.Cell == i.cells().Self {
		return 0, err
	}
	return plan.Cell, err
}

// servedHere returns this cluster's tenant with the identity of a file, or zero.
func (i *Importer) servedHere(source *Source) tenancy.ID {
	file, err := tenancy.DecodeAccount(source.Account)
	if err != nil {
		return tenancy.ID{}
	}
	registry := i.Machine.Registry()
	for _, id := range registry.TenantsWith(tenancy.IdentityOf(file)) {
		if _, exists := registry.Account(id); exists && registry.CheckOwned(id) == nil {
			return id
		}
	}
	return tenancy.ID{}
}

// FindTarget returns the tenant that an import of data alone is for.
func (i *Importer) FindTarget(ctx context.Context, source Source) (tenancy.ID, error) {
	if id := cmp.Or(source.Into, i.servedHere(&source)); !id.IsZero() && source.ChosenAs == "" {
		return id, nil
	} else if account, named := i.Machine.Registry().AccountNamed(source.ChosenAs); named && account.ID == i.servedHere(&source) {
		return id, nil
	}
	if !source.Into.IsZero() {
		_, err := i.ask(ctx, importQuestion{Source: source}, nil)
		if apierror.CodeOf(err) == apierror.BadRequest || err != nil && transient(err) { // the home has compared the name, or could not
			return tenancy.ID{}, err
		}
		return source.Into, nil
	}
	plan, err := i.ask(ctx, importQuestion{Source: source}, nil)
	return plan.Tenant, err
}

// Check returns an error if the home would refuse an admission in this cell. With id zero it returns the id that the import is to have,
// as far as that is known; Begin grants one otherwise.
func (i *Importer) Check(ctx context.Context, source Source, a command.Admission, id tenancy.ID) (Grant, error) {
	label := labelOf(&source, &a)
	if !source.SameTenant {
		for _, open := range i.openImports() {
			if open.Label == label && id.IsZero() {
				id = open.Tenant
			}
		}
		if open, _ := i.Machine.Registry().Import(id); !id.IsZero() && open.Label != label {
			return Grant{}, fsm.ErrSetUnknown
		}
	}
	fixed := i.cells().Member() || !id.IsZero() // in a service, Locate has asked whether the original is served
	return i.ask(ctx, importQuestion{Source: source, Fixed: fixed, CopyID: id}, &a)
}

// Begin returns the prepared set of an import that Check has allowed.
func (i *Importer) Begin(ctx context.Context, source Source, a command.Admission, g Grant, restore command.PrepareRestore) (tenancy.ID, fsm.Result, error) {
	if g.Tenant.IsZero() {
		plan, err := i.ask(ctx, importQuestion{Source: source, Fixed: true, Grant: true}, &a)
		g.Tenant = plan.Tenant
		if err != nil {
			return g.Tenant, fsm.Result{}, err
		}
	}
	restore.Tenant = g.Tenant
	result, err := i.propose(ctx, &command.BeginImport{PrepareRestore: restore, Label: labelOf(&source, &a)})
	signal(i.member.wakeup)
	return g.Tenant, result, err
}

// Admit has the home decide a complete import, and serves its tenant. After a transient error it may still be admitted.
func (i *Importer) Admit(ctx context.Context, c *command.AdmitTenant) error {
	residence, _ := i.Machine.Registry().Residence(c.Account.ID)
	c.Cell, c.Epoch = i.cells().Self, max(residence.Epoch, residence.Move, i.cells().LostAt(c.Account.ID))
	if c.Cell <= tenancy.HomeCell {
		_, err := i.decide(ctx, c)
		i.member.publishSoon(ctx)
		return err
	}
	if err := i.concluding.enter(ctx); err != nil {
		return err
	}
	defer i.concluding.leave()
	i.member.publishSoon(ctx)
	if _, err := i.propose(ctx, &command.SealImport{AdmitTenant: *c}); err != nil {
		return err
	}
	return i.conclude(ctx, c.Account.ID)
}

// decide proposes an admission at the home, or in a single cluster.
func (i *Importer) decide(ctx context.Context, c *command.AdmitTenant) (command.Admission, error) {
	if i.cells().Member() {
		if _, err := i.home.directory.check(1); err != nil {
			return command.Admission{}, err
		}
	}
	release, err := i.home.directory.shareNames(ctx)
	if err != nil {
		return command.Admission{}, err
	}
	defer release()
	admitted, _, err := operation.Made[command.Admission](i.propose(ctx, c))
	return admitted, err
}

func (i *Importer) serveAdmit(ctx context.Context, from tenancy.CellID, request packed[*command.AdmitTenant]) (packed[*command.FinishImport], error) {
	c, err := request.unpack()
	if err != nil {
		return nil, err
	}
	c.Cell = from
	admitted, err := i.decide(ctx, c)
	if err != nil {
		return nil, err
	}
	return pack(&command.FinishImport{Tenant: c.Account.ID, Nonce: c.Nonce, Admitted: &admitted})
}

// Conclude asks the home about an import if that is sealed.
func (i *Importer) Conclude(ctx context.Context, id tenancy.ID) error {
	if err := i.concluding.enter(ctx); err != nil {
		return err
	}
	defer i.concluding.leave()
	return i.conclude(ctx, id)
}

// conclude returns the home's refusal, if any. The caller holds concluding.
func (i *Importer) conclude(ctx context.Context, id tenancy.ID) error {
	seal, err := i.Machine.Directory().Seal(id)
	if err != nil || seal == nil {
		return err
	}
	request, err := pack(&seal.AdmitTenant)
	if err != nil {
		return err
	}
	finish := &command.FinishImport{Tenant: id, Nonce: seal.Nonce}
	answer, refused := admit.call(ctx, i.links, tenancy.HomeCell, request)
	if refused == nil {
		finish, err = answer.unpack()
	} else if apierror.CodeOf(refused) != apierror.AlreadyExists { // only Apply refuses for good
		err = refused
	}
	if err != nil {
		return err
	}
	if _, err := i.propose(ctx, finish); err != nil {
		return err
	}
	i.member.publishSoon(ctx)
	if refused == nil {
		i.member.outdated.Store(true) // a key may have been revoked at the home since its decision
	}
	return refused
}

// run concludes the imports whose commands have given up, until ctx ends.
func (i *Importer) run(ctx context.Context) {
	for pause(ctx, askEvery, nil) {
		for _, open := range i.Machine.Registry().Imports() {
			if !open.Sealed || !i.member.inStep.Load() {
				continue
			}
			if err := i.Conclude(ctx, open.Tenant); err != nil && !transient(err) {
				i.Logger.Warn("the home has not admitted an import", "tenant", open.Tenant, "error", err)
			}
		}
	}
}
