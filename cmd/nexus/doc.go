// Command nexus is the database server, its administration tool and its shell in one binary.
//
// The package cli parses the flags of the commands and prints their results. The other packages do the work:
//
//	node, config     a running node, and its settings
//	provision        the files of a cluster and its nodes: certificates, secrets and tokens
//	backup           scheduled backups, their targets, and restores
//	client, output   api/client adapted to commands; tables, JSON and YAML
//	shell, console   queries in a terminal and in a browser
//	importer         imports files, or a running Neo4j
//	eachtenant       runs scripts and migrations in many tenants
//	inspect          the doctor, and bundles for debugging
//	bench            measures a running cluster
//
// Exit codes, defined in api/apierror: 0 ok, 1 failure, 2 usage, 3 not found, 4 authentication or permission,
// 5 unavailable, 6 quota, 7 conflict, 8 partly done.
package main
