package shapes

import (
	"regexp"
	"strings"
)

// shape is a query. Its text gives the same answer whether or not an engine lets a pattern use a relationship twice.
type shape struct {
	name, graph, text string
	// sets returns the parameters of a round; nil for one run without any.
	sets func(round int) []parameters
	// kuzu and falkor are the texts for a peer that lacks the syntax. LadybugDB gets Kuzu's.
	kuzu, falkor string
	writes       bool
}

type parameters = map[string]any

// kept marks variables that FalkorDB must pass through a WITH: it counts the paths through unused nodes once.
var kept = regexp.MustCompile(`/\*keep ([^*]*)\*/`)

func (s *shape) textFor(engine string) string {
	text, with := s.text, ""
	switch {
	case kuzuPackages[engine] != "" && s.kuzu != "":
		text = s.kuzu
	case engine == falkorName:
		if with = "WITH $1"; s.falkor != "" {
			text = s.falkor
		}
	}
	return strings.Join(strings.Fields(kept.ReplaceAllString(text, with)), " ")
}

func (s *shape) parameters(round int) []parameters {
	if s.sets == nil {
		return []parameters{nil}
	}
	return s.sets(round)
}

// times returns n sets of parameters, the same in each round. No id is 0, which FalkorDB's index does not find.
func times(n int, set func(i int64) parameters) func(int) []parameters {
	return func(int) (sets []parameters) {
		for i := range n {
			sets = append(sets, set(int64(i)))
		}
		return sets
	}
}

func once(set parameters) func(int) []parameters {
	return times(1, func(int64) parameters { return set })
}

func list(n int, item func(i int64) any) (items []any) {
	for i := range n {
		items = append(items, item(int64(i)))
	}
	return items
}

var (
	member  = times(5, func(i int64) parameters { return parameters{"m": 7 + 37*i} })
	members = times(5, func(i int64) parameters { return parameters{"m": 7 + 37*i, "n": 190 - 11*i} })
	viewers = times(5, func(i int64) parameters { return parameters{"c": int64(1), "v": 100 + 901*i} })
)

const (
	wedges   = "MATCH (a:Member)-[:FRIEND]-(b:Member)-[:FRIEND]-(c:Member)-[:WATCHES]->(t:Topic) WHERE a.id <> c.id"
	counted  = " /*keep a, b, c, t*/ RETURN count(*)"
	circle   = "MATCH (m:Member {id: $m})-[:FRIEND*1..2]-(f:Member) WHERE f.id <> $m WITH DISTINCT f "
	newest   = " WHERE p.at < 800000000 RETURN f.id, p.id, p.body, p.at ORDER BY p.at DESC, p.id LIMIT 20"
	twoEnds  = "MATCH (a:Member {id: $m}), (b:Member {id: $n}) "
	reached  = "]->(b) WHERE b.id <> $m RETURN count(DISTINCT b.id)"
	sporting = "MATCH (m:Member)-[:PLAYS]->(s:Sport) WHERE s.name = 'sport3' AND m.team = 'team1' WITH m MATCH (m)-[:HOME]->(t:Town) "
)

func wedgesWith(condition string) shape {
	text := wedges + condition + counted
	return shape{graph: "forum", text: strings.Replace(text, "a.id <> c.id", "a <> c", 1), kuzu: strings.Replace(text, "a.id <> c.id", "id(a) <> id(c)", 1)}
}

func named(name string, s shape) shape {
	s.name = name
	return s
}

// shapes has joins as in LSQB, reads as in LDBC's social network benchmark, and what applications ask. The texts are our own.
var shapes = []shape{
	{name: "chain of eight", graph: "forum", text: `MATCH (l:Land)<-[:PART_OF]-(w:Town)<-[:HOME]-(m:Member)<-[:ADMITS]-(b:Board)-[:LISTS]->(p:Post)<-[:ANSWERS]-(q:Post)
		-[:ABOUT]->(t:Topic)-[:KIND]->(f:Field) /*keep l, w, m, b, p, q, t, f*/ RETURN count(*)`},
	{name: "square", graph: "forum", text: `MATCH (a:Member)-[:FRIEND]-(b:Member), (b)<-[:AUTHOR]-(p:Post)<-[:ANSWERS]-(q:Post)-[:AUTHOR]->(a) /*keep a, b, p, q*/ RETURN count(*)`},
	{name: "triangle in one land", graph: "forum", text: `MATCH (l:Land) MATCH (l)<-[:PART_OF]-(:Town)<-[:HOME]-(a:Member) MATCH (l)<-[:PART_OF]-(:Town)<-[:HOME]-(b:Member)
		MATCH (l)<-[:PART_OF]-(:Town)<-[:HOME]-(c:Member) MATCH (a)-[:FRIEND]-(b)-[:FRIEND]-(c)-[:FRIEND]-(a) RETURN count(*)`},
	{name: "star", graph: "forum", text: `MATCH (a:Member)<-[:AUTHOR]-(p:Post)-[:ABOUT]->(t:Topic), (b:Member)-[:LIKED]->(p)<-[:ANSWERS]-(q:Post) /*keep a, p, t, b, q*/ RETURN count(*)`},
	named("wedges with a fan", wedgesWith("")),
	named("open wedges with a fan", wedgesWith(" AND NOT (a)-[:FRIEND]-(c)")),
	{name: "triangles", graph: "forum", text: `MATCH (a:Member)-[:FRIEND]->(b:Member)-[:FRIEND]->(c:Member)<-[:FRIEND]-(a) /*keep a, b, c*/ RETURN count(*)`},

	{name: "name within three hops", graph: "forum", sets: member, text: `MATCH w = (:Member {id: $m})-[:FRIEND*1..3]-(f:Member {name: 'name7'}) WHERE f.id <> $m
		WITH f, min(length(w)) AS hops MATCH (f)-[:HOME]->(t:Town) RETURN f.id, hops, t.name ORDER BY hops, f.id LIMIT 20`},
	{name: "friends' posts", graph: "forum", sets: member, text: "MATCH (:Member {id: $m})-[:FRIEND]-(f:Member)<-[:AUTHOR]-(p:Post)" + newest},
	{name: "friends' new topics", graph: "forum", sets: member, text: `MATCH (:Member {id: $m})-[:FRIEND]-(:Member)<-[:AUTHOR]-(p:Post)-[:ABOUT]->(t:Topic) WITH DISTINCT t, p
		WITH t.name AS topic, min(p.at) AS earliest, count(p.id) AS n WHERE earliest > 500000000 RETURN topic, n ORDER BY n DESC, topic LIMIT 10`},
	{name: "latest likes", graph: "forum", sets: member, text: `MATCH (m:Member {id: $m})<-[:AUTHOR]-(:Post)<-[l:LIKED]-(f:Member) WITH m, f, max(l.at) AS latest
		OPTIONAL MATCH (m)-[k:FRIEND]-(f) RETURN f.id, latest, k.since ORDER BY latest DESC, f.id LIMIT 20`},
	{name: "latest answers", graph: "forum", sets: member, text: "MATCH (:Member {id: $m})<-[:AUTHOR]-(:Post)<-[:ANSWERS]-(p:Post) MATCH (p)-[:AUTHOR]->(f:Member)" + newest},
	{name: "circle's posts", graph: "forum", sets: member, text: circle + "MATCH (f)<-[:AUTHOR]-(p:Post)" + newest},
	{name: "circle in one land", graph: "forum", sets: member, text: circle + `MATCH (f)-[:HOME]->(t:Town)-[:PART_OF]->(:Land {name: 'land3'})
		RETURN f.id, t.name, f.age ORDER BY f.age, f.id LIMIT 10`},
	{name: "shortest path", graph: "forum", sets: members, text: twoEnds + "MATCH w = shortestPath((a)-[:FRIEND*]->(b)) RETURN length(w)",
		kuzu:   "MATCH (:Member {id: $m})-[w:FRIEND* SHORTEST 1..30]->(:Member {id: $n}) RETURN length(w)",
		falkor: twoEnds + "WITH shortestPath((a)-[:FRIEND*]->(b)) AS w WHERE w IS NOT NULL RETURN length(w)"},
	{name: "all shortest paths", graph: "forum", sets: members, text: twoEnds + "WITH a, b MATCH w = allShortestPaths((a)-[:FRIEND*]-(b)) RETURN count(*)",
		kuzu: "MATCH (:Member {id: $m})-[w:FRIEND* ALL SHORTEST 1..30]-(:Member {id: $n}) RETURN count(*)"},

	{name: "ordered together", graph: "forum", sets: member, text: `MATCH (:Item {id: $m})<-[:ORDERED]-(c:Member)-[:ORDERED]->(i:Item) WHERE i.id <> $m
		RETURN i.id AS item, count(c.id) AS n ORDER BY n DESC, item LIMIT 10`},
	{name: "recommendation", graph: "forum", sets: member, text: `MATCH (m:Member {id: $m})-[:ORDERED]->(h:Item)<-[:ORDERED]-(c:Member)-[:ORDERED]->(i:Item)
		WHERE c.id <> $m AND NOT (m)-[:ORDERED]->(i) /*keep h, c, i*/ RETURN i.id AS item, count(*) AS n ORDER BY n DESC, item LIMIT 10`},
	{name: "join on a value", graph: "forum", text: "MATCH (c:Caller) MATCH (m:Member) WHERE m.phone = c.phone RETURN count(*)"},
	{name: "OR over two indexes", graph: "forum", sets: once(parameters{"mail": "mail5", "name": "name5"}), text: "MATCH (m:Member) WHERE m.mail = $mail OR m.name = $name RETURN m.id ORDER BY m.id"},
	{name: "IN a long list", graph: "forum", sets: once(parameters{"ids": list(1000, func(i int64) any { return 1 + 20*i })}), text: "MATCH (p:Post) WHERE p.id IN $ids RETURN sum(p.words)"},
	{name: "id() IN a list", graph: "forum", sets: once(parameters{"ids": list(3, func(i int64) any { return 5 + 900*i })}), text: "MATCH (n) WHERE id(n) IN $ids RETURN count(n)",
		kuzu: "MATCH (n:Post) WHERE offset(id(n)) IN $ids RETURN count(*)"},
	{name: "key in a second MATCH", graph: "forum", sets: member, text: "MATCH (p:Post) MATCH (p)-[:AUTHOR]->(:Member {id: $m}) RETURN count(p.id)"},
	{name: "key after WITH", graph: "forum", sets: member, text: "MATCH (p:Post) WITH * WHERE p.id = $m RETURN p.words"},
	{name: "key in EXISTS", graph: "forum", text: "MATCH (p:Post) WHERE EXISTS { MATCH (p)-[:ABOUT]->(:Topic {name: 'topic5'}) } RETURN count(*)",
		falkor: "MATCH (p:Post) WHERE (p)-[:ABOUT]->(:Topic {name: 'topic5'}) RETURN count(*)"},
	{name: "filter in the middle", graph: "forum", text: `MATCH (l:Land)<-[:PART_OF]-(:Town)<-[:HOME]-(m:Member)<-[:AUTHOR]-(p:Post)-[:ABOUT]->(t:Topic)
		WHERE m.phone = 'phone11' /*keep l, p, t*/ RETURN l.name, count(t.id)`},
	{name: "reach within six hops", graph: "forum", sets: once(parameters{"m": int64(7)}), text: "MATCH (:Member {id: $m})-[:FRIEND*1..6" + reached,
		kuzu: "MATCH (:Member {id: $m})-[:FRIEND* SHORTEST 1..6" + reached},
	{name: "reach among 200 nodes", graph: "forum", sets: once(parameters{"m": int64(7)}), text: "MATCH (:Module {id: $m})-[:IMPORTS*" + reached,
		kuzu: "MATCH (:Module {id: $m})-[:IMPORTS* SHORTEST 1..30" + reached},
	{name: "page by an index", graph: "forum", text: "MATCH (p:Post) WHERE p.at >= 0 RETURN p.at ORDER BY p.at DESC SKIP 10000 LIMIT 20"},
	{name: "page without an index", graph: "forum", text: "MATCH (p:Post) RETURN p.id, p.words ORDER BY p.words DESC, p.id SKIP 1000 LIMIT 20"},
	{name: "revenue by land", graph: "forum", text: `MATCH (l:Land)<-[:PART_OF]-(:Town)<-[:HOME]-(:Member)-[o:ORDERED]->(i:Item)
		RETURN l.name AS land, sum(o.amount * i.price) AS total ORDER BY total DESC LIMIT 5`},
	{name: "nested subqueries", graph: "forum", text: `MATCH (m:Member {name: 'name3'}) CALL { WITH m MATCH (m)<-[:AUTHOR]-(p:Post)
		CALL { WITH p MATCH (p)-[:ABOUT]->(t:Topic) RETURN collect(t {.name}) AS topics } RETURN collect(p {.body, topics: topics}) AS posts }
		RETURN count(m), sum(size(posts))`,
		kuzu: `MATCH (m:Member {name: 'name3'}) OPTIONAL MATCH (m)<-[:AUTHOR]-(p:Post) OPTIONAL MATCH (p)-[:ABOUT]->(t:Topic) WITH m, p, collect(t.name) AS topics
		WITH m, collect({body: p.body, topics: topics}) AS posts, count(p.id) AS n RETURN count(m.id), sum(n)`},
	{name: "MERGE of 5 000 nodes", graph: "forum", writes: true, text: "UNWIND $rows AS row MERGE (i:Item {id: row.id}) SET i.price = row.price RETURN count(*)",
		sets: func(round int) []parameters {
			return []parameters{{"rows": list(5000, func(i int64) any { return parameters{"id": 1 + i + i%2*1e6*int64(round+1), "price": i + int64(round)} })}}
		}},
	{name: "MERGE of 5 000 relationships", graph: "forum", writes: true, text: `UNWIND $rows AS row WITH row.m AS a, row.i AS b MATCH (m:Member {id: a}) MATCH (i:Item {id: b})
		MERGE (m)-[o:ORDERED]->(i) ON CREATE SET o.amount = 1 RETURN count(*)`,
		sets: func(round int) []parameters {
			return []parameters{{"rows": list(5000, func(i int64) any { return parameters{"m": 1 + i, "i": 1 + (13*i+int64(round))%1000} })}}
		}},

	{name: "most followed", graph: "followers", text: "MATCH (f:Member)-[:TRACKS]->(m:Member) RETURN m.id AS id, m.name, count(f.id) AS n ORDER BY n DESC, id LIMIT 3"},
	{name: "youngest towns", graph: "followers", text: `MATCH (m:Member)-[:HOME]->(t:Town)-[:LIES_IN]->(:Region)-[:PART_OF]->(l:Land) WHERE l.name = 'land1'
		RETURN t.name AS town, avg(m.age) AS age ORDER BY age, town LIMIT 5`},
	{name: "sport in one town", graph: "followers", text: sporting + "WHERE t.name = 'town2' RETURN count(m.id)"},
	{name: "towns for a sport", graph: "followers", text: sporting + "RETURN t.name AS town, count(m.id) AS n ORDER BY n DESC, town LIMIT 5"},
	{name: "two hops with filters", graph: "followers", text: `MATCH (a:Member)-[:TRACKS]->(b:Member)-[:TRACKS]->(c:Member) WHERE b.age < 50 AND c.age > 25 /*keep a, b, c*/ RETURN count(*)`},

	{name: "edge, hub first", graph: "hub", sets: viewers, text: "MATCH (:Channel {id: $c})<-[s:SUBSCRIBED]-(:Viewer {id: $v}) RETURN count(s)"},
	{name: "edge, hub last", graph: "hub", sets: viewers, text: "MATCH (:Viewer {id: $v})-[s:SUBSCRIBED]->(:Channel {id: $c}) RETURN count(s)"},
	{name: "MERGE at a hub", graph: "hub", writes: true, text: "MATCH (c:Channel {id: 1}) MERGE (v:Viewer {id: $v}) MERGE (v)-[s:SUBSCRIBED]->(c) RETURN count(s)",
		sets: func(round int) []parameters {
			return times(6, func(i int64) parameters { return parameters{"v": 1 + i + 10*int64(round) + i%2*1e8} })(round)
		}},
}

const nexusName, kuzuName, ladybugName, falkorName = "Nexus", "Kuzu", "LadybugDB", "FalkorDB"

// peerNames are in the order of the report's columns.
var peerNames = []string{kuzuName, ladybugName, falkorName}
