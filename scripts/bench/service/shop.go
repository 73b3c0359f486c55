package service

import (
	"fmt"
	"math/rand/v2"
)

// Statement is a query with its parameters.
type Statement struct {
	Text       string
	Parameters map[string]any
	Writes     bool
}

// Schema is that of every tenant.
var Schema = []string{
	"CREATE CONSTRAINT FOR (u:User) REQUIRE u.id IS UNIQUE",
	"CREATE CONSTRAINT FOR (p:Product) REQUIRE p.id IS UNIQUE",
	"CREATE INDEX FOR (u:User) ON (u.email)",
	"CREATE INDEX FOR (o:Order) ON (o.id)",
}

const (
	// entitiesPerUser counts a user with a product, two orders and seven relationships.
	entitiesPerUser = 11
	// usersPerBatch keeps a statement of Fill within every plan's memory.
	usersPerBatch = 1000
)

// Product 0 is in every other order, and the others are in few.
const (
	fillUsers = `UNWIND range($from, $to) AS i
		CREATE (:User {id: i, name: 'user ' + i, email: 'u' + i + '@example.com', city: 'city ' + i % 40}),
		       (:Product {id: i, name: 'product ' + i, price: 5 + i % 90, description: apoc.text.repeat('about product ' + (100000 + i) + '. ', 190)})`
	fillOrders = `UNWIND range($from, $to) AS i
		MATCH (u:User {id: i}), (friend:User {id: (i * 7 + 1) % $users}), (best:Product {id: 0}),
		      (p:Product {id: i}), (q:Product {id: (i * 13 + 5) % $users}), (r:Product {id: (i * 31 + 2) % $users})
		CREATE (u)-[:FOLLOWS]->(friend),
		       (u)-[:PLACED]->(a:Order {id: 2 * i, total: 10 + i % 200, state: 'open'}), (a)-[:HAS]->(best), (a)-[:HAS]->(p),
		       (u)-[:PLACED]->(b:Order {id: 2 * i + 1, total: 20 + i % 70, state: 'paid'}), (b)-[:HAS]->(q), (b)-[:HAS]->(r)`
)

// Fill returns the statements that store a tenant's data, after Schema.
func (t Tenant) Fill() (list []Statement) {
	for _, text := range []string{fillUsers, fillOrders} {
		for from := 0; from < t.Users; from += usersPerBatch {
			list = append(list, Statement{text, map[string]any{"from": from, "to": min(from+usersPerBatch, t.Users) - 1, "users": t.Users}, true})
		}
	}
	return list
}

// The application's statements. Each returns at least one row. $id is that of a user or a product; %d stands for it where the
// application writes it into the text.
var (
	reads = []string{
		"MATCH (u:User {id: $id}) RETURN u.name, u.email, u.city",
		"MATCH (u:User {email: 'u' + $id + '@example.com'}) RETURN u.id",
		"MATCH (p:Product {id: $id}) RETURN p.name, p.price, p.description",
		"MATCH (o:Order {id: $id}) RETURN o.total, o.state",
		"MATCH (u:User {id: $id})-[:PLACED]->(o:Order) RETURN o.id, o.total ORDER BY o.id DESC LIMIT 10",
		"MATCH (u:User {id: $id})-[:PLACED]->(o:Order) RETURN count(o), sum(o.total)",
		"MATCH (o:Order {id: $id})-[:HAS]->(p:Product) RETURN p.name, p.price",
		"MATCH (o:Order {id: $id})<-[:PLACED]-(u:User) RETURN u {.id, .name}",
		"MATCH (u:User {id: $id})-[:PLACED]->(o:Order)-[:HAS]->(p:Product) RETURN o.id, collect(p.name) ORDER BY o.id DESC LIMIT 10",
		"MATCH (u:User {id: $id}) OPTIONAL MATCH (u)<-[:FOLLOWS]-(f:User) RETURN u.name, count(f)",
		"MATCH (u:User {id: $id})-[:FOLLOWS]->(:User)-[:PLACED]->(:Order)-[:HAS]->(p:Product) RETURN p.name, count(*) AS n ORDER BY n DESC LIMIT 5",
		"MATCH (u:User {id: $id})-[:FOLLOWS*1..3]->(f:User) RETURN DISTINCT f.name",
		"MATCH (u:User {id: $id}) RETURN EXISTS { (u)-[:PLACED]->(:Order {state: 'open'}) }",
		"MATCH (p:Product) WHERE p.id >= $id RETURN p.id, p.name ORDER BY p.id LIMIT 20",
		"MATCH (:User {id: $id})-[:PLACED]->(o:Order)-[:HAS]->(:Product {id: 0}) RETURN count(o)",
		"MATCH (o:Order) RETURN count(o)",
		"MATCH (u:User {id: %d}) RETURN u.name",
		"MATCH (p:Product) WHERE p.id = %d RETURN p.name, p.price",
	}
	writes = []string{
		"MATCH (u:User {id: $id}), (p:Product {id: $id}) CREATE (u)-[:PLACED]->(o:Order {id: $new, total: p.price, state: 'open'})-[:HAS]->(p) RETURN o.id",
		"MATCH (u:User {id: $id}) SET u.seen = $new RETURN u.id",
	}
)

// literalReads is how many of the last reads have their value in the text.
const literalReads = 2

// Draw returns one of the twenty statements, all equally often.
func (t Tenant) Draw(random *rand.Rand) Statement {
	number, id := random.IntN(len(reads)+len(writes)), random.IntN(t.Users)
	switch {
	case number >= len(reads):
		return Statement{writes[number-len(reads)], map[string]any{"id": id, "new": 2*t.Users + random.IntN(1<<30)}, true}
	case number >= len(reads)-literalReads:
		return Statement{Text: fmt.Sprintf(reads[number], id)}
	}
	return Statement{Text: reads[number], Parameters: map[string]any{"id": id}}
}
