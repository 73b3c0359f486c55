package cli

import (
	"context"
	"fmt"
	"net/http"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// The name of a new tenant, if --name gives none. It is that of the image's tenant, or NAME-restored if another tenant has that. If
// that is taken too, a copy needs --name. In two cases the names go on instead, with NAME-restored-2:
//
//   - The holder was given up with its cell. It keeps its name for its own return, since tokens may name it, and cannot be renamed.
//   - The image's tenant is gone and comes back. With --name it would be a copy, and lose its keys. But a holder without keys may be
//     left from an interrupted run, which should be resumed.

// naming finds and recognizes the default names of an import.
type naming struct{ of *tenantImport }

// maxDefaultNames bounds the names that are tried.
const maxDefaultNames = 100

// nameAt returns the name that is tried after so many others.
func (n naming) nameAt(tried int) string {
	switch tried {
	case 0:
		return n.of.account.Name
	case 1:
		return n.of.account.Name + "-restored"
	}
	return fmt.Sprintf("%s-restored-%d", n.of.account.Name, tried)
}

// choose returns the name for the new tenant, or refuses if it is taken.
func (n naming) choose(ctx context.Context) (name string, err error) {
	var holder string
	for tried, goesOn := 0, true; goesOn && tried < maxDefaultNames; tried++ {
		name = n.nameAt(tried)
		holder, err = n.otherHolderOf(ctx, name)
		if err != nil {
			return "", fmt.Errorf("look up the name %q (--name chooses another): %w", name, err)
		}
		if holder == "" {
			return name, nil
		}
		if tried == 0 {
			n.noteUnfinished(ctx, holder)
			continue
		}
		goesOn, err = n.goesOnPast(ctx, holder)
		if err != nil {
			return "", err
		}
	}
	taken := &client.Problem{Code: refusal.AlreadyExists, Status: http.StatusConflict, Detail: fmt.Sprintf("tenant %s has that name", holder)}
	return "", fmt.Errorf("create tenant %q (--name chooses another name): %w", name, taken)
}

// otherHolderOf is holderOf, except that a predecessor yields its name.
func (n naming) otherHolderOf(ctx context.Context, name string) (string, error) {
	holder, err := n.of.holderOf(ctx, name)
	if err != nil {
		return "", err
	}
	yields, err := n.of.isPredecessor(ctx, holder)
	if yields {
		return "", err
	}
	return holder, err
}

// goesOnPast reports whether the next name is tried when a tenant has this one.
func (n naming) goesOnPast(ctx context.Context, holder string) (bool, error) {
	known, err := n.of.recall(ctx, "id", holder)
	if err != nil || known.GivenUp || n.of.origin < originMissing {
		return known.GivenUp, err
	}
	returned, err := n.of.hasReturned(ctx, types.Tenant{})
	if err != nil || returned {
		return false, err
	}
	keyless, err := n.of.isKeyless(ctx, holder)
	if err != nil || !keyless {
		return err == nil, err
	}
	return false, &client.Problem{
		Code: refusal.AlreadyExists, Status: http.StatusConflict,
		Detail: fmt.Sprintf("nothing was copied: tenant %s has the default name, and no keys", holder),
		Hint:   fmt.Sprintf("if it is left from an interrupted import, resume with --into id:%s, or delete it. If it is in use, rename it first; --name makes a copy with new keys", holder),
	}
}

// noteUnfinished warns if the tenant with the image's name has no keys. The command cannot tell whether it is another customer's, or
// was left by a run that was killed. The import does not depend on that tenant, so it goes on if the tenant's cell is down.
func (n naming) noteUnfinished(ctx context.Context, holder string) {
	if n.of.origin == originOwn || n.of.account.UserID != "" {
		return
	}
	keyless, err := n.of.isKeyless(ctx, holder)
	if keyless && err == nil {
		n.of.printer().Note("warning: tenant %s has the name %q and no keys, so the new tenant gets another name. If %[1]s is left from an interrupted import, "+
			"delete it, and give the new one its name", holder, n.of.account.Name)
	}
}

// isDisplaced reports whether a tenant has a name that the image's tenant gets when its own is taken.
func (n naming) isDisplaced(to types.Tenant) bool {
	for tried := 1; tried < maxDefaultNames; tried++ {
		if to.Name == n.nameAt(tried) {
			return true
		}
	}
	return false
}
