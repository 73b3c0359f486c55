package simulation

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// lowNodeLimit is below what a new tenant is populated with.
const lowNodeLimit = 3

// tenantRestore is one run of "backup restore --tenant" or "tenant import", with any flags.
type tenantRestore struct {
	step
	backup *backup
	// source is the tenant to restore, and then its account in the backup.
	source *tenant
	then   model.Account
	flags  flagSet
	// target is the existing tenant that the command is to fill or replace, or nil.
	target *tenant
	// temporary is the tenant that the step or the command has created, or nil. The step deletes it at last.
	temporary *tenant
	// earlier has the restores in place that the written tenant had before the command.
	earlier []types.Restore
	result  site.Result
}

// restoreWithFlags restores a tenant with any flags, from any cell, beside a writer. No key may then reach two tenants, no revoked
// key may work, and no acknowledged write may be beyond undo.
func restoreWithFlags(s step) {
	b := choose(s, "backup", s.backups...)
	s.need(b.advertised(s.world))
	source := choose(s, "tenant", filter(s.tenants, func(t *tenant) bool {
		then := b.accounts[t]
		return then.Status == model.Active && then.ID == t.ID && len(then.Possible) == 0 &&
			(t.works() && t.restores < 7 || t.Status == model.Deleted && t.user == "")
	})...)
	verb, at := choose(s, "command", "restore", "import"), choose(s, "at", s.cells...)
	r := &tenantRestore{step: s, backup: b, source: source, then: b.accounts[source], flags: chooseFlags(s, b, verb)}
	if r.flags.has("replace") && source.works() {
		r.target = source
	}
	from := choose(s, "writer", "none", "1", "2", "3", "4", "6", "admit", "admit")
	for _, name := range r.flags.names() {
		if value := drawnFlags[name]; value != nil && name != "into" {
			r.flags[name] = value(r)
		}
	}
	if r.flags.has("into") { // the last, as it may create a tenant, and the step must then not be left out
		r.flags["into"] = drawnFlags["into"](r)
	}

	raiseLevel(s.world)
	writes := newWriter(r, from)
	if writes.tenant != nil {
		r.earlier = s.restoresOf(writes.tenant)
	}
	arguments := slices.Concat(restoreCommands[verb], r.chooseSource(), r.flags.arguments())
	r.result = s.at(at.hosts...).observed(writes.beforeRequest).try(arguments...)
	writes.stop()

	if !r.allows(verb, writes) {
		s.fail("command", "nexus %s: %s", strings.Join(arguments, " "), r.result)
	} else if r.result.Exit == 0 {
		b.checkMoment(s.world, r.result.Out)
	}
	checkKeyListings(s.world)
	r.checkWrites(writes)
	r.checkCopy()
	r.checkIssuedKeys()
	checkKeyOwners(s.world)
	checkKeys(s.world)
	if r.temporary != nil {
		setStatus(s.world, r.temporary, model.Deleted)
	}
	checkOwners(s.world)
}

// chooseSource returns the backup, or a directory into which it was restored to look at it.
func (r *tenantRestore) chooseSource() []string {
	if r.backup.kind != "full" || r.flags.has("cluster-id") || choose(r.step, "source", "backup", "directory") == "backup" {
		return r.backup.source
	}
	dir := r.path(r.unique("look"))
	r.offline("", r.backup.restoreCommand("--data", dir, "--standalone")...)
	return []string{dir}
}

// chooseInto chooses the target: an empty tenant, one with low limits, or any tenant whose data the model can tell afterwards.
func (r *tenantRestore) chooseInto() string {
	kind := choose(r.step, "into", "empty", "small", "small", "existing")
	if kind == "existing" {
		r.target = choose(r.step, "target", filter(r.tenants, func(t *tenant) bool {
			return t.works() && t.restores < 7 && (r.flags.has("replace") || holdsItems(t))
		})...)
		return r.target.argument()
	}
	t, c := newTenant(r.name("empty")), choose(r.step, "target_cell", r.cells...)
	arguments := []string{"tenant", "create", t.name, "--plan", t.Plan.Name}
	if c.member {
		arguments = append(arguments, "--cell", c.name)
	}
	if r.must(arguments...); kind == "small" {
		t.Plan.Nodes = lowNodeLimit
		r.must("tenant", "set", t.name, "--max-nodes", strconv.Itoa(t.Plan.Nodes))
	}
	adopt(r.world, t)
	r.target, r.temporary = t, t
	return t.argument()
}

// holdsItems reports whether a tenant is certainly not empty.
func holdsItems(t *tenant) bool { return len(t.Content[model.DefaultDatabase].Items) > 0 }

// restored returns what a successful command makes of the target's content.
func (r *tenantRestore) restored(content model.Content) model.Content {
	if r.flags.has("replace") && !r.flags.has("database") {
		return r.then.Content
	}
	next := maps.Clone(content)
	for name, d := range r.then.Content {
		if cmp.Or(r.flags["database"], name) == name {
			next[name] = d
		}
	}
	return next
}

// allows reports whether the command may have ended with its exit code.
func (r *tenantRestore) allows(verb string, writes *writer) bool {
	t, exit, creates := r.target, r.result.Exit, !r.flags.has("into", "replace")
	if r.flags.has("cell") && (!r.cells[0].member || t != nil && t.cell.name != r.flags["cell"]) && exit == apierror.ExitNotFound {
		return true // --cell names no cell, or one without the target
	}
	switch {
	case r.flags.misused(r.backup, verb):
		return exit == apierror.ExitUsage
	case creates && !r.flags.has("name") && r.source.Status == model.Deleted: // it may be meant to come back
		return exit == apierror.ExitUsage
	case creates && exit == apierror.ExitUsage: // no cell is like the one that it was deleted in
		return !r.flags.has("cell") && r.source.cell.dedicated && !slices.Contains(r.cells, r.source.cell)
	case creates && exit == apierror.ExitConflict: // an earlier copy had the name
		return r.tokensHaveNames() && !r.flags.has("name", "reuse-name") && r.defaultNamed
	case creates && exit == apierror.ExitQuota:
		plan := r.current(r.then.Plan)
		return r.allow(lowerLimits, !r.flags.has("ignore-limits") && plan != r.then.Plan && r.then.Content.Nodes() > plan.Nodes)
	case creates:
		r.defaultNamed = r.defaultNamed || !r.flags.has("name")
		return exit == 0
	case t == nil: // the tenant to replace was deleted
		return exit == apierror.ExitNotFound
	case t.user != "" && r.source.user != "" && t.user != r.source.user:
		return exit == apierror.ExitConflict
	case t != r.source && (t.user == "" || t.user != r.source.user) && !r.flags.has("from-other-tenant"):
		return exit == apierror.ExitUsage
	case !r.flags.has("replace") && holdsItems(t):
		return exit == apierror.ExitConflict
	case exit == apierror.ExitConflict:
		return !r.flags.has("replace") && (r.allow(writtenMeanwhile, len(writes.acknowledged) > 0) ||
			r.allow(capturingTarget, r.capturing && len(captureModes(r.world, t, r.next(r.hosts()))) > 0))
	case exit == apierror.ExitQuota:
		most := writes.applied(r.restored(t.Content), 0, len(writes.acknowledged))
		return !r.flags.has("ignore-limits") && (most.Nodes() > t.Plan.Nodes || len(most) > t.Plan.Databases)
	}
	return exit == 0
}

// checkCopy compares the tenant that the command has created, if any.
func (r *tenantRestore) checkCopy() {
	if r.result.Exit != 0 || r.target != nil {
		return
	}
	made := decode[types.Tenant](r.world, r.result.Out)
	copied := newTenant(made.Name)
	copied.Plan, copied.Content = r.current(r.then.Plan), r.then.Content
	if r.bearerOf(made.Name) != nil || made.Name != cmp.Or(r.flags["name"], made.Name) {
		r.fail("name", "the copy of %s is named %s", r.source, made.Name)
	} else if _, used := r.bearers[made.Name]; used {
		r.setName(copied, made.Name)
	}
	if adopt(r.world, copied); copied.cell.name != cmp.Or(r.flags["cell"], copied.cell.name) {
		r.fail("placement", "the copy of %s is in %s, want %s", r.source, copied.cell, r.flags["cell"])
	}
	compare(r.world, "backup", copied, r.hosts()...)
	r.temporary = copied
}
