package api_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// TestUpgrade_TheLevelRisesWhenAllMembersKnowIt, and only when an operator asks for it.
func TestUpgrade_TheLevelRisesWhenAllMembersKnowIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, earlier := range []string{"n3", ""} {
			c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, Born: command.MinServedLevel, Earlier: earlier})
			asked := c.Nodes[1]
			operator := c.Operator(t, asked)
			account, _ := c.Tenant(t, "ann")
			rename := func(name string) {
				t.Helper()
				changed, err := asked.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: account.ID.String(), Name: &name})
				if err != nil || changed.Name != name {
					t.Errorf("renaming a tenant at feature level %d failed: %v", asked.Machine.FeatureLevel(), err)
				}
			}
			rename("before")
			level, err := asked.Service.FinalizeUpgrade(t.Context(), operator)
			if earlier != "" {
				if code(err) != apierror.Conflict || !strings.Contains(err.Error(), earlier) || asked.Machine.FeatureLevel() != command.MinServedLevel {
					t.Errorf("while %s runs an earlier release: got level %d and error %v, want a CONFLICT that names it", earlier, level, err)
				}
				continue
			}
			if err != nil || level != command.FeatureLevel || asked.Machine.FeatureLevel() != level {
				t.Errorf("got level %d, on this node %d, and error %v; want the newest level", level, asked.Machine.FeatureLevel(), err)
			}
			rename("after")
			if again, err := asked.Service.FinalizeUpgrade(t.Context(), operator); err != nil || again != level {
				t.Errorf("a repeated call: got level %d and error %v, want the same level", again, err)
			}
		}
	})
}

// TestTenant_ConcurrentChangesAreAllKept: one operator suspends a tenant while another renames it and a third raises a
// limit.
func TestTenant_ConcurrentChangesAreAllKept(t *testing.T) {
	c := apitest.StartWith(t, 1, apitest.Options{})
	node := c.Nodes[0]
	operator := c.Operator(t, node)
	account, key := c.Tenant(t, "ann")
	name, suspended, most := "renamed", tenancy.StatusSuspended, tenancy.LimitOf(77)
	changes := []tenants.Change{{Status: &suspended}, {Name: &name}, {Limits: &tenancy.Limits{MaxNodes: most}}, {Limits: &tenancy.Limits{MaxDatabases: most}}}
	answers := make(chan error, len(changes))
	release := node.Gate.Hold()
	defer release()
	for _, change := range changes {
		change.ID = account.ID.String()
		go func() {
			_, err := node.Service.Components().Tenants.Update(t.Context(), operator, change)
			answers <- err
		}()
	}
	apitest.WaitFor(t, "a change in the log", node.Gate.Waiting)
	release()
	for range changes {
		if err := <-answers; err != nil {
			t.Errorf("a change was refused: %v", err)
		}
	}
	now, err := node.Service.Components().Tenants.Get(t.Context(), operator, account.ID.String())
	if err != nil {
		t.Fatal(err)
	}
	if now.Status != suspended || now.Name != name || now.Limits.MaxNodes != most || now.Limits.MaxDatabases != most {
		t.Errorf("all changes were acknowledged, but the tenant is %+v", now)
	}
	if _, err := node.Service.Authenticate(key); err == nil {
		t.Error("a suspended tenant's key was accepted")
	}
}

func TestTenant_AChangeThatWaitsForAnotherEndsAtItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		node := c.Nodes[0]
		operator := c.Operator(t, node)
		account, _ := c.Tenant(t, "ann")
		change := tenants.Change{ID: account.ID.String(), Limits: &tenancy.Limits{MaxNodes: tenancy.LimitOf(77)}}
		release := node.Gate.Hold()
		defer release()
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		const changes = 8 // at once, so that several find the log applied, and get as far as the account
		answers := make(chan error, changes)
		for range changes {
			go func() {
				_, err := node.Service.Components().Tenants.Update(ctx, operator, change)
				answers <- err
			}()
		}
		for range changes {
			if err := <-answers; err == nil {
				t.Error("a change was acknowledged, and the log is not applied")
			}
		}
	})
}
