package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/logstore"
)

// Survivor is the folder of a node that does not run. It is locked until Close.
type Survivor struct {
	Dir, NodeID, ClusterID string
	Epoch                  uint32
	// Time is that of the last entry in the log.
	Time time.Time
	Log  *raft.StoppedLog

	lock    *provision.DataLock
	machine *fsm.Offline
}

// OpenSurvivor opens a node's folder. It changes no more than a start would, and applies no entry.
func OpenSurvivor(dir string) (*Survivor, error) {
	return OpenSurvivorContext(context.Background(), dir)
}

// OpenSurvivorContext is OpenSurvivor for the command that ctx belongs to, which fails if the folder's disk is full.
func OpenSurvivorContext(ctx context.Context, dir string) (*Survivor, error) {
	s := &Survivor{Dir: dir}
	if err := s.open(SupervisorFrom(ctx).StoreOptions(dir)); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Survivor) open(options fsm.StoreOptions) (err error) {
	if s.NodeID, err = provision.ReadNodeID(s.Dir); err != nil || s.NodeID == "" {
		return cmp.Or(err, fmt.Errorf("%s is not the data directory of a node: it has no %s", s.Dir, provision.FileNodeID))
	}
	if err := checkOwner(s.Dir); err != nil {
		return err
	}
	if s.lock, err = provision.LockData(s.Dir); err != nil {
		return fmt.Errorf("%w; stop it first", err)
	}
	if err := FinishRecovery(s.Dir); err != nil {
		return err
	}
	if _, missing := os.Stat(filepath.Join(s.Dir, logstore.FileName)); missing != nil {
		return fmt.Errorf("%s holds no data: no node has run on it", s.Dir)
	}
	if s.machine, err = fsm.OpenOffline(fsm.Config{Dir: filepath.Join(s.Dir, provision.FolderMachine), Store: options}); err != nil {
		return err
	}
	if s.Log, err = raft.OpenStopped(s.Dir, s.machine.Snapshots()); err != nil {
		return err
	}
	if err := cmp.Or(s.machine.BeforeStart(s.Log.First, s.Log.Last, s.machine.Snapshots()), s.machine.StoreUnreadable()); err != nil {
		return err
	}
	return s.describe()
}

// checkOwner keeps root from leaving files that the node's user cannot read.
func checkOwner(dir string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	if owner := info.Sys().(*syscall.Stat_t).Uid; int(owner) != os.Geteuid() {
		return fmt.Errorf("%s belongs to user %d: run this as that user (sudo -u '#%[2]d')", dir, owner)
	}
	return nil
}

// describe finds the cluster and the time. After a kill the store may be empty, and only the log knows them.
func (s *Survivor) describe() error {
	s.ClusterID, s.Epoch = s.machine.ClusterID(), s.machine.Epoch()
	for index := s.Log.Last; index >= max(1, s.Log.First) && (s.Time.IsZero() || s.ClusterID == ""); index-- {
		entry, err := s.Log.Entry(index)
		if err != nil {
			return err
		}
		commands := fsm.CommandsOf(entry)
		s.Time = cmp.Or(s.Time, new(wallClock).read(entry, commands).time)
		for _, c := range commands {
			if first, ok := c.(*command.ClusterInit); ok {
				s.ClusterID = first.ClusterID
			}
		}
	}
	s.Time = cmp.Or(s.Time, time.UnixMilli(s.machine.LogTimeMs()))
	if s.ClusterID == "" {
		return fmt.Errorf("%s holds no data: its node was never in a cluster", s.Dir)
	}
	return nil
}

// Compare orders survivors as an election would: the one whose log ends later has every committed entry of the other.
func (s *Survivor) Compare(other *Survivor) int {
	return cmp.Or(cmp.Compare(s.Epoch, other.Epoch), cmp.Compare(s.Log.EndTerm, other.Log.EndTerm), cmp.Compare(s.Log.EndIndex, other.Log.EndIndex))
}

// copyTo fills an image with the whole log applied. The last entries may not have been acknowledged, but any may have been.
func (s *Survivor) copyTo(ctx context.Context, i *Image) (err error) {
	if i.Offline, err = i.copyOf(s.machine, i.config); err != nil {
		return err
	}
	i.Time = s.Time
	for index := i.Applied() + 1; index <= s.Log.Last; index++ {
		entry, err := s.Log.Entry(index)
		if err == nil {
			err = i.replay(ctx, entry, time.Time{})
		}
		if err != nil {
			return fmt.Errorf("apply entry %d of %s: %w", index, s.Dir, err)
		}
	}
	return nil
}

// Close closes the folder.
func (s *Survivor) Close() error {
	err := s.closeData()
	if s.lock != nil {
		err = errors.Join(err, s.lock.Release())
	}
	return err
}

func (s *Survivor) closeData() (err error) {
	if s.Log != nil {
		err = s.Log.Close()
	}
	if s.machine != nil {
		err = errors.Join(err, s.machine.Close())
	}
	s.Log, s.machine = nil, nil
	return err
}
