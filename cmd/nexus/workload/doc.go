// Package workload is what `nexus bench` and scripts/bench send: generated data, statements, and their right answers.
//
// A walk:
//
//	New         makes a workload of the table in workload.go, from fixed seeds: people.go, writes.go, searches.go
//	Data        the statements that fill an empty database for it
//	Connect     a Crowd of clients with its requests
//	Crowd       Verify compares answers with the generator's; Run measures
//
// A new workload is a row in that table and a line in docs/COMMANDS.md.
//
// It must never know which server answers, or over which protocol.
package workload
