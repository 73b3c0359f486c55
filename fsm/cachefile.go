package fsm

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/imagefiles"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// cacheName names the files of a database. Another release may lay out memory or order values differently, so it has its own.
func cacheName(at place) string {
	return fmt.Sprintf("%d-%d.v%d", at.tenant.Number(), at.database, command.FeatureLevel)
}

// placeOfFile returns the database of an image or a journal of this release.
func placeOfFile(name string) (at place, ok bool) {
	var tenant uint64
	_, err := fmt.Sscanf(name, "%d-%d.", &tenant, &at.database)
	at.tenant = tenancy.IDFromNumber(tenant)
	suffix := strings.TrimPrefix(name, cacheName(at))
	return at, err == nil && (suffix == imagefiles.ImageSuffix || suffix == imagefiles.JournalSuffix)
}

// adoptFiles takes over the images of the previous run, before Apply repeats that run's last writes.
func (c *Cache) adoptFiles() {
	c.entries = map[place]*cacheEntry{}
	if c.dir.Path == "" {
		return
	}
	for _, file := range c.dir.List() {
		if at, ok := placeOfFile(file.Name); ok && strings.HasSuffix(file.Name, imagefiles.ImageSuffix) {
			c.entries[at] = &cacheEntry{at: at, files: c.dir.Pair(cacheName(at), true), adopted: true}
		}
	}
}

// removeStrays removes the files that belong to no image of this release. No image may be being written.
func (c *Cache) removeStrays() (err error) {
	for _, file := range c.dir.List() {
		at, ok := placeOfFile(file.Name)
		if e := c.find(at); !ok || e == nil || c.flush(e).ImageBytes == 0 {
			err = errors.Join(err, c.dir.Remove(file.Name))
		}
	}
	return err
}

// load builds the version that records has, from its image if there is one, and reports whether there was.
func (c *Cache) load(at place, records graph.Reader, limit graph.ImageLimit) (g *graph.Graph, cached bool, err error) {
	if meta, err := graph.LoadMeta(records); err == nil && c.covers(meta) {
		if g, err = c.read(c.find(at), records, meta.Stamp, limit, func() {}); err != nil {
			return nil, false, err
		}
		if g != nil {
			c.hits.Add(1)
			return g, true, nil
		}
		c.misses.Add(1)
	}
	g, err = graph.LoadWithin(records, limit.Bytes)
	return g, false, err
}

// read loads a version from the files of an entry, which may be nil. It returns nil if they are of no use.
func (c *Cache) read(e *cacheEntry, records graph.Reader, stamp graph.VersionID, limit graph.ImageLimit, pause func()) (*graph.Graph, error) {
	if e == nil {
		return nil, nil
	}
	g, err := e.files.Load(records, stamp, limit, pause)
	switch {
	case err == nil:
		e.lacksIndexes.Store(g.Schema().Unbuilt(graph.NeedAll))
	case errors.Is(err, graph.ErrSlowReplay): // the files are gone, so the database gets a new image
	case errors.Is(err, graph.ErrImage):
		c.env.logger.Warn("a file of the graph cache is damaged; the database is loaded from its records", "error", err)
	case !errors.Is(err, imagefiles.ErrNoImage):
		return nil, err
	}
	return g, nil
}

// readCold loads a database from its files without making it resident. It returns nil if that fails; a real load reports why.
func (c *Cache) readCold(e *cacheEntry, pause func() error) (g *graph.Graph) {
	_ = c.env.readRecords(e.at, func(records graph.Reader) error {
		meta, err := graph.LoadMeta(records)
		if err == nil {
			g, err = c.read(e, records, meta.Stamp, graph.ImageLimit{Bytes: maxEvictedBytes, WithSearches: maxEvictedBytes}, func() { _ = pause() })
		}
		return err
	})
	return g
}

// dropDeleted removes the files that may have deleted data. It returns false while an image is being written, which ends soon.
func (c *Cache) dropDeleted() (done bool, err error) {
	if c.dir.Path == "" {
		return true, nil
	}
	done = c.stepping.TryLock()
	c.erasing.Store(!done)
	if !done {
		return false, nil
	}
	defer c.stepping.Unlock()
	defer c.signal()
	for _, e := range c.list() {
		v := c.current(e.at)
		if state := c.flush(e); state.ImageBytes > 0 && (v == nil || hasDeleted(state, v.meta)) {
			err = errors.Join(err, e.files.Remove())
		}
	}
	return true, errors.Join(err, c.removeStrays())
}

// hasDeleted reports whether files may have data that a version lacks: unless each operation since the image has created an entity.
func hasDeleted(files imagefiles.State, now graph.Meta) bool {
	if files.JournalBytes == 0 {
		return files.Image != now
	}
	return files.Last != now.Stamp || files.Image.Nodes+files.Image.Relationships+files.Operations != now.Nodes+now.Relationships
}
