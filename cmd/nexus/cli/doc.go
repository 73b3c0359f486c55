// Package cli has the commands of nexus: their flags, their output and their exit codes. The packages that cmd/nexus lists do
// the work. Tests call Run with a command line and streams.
//
// A new command has a file here, an example in examples.go and a mention on the manual's page about its subject.
package cli
