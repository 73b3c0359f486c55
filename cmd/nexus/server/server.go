// Package server runs one node in this process. It is the stable API of cmd/nexus/internal/node, which assembles the node.
package server

import (
	"context"
	"log/slog"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/internal/node"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// StandaloneTenant is the name of the only tenant of a standalone node.
const StandaloneTenant = node.StandaloneTenant

type (
	// Release names the program, for other nodes and for clients.
	Release = node.Release
	// Reloading lets a node change settings on SIGHUP. With the zero value it reloads only its certificates.
	Reloading = node.Reloading
	// FirstNode describes the only member of a cluster that begins with restored data.
	FirstNode = node.FirstNode
)

// Run runs a node until the context ends or the node has been removed from its cluster.
func Run(ctx context.Context, c *config.Config, release Release, logger *slog.Logger) error {
	return Reloading{}.Run(ctx, c, release, logger)
}

// Join fetches the files of a node with cluster.token_file. They may hold settings, so load the configuration again before Run.
func Join(ctx context.Context, c *config.Config) error { return node.Join(ctx, c) }

// Seed lets restore fill the data directory of the node that would otherwise create an empty cluster, or returns why it does not.
func Seed(ctx context.Context, c *config.Config, logger *slog.Logger, restore func(FirstNode) error) (skipped string, err error) {
	return node.Seed(ctx, c, logger, restore)
}

// ReadStandalone opens a standalone node without serving clients, for the time of read.
func ReadStandalone(ctx context.Context, dir string, read func(*fsm.Machine, tenancy.ID) error) error {
	return node.ReadStandalone(ctx, dir, read)
}

// RecordRecovery writes a recovery to the audit log of a stopped node.
func RecordRecovery(c *config.Config, nodeID, from string) error {
	return node.RecordRecovery(c, nodeID, from)
}

// JoinEntries lists indexes as --skip-entry takes them.
func JoinEntries(entries []uint64) string { return node.JoinEntries(entries) }

// MemoryFlags returns flags that divide the memory among nodes on the same machine, unless the environment sets it.
func MemoryFlags(nodes int) []string { return node.MemoryFlags(nodes) }
