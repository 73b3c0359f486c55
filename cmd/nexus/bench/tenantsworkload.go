package bench

import (
	"fmt"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// peopleEach is the number of nodes that each tenant has for reads.
const peopleEach = 10

// TenantWorkload is one kind of request. Names, statements and numbers of clients are those of workload.go.
type TenantWorkload struct {
	Name string
	// Clients is how many usually send it at once.
	Clients int

	query  string
	writes bool
}

// TenantWorkloads returns the point read and the create.
func TenantWorkloads() []TenantWorkload {
	return []TenantWorkload{
		{Name: "point", Clients: 16, query: "MATCH (p:Person {id: $id}) RETURN p.name"},
		{Name: "create", Clients: 64, query: "CREATE (:Item {id: $id, name: 'a single one'})", writes: true},
	}
}

func (w TenantWorkload) statement() load.Statement {
	return load.Statement{Name: w.Name, Text: w.query, Parameters: map[string]any{"id": load.FirstNumber}}
}

// The statements that store a tenant's data. $id is the tenant's index, which becomes part of each name, so that an
// answer from another tenant's data is noticed. Both may be repeated after an unknown outcome.
var (
	indexPeople = TenantWorkload{Name: "index", writes: true, query: "CREATE INDEX IF NOT EXISTS FOR (p:Person) ON (p.id)"}
	fillPeople  = TenantWorkload{Name: "fill", writes: true, query: fmt.Sprintf(
		"UNWIND range(0, %d) AS i MERGE (:Person {id: %s + i, name: 'person of ' + toString($id)})", peopleEach-1, firstNumber)}
)

// firstNumber is load.FirstNumber in a query, where the plain digits would be replaced by each request's number.
var firstNumber = fmt.Sprintf("%#x", load.FirstNumber)

// nameOf returns the name of the people of the tenant with an index.
func nameOf(tenant int) string { return fmt.Sprint("person of ", load.FirstNumber+tenant) }
