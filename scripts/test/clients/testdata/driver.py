"""Uses Neo4j's driver for Python as a client of GDS does: it probes the server, estimates, projects, and sends options at their defaults."""
import os

import neo4j

with neo4j.GraphDatabase.driver(os.environ["NEXUS_BOLT"], auth=("neo4j", os.environ["NEXUS_API_KEY"])) as driver:
    def expect(want, query, **parameters):
        got = [list(record) for record in driver.execute_query(query, parameters, database_="neo4j").records]
        assert got == [want], (query, got)

    expect([False], "CALL gds.debug.arrow() YIELD running")
    expect(["Unlicensed"], "CALL gds.debug.sysInfo() YIELD key, value WHERE key = 'gdsEdition' RETURN value")
    expect(["write"], "SHOW USER PRIVILEGES YIELD * WHERE graph = 'neo4j' AND action IN ['read', 'write'] RETURN DISTINCT action")
    expect([1000], "UNWIND $rows AS row CREATE (:Item {shelf: row.shelf, v: row.v})-[:IN]->(:Box) RETURN count(*)",
           rows=[{"shelf": i % 10, "v": [1.0, i / 1000]} for i in range(1000)])
    nodes = {"Item": {"properties": ["shelf", "v"]}, "Box": {}}
    expect([2000], "CALL gds.graph.project.estimate($nodes, 'IN') YIELD nodeCount", nodes=nodes)
    expect([1000], "CALL gds.graph.project('all', $nodes, 'IN', {sudo: false}) YIELD relationshipCount", nodes=nodes)
    expect([1000], "CALL gds.wcc.stats('all', {threshold: 0.0, sudo: false, logProgress: true}) YIELD componentCount")
    expect([100], "CALL gds.graph.filter('shelf', 'all', 'n.shelf = 3', '*') YIELD nodeCount")
    options = {"nodeProperties": ["v"], "topK": 2, "writeRelationshipType": "LIKE", "writeProperty": "score"}
    expect([0.1], "CALL gds.knn.write.estimate('shelf', $options) YIELD heapPercentageMax", options=options)
    expect([200], "CALL gds.knn.write('shelf', $options) YIELD relationshipsWritten", options=options)
    expect([200], "MATCH (:Item {shelf: 3})-[r:LIKE]->() WHERE r.score > 0.99 RETURN count(r)")
