package autobackup

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

// A cluster that has lost its data may come back with its old id, empty or from a copy of its disks. The target then holds
// what is left of that data, and must be neither continued nor pruned.
var (
	errRefounded  = errors.New("the target holds the backups of an earlier cluster with the same id: restore from them, or set another backup.target")
	errRolledBack = errors.New("the target holds later data than this cluster, whose disks were rolled back: restore from it, or set another backup.target")
)

// checkOwner returns errRefounded if the history in the target is not this cluster's, and records the owner of a new one.
func (s *scheduler) checkOwner(ctx context.Context) error {
	owner, err := s.log.Owner(ctx)
	switch own := s.config.Node.OperatorKeyTimes(); {
	case err != nil || len(own) == 0:
		return err
	case owner.FoundedMs == 0:
		return s.log.SetOwner(ctx, storage.Owner{FoundedMs: own[0]})
	case !slices.Contains(own, owner.FoundedMs):
		return errRefounded
	}
	return nil
}

// confirm returns once the node's data is current, and notes if the target was further even so.
func (k *Keeper) confirm(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stored := k.view().lastIndex()
	if err := k.config.Node.Confirm(ctx); err != nil {
		return err
	}
	if k.config.Node.Applied() < stored {
		k.update(func(v *view) { v.ahead = stored })
	}
	return nil
}

func (v view) lastIndex() uint64 { return max(v.newest.Index, v.head.Index) }

// rolledBack stays true when the cluster's index overtakes the target's.
func (v view) rolledBack() bool { return v.ahead != 0 }
