//go:build system

package runbook

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

func TestRecovery(t *testing.T) {
	o := newOperator(t, cluster.Options{Spare: 1, Env: patient})
	shop := o.tenant("shop")
	o.replaceOperatorKey()
	o.renewCertificates()
	o.putBackOlderFolder(shop)
	o.loseMajority(shop)
	o.joinWithToken()
	for _, act := range []string{"key.create_offline", "cluster.recover", "peer.join"} {
		o.run("grep -rq " + act + " acme/n1/audit")
	}
	o.run("nexus audit verify --data acme/n1")
}

func (o *operator) replaceOperatorKey() {
	keys := o.read(o.run("nexus key ls")).Keys
	id := keys[slices.IndexFunc(keys, func(k printed) bool { return k.TenantID == "" })].KeyID
	o.must(o.Transfer(o.ctx, o.Nodes[1]))
	o.refused("nexus key revoke "+id, 7, "--force")
	o.run("nexus key revoke --force " + id)
	o.refused("nexus key ls", 4, "INVALID_TOKEN")
	o.Operator = o.read(o.follow("BACKUP.md", "Replace a lost operator key")).Key
	o.must(o.Ready(o.ctx))
}

func (o *operator) renewCertificates() {
	o.follow("CLUSTER.md", "Renew certificates")
	for _, n := range o.Nodes {
		o.logs(n, "node_days_left=729 authority_days_left=729")
	}
	hangUp := fmt.Sprint("kill -HUP ", o.on.PID())
	o.run("nexus cluster renew --data acme --offline --valid 240h && " + hangUp)
	o.logs(o.on, "near its end")
	o.run("nexus cluster renew --data acme --offline --authority --valid 1ns && " + hangUp)
	o.logs(o.on, "certificates were not reloaded")
	o.must(o.Nodes[2].Kill())
	o.refusesToStart(o.Nodes[2], "cluster renew --offline")
	o.follow("CLUSTER.md", "Renew by hand")
}

func (o *operator) refusesToStart(n *cluster.Node, saying string) {
	o.Helper()
	o.must(n.Start())
	_, err := n.AwaitEnd(cluster.Within(o.T, time.Minute))
	o.must(err)
	o.logs(n, saying)
}

// putBackOlderFolder lets n1 and n3 acknowledge five writes. With n2, the older folder of n3 would be a majority without them.
func (o *operator) putBackOlderFolder(shop *cluster.Tenant) {
	n1, n2, n3 := o.Nodes[0], o.Nodes[1], o.Nodes[2]
	o.run("cp -r acme/n3 older")
	o.must(n3.Start(), o.Ready(o.ctx), n2.Stop(o.ctx))
	for range 5 {
		o.write(shop.Client, "CREATE ()")
	}
	o.must(n1.Kill(), n3.Kill(), n2.Start())
	o.run("mv acme/n3 newer && mv older acme/n3")
	o.refusesToStart(n3, "is an older copy")
	o.run("rm -r acme/n3 && mv newer acme/n3")
	o.must(n1.Start(), n3.Start(), o.Ready(o.ctx))
	o.wantNodes(shop.Client, 5)
}

func (o *operator) loseMajority(shop *cluster.Tenant) {
	once := cluster.Query{Text: "CREATE ()", Key: "once"}
	bookmark := o.ask(shop.Client, once).Bookmark
	o.digests()
	const recoverIt = "nexus cluster recover --data /var/lib/nexus"
	o.refused(recoverIt, 1, "stop it first")
	o.must(o.Nodes[0].Kill(), o.Nodes[1].Kill())
	o.refused(recoverIt, 7, "is running")
	o.must(o.Nodes[2].Kill())
	o.refused(recoverIt, 2, "nothing was changed")
	o.follow("BACKUP.md", "Read a survivor first")

	o.typed = o.read(o.run(recoverIt + " --data acme/n2 --dry-run")).ClusterID
	began := time.Now()
	o.follow("BACKUP.md", "Recover from a survivor")
	o.write(shop.Client, "CREATE ()")
	o.Logf("from the first command to a write: %s", time.Since(began))
	o.must(o.ask(shop.Client, once).Err()) // replayed
	o.wantNodes(shop.Client, 7)
	o.wantCode(shop.Client, cluster.Query{Text: "RETURN 1", Bookmark: bookmark}, "BOOKMARK_INVALID")
	o.run("test -f acme/n1/before-recovery-*/raft.db")
	o.refusesToStart(o.Nodes[1], "removed from the cluster")
}

func (o *operator) joinWithToken() {
	o.on = o.NodeIn(o.path("n4"), 4)
	o.Nodes = []*cluster.Node{o.Nodes[0], o.on}
	o.follow("CLUSTER.md", "Join with a token")
	o.refused("nexus cluster join --data again < token", 1, "the token was used")
	o.refused("cut -c1-60 token | nexus cluster join --data again", 2, "not a whole token")
	o.run("test ! -e n4/ca.key")
	o.must(o.on.Start(), o.Ready(o.ctx))
	o.digests()
}
