// Command nexus is the database server, its administration tool and its shell in one binary.
//
// Package internal/cli has the flags and output of the commands. The work is done in subpackages:
//
//	server, config         a running node, and its settings
//	provision              the files of a cluster and its nodes: certificates, secrets, tokens
//	restore                backups and stopped nodes, brought back
//	client, output         api/client adapted to commands; tables, JSON and YAML
//	shell, console         the terminal's and the browser's way to a graph
//	importer, migrate      files into a database; a database into a tenant
//	inspect                doctor and debug
//	launch                 the processes of dev
//	bench, workload, load  a measurement, what it sends, and its clients
//
// Exit codes, defined in api/apierror: 0 ok, 1 failure, 2 usage, 3 not found, 4 authentication or permission,
// 5 unavailable, 6 quota, 7 conflict, 8 partly done.
package main
