// Package clitest lets the simulation run the shipped commands, whose package is internal. No product code imports it.
package clitest

import "github.com/hivellm/nexus/cmd/nexus/internal/cli"

// Run runs a command line and returns its exit code.
var Run = cli.Run
