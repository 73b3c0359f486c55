package cells

import (
	"cmp"
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// What an import, a new name or a revocation asks about identities (docs/specs/cells.md#identities).

var (
	// askPresence asks a cell whether it has a tenant. Unlike a report, the answer is a strong read.
	askPresence   = method[presenceQuestion, presence]{name: "presence"}
	askFormerName = method[string, fsm.NameUse]{name: "former-name"}
)

type presenceQuestion struct {
	Identity tenancy.Identity
	// Tenant is an id to look at as well.
	Tenant tenancy.ID
}

type presence struct {
	Level uint32
	// Served is the one whose data the cell owns. Unsettled says that one arrives, or that the home lacks its last change.
	Served    tenancy.ID
	Unsettled bool
	// Retained says that HiveHub has deleted the user of Served, so that the cell only keeps its data for a while.
	Retained bool `msgpack:",omitempty"`
}

func (c *Config) onlyRetains(id tenancy.ID) bool {
	h, owned := c.Machine.Holding(id)
	return owned && h.Account.Status == tenancy.StatusDeleted
}

func (m *member) servePresence(ctx context.Context, _ tenancy.CellID, q presenceQuestion) (presence, error) {
	if m.cells().Unconfirmed {
		return presence{}, errUnconfirmed
	}
	m.publishSoon(ctx)
	registry := m.Machine.Registry()
	answer, ids := presence{Level: m.Machine.FeatureLevel()}, registry.TenantsWith(q.Identity)
	if err := m.links.exchangeRecords(ctx, ids, false); err != nil { // the first comparison may be yet to come
		return presence{}, err
	}
	for _, id := range append(ids, q.Tenant) {
		if _, owned := m.Machine.Holding(id); owned && !registry.Incomplete(id) {
			answer.Served = id
			answer.Retained = m.onlyRetains(id)
		}
		residence, _ := registry.Residence(id)
		if residence.Phase == tenancy.PhaseArriving || residence.Phase == tenancy.PhaseSealed || !registry.Cells().IsPublished(id) {
			answer.Unsettled = true
		}
	}
	return answer, nil
}

// survey asks the cells about an identity, and returns the answer of one that has its data. The cells that the directory names for
// the tenant must answer; others are asked if they report, since a restored home may have forgotten a move.
func (i *Importer) survey(ctx context.Context, q presenceQuestion, last fsm.Standing) (presence, error) {
	cells := i.home.statuses()
	answers := make([]presence, len(cells))
	errs := make([]error, len(cells))
	var calls errgroup.Group
	calls.SetLimit(cellsTogether)
	for k, cell := range cells {
		needed := last.State == fsm.StatePlaced && cell.ID == last.Cell || last.Exists() && cell.ID == last.Target
		if !needed && cell.Silent() {
			continue
		}
		calls.Go(func() error {
			answer, err := askPresence.call(ctx, i.links, cell.ID, q)
			switch {
			case apierror.CodeOf(err) == apierror.NotFound, err == nil && answer.Level < command.LevelIdentities:
				errs[k] = errLowLevel("Cell " + cell.Name)
			case err != nil && needed:
				errs[k] = errMayHave(cell.Name, last.Tenant).Because(err)
			case answer.Unsettled:
				errs[k] = fsm.ErrImportPending
			}
			answers[k] = answer
			return nil
		})
	}
	_ = calls.Wait() // errs has the errors
	if at := slices.IndexFunc(answers, func(p presence) bool { return !p.Served.IsZero() }); at >= 0 {
		return answers[at], nil
	}
	return presence{}, cmp.Or(errs...)
}

func errMayHave(cell string, id tenancy.ID) *apierror.Error {
	return apierror.New(apierror.NotReady, `Cell %s may have tenant %s, and is not ready: start it, or give it up with "nexus cell remove %[1]s --force"`, cell, id)
}

func errLowLevel(who string) error {
	return apierror.New(apierror.Conflict, `%s is below feature level %d, which imports need: run "nexus upgrade finalize" there`, who, command.LevelIdentities)
}

// ErrNameInUse refuses a name that a tenant still has. That tenant may give it up before anything else checks it.
var ErrNameInUse = apierror.New(apierror.AlreadyExists, "%s", fsm.ErrTenantExists)

// TokensNameTenants reports whether an OAuth token finds its tenant by a name.
func (c *Config) TokensNameTenants() bool {
	return c.Tokens != nil && c.Tokens.Settings().WithDefaults().TenantBy == oauth.ByName
}

// CheckFormerName refuses a name that another tenant than id has or has had, if tokens name their tenants. Any node answers.
func (p *Placer) CheckFormerName(ctx context.Context, id tenancy.ID, name string) error {
	if !p.TokensNameTenants() {
		return nil
	}
	var former fsm.NameUse
	var err error
	if p.cells().Member() {
		former, err = askFormerName.call(ctx, p.links, tenancy.HomeCell, name)
	} else if err = p.Leader.CatchUp(ctx); err == nil {
		former, err = p.Machine.Directory().LastUse(name)
	}
	if err != nil && apierror.CodeOf(err) != apierror.NotFound { // a home of release 0.23.0 remembers no names
		return p.Explainer.Explain(err)
	}
	if former.Present && former.Tenant != id {
		return ErrNameInUse
	}
	return former.Refusal(id, name)
}
