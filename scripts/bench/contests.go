package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// system is a kind of server.
type system string

const (
	threeNodes    system = "three nodes"
	oneNode       system = "one node"
	grownNode     system = "one node with 100 × the graph"
	secondNode    system = "another node"
	secondTenant  system = "another tenant of one node" // which must be running
	unaudited     system = "one node without an audit log"
	standalone    system = "a standalone node"
	falkorDB      system = "FalkorDB"
	falkorSynced  system = "FalkorDB, synced AOF"
	postgreSQL    system = "PostgreSQL"
	threePostgres system = "PostgreSQL with two standbys"
	neo4jServer   system = "Neo4j"
	etcd          system = "etcd"
	bareRaft      system = "bare Raft"
	emptyHTTP     system = "three HTTP servers that do nothing"
)

// clusters say how the systems of Nexus are started.
var clusters = map[system]cluster.Options{
	threeNodes: {Nodes: 3},
	oneNode:    {Nodes: 1},
	grownNode:  {Nodes: 1},
	secondNode: {Nodes: 1},
	unaudited:  {Nodes: 1, Env: []string{"NEXUS_AUDIT_ENABLED=false"}},
	standalone: {Nodes: 1, Spare: 1},
}

func (s system) isNexus() bool { return clusters[s].Nodes > 0 || s == secondTenant }

// growth is how many times the people grownNode holds.
const growth = 100

// role is the node that all clients ask. Without one they are spread over the nodes.
type role string

const leader, follower role = "leader", "follower"

// side is a server and, for Nexus, how it is asked.
type side struct {
	system      system
	at          role
	bolt, local bool
	// managed puts each request between a BEGIN and a COMMIT, also at a peer. Otherwise requests commit by themselves.
	managed bool
	// instead is the workload of this side, if it is not the contest's. It runs on the data of the contest's.
	instead string
}

func (s side) String() string {
	if s.managed {
		s.managed = false
		return s.String() + ", managed"
	}
	if !s.system.isNexus() {
		return string(s.system)
	}
	text := cmp.Or(string(s.at), string(s.system))
	if s.instead != "" {
		text = "`" + s.instead + "` at " + text
	}
	switch {
	case s.bolt:
		return text + ", Bolt"
	case s.local:
		return text + ", HTTP, local"
	}
	return text + ", HTTP"
}

// pair is a row of the table of ratios.
type pair struct {
	own, other side
	wanted     float64 // 0 for none
}

// quantity is what the ratios of a contest are of.
type quantity int

const (
	rates  quantity = iota // operations in a time
	times                  // the time for an operation
	memory                 // private memory
)

// contest is a workload whose sides alternate.
type contest struct {
	name, what, workload string
	clients              int
	compares             quantity
	// pairs are shown in the manual, extra ones are not.
	pairs, extra []pair
	// size has 0 where the default applies. candidates is FalkorDB's efRuntime.
	size       bench.Size
	candidates int
}

var (
	spread          = side{system: threeNodes}
	spreadLocal     = side{system: threeNodes, local: true}
	spreadBolt      = side{system: threeNodes, bolt: true}
	atLeader        = side{system: threeNodes, at: leader}
	atLeaderLocal   = side{system: threeNodes, at: leader, local: true}
	atFollower      = side{system: threeNodes, at: follower}
	atFollowerLocal = side{system: threeNodes, at: follower, local: true}
	plainCreates    = side{system: threeNodes, instead: "create"}
	single          = side{system: oneNode}
	singleBolt      = side{system: oneNode, bolt: true}
	managedBolt     = side{system: oneNode, bolt: true, managed: true}
	managedPostgres = side{system: postgreSQL, managed: true}
	falkor          = side{system: falkorDB}
	postgres        = side{system: postgreSQL}
	postgresQuorum  = side{system: threePostgres}
	empty           = side{system: emptyHTTP}
	etcdMembers     = side{system: etcd}
	raftMembers     = side{system: bareRaft}
	grownBolt       = side{system: grownNode, bolt: true}
)

// peerContests begin with memory, while the servers have done nothing else.
var peerContests = []contest{
	{name: "memory", what: "memory after loading and grouping", workload: "group", clients: 3, compares: memory, pairs: []pair{{spreadLocal, falkor, 1.2}}},
	rate("managed-point", "point reads", "point", 16, pair{managedBolt, managedPostgres, 1}),
	shortRead("point reads", "point", 1.2),
	shortRead("1 hop", "hop1", 1),
	shortRead("2 hops", "hop2", 1),
	shortRead("3 hops", "hop3", 2),
	rate("strong", "strong point reads", "point", 16, pair{atLeader, atLeaderLocal, 0.9}, pair{atFollower, atFollowerLocal, 0.6}),
	rate("group-1", "`avg(age)` by city", "group", 1, pair{atLeaderLocal, falkor, 0}),
	rate("group-16", "`avg(age)` by city", "group", 16, pair{spreadLocal, falkor, 0}, pair{atLeaderLocal, falkor, 0}),
	rate("paths-1", "count of all 2-hop paths", "paths", 1, pair{atLeaderLocal, falkor, 0}),
	rate("paths-16", "count of all 2-hop paths", "paths", 16, pair{spreadLocal, falkor, 0}),
	rate("managed-update", "single updates", "update", 16, pair{managedBolt, managedPostgres, 1}),
	rate("updates", "single updates", "update", 16, pair{singleBolt, postgres, 0}),
	creates(1).also(pair{atLeader, raftMembers, 0}),
	creates(16, pair{singleBolt, side{system: falkorSynced}, 0}, pair{singleBolt, postgres, 1.5}).also(pair{single, postgres, 0}),
	creates(64, pair{spreadBolt, etcdMembers, 1.5}, pair{spreadBolt, postgresQuorum, 1}, pair{spreadBolt, raftMembers, 1}, pair{spread, spreadBolt, 0}).
		also(pair{atLeader, raftMembers, 0}),
	creates(256, pair{spreadBolt, etcdMembers, 1.5}, pair{spreadBolt, raftMembers, 1}).also(pair{atLeader, raftMembers, 0}),
	rate("unwind-rows", "nodes by `UNWIND $rows` of 1 000", "unwind", 8, pair{spreadBolt, postgresQuorum, 1}, pair{singleBolt, postgres, 1}),
	rate("unwind-range", "nodes by `UNWIND range` of 1 000", "range", 8).also(pair{spreadBolt, postgresQuorum, 0}),
}

// peerHeadlines are the pairs that the README shows, in its order. against replaces the name of the other side.
var peerHeadlines = []struct {
	measurement, contest string
	own, other           side
	against              string
}{
	{"point reads in managed transactions, one node, Bolt", "managed-point", managedBolt, managedPostgres, string(postgreSQL)},
	{"point reads by auto-commit, one node, Bolt", "reads-point", singleBolt, postgres, ""},
	{"point reads by auto-commit, one node, Bolt", "reads-point", singleBolt, falkor, ""},
	{"durable updates in managed transactions, one node, Bolt", "managed-update", managedBolt, managedPostgres, string(postgreSQL)},
	{"durable updates by auto-commit, one node, Bolt", "updates", singleBolt, postgres, ""},
	{"durable creates, three nodes, Bolt, 64 clients", "creates-64", spreadBolt, etcdMembers, ""},
	{"durable creates, three nodes, Bolt, 64 clients", "creates-64", spreadBolt, postgresQuorum, ""},
	{"bulk creates by `UNWIND`, three nodes, Bolt", "unwind-rows", spreadBolt, postgresQuorum, ""},
	{"private memory of a node with a small graph", "memory", spreadLocal, falkor, ""},
}

var searchContests = []contest{
	vectors("vectors-long", 30_000, 768, 80),
	vectors("vectors-short", 30_000, 128, 60),
	vectors("vectors-many", 100_000, 128, 80),
	rate("words", "searches by two words", "words", 4, pair{singleBolt, falkor, 2}),
}

var growthContests = []contest{
	costOf("a create with an indexed embedding of 768 numbers", "embedding", 64, pair{spread, plainCreates, 3}),
	costOf("a create with that embedding as a vector of FLOAT32", "embedding32", 64, pair{spread, plainCreates, 3}),
	costOf("a point read", "point", 16, pair{grownBolt, singleBolt, 1.5}),
	costOf("1 hop", "hop1", 16, pair{grownBolt, singleBolt, 1.5}),
	costOf("2 hops", "hop2", 16, pair{grownBolt, singleBolt, 1.5}),
	costOf("3 hops", "hop3", 16, pair{grownBolt, singleBolt, 1.5}),
	costOf("a new node with a relationship", "link", 64, pair{grownBolt, singleBolt, 1.5}),
	costOf("a node's millionth relationship", "star", 64, pair{singleBolt, side{system: oneNode, bolt: true, instead: "link"}, 2}),
}

func rate(name, what, workload string, clients int, pairs ...pair) contest {
	return contest{name: name, what: what, workload: workload, clients: clients, pairs: pairs}
}

// shortRead compares Bolt at one node: its reads are strong, which three nodes pay a round for and PostgreSQL does not.
func shortRead(what, workload string, overPostgres float64) contest {
	return rate("reads-"+workload, what, workload, 16, pair{singleBolt, falkor, 0}, pair{singleBolt, postgres, overPostgres}, pair{spreadLocal, falkor, 0}, pair{empty, falkor, 0}).
		also(pair{spreadBolt, postgres, 0}, pair{spreadLocal, postgres, 0})
}

func creates(clients int, pairs ...pair) contest {
	return rate(fmt.Sprint("creates-", clients), "single creates", "create", clients, pairs...)
}

func vectors(name string, documents, dimensions, candidates int) contest {
	c := rate(name, "searches by a vector", "vectors", 4, pair{singleBolt, falkor, 2})
	c.size, c.candidates = bench.Size{Documents: documents, Dimensions: dimensions}, candidates
	return c
}

func costOf(what, workload string, clients int, p pair) contest {
	return contest{name: workload, what: "cost of " + what, workload: workload, clients: clients, compares: times, pairs: []pair{p}}
}

func (c contest) also(extra ...pair) contest {
	c.extra = extra
	return c
}

func (c contest) String() string { return c.name }

// with returns the contest with the sizes and pairs that the options ask for.
func (c contest) with(o options) contest {
	usual := bench.DefaultSize()
	c.size.People = cmp.Or(o.size.People, usual.People)
	c.size.Documents = cmp.Or(o.size.Documents, c.size.Documents, usual.Documents)
	c.size.Dimensions = cmp.Or(o.size.Dimensions, c.size.Dimensions, usual.Dimensions)
	c.candidates = cmp.Or(o.candidates, c.candidates)
	if !o.published {
		c.pairs = slices.Concat(c.pairs, c.extra)
	}
	return c
}

// sides returns each side once.
func (c contest) sides() (sides []side) {
	for _, p := range c.pairs {
		for _, s := range []side{p.own, p.other} {
			if !slices.Contains(sides, s) {
				sides = append(sides, s)
			}
		}
	}
	return sides
}

// excuses reports whether a side is known to answer wrongly, and is measured nevertheless.
func (c contest) excuses(s side) bool { return c.workload == "paths" && s == falkor }
