package api_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/tenancy"
)

// infirmary is a cluster with frequent marks and two tenants, one of which gets damaged.
type infirmary struct {
	*apitest.Cluster
	account   tenancy.Account
	key, well string
}

const (
	soundText = "the text as it was written"
	sickText  = "the text that nobody wrote"
)

func newInfirmary(t *testing.T, scrubEvery time.Duration) *infirmary {
	t.Helper()
	c := &infirmary{Cluster: apitest.StartWith(t, 3, apitest.Options{DigestEvery: 400 * time.Millisecond, ScrubEvery: scrubEvery})}
	c.account, c.key = c.Tenant(t, "sick")
	_, c.well = c.Tenant(t, "well")
	for _, key := range []string{c.key, c.well} {
		for _, n := range c.Nodes {
			apitest.Authenticate(t, n, key)
		}
		must(t, c.Nodes[0], key, "UNWIND range(1, 50) AS i CREATE (:Text {n: i, text: 'some text'})")
		must(t, c.Nodes[0], key, "CREATE (:Text {n: 0, text: '"+soundText+"'})")
	}
	return c
}

// harm changes one property in a stopped node's store, then restarts the node.
func (c *infirmary) harm(t *testing.T, n *apitest.Node) {
	t.Helper()
	apitest.WaitFor(t, "the text there", func() bool { got, err := local(n, c.key); return err == nil && got.text() == `["`+soundText+`"]` })
	n.Stop(t)
	if err := apitest.ChangeProperty(n.MachineDir(), c.account.ID, 0, soundText, sickText); err != nil {
		t.Fatal(err)
	}
	n.Restart(t)
	apitest.Authenticate(t, n, c.key)
}

const look = "MATCH (t:Text {n: 0}) RETURN t.text AS text"

func local(n *apitest.Node, key string) (*answer, error) {
	return ask(n, key, statement.Request{Query: look, Consistency: statement.Local})
}

// named waits until a mark has found a difference for the node and its database.
func (c *infirmary) named(t *testing.T, node *apitest.Node) {
	t.Helper()
	id := node.Raft.Self().ID
	apitest.WaitFor(t, "the mark that names node and database", func() bool {
		for _, n := range c.Nodes {
			differences, err := n.Service.ClusterDifferences(c.Operator(t, n))
			if err != nil {
				t.Fatal(err)
			}
			for _, d := range differences {
				if d.Node == id && d.Place.Tenant == c.account.ID && d.Place.Database == 0 {
					return true
				}
			}
		}
		return false
	})
}

// whole waits until a node serves its own copy again, and all nodes agree.
func (c *infirmary) whole(t *testing.T, n *apitest.Node) {
	t.Helper()
	apitest.WaitFor(t, "the node whole again", func() bool {
		got, err := local(n, c.key)
		if err == nil && got.text() != `["`+soundText+`"]` {
			t.Fatalf("got %s, want the undamaged text", got.text())
		}
		return err == nil
	})
	must(t, n, c.key, "CREATE (:After)")
	apitest.WaitFor(t, "equal digests", func() bool {
		var first string
		for i, one := range c.Nodes {
			_, list := one.Machine.Digests()
			if text := fmt.Sprint(list); i == 0 {
				first = text
			} else if text != first {
				return false
			}
		}
		return true
	})
}

// TestDigests_DamagedFollowerIsMadeWhole: the follower stops reads of the damaged database only, the leader serves the
// strong ones, the next mark finds the difference, and the follower fetches a store.
func TestDigests_DamagedFollowerIsMadeWhole(t *testing.T) {
	c := newInfirmary(t, 0)
	n := c.Follower(t)
	c.harm(t, n)
	if got, err := local(n, c.key); code(err) != apierror.DatabaseUnavailable {
		t.Fatalf("a local read of the damaged copy: got %v and error %v, want DATABASE_UNAVAILABLE", got, err)
	}
	if got := must(t, n, c.key, look).text(); got != `["`+soundText+`"]` {
		t.Fatalf("a strong read through the damaged node: got %s, want the undamaged text", got)
	}
	if _, err := local(n, c.well); err != nil {
		t.Fatalf("a read of the other tenant's database failed: %v", err)
	}
	c.named(t, n)
	c.whole(t, n)
}

// TestDigests_DamagedLeaderGivesLeadershipAway before it is repaired.
func TestDigests_DamagedLeaderGivesLeadershipAway(t *testing.T) {
	c := newInfirmary(t, 0)
	n := c.Follower(t)
	c.harm(t, n)
	apitest.WaitFor(t, "leadership moved", func() bool {
		operator := c.Operator(t, c.Nodes[0])
		ctx, cancel := patient()
		defer cancel()
		_ = c.Nodes[0].Service.TransferLeadership(ctx, operator, n.Name) // retried by the loop
		return n.Service.Ready().Leader
	})
	if got, err := ask(n, c.key, statement.Request{Query: look}); err == nil && got.text() != `["`+soundText+`"]` {
		t.Fatalf("the damaged leader answered %s, want the undamaged text", got.text())
	}
	c.named(t, n)
	c.whole(t, n)
	if n.Service.Ready().Leader {
		t.Log("it leads again")
	}
}

// TestDigests_ScrubFindsAColdDatabase that nobody reads.
func TestDigests_ScrubFindsAColdDatabase(t *testing.T) {
	c := newInfirmary(t, 50*time.Millisecond)
	n := c.Follower(t)
	c.harm(t, n)
	c.named(t, n)
	c.whole(t, n)
}

// TestDigests_NoMajorityIsReadOnly: with one damaged copy and one silent node, no majority of the voters agrees. That
// database takes no writes until the silent node is back. Other databases, and reads of undamaged copies, continue.
func TestDigests_NoMajorityIsReadOnly(t *testing.T) {
	c := newInfirmary(t, 0)
	leader, sick := c.Leader(t), c.Follower(t)
	var silent *apitest.Node
	for _, n := range c.Nodes {
		if n != leader && n != sick {
			silent = n
		}
	}
	c.harm(t, sick)
	silent.Stop(t)
	if _, err := local(sick, c.key); code(err) != apierror.DatabaseUnavailable {
		t.Fatalf("a local read of the damaged copy: got %v, want DATABASE_UNAVAILABLE", err)
	}
	apitest.WaitFor(t, "a refused write", func() bool {
		_, err := ask(sick, c.key, statement.Request{Query: "CREATE (:Refused)"})
		return code(err) == apierror.DatabaseUnavailable
	})
	must(t, sick, c.well, "CREATE (:Taken)")
	for _, n := range []*apitest.Node{leader, sick} {
		if got := must(t, n, c.key, look).text(); got != `["`+soundText+`"]` {
			t.Fatalf("a strong read of the read-only database: got %s, want the undamaged text", got)
		}
		apitest.WaitFor(t, "the verdict at "+n.Name, func() bool { // the leader has refused the write, and may not have told the follower yet
			_, list := n.Machine.Digests()
			return list[0].ReadOnly
		})
		_, list := n.Machine.Digests()
		if list[1].ReadOnly || list[0].Damaged != (n == sick) {
			t.Fatalf("node %s: got %+v, want only the first database read-only, and damaged only on the damaged node", n.Name, list)
		}
	}
	silent.Restart(t)
	apitest.WaitFor(t, "a write taken again", func() bool {
		_, err := ask(leader, c.key, statement.Request{Query: "CREATE (:Taken)"})
		return err == nil
	})
	c.whole(t, sick)
}
