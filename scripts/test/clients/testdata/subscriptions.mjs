// Subscribes through @neo4j/graphql, which polls db.cdc.query, and changes the graph with plain Cypher.
import { deepStrictEqual as same } from 'node:assert';
import { Neo4jGraphQL, Neo4jGraphQLSubscriptionsCDCEngine } from '@neo4j/graphql';
import { parse, subscribe } from 'graphql';
import neo4j from 'neo4j-driver';

const driver = neo4j.driver(process.env.NEXUS_BOLT, neo4j.auth.basic('neo4j', process.env.NEXUS_API_KEY));
await driver.executeQuery("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", {}, { database: 'system' });
const engine = new Neo4jGraphQLSubscriptionsCDCEngine({ driver, pollTime: 50 });
const library = new Neo4jGraphQL({
  driver,
  features: { subscriptions: engine },
  typeDefs: 'type Player @node @subscription { name: String!, goals: Int! }',
});
const schema = await library.getSchema();

// Resolves to a promise of the first count events of a subscription.
async function collect(source, count) {
  const events = await subscribe({ schema, document: parse(`subscription { ${source} }`), contextValue: {} });
  const read = async () => {
    const list = [];
    for await (const { errors, data } of events) {
      if (list.push(errors ?? Object.values(data)[0]) === count) break;
    }
    return JSON.parse(JSON.stringify(list));
  };
  return { all: read() };
}

const created = await collect('playerCreated { createdPlayer { goals } }', 301);
const updated = await collect('playerUpdated(where: {name: {eq: "p2"}}) { previousState { goals } updatedPlayer { goals } }', 2);
const deleted = await collect('playerDeleted { deletedPlayer { name } }', 1);
for (const statement of [
  "UNWIND range(1, 300) AS i CREATE (:Player {name: 'p' + i, goals: i}), (:Other)",
  'MATCH (p:Player) SET p.goals = p.goals + 1',
  'MATCH (p:Player) SET p.goals = p.goals * 2',
  "MATCH (p:Player {name: 'p7'}) DELETE p",
  "CREATE (:Player {name: 'last', goals: 301})",
]) {
  await driver.executeQuery(statement);
}
same((await created.all).map(event => event.createdPlayer.goals), Array.from({ length: 301 }, (_, i) => i + 1));
same((await updated.all).map(event => [event.previousState.goals, event.updatedPlayer.goals]), [[2, 3], [3, 6]]);
same(await deleted.all, [{ deletedPlayer: { name: 'p7' } }]);
engine.close();
await driver.close();
