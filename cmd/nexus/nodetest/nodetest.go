// Package nodetest lets api/apitest start the shipped node, whose package is internal. No product code imports it.
package nodetest

import "github.com/hivellm/nexus/cmd/nexus/internal/node"

// The types are documented in cmd/nexus/internal/node.
type (
	Node        = node.Node
	Components  = node.Components
	Environment = node.Environment
	Overrides   = node.Overrides
	Release     = node.Release
	Reloading   = node.Reloading
)

// Start starts a node.
var Start = node.Start
