package main

import (
	"fmt"
	"slices"
	"strings"
)

// system is a kind of server.
type system string

const (
	threeNodes   system = "three nodes"
	oneNode      system = "one node"
	grownNode    system = "one node with 100 × the graph"
	falkorDB     system = "FalkorDB"
	falkorSynced system = "FalkorDB, synced AOF"
	postgreSQL   system = "PostgreSQL"
	etcd         system = "etcd"
	bareRaft     system = "bare Raft"
	emptyHTTP    system = "three HTTP servers that do nothing"
)

func (s system) isNexus() bool { return s == threeNodes || s == oneNode || s == grownNode }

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
	// instead is the workload of this side, if it is not the contest's. It runs on the data of the contest's.
	instead string
}

func (s side) String() string {
	if !s.system.isNexus() {
		return string(s.system)
	}
	text := string(s.system)
	if s.at != "" {
		text = string(s.at) + " of " + text
	}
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

// contest is a workload whose sides take turns.
type contest struct {
	name, what, workload string
	clients              int
	pairs                []pair
}

// memoryContest compares resident memory, where the others compare rates.
const memoryContest = "memory"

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
	falkor          = side{system: falkorDB}
	postgres        = side{system: postgreSQL}
	empty           = side{system: emptyHTTP}

	replicatedWrites = []pair{{spread, side{system: etcd}, 2}, {spread, side{system: bareRaft}, 1}, {atLeader, side{system: bareRaft}, 0}}
)

// reads returns the pairs of a short read. Bolt's are always strong, which three nodes pay a round for and PostgreSQL does not.
func reads(overPostgres float64) []pair {
	return []pair{{spreadLocal, falkor, 0}, {singleBolt, postgres, overPostgres}, {spreadBolt, postgres, 0}, {spreadLocal, postgres, 0}, {empty, falkor, 0}}
}

// grown returns the pair of a contest of growth.
func grown() []pair {
	return []pair{{side{system: grownNode, bolt: true}, singleBolt, 1.5}}
}

// contests begin with memory, while the servers have done nothing else.
var contests = []contest{
	{memoryContest, "memory of a node after loading and grouping", "group", 3, []pair{{spreadLocal, falkor, 1.2}}},
	{"reads-point", "point reads", "point", 16, reads(1)},
	{"reads-hop1", "1 hop", "hop1", 16, reads(1)},
	{"reads-hop2", "2 hops", "hop2", 16, reads(1)},
	{"reads-hop3", "3 hops", "hop3", 16, reads(2)},
	{"strong", "strong point reads", "point", 16, []pair{{atLeader, atLeaderLocal, 0.9}, {atFollower, atFollowerLocal, 0.6}}},
	{"group-1", "`avg(age)` by city", "group", 1, []pair{{atLeaderLocal, falkor, 0}}},
	{"group-16", "`avg(age)` by city", "group", 16, []pair{{spreadLocal, falkor, 0}, {atLeaderLocal, falkor, 0}}},
	{"paths-1", "count of all 2-hop paths", "paths", 1, []pair{{atLeaderLocal, falkor, 0}}},
	{"paths-16", "count of all 2-hop paths", "paths", 16, []pair{{spreadLocal, falkor, 0}}},
	{"creates-1", "single creates", "create", 1, []pair{{atLeader, side{system: bareRaft}, 0}}},
	{"creates-16", "single creates", "create", 16, []pair{{single, side{system: falkorSynced}, 0}, {single, postgres, 1.5}, {singleBolt, postgres, 0}}},
	{"creates-64", "single creates", "create", 64, replicatedWrites},
	{"creates-256", "single creates", "create", 256, replicatedWrites},
	{"unwind-rows", "nodes by `UNWIND $rows` of 1 000", "unwind", 8, []pair{{spread, postgres, 1}}},
	{"unwind-range", "nodes by `UNWIND range` of 1 000", "range", 8, []pair{{spread, postgres, 0}}},
	{"embedding-list", "cost of a create with an indexed embedding of 768 numbers", "embedding", 64, []pair{{spread, plainCreates, 3}}},
	{"embedding-vector", "cost of a create with that embedding as a vector of FLOAT32", "embedding32", 64, []pair{{spread, plainCreates, 3}}},
	{"search-vectors", "searches by a vector", "vectors", 4, []pair{{singleBolt, falkor, 2}}},
	{"search-words", "searches by two words", "words", 4, []pair{{singleBolt, falkor, 2}}},
	{"growth-point", "cost of a point read", "point", 16, grown()},
	{"growth-hop1", "cost of 1 hop", "hop1", 16, grown()},
	{"growth-hop2", "cost of 2 hops", "hop2", 16, grown()},
	{"growth-hop3", "cost of 3 hops", "hop3", 16, grown()},
	{"growth-link", "cost of a new node with a relationship", "link", 64, grown()},
	{"growth-star", "cost of a node's millionth relationship", "star", 64, []pair{{singleBolt, side{system: oneNode, bolt: true, instead: "link"}, 2}}},
}

// comparesCost reports whether the contest's ratios are of the time for an operation, and not of operations in a time.
func (c contest) comparesCost() bool { return c.isNamed("embedding") || c.isNamed("growth") }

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

func (c contest) isNamed(name string) bool {
	return c.name == name || strings.HasPrefix(c.name, name+"-")
}

func contestNames() (names []string) {
	for _, c := range contests {
		names = append(names, c.name)
	}
	return names
}

// choose returns the contests that -only names, in the order of the table.
func choose(only string) ([]contest, error) {
	if only == "" {
		return contests, nil
	}
	names := strings.Split(only, ",")
	for _, name := range names {
		if !slices.ContainsFunc(contests, func(c contest) bool { return c.isNamed(name) }) {
			return nil, fmt.Errorf("-only has %q: there are %s", name, strings.Join(contestNames(), ", "))
		}
	}
	return slices.DeleteFunc(slices.Clone(contests), func(c contest) bool { return !slices.ContainsFunc(names, c.isNamed) }), nil
}
