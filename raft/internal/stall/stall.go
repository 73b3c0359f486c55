// Package stall keeps a name that the signature of the deprecated disk.OpenOn has.
package stall

import "github.com/hivellm/nexus/raft/files"

// Watchdog is [files.Watchdog].
type Watchdog = files.Watchdog
