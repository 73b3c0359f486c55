package imagefiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/files"
)

// The names of a pair's files end in these.
const (
	ImageSuffix   = ".image"
	JournalSuffix = ".journal"
)

// maxQueuedBytes bounds the writes of all databases that wait for Flush. One that does not fit leaves a gap.
const maxQueuedBytes = 32 << 20

// Directory is what the pairs of a node share.
type Directory struct {
	CacheDir
	// DiskBytes is the size of their files, and QueuedBytes the size of the writes that wait for Flush.
	DiskBytes, QueuedBytes atomic.Int64
}

// Pair is the image and the journal of one database. It is safe for concurrent use.
type Pair struct {
	dir  *Directory
	name string

	// queueing guards the next fields. Apply takes it, so it is never held during a call to the disk.
	queueing  sync.Mutex
	recording bool
	queue     []byte

	mu     sync.Mutex // acquired before queueing; guards the files and what follows
	unread bool       // the files are of the previous run
	state  State
	// removals counts the calls of remove, so that a load or a write notices one.
	removals uint64
}

// State describes the files of a pair.
type State struct {
	// Image is the version of the image, if ImageBytes is not 0.
	Image                    graph.Meta
	ImageBytes, JournalBytes int64
	// Last is the stamp at which the journal ends, and Operations their number in it.
	Last       graph.VersionID
	Operations uint64
	// Writing says that a new image is being written.
	Writing bool
}

// Pair returns the pair with a name. found says that the previous run has left an image.
func (dir *Directory) Pair(name string, found bool) *Pair {
	return &Pair{dir: dir, name: name, recording: found, unread: found}
}

// Queue copies an applied write for Flush, if there is an image or one is expected. It reports whether the queue was empty before.
func (p *Pair) Queue(c graph.Changes) (first bool) {
	p.queueing.Lock()
	defer p.queueing.Unlock()
	before := len(p.queue)
	if !p.recording || p.dir.QueuedBytes.Load()+int64(len(c.Ops)) > maxQueuedBytes {
		return false
	}
	p.queue = appendEntry(p.queue, c)
	p.dir.QueuedBytes.Add(int64(len(p.queue) - before))
	return before == 0
}

// Expect makes Queue keep writes. The version for Write must be taken after it.
func (p *Pair) Expect() { p.setRecording(true) }

func (p *Pair) setRecording(on bool) {
	p.queueing.Lock()
	defer p.queueing.Unlock()
	p.recording = on
}

func (p *Pair) takeQueue() (taken []byte) {
	p.queueing.Lock()
	defer p.queueing.Unlock()
	taken, p.queue = p.queue, nil
	p.dir.QueuedBytes.Add(-int64(len(taken)))
	return taken
}

// Flush appends the queued writes to the journal. After an error, the files are removed.
func (p *Pair) Flush() (State, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	err := p.flush()
	return p.state, err
}

func (p *Pair) flush() (err error) {
	if p.unread {
		p.unread = false
		err = p.adopt()
	}
	if queue := p.takeQueue(); err == nil && len(queue) > 0 {
		err = p.extend(queue)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("%s: %w", p.name, err), p.remove())
	}
	return nil
}

// adopt reads the state of the previous run's files.
func (p *Pair) adopt() error {
	info, err := p.dir.Files.Stat(p.path(ImageSuffix))
	if err != nil {
		return err
	}
	image, err := p.dir.Open(p.name + ImageSuffix)
	if err != nil {
		return err
	}
	defer image.Close()
	meta, err := graph.ImageMeta(image)
	if err != nil {
		return err
	}
	next := State{Image: meta, ImageBytes: info.Size(), Last: meta.Stamp}
	journal, err := p.openJournal(os.O_RDWR)
	if err == nil {
		for e := range readEntries(journal, p.name) {
			if e.base() != next.Last && e.stamp().After(meta.Stamp) {
				break
			}
			next.add(e)
		}
		err = errors.Join(journal.Truncate(next.JournalBytes), journal.Close())
	}
	p.setState(next)
	return unlessMissing(err)
}

// add counts an entry of the journal. After a crash in Write, the first ones can be older than the image.
func (s *State) add(e entry) {
	if e.stamp().After(s.Last) {
		s.Last = e.stamp()
	}
	s.JournalBytes += int64(len(e))
	s.Operations += e.word(wordOperations)
}

// extend appends those entries that continue the chain.
func (p *Pair) extend(queue []byte) error {
	next, chained := p.state, queue[:0]
	for len(queue) > 0 {
		e := entry(queue[:entry(queue).word(wordLength)])
		queue = queue[len(e):]
		if !e.stamp().After(next.Last) {
			continue
		}
		if e.base() != next.Last || next.ImageBytes == 0 && !next.Writing {
			return p.remove()
		}
		e.seal(p.name)
		next.add(e)
		chained = append(chained, e...)
	}
	if len(chained) == 0 {
		return nil
	}
	if next.ImageBytes > 0 && !p.dir.Has(p.name+ImageSuffix) { // an operator may empty the cache
		return p.remove()
	}
	journal, err := p.openJournal(os.O_WRONLY | os.O_CREATE)
	if err != nil {
		return err
	}
	size, err := journal.Size()
	if err == nil && size != p.state.JournalBytes {
		err = fmt.Errorf("the journal has %d bytes instead of %d", size, p.state.JournalBytes)
	}
	if err == nil {
		_, err = journal.WriteAt(chained, size)
	}
	p.setState(next)
	return errors.Join(err, journal.Close())
}

// Remove removes both files, and ends a Write.
func (p *Pair) Remove() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.remove()
}

func (p *Pair) remove() error {
	p.setRecording(false)
	p.takeQueue()
	p.unread = false
	p.removals++
	p.setState(State{Writing: p.state.Writing})
	return errors.Join(p.dir.Remove(p.name+ImageSuffix), p.dir.Remove(p.name+JournalSuffix))
}

func (p *Pair) setState(next State) {
	p.dir.DiskBytes.Add(next.ImageBytes + next.JournalBytes - p.state.ImageBytes - p.state.JournalBytes)
	p.state = next
}

func (p *Pair) path(suffix string) string { return filepath.Join(p.dir.Path, p.name+suffix) }

func (p *Pair) openJournal(flag int) (*files.File, error) {
	return p.dir.Files.Open(p.path(JournalSuffix), flag)
}

func unlessMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}
