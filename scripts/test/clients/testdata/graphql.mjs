// Creates, reads, updates and deletes through a schema of @neo4j/graphql.
import { deepStrictEqual as same, ifError } from 'node:assert';
import { Neo4jGraphQL } from '@neo4j/graphql';
import { graphql } from 'graphql';
import neo4j from 'neo4j-driver';

const driver = neo4j.driver(process.env.NEXUS_BOLT, neo4j.auth.basic('neo4j', process.env.NEXUS_API_KEY));
const library = new Neo4jGraphQL({
  driver,
  typeDefs: `type Team @node { name: String!, players: [Player!]! @relationship(type: "PLAYS_IN", direction: IN) }
    type Player @node { name: String!, goals: Int!, joined: DateTime }`,
});
const schema = await library.getSchema();
await library.checkNeo4jCompat();

async function ask(source) {
  const { data, errors } = await graphql({ schema, source, contextValue: {} });
  ifError(errors?.[0]);
  return JSON.parse(JSON.stringify(Object.values(data)[0]));
}

const joined = '2020-02-29T12:00:00.000Z';
same(await ask(`mutation { createTeams(input: {name: "Reds", players: {create: [{node: {name: "Ada", goals: 1, joined: "${joined}"}}, {node: {name: "Alan", goals: 2}}]}})
  { info { nodesCreated relationshipsCreated } } }`), { info: { nodesCreated: 3, relationshipsCreated: 2 } });
same(await ask('mutation { updatePlayers(where: {name: {eq: "Ada"}}, update: {goals: {add: 4}}) { players { goals } } }'), { players: [{ goals: 5 }] });
same(await ask('{ teams(where: {players: {some: {goals: {gt: 4}}}}) { players(sort: {goals: DESC}, limit: 1) { name joined } playersConnection { totalCount } } }'),
  [{ players: [{ name: 'Ada', joined }], playersConnection: { totalCount: 2 } }]);
same(await ask('mutation { deleteTeams(delete: {players: {}}) { nodesDeleted } }'), { nodesDeleted: 3 });
await driver.close();
