package api_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// exits helps tests of members that leave.
type exits struct {
	t *testing.T
	c *apitest.Cluster
}

func (e exits) id(n *apitest.Node) string { return n.Raft.Self().ID }

// via returns a node that is not one of those to avoid.
func (e exits) via(avoid ...*apitest.Node) *apitest.Node {
	for _, n := range e.c.Nodes {
		bad := false
		for _, a := range avoid {
			bad = bad || a == n
		}
		if !bad {
			return n
		}
	}
	e.t.Fatal("no node is left to ask")
	return nil
}

func (e exits) ask(via *apitest.Node, step func(*api.Service, context.Context, tenancy.Principal, string) (members.Drain, error), name string) (members.Drain, error) {
	ctx, cancel := context.WithTimeout(context.Background(), apitest.Patience)
	defer cancel()
	return step(via.Service, ctx, e.c.Operator(e.t, via), name)
}

// must makes a call, and retries while there is no leader.
func (e exits) must(via *apitest.Node, step func(*api.Service, context.Context, tenancy.Principal, string) (members.Drain, error), name string) members.Drain {
	e.t.Helper()
	d, err := e.ask(via, step, name)
	if err != nil {
		e.t.Fatal(err)
	}
	return d
}

func (e exits) refused(err error, code apierror.Code, detail string) {
	e.t.Helper()
	var refused *apierror.Error
	if !errors.As(err, &refused) {
		e.t.Fatalf("got %v, want %s with %q", err, code, detail)
	}
	if refused.Code != code || !strings.Contains(refused.Detail+" / "+refused.Hint, detail) {
		e.t.Fatalf("got %v (hint %q), want %s with %q", err, refused.Hint, code, detail)
	}
}

func (e exits) await(via *apitest.Node, id, state, held string) {
	e.t.Helper()
	var last members.Drain
	var err error
	apitest.WaitFor(e.t, "drain "+state+" "+held, func() bool {
		last, err = e.ask(via, (*api.Service).DrainOf, id)
		return err == nil && last.State == state && strings.Contains(last.HeldBy, held)
	})
}

// TestMembers_Leave drains, undrains, refuses and removes members in a group of four, down to two.
func TestMembers_Leave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 4, apitest.Options{Network: &apitest.Network{}})
		e := exits{t, c}
		_, key := c.Tenant(t, "ann")
		leader, follower := c.Leader(t), c.Follower(t)
		via := e.via(leader, follower)

		// A busy follower accepts nothing new, and its drain waits. After the drain is cancelled it accepts work again.
		leave, err := follower.Service.Enter(tenancy.PermissionCypherRead)
		if err != nil {
			t.Fatal(err)
		}
		if d := e.must(via, (*api.Service).DrainMember, follower.Name); d.State != members.DrainUnder || d.Voters != 3 || d.FailuresTolerated != 1 {
			t.Fatalf("got drain %+v, want it in progress, with 3 voters and 1 failure tolerated", d)
		}
		e.await(via, follower.Name, members.DrainUnder, "1 requests left")
		_, err = follower.Service.Enter(tenancy.PermissionCypherRead)
		e.refused(err, apierror.Draining, "another node")
		if r := follower.Service.Ready(); r.Ready || !strings.Contains(r.Reason, "drained") {
			t.Fatalf("a node that is being drained: got readiness %+v, want not ready", r)
		}
		if steer, err := follower.Service.Enter(tenancy.PermissionClusterRead); err != nil {
			t.Fatalf("a node that is being drained refused to show the cluster: %v", err)
		} else {
			steer()
		}
		for _, again := range []string{e.id(follower), follower.Name} {
			e.must(via, (*api.Service).DrainMember, again) // asking twice changes nothing
		}
		if d := e.must(follower, (*api.Service).DrainOf, follower.Name); d.State != members.DrainUnder || d.Requests != 1 {
			t.Fatalf("the node's own view: got %+v, want a drain in progress with 1 request", d)
		}
		e.refused(via.Service.TransferLeadership(t.Context(), c.Operator(t, via), follower.Name), apierror.Conflict, "cannot lead")
		if d := e.must(via, (*api.Service).UndrainMember, follower.Name); d.State != members.DrainNone {
			t.Fatalf("after cancelling: got %+v, want no drain", d)
		}
		leave()
		apitest.WaitFor(t, "the follower to take work", func() bool {
			again, err := follower.Service.Enter(tenancy.PermissionCypherRead)
			if err == nil {
				again()
			}
			return err == nil
		})

		// The leader, with a request and a transaction in progress, waits a while for the transaction. Then leadership moves,
		// the request ends, and the node leaves. New transactions begin on the next leader.
		leave, err = leader.Service.Enter(tenancy.PermissionCypherWrite)
		if err != nil {
			t.Fatal(err)
		}
		mustBegin(t, c, key, transaction.TxSpec{})
		marked := time.Now()
		e.must(via, (*api.Service).DrainMember, leader.Name)
		apitest.WaitFor(t, "a transaction at the next leader", func() bool {
			p := apitest.Authenticate(t, via, key)
			next, err := via.Service.Transactions().Begin(t.Context(), p, transaction.TxSpec{})
			return err == nil && via.Service.Transactions().Rollback(t.Context(), p, next.ID) == nil
		})
		if waited := time.Since(marked); waited < 3*time.Second {
			t.Fatalf("leadership moved after %v, want at least 3s for the open transaction", waited)
		}
		apitest.WaitFor(t, "leadership to move", func() bool { return !leader.Service.Ready().Leader && c.Leader(t) != leader })
		e.await(via, leader.Name, members.DrainUnder, "1 requests left")
		looked := time.Now()
		apitest.WaitFor(t, "some looks of the new leader", func() bool {
			if _, voter := via.Raft.Membership().Suffrage(e.id(leader)); !voter {
				t.Fatal("a node was demoted while it had a request in progress")
			}
			return time.Since(looked) > time.Second
		})
		leave()
		e.await(via, e.id(leader), members.DrainRemoved, "")
		<-leader.Raft.Removed()
		_, err = e.ask(leader, (*api.Service).DrainOf, e.id(leader))
		e.refused(err, apierror.Draining, "another node")
		apitest.WaitFor(t, "the configuration without it", func() bool { member, _ := via.Raft.Membership().Suffrage(e.id(leader)); return !member })
		_, err = e.ask(via, (*api.Service).UndrainMember, e.id(leader))
		e.refused(err, apierror.Conflict, "removed from this cluster for good")

		// Of the three that remain, one is cut off. No other node can be drained now, the silent one can be removed, a live one
		// cannot.
		gone := leader
		next := c.Leader(t)
		dead, other := e.via(gone, next), next
		for _, n := range c.Nodes {
			if n != gone && n != next && n != dead {
				other = n
			}
		}
		_, err = e.ask(next, (*api.Service).RemoveMember, other.Name)
		e.refused(err, apierror.Conflict, "nexus cluster drain "+other.Name)
		c.Links.Isolate(dead.Name)
		apitest.WaitFor(t, "its silence", func() bool { return next.Raft.Status(t.Context()).FailuresTolerated == 0 })
		_, err = e.ask(next, (*api.Service).DrainMember, other.Name)
		e.refused(err, apierror.Conflict, "of the 2 voters that remain 2 must answer, and 1 does ("+dead.Name+" does not)")
		e.refused(err, apierror.Conflict, "nexus cluster remove "+dead.Name)
		_, err = e.ask(next, (*api.Service).DrainMember, "nobody")
		e.refused(err, apierror.NotFound, "nobody")
		if d := e.must(next, (*api.Service).RemoveMember, e.id(dead)); d.State != members.DrainRemoved || d.Voters != 2 || d.FailuresTolerated != 0 {
			t.Fatalf("after the removal: got %+v, want it removed, with 2 voters and no failure tolerated", d)
		}
		if d := e.must(next, (*api.Service).RemoveMember, e.id(dead)); d.State != members.DrainRemoved {
			t.Fatalf("after a repeated removal: got %+v, want it still removed", d)
		}
		c.Links.Heal(dead.Name)
		<-dead.Raft.Removed() // the node learns of it, although it does not get the log
	})
}
