package restore

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/network"
)

// SeedCluster creates the files of a new cluster in dir, as "cluster init" does, whose nodes begin with the image. The cluster has
// its own id, authority and secrets, so no node of the old one can talk to it.
func (i *Image) SeedCluster(dir string, nodes []provision.NodeSpec) (made provision.Made, err error) {
	err = i.create(dir, func(staged string) error {
		if made, err = provision.Init(staged, nodes); err != nil {
			return err
		}
		term, err := i.forkAs(fsm.Fork{ClusterID: made.ClusterID, NowMs: time.Now().UnixMilli()}, staged)
		if err != nil {
			return err
		}
		var voters []network.Contact
		var folders []string
		for k, n := range made.Nodes {
			voters = append(voters, network.Contact{ID: n.ID, Peer: n.Peer()})
			folders = append(folders, n.Dir)
			made.Nodes[k].Dir = filepath.Join(dir, n.Name)
		}
		return i.seed(term, voters, folders...)
	})
	return made, err
}

// SeedStandalone creates the folder of a standalone node that begins with the image.
func (i *Image) SeedStandalone(dir string) error {
	return i.create(dir, func(staged string) error {
		if err := provision.Standalone(staged); err != nil {
			return err
		}
		clusterID, err := provision.StandaloneID(staged)
		if err != nil {
			return err
		}
		nodeID, err := provision.ReadNodeID(staged)
		if err != nil {
			return err
		}
		term, err := i.forkAs(fsm.Fork{ClusterID: clusterID, Standalone: true}, staged)
		if err != nil {
			return err
		}
		return i.seed(term, []network.Contact{{ID: nodeID}}, staged)
	})
}

// PrepareTarget creates the folder for a restore, or checks that it is empty.
func PrepareTarget(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	files, err := os.ReadDir(dir)
	if slices.ContainsFunc(files, func(f fs.DirEntry) bool { return f.Name() != "lost+found" }) {
		return fmt.Errorf("%s is not empty: a restore creates a new cluster in a new directory, and overwrites nothing", dir)
	}
	return err
}

// create fills a hidden folder and then moves its content to dir: the files of a node without its data would start an empty
// cluster. Afterwards only the registry of the image can be read.
func (i *Image) create(dir string, fill func(staged string) error) error {
	if i.Tenant != "" {
		return fmt.Errorf(`this is the export of tenant %s, not a backup of a cluster: use "nexus tenant import"`, i.Tenant)
	}
	staged, err := os.MkdirTemp(dir, ".unfinished-")
	if err != nil {
		return err
	}
	i.supervisor.Temporary(staged)
	defer os.RemoveAll(staged)
	if err := fill(staged); err != nil {
		return err
	}
	if err := i.Offline.Close(); err != nil { // its last writes must not fail a restore that is in place
		return err
	}
	return i.supervisor.Commit(func() error { return moveContent(staged, dir) })
}

// moveContent moves all that is in a folder to another one or, after an error, leaves nothing there.
func moveContent(from, to string) error {
	files, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if at := slices.IndexFunc(files, func(file fs.DirEntry) bool { return file.Name() == logstore.FileName }); at >= 0 {
		files = slices.Concat(files[:at], files[at+1:], files[at:at+1]) // it says that the directory has a node, so it comes last
	}
	for k, file := range files {
		if err := provision.Move(filepath.Join(from, file.Name()), filepath.Join(to, file.Name())); err != nil {
			for _, tried := range files[:k+1] {
				if _, moved := os.Lstat(filepath.Join(from, tried.Name())); errors.Is(moved, fs.ErrNotExist) {
					err = errors.Join(err, os.RemoveAll(filepath.Join(to, tried.Name())))
				}
			}
			return err
		}
	}
	return nil
}

// forkAs gives the image to another cluster, with the operator key whose hash is in dir.
func (i *Image) forkAs(fork fsm.Fork, dir string) (term uint64, err error) {
	operator, err := provision.ReadOperator(dir)
	if err != nil {
		return 0, err
	}
	operator.CreatedAtMs = time.Now().UnixMilli()
	fork.Operator = operator
	fork.Withdrawn = i.Withdrawn
	return i.Fork(fork)
}

// seed writes a machine and a log into each data directory, from one reading of the image.
func (i *Image) seed(term uint64, voters []network.Contact, dirs ...string) error {
	stream, err := i.Recovery().Stream()
	if err != nil {
		return err
	}
	defer stream.Close()
	return fanOut(interruptible{stream, i.supervisor}, len(dirs), func(k int, copied io.ReadCloser) error {
		machine, err := receive(copied, fsm.Config{Dir: filepath.Join(dirs[k], provision.FolderMachine), Store: i.supervisor.StoreOptions(dirs[k])})
		if err != nil {
			return err
		}
		return errors.Join(raft.Seed(dirs[k], machine, machine.Snapshots(), term, voters), machine.Close())
	})
}

// fanOut lets n readers read all of a stream at once. The error of one ends the others.
func fanOut(stream io.Reader, n int, read func(k int, copied io.ReadCloser) error) error {
	var readers errgroup.Group
	pipes := make([]*io.PipeWriter, n)
	all := io.Discard
	for k := range n {
		out, in := io.Pipe()
		pipes[k], all = in, io.MultiWriter(all, in)
		readers.Go(func() error {
			err := read(k, out)
			out.CloseWithError(err)
			return err
		})
	}
	_, err := io.Copy(all, stream)
	for _, in := range pipes {
		in.CloseWithError(err)
	}
	return cmp.Or(err, readers.Wait())
}

// copyOf copies a machine as a snapshot travels, with all its checks.
func (i *Image) copyOf(source *fsm.Offline, config fsm.Config) (*fsm.Offline, error) {
	stream, err := source.Recovery().Stream()
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	return receive(interruptible{stream, i.supervisor}, config)
}

// interruptible is a stream that ends with an error once its command is interrupted.
type interruptible struct {
	io.ReadCloser
	supervisor *Supervisor
}

// Read implements io.Reader.
func (r interruptible) Read(p []byte) (int, error) {
	if err := r.supervisor.Err(); err != nil {
		return 0, err
	}
	return r.ReadCloser.Read(p)
}

func receive(stream io.ReadCloser, config fsm.Config) (*fsm.Offline, error) {
	machine, err := fsm.OpenOffline(config)
	if err != nil {
		return nil, err
	}
	if err := machine.Restore(stream); err != nil {
		return nil, errors.Join(err, machine.Close())
	}
	return machine, nil
}
