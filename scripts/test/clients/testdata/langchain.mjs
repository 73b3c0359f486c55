// Uses the vector store, the graph and the chat history of LangChain.js. Embeddings are counts of words, so no model is called.
import { deepStrictEqual as same } from 'node:assert';
import { Neo4jGraph } from '@langchain/community/graphs/neo4j_graph';
import { Neo4jChatMessageHistory } from '@langchain/community/stores/message/neo4j';
import { Neo4jVectorStore } from '@langchain/community/vectorstores/neo4j_vector';

const login = { url: process.env.NEXUS_BOLT, username: 'neo4j', password: process.env.NEXUS_API_KEY };
const embed = (text) => ['pear', 'plum', 'jam'].map((word) => text.split(word).length - 0.9);
const embeddings = { embedQuery: async (text) => embed(text), embedDocuments: async (texts) => texts.map(embed) };
const contents = async (documents) => (await documents).map((document) => document.pageContent);

const hybrid = await Neo4jVectorStore.fromTexts(['pear', 'plum', 'plum jam'], [{ year: 1 }, { year: 2 }, { year: 3 }], embeddings, { ...login, searchType: 'hybrid' });
same(await contents(hybrid.similaritySearch('jam', 1)), ['plum jam']);
const store = await Neo4jVectorStore.fromExistingIndex(embeddings, { ...login, indexName: 'vector' });
same(await contents(store.similaritySearch('plum', 2)), ['plum', 'plum jam']);
same(await contents(store.similaritySearch('plum', 1, { filter: { year: { $gt: 2 } } })), ['plum jam']);

const graph = await Neo4jGraph.initialize({ ...login, enhancedSchema: true });
await graph.query("CREATE (:Cook {name: 'Ada'})-[:MAKES {jars: 3}]->(:Jam {fruit: 'plum'})");
await graph.refreshSchema();
same(graph.getStructuredSchema().relationships, [{ start: 'Cook', type: 'MAKES', end: 'Jam' }]);

const history = await Neo4jChatMessageHistory.initialize({ ...login, sessionId: 'kitchen' });
await history.addUserMessage('Which jam?');
await history.addAIMessage('Plum.');
same((await history.getMessages()).map((message) => message.content), ['Which jam?', 'Plum.']);
await Promise.all([hybrid, store, graph, history].map((one) => one.close()));
