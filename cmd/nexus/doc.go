// Command nexus is the database server, its administration tool and its shell in one binary.
//
//	dev        runs a development cluster with two tenants and a sample graph
//	serve      runs a node; serve.go is the only place where the packages are wired together
//	query, shell, cluster, tenant, key   clients of a running cluster
//	bench      measures a running cluster
//	hub        runs a development HiveHub
//	version, completion
//
// Subpackages: config (settings), provision (files of "cluster init"), launch (processes of dev), client (HTTP), importer (files
// and steps of import), output (tables, JSON, YAML), migrate, bench with workload (what it sends) and load (its clients).
//
// Exit codes, defined in api/refusal: 0 ok, 1 failure, 2 usage, 3 not found, 4 authentication or permission,
// 5 unavailable, 6 quota, 7 conflict, 8 partly done.
package main
