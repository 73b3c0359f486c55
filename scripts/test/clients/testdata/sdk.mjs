// Calls every method of the SDK's client in one mode, and fails if one was left out.
import { deepStrictEqual as same, match, ok, rejects } from 'node:assert';
import { NexusClient } from '@hivehub/nexus-sdk';

const mode = process.argv[2], binary = mode === 'nexus', key = process.env.NEXUS_API_KEY;
const [host, port] = process.env.NEXUS_ADDR.split(':');
const baseUrl = `${mode}://${host}:${Number(port) + (binary ? 1 : 0)}`;
const methods = Object.getOwnPropertyNames(NexusClient.prototype).filter((name) => name !== 'constructor');
const unused = new Set(methods), clients = [];

function connect(auth) {
  const client = new Proxy(new NexusClient({ baseUrl, auth }), { get: (real, name) => (unused.delete(name), real[name]) });
  clients.push(client);
  return client;
}

const c = connect({ apiKey: key });
same([c.getTransportMode(), c.getEndpoint().host], [mode, host]);
match(c.endpointDescription(), binary ? /RPC/ : /HTTP/);
ok(await c.ping());
ok(await connect({ username: 'anyone', password: key }).testConnection());
await rejects(connect({ apiKey: 'wrong' }).executeCypher('RETURN 1'), /INVALID_TOKEN|401/);
await rejects(connect().executeCypher('RETURN 1'), /AUTHENTICATION_REQUIRED|401/);
await rejects(c.executeCypher('RETRUN 1'), /QUERY_SYNTAX|400/);

const values = [null, true, -1, 2 ** 40, 0.1, 'Null', 'é😀'.repeat(100_000), { Int: [{}] }];
if (binary) values.push(2n ** 62n, NaN, -Infinity, Buffer.from([0, 255]));
same((await c.executeCypher('RETURN $values AS v', { values })).rows, [{ v: values }]);
same((await c.executeCypher('UNWIND range(1, 50000) AS i RETURN i')).rows.at(-1), { i: 50000 });
same((await c.executeBatch([{ cypher: 'RETURN 1 AS n' }, { cypher: 'RETURN $n AS n', params: { n: 2 } }])).map((r) => r.rows[0].n), [1, 2]);

const ada = await c.createNode(['Person'], { name: 'Ada' }), bare = await c.createNode([], {});
same([ada.labels, ada.properties], [['Person'], { name: 'Ada' }]);
same(await c.getNode(ada.id), ada);
same(await c.findNodes('Person', { name: 'Ada' }, 5), [ada]);
same((await c.updateNode(ada.id, { born: 1815 })).properties, { name: 'Ada', born: 1815 });
const knows = await c.createRelationship(ada.id, bare.id, 'KNOWS', { since: 1833 });
same([knows.type, knows.startNodeId, knows.endNodeId, knows.properties], ['KNOWS', ada.id, bare.id, { since: 1833 }]);
same(await c.getRelationship(knows.id), knows);
same((await c.getStatistics()).nodesCreated, 0); // the SDK makes these figures up itself
const info = await c.getDatabase('default');
same([info.name, info.nodeCount, info.relationshipCount, info.storageSize > 0], ['default', 2, 1, true]);
await rejects(c.getDatabase('none'), /not found/);

const binaryOnly = ['getLabels', 'getRelationshipTypes', 'getSchema', 'listDatabases', 'createDatabase', 'dropDatabase', 'getCurrentDatabase', 'switchDatabase'];
if (binary) {
  same(await c.getSchema(), { labels: ['Person'], relationshipTypes: ['KNOWS'], indexes: [] });
  same((await c.createDatabase('shop')).name, 'shop');
  ok((await c.switchDatabase('shop')).success);
  same([await c.getCurrentDatabase(), await c.findNodes('Person')], ['shop', []]);
  const { databases, defaultDatabase } = await c.listDatabases();
  same(databases.map((d) => [d.name, d.nodeCount]), [['default', 2], ['shop', 0]]);
  await rejects(c.dropDatabase('shop'));
  await c.switchDatabase(defaultDatabase);
  ok((await c.dropDatabase('shop')).success);
} else {
  for (const name of binaryOnly) await rejects(c[name]('shop'), /does not know how to route/); // before it sends anything
}

await rejects(c.deleteNode(bare.id));
await c.deleteRelationship(knows.id);
same(await c.getRelationship(knows.id), null);
await c.createRelationship(ada.id, bare.id, 'KNOWS');
await c.deleteNode(bare.id, true);
same(await c.getNode(bare.id), null);

for (const id of [`uuid:${crypto.randomUUID()}`, 'str:a b&c/é+', 'bytes:00ff', `sha256:${'a'.repeat(64)}`, `blake3:${'a'.repeat(64)}`, `sha512:${'a'.repeat(128)}`]) {
  same((await c.getNodeByExternalId(id)).node, null);
  const made = await c.createNodeWithExternalId(['Doc'], { v: 1 }, id);
  same(made.error, undefined);
  match((await c.createNodeWithExternalId(['Doc'], { v: 2 }, id)).error, /already exists/);
  for (const [policy, v] of [['match', 1], ['replace', 3]]) {
    same((await c.createNodeWithExternalId(['Doc'], { v: 3 }, id, policy)).node_id, made.node_id);
    same((await c.getNodeByExternalId(id)).node.properties, { _id: id, v });
  }
}
match((await c.createNodeWithExternalId([], {}, 'uuid:')).error, /needs a UUID/);

// Calls at once, of which some are made during the handshake.
const busy = connect({ apiKey: key }), calls = [];
for (let i = 0; i < 200; i++) {
  calls.push(busy.createNode(['Many'], { i }));
  await new Promise(setImmediate);
}
same((await Promise.all(calls)).map((n) => n.properties.i), [...calls.keys()]);

for (const client of clients) await client.close();
same([...unused], []);
console.log(`${methods.length} methods called; the SDK itself refuses ${binary ? 0 : binaryOnly.length} in this mode`);
