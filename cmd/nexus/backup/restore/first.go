package restore

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/tenancy"
)

// WorkDir returns an empty directory inside a data directory, for the work of a restore into it. It deletes what an interrupted
// restore left there.
func WorkDir(dataDir string) (string, error) {
	dir := filepath.Join(dataDir, ".restoring")
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	return dir, os.Mkdir(dir, 0o700)
}

// SeedFirst writes the image to a data directory without state, as the only member of a cluster whose secrets exist already.
// work is a directory on the same file system. Afterwards the image can only be closed.
func (i *Image) SeedFirst(dataDir, work, clusterID string, self network.Contact, operator tenancy.KeyRecord) error {
	if clusterID == i.ClusterID() {
		return fmt.Errorf("the backup is of cluster %s, and so are these secrets: a restored cluster needs new ones, so that no old node can reach it", clusterID)
	}
	seeded := filepath.Join(work, "seeded")
	if err := os.Mkdir(seeded, 0o700); err != nil {
		return err
	}
	err := i.create(seeded, func(staged string) error {
		fork := fsm.Fork{ClusterID: clusterID, Withdrawn: i.Withdrawn, NowMs: time.Now().UnixMilli()}
		if _, known := i.Registry().Key(operator.ID); !known {
			operator.CreatedAtMs = time.Now().UnixMilli()
			fork.Operator = &operator
		}
		term, err := i.Fork(fork)
		if err != nil {
			return err
		}
		return i.seed(term, []network.Contact{self}, staged)
	})
	if err != nil {
		return err
	}
	return moveContent(seeded, dataDir)
}
