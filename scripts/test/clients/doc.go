// Package clients runs short programs on published packages against a follower of a cluster of real processes: @hivehub/nexus-sdk
// in both of its modes, a client that is generated from /openapi.json, Neo4j's drivers, LangChain.js and @neo4j/graphql.
// It also runs HiveHub's SDK against `nexus hub`. `make clients` installs them and runs the test.
package clients
