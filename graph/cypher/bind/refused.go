package bind

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/procedures/apoc"
	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
)

// refused holds the functions and procedures of Neo4j that are refused by name, with what to do instead. A name that ends in a dot
// stands for all that begin with it.
var refused = []struct{ names, instead string }{
	{"graph.names graph.propertiesByName graph.byName graph.byElementId", "there are no composite databases: SHOW DATABASES lists the databases, and USE chooses one"},
	{"uuid uuid.mostSignificantBits uuid.leastSignificantBits", "there is no type UUID: randomUUID() returns one as a string"},
	{"db.nameFromElementId", "an element id does not name its database: CALL db.info() names that of the query"},
	{"dbms.checkConfigValue dbms.setConfigValue dbms.listCapabilities", "SHOW SETTINGS lists the settings that apply to you"},
	{"db.clearQueryCaches", "leave it out: a plan is made again when the counts or indexes of the graph change"},
	{"db.prepareForReplanning", "leave it out: statistics are always exact"},
	{"db.checkpoint", "leave it out: a write is on disk when it is acknowledged"},
	{"db.createLabel db.createProperty db.createRelationshipType", "leave it out: the first write that uses a name creates it"},
	{"db.stats.retrieveAllAnonymized", "CALL db.stats.retrieve('QUERIES') has the queries without their values, and apoc.meta.stats() the counts of the graph"},
	{"dbms.queryJmx dbms.listPools", "CALL apoc.meta.stats() has the counts of the graph, and SHOW TRANSACTIONS YIELD * the time and memory of queries"},
	{"db.listLocks dbms.listActiveLocks", "use SHOW TRANSACTIONS YIELD activeLockCount, resourceInformation"},
	{"dbms.listConnections dbms.killConnection dbms.killConnections", "use SHOW TRANSACTIONS and TERMINATE TRANSACTIONS, or revoke the API key"},
	{"dbms.scheduler.", "SHOW INDEXES tells how far indexes are built, and SHOW TRANSACTIONS what is running"},
	{"dbms.security.", "manage API keys and their permissions over HTTP; SHOW USER PRIVILEGES lists your own"},
	{"dbms.setDefaultDatabase", "name the database in the session, or use an API key that is bound to it"},
	{"dbms.upgrade dbms.upgradeStatus", "an operator runs nexus upgrade"},
	{
		"dbms.cluster. dbms.setDatabaseAllocator dbms.setDefaultAllocationNumbers dbms.showTopologyGraphConfig dbms.quarantineDatabase",
		"every node has every database: CALL dbms.cluster.overview() lists the nodes, and an operator manages them with nexus cluster",
	},
	{"cdc.", "call db.cdc.earliest(), db.cdc.current() and db.cdc.query()"},
	{"genai.", "the server calls no other service: compute embeddings in your program, and send them as parameters"},
}

// insteadOf returns what to do instead of a function or procedure that is refused by name.
func insteadOf(name string) (string, bool) {
	lower := strings.ToLower(name)
	for _, r := range refused {
		for one := range strings.FieldsSeq(strings.ToLower(r.names)) {
			if one == lower || strings.HasSuffix(one, ".") && strings.HasPrefix(lower, one) {
				return r.instead, true
			}
		}
	}
	if hint, ok := gds.Instead(name); ok {
		return hint, true
	}
	return apoc.Instead(name)
}
