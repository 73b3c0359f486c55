package restore

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/network"
)

// A recovery is prepared in preparingName, and has happened once that is called recoveredName: from then on every start moves
// what is still in it into place.
const (
	preparingName = "recovering"
	recoveredName = "recovered-"
	keptName      = "before-recovery-"
)

// Recover makes the survivor the only member of its cluster, in a new epoch, and returns the folder with what it replaced.
// record is called when all is prepared; its error leaves the node as it was. Afterwards the survivor can only be closed.
func (s *Survivor) Recover(ctx context.Context, skip []uint64, record func() error) (kept string, err error) {
	staged := filepath.Join(s.Dir, preparingName)
	if err := cmp.Or(os.RemoveAll(staged), os.Mkdir(staged, 0o700)); err != nil {
		return "", err
	}
	supervisor := SupervisorFrom(ctx)
	supervisor.Temporary(staged)
	defer os.RemoveAll(staged)
	if err := errors.Join(s.prepare(ctx, staged, skip), s.closeData()); err != nil {
		return "", err
	}
	err = supervisor.Commit(func() error {
		if err := record(); err != nil {
			return err
		}
		stamp := time.Now().UTC().Format(storage.NameTime)
		if err := provision.Move(staged, filepath.Join(s.Dir, recoveredName+stamp)); err != nil {
			return err
		}
		kept = filepath.Join(s.Dir, keptName+stamp)
		return FinishRecovery(s.Dir)
	})
	return kept, err
}

func (s *Survivor) prepare(ctx context.Context, staged string, skip []uint64) (err error) {
	image, err := build(ctx, staged, skip, func(i *Image) error {
		if err := s.copyTo(ctx, i); err != nil {
			return err
		}
		return i.Recount(ctx)
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, image.Close()) }()
	fork := fsm.Fork{ClusterID: s.ClusterID, AfterTerm: s.Log.CurrentTerm, Nonce: rand.Text(), NowMs: time.Now().UnixMilli()}
	var voters []network.Contact
	for _, member := range s.Log.Members {
		if member.ID == s.NodeID {
			voters = append(voters, member)
		} else {
			fork.Lost = append(fork.Lost, member.ID)
		}
	}
	if len(voters) == 0 || image.RemovedMember(s.NodeID) {
		return fmt.Errorf(`the node of %s is not a member: make a new cluster of its data with "nexus backup restore"`, s.Dir)
	}
	term, err := image.Fork(fork)
	if err != nil {
		return err
	}
	return image.seed(term, voters, staged)
}

// FinishRecovery completes a recovery of a locked data directory, if there is one. It can be interrupted anywhere.
func FinishRecovery(dir string) error {
	files, err := os.ReadDir(dir)
	for _, file := range files {
		if stamp, found := strings.CutPrefix(file.Name(), recoveredName); found {
			if _, other := time.Parse(storage.NameTime, stamp); other == nil {
				return exchange(dir, filepath.Join(dir, file.Name()), filepath.Join(dir, keptName+stamp))
			}
		}
	}
	return err
}

// exchange moves the old state to kept, and then the new one from staged. The old log moves last, so that it tells how far an
// earlier attempt came.
func exchange(dir, staged, kept string) error {
	state := []string{provision.FolderMachine, provision.FolderSpending, logstore.SegmentsName, logstore.FileName}
	move := func(from, to string) error {
		for _, name := range state {
			if err := provision.Move(filepath.Join(from, name), filepath.Join(to, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("finish the recovery: %w", err)
			}
		}
		return nil
	}
	if _, missing := os.Stat(filepath.Join(kept, logstore.FileName)); missing != nil {
		if err := os.MkdirAll(kept, 0o700); err != nil {
			return err
		}
		if err := move(dir, kept); err != nil {
			return err
		}
	}
	if err := move(staged, dir); err != nil {
		return err
	}
	return os.RemoveAll(staged)
}
