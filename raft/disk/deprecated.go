package disk

import (
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/internal/knobs"
	"github.com/hivellm/nexus/raft/internal/stall"
)

// OpenOn is Open with a watchdog. Its first argument can only be nil.
//
// Deprecated: use [OpenThrough].
func OpenOn(_ knobs.Files, directory string, watchdog *stall.Watchdog) (*Log, error) {
	return OpenThrough(files.System{}, directory, watchdog, knobs.Knobs{})
}
