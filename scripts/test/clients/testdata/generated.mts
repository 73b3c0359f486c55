// A program whose paths, fields and error codes the compiler checks against /openapi.json.
import { deepStrictEqual as same } from 'node:assert';
import createClient from 'openapi-fetch';
import type { paths } from './nexus.mjs';

const connect = (key?: string) => createClient<paths>({ baseUrl: `http://${process.env.NEXUS_ADDR}`, headers: { Authorization: `Bearer ${key}` } });

const operator = connect(process.env.NEXUS_OPERATOR_KEY);
const tenant = await operator.POST('/admin/tenants', { body: { name: 'shop', limits: { max_nodes: 1, burst: null } } });
const key = await operator.POST('/admin/keys', { body: { name: 'web', tenant_id: tenant.data!.id } });
same((await operator.GET('/cluster/status')).data!.nodes.length, 3);

const shop = connect(key.data!.key);
await shop.POST('/databases', { body: { name: 'orders' } });
const params = { path: { id: (await shop.POST('/tx', { body: { database: 'orders' } })).data!.id } };
await shop.POST('/tx/{id}', { params, body: { query: 'CREATE (:Order {n: $n})', parameters: { n: 7 } } });
const { bookmark, stats } = (await shop.POST('/tx/{id}/commit', { params })).data!;
same(stats.nodes_created, 1);
const read = await shop.POST('/cypher', { body: { query: 'MATCH (o) RETURN o.n', database: 'orders', bookmark } });
same(typeof read.data === 'object' && read.data.rows, [[7]]);
same((await shop.GET('/stats', { params: { query: { database: 'orders' } } })).data!.labels, { Order: 1 });
const { error } = await shop.POST('/cypher', { body: { query: 'CREATE ()' } });
same(error?.code === 'STORAGE_QUOTA_EXCEEDED' && error.quota, 'nodes');
// @ts-expect-error: the types are exact enough to find a wrong request
same((await shop.POST('/cypher', { body: { query: 'RETURN 1', consistency: 'weak' } })).response.status, 400);
console.log('the generated client works');
