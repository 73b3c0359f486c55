// Uses Neo4j's driver for JavaScript, which sends every number as a float.
import { deepStrictEqual as same, rejects } from 'node:assert';
import neo4j from 'neo4j-driver';

const driver = neo4j.driver(process.env.NEXUS_BOLT, neo4j.auth.basic('neo4j', process.env.NEXUS_API_KEY), { disableLosslessIntegers: true });
const column = async (query, parameters) => (await driver.executeQuery(query, parameters)).records.map((record) => record.get(0));

await column('CREATE CONSTRAINT FOR (s:Stop) REQUIRE s.name IS UNIQUE');
const [first] = await column("CREATE (a:Stop {name: 'Harbour', zone: 1})-[:NEXT]->(:Stop {name: 'Market'})-[:NEXT]->(:Stop {name: 'Zoo'}) RETURN id(a)");
await rejects(column("CREATE (:Stop {name: 'Zoo'})"), { code: 'Neo.ClientError.Schema.ConstraintValidationFailed' });
same(await column("MATCH (s {zone: 1}) RETURN apoc.map.removeKey(s, 'zone')"), [{ name: 'Harbour' }]);
same(await column("CALL apoc.path.expand($first, 'NEXT>', '', $hops, $hops) YIELD path RETURN left(last(nodes(path)).name, $hops)", { first, hops: 2 }), ['Zo']);
await column("CALL gds.graph.project('line', 'Stop', 'NEXT')");
same(await column("CALL gds.bfs.stream('line', $options) YIELD nodeIds RETURN size(nodeIds)", { options: { sourceNode: first, maxDepth: 1 } }), [2]);

const session = driver.session(), transaction = await session.beginTransaction();
await transaction.run('MATCH (s) DETACH DELETE s');
await transaction.rollback();
await session.close();
same(await column('MATCH (s) RETURN count(s)'), [3]);
await driver.close();
