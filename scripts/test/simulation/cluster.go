package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// smallBudget holds only a few of the simulation's databases.
const smallBudget = 768 << 10

// start chooses the kind of service, and starts its first cluster.
func start(s step) {
	s.check(os.Mkdir(s.path(""), 0o700))
	if !s.onTheClock { // virtual time begins on 1 January
		time.Sleep(31*24*time.Hour - choose(s, "month_left", 20*time.Second, time.Minute, 240*time.Hour))
	}
	s.began, s.faults, s.bearers = time.Now(), map[string]bool{}, map[string][]*tenant{}
	s.latency = choose(s, "latency", time.Millisecond, 4*time.Millisecond)
	s.site.SetLatency(s.latency)
	levels := []uint32{0, 0, 0, 0, 0, command.MinServedLevel, command.MinServedLevel, command.LevelOperations, command.LevelFirst} // the last two are raised
	if contract := choose(s, "hub", "none", hivehub.ContractExtended, hivehub.ContractExtended, hivehub.ContractPublished); contract != "none" {
		s.hub = startHub(s, contract)
	}
	s.scale = site.Scale{
		Level: choose(s, "level", levels...), SnapshotEntries: choose[uint64](s, "snapshots", 0, 16, 128),
		BudgetBytes: choose[uint64](s, "budget", 0, 0, 0, smallBudget),
	}
	s.level, s.scheduled = max(cmp.Or(s.scale.Level, newest), command.MinServedLevel), s.flag("scheduled")
	s.pruning = s.scheduled && s.flag("pruning")
	s.neo4j = s.flag("neo4j")
	if by := choose(s, "oauth", "none", "none", "id", "name"); by != "none" {
		s.issuer = startIssuer(s, by)
	}
	home := createCluster(s, "home", choose(s, "nodes", 1, 1, 3), "cluster", "init")
	startCluster(s.world, home)
	s.lastFounding = time.Now()
	s.cells, s.operator, s.scale.Level = []*cell{home}, home.ownKey, 0
	awaitSound(s.world)
}

// createCluster writes the files of a cluster with "cluster init" or "backup restore".
func createCluster(s step, name string, nodes int, command ...string) *cell {
	c := &cell{name: name, dir: s.path(s.unique(name)), settings: s.hub.settings()}
	maps.Copy(c.settings, s.issuer.settings())
	if s.scheduled {
		c.settings["backup.target"] = c.dir + "-target"
	}
	if s.neo4j {
		c.settings["compatibility.cypher"], c.settings["compatibility.isolation"] = "neo4j", "read-committed"
	}
	if s.pruning {
		c.settings["backup.schedule"], c.settings["backup.retention"] = "30s", "2m"
	}
	for i := range nodes {
		command = append(command, "--node", c.addHost(s, s.name("n")+string(rune('a'+i))).Spec())
	}
	s.offline("", append(command, "--data", c.dir)...)
	c.ownKey = readKey(s.world, c.dir)
	return c
}

func readKey(w *world, dir string) string {
	key, err := os.ReadFile(filepath.Join(dir, "operator.key"))
	w.check(err)
	return strings.TrimSpace(string(key))
}

func (c *cell) addHost(s step, name string) *site.Host {
	h := s.site.NewHost(name, c.dir)
	h.Settings, h.Scale, c.hosts = c.settings, s.scale, append(c.hosts, h)
	return h
}

// startCluster starts the nodes, and waits until each knows the leader.
func startCluster(w *world, c *cell) {
	for _, h := range c.hosts {
		w.check(h.Start())
	}
	for _, h := range c.hosts {
		w.eventually("progress", time.Minute, func() string {
			if r := w.call(h, c.ownKey, "GET /cluster/status", nil); !r.OK() || decode[types.Cluster](w, r.Body).Condition != "healthy" {
				return fmt.Sprintf("the new cluster is not healthy at %s: %s", h, r)
			} else if level := decode[types.Cluster](w, r.Body).FeatureLevel; level < command.MinServedLevel {
				return fmt.Sprintf("the new cluster is still at feature level %d at %s", level, h)
			}
			return ""
		})
	}
}

func (c *cell) destroy() {
	for _, h := range c.hosts {
		h.Destroy()
	}
}

func finalize(s step) {
	s.need(s.level < newest)
	raiseLevel(s.world)
}

// raiseLevel finishes the upgrade, if there is one.
func raiseLevel(w *world) {
	if w.level < newest {
		w.must("upgrade", "finalize")
		w.level = newest
		time.Sleep(time.Second)
	}
}

func joinNode(s step) {
	c := choose(s, "cell", filter(s.cells, func(c *cell) bool { return len(c.hosts) < maxNodesOfCell })...)
	s.repair()
	members := s.at(c.hosts...)
	h := c.addHost(s, s.name("n"))
	token := members.must("cluster", "invite", h.Spec(), "--data", c.dir)
	h.Dir, h.Settings = s.path(h.Name), maps.Clone(h.Settings)
	maps.DeleteFunc(h.Settings, func(key, _ string) bool { return strings.HasPrefix(key, "backup.") }) // the invitation has them
	s.offline(string(token), "cluster", "join", "--data", h.Dir)
	s.check(h.Start())
	s.faults["joining"] = true // the next steps run while it catches up
}

// memberOf chooses a node of a cell that has at least so many.
func memberOf(s step, nodes int) (*cell, *site.Host) {
	c := choose(s, "cell", filter(s.cells, func(c *cell) bool { return len(c.hosts) >= nodes })...)
	return c, choose(s, "node", c.hosts...)
}

func drainNode(s step) {
	c, h := memberOf(s, 2)
	s.repair()
	others := s.at(without(c.hosts, h)...)
	if len(c.hosts) > 2 && s.flag("undo") {
		// The drain of a node that does not answer waits.
		s.check(h.Terminate())
		time.Sleep(3 * time.Second)
		others.must("cluster", "drain", h.Name)
		others.must("cluster", "drain", h.Name, "--undo")
		s.faults["crash"] = true
		return
	}
	before := readAudit(s.world, c)
	others.must("cluster", "drain", h.Name, "--wait")
	s.check(h.Terminate())
	c.hosts, s.faults["leader"] = without(c.hosts, h), true
	checkAuditKept(s.world, before, c)
	checkBackupsGoOn(s.world, c)
}

func removeNode(s step) {
	c, h := memberOf(s, 3)
	s.repair()
	before := readAudit(s.world, c)
	id := decode[types.Drain](s.world, s.call(h, s.operator, "GET /cluster/members/"+h.Name+"/drain", nil).Body).ID
	h.Destroy()
	c.hosts = without(c.hosts, h)
	time.Sleep(5 * time.Second)
	s.at(c.hosts...).must("cluster", "remove", h.Name)
	checkAuditGap(s.world, before, c, id)
	s.loseUsage(unitsOfLostNode, s.tenantsIn(c)...)
	s.faults["leader"] = true
}

func transferLeader(s step) {
	c, h := memberOf(s, 2)
	s.at(c.hosts...).must("cluster", "transfer-leader", h.Name)
	s.faults["leader"] = true
}

// maintain runs a command that no tenant should notice.
func maintain(s step) {
	c := choose(s, "cell", s.cells...)
	switch operator := s.at(c.hosts...); choose(s, "what", "certificates", "limits", "capacity") {
	case "certificates":
		operator.must("cluster", "renew", "--data", c.dir)
	case "limits":
		operator.must("cluster", "limits", "--max-database-bytes", choose(s, "size", "1GiB", "none"))
	case "capacity":
		s.need(c.member)
		s.must("cell", "set", c.name, "--capacity", choose(s, "size", "1GiB", "100000GiB", "disk"))
	}
}

// recoverCell loses all nodes of a cell but one, which has every write.
func recoverCell(s step) {
	c, survivor := memberOf(s, 2)
	s.repair()
	id := decode[types.Cluster](s.world, s.at(survivor).must("cluster", "status")).ClusterID
	time.Sleep(time.Second)
	s.check(s.site.Crash(s.flag("power"), survivor))
	c.destroy()
	c.hosts = []*site.Host{survivor}
	c.recovered = true
	s.offline(id+"\n", "cluster", "recover", "--data", survivor.Dir)
	s.loseUsage(unitsOfLostNode, s.tenantsIn(c)...)
	for _, t := range s.tenantsIn(c) {
		t.Content = t.Content.WithEach(model.PauseRole)
	}
	s.faults["crash"] = true
	s.repair()
}
