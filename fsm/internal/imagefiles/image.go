package imagefiles

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/files"
)

// ErrNoImage says that a pair has nothing from which to load a version, although nothing is damaged.
var ErrNoImage = errors.New("the version has no image")

// errRemoved ends a write whose files were removed meanwhile.
var errRemoved = errors.New("the image is no longer wanted")

// Write replaces the image with one of a version. The old files stay usable meanwhile, and Flush goes on. It calls pause between
// blocks, and ends if that fails. Calls for one Directory must not overlap.
func (p *Pair) Write(g *graph.Graph, pause func() error) error {
	p.mu.Lock()
	removals := p.removals
	p.state.Writing = true
	if p.state.ImageBytes == 0 {
		p.state.Last = g.Stamp()
	}
	p.mu.Unlock()
	size, err := p.dir.Write(p.name+ImageSuffix, g.WriteImage, func() error {
		err := pause()
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.removals != removals {
			return errRemoved
		}
		return err
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.Writing = false
	switch {
	case p.removals != removals:
		return p.remove()
	case err != nil && p.state.ImageBytes > 0:
		return err
	case err == nil:
		err = p.restartJournal(State{Image: g.Meta(), ImageBytes: size, Last: g.Stamp()})
	}
	if err != nil {
		return errors.Join(err, p.remove())
	}
	return nil
}

// restartJournal keeps only the entries after a new image. They go into a new file, since a load may be reading the old one.
func (p *Pair) restartJournal(next State) error {
	defer func() { p.setState(next) }()
	if !p.state.Last.After(next.Last) {
		return p.dir.Remove(p.name + JournalSuffix)
	}
	old, err := p.openJournal(os.O_RDONLY)
	if err != nil {
		return err
	}
	defer old.Close()
	if err := p.dir.Remove(p.name + JournalSuffix); err != nil {
		return err
	}
	journal, err := p.openJournal(os.O_WRONLY | os.O_CREATE | os.O_EXCL)
	if err != nil {
		return err
	}
	to := bufio.NewWriterSize(journal, 64<<10)
	for e := range readEntries(old, p.name) {
		if e.base() == next.Last {
			next.add(e)
			_, _ = to.Write(e) // Flush returns the error
		}
	}
	return errors.Join(to.Flush(), journal.Close())
}

// Load builds the version that records has, whose stamp is given. It calls pause between reads. The error is ErrNoImage, or wraps
// graph.ErrImage if the files were of no use and are removed, or is one that a load from the records would have too.
func (p *Pair) Load(records graph.Reader, stamp graph.VersionID, limit graph.ImageLimit, pause func()) (*graph.Graph, error) {
	opened, err := p.open(stamp)
	if err != nil {
		return nil, err
	}
	defer opened.close()
	opened.pause = pause
	g, err := graph.LoadImageWith(opened, opened.changes, records, limit)
	if _, large := errors.AsType[*graph.TooLargeError](err); large {
		return nil, ErrNoImage // the database may have shrunk since, or fit without its search indexes
	}
	if errors.Is(err, graph.ErrImage) {
		if opened.state.Writing { // the new image may have just overtaken the version
			return nil, ErrNoImage
		}
		return nil, errors.Join(fmt.Errorf("%s: %w", p.name, err), p.Remove())
	}
	return g, err
}

// openFiles is an image with the journal that belongs to it.
type openFiles struct {
	name    string
	state   State
	image   io.ReadCloser
	journal *files.File // nil for none
	pause   func()
}

func (p *Pair) open(stamp graph.VersionID) (*openFiles, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	err := p.flush()
	if err == nil && (p.state.ImageBytes == 0 || p.state.Image.Stamp.After(stamp) || stamp.After(p.state.Last)) {
		return nil, ErrNoImage
	}
	opened := &openFiles{name: p.name, state: p.state}
	if err == nil {
		opened.image, err = p.dir.Open(p.name + ImageSuffix)
	}
	if err == nil && p.state.JournalBytes > 0 {
		if opened.journal, err = p.openJournal(os.O_RDONLY); err != nil {
			opened.close()
		}
	}
	switch {
	case err == nil:
		return opened, nil
	case errors.Is(err, os.ErrNotExist):
		return nil, errors.Join(ErrNoImage, p.remove())
	}
	return nil, errors.Join(fmt.Errorf("%w: %v", graph.ErrImage, err), p.remove())
}

// Read implements io.Reader for the image.
func (f *openFiles) Read(into []byte) (int, error) {
	f.pause()
	return f.image.Read(into)
}

func (f *openFiles) changes(yield func(graph.Changes) bool) {
	if f.journal == nil {
		return
	}
	for e := range readEntries(f.journal, f.name) {
		f.pause()
		if !yield(e.changes()) {
			return
		}
	}
}

func (f *openFiles) close() {
	_ = f.image.Close() // nothing was written
	if f.journal != nil {
		_ = f.journal.Close()
	}
}
