package fsm

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/fsm/internal/cachedir"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/files"
)

const (
	// defaultCacheMinBytes is the storage size from which a database is cached. A smaller one loads from its records in about 10 ms.
	defaultCacheMinBytes = 512 << 10
	// cacheQuiet is how long a database in memory must be unchanged before its image is written.
	cacheQuiet = 2 * time.Second
	// rewriteBytesPerSecond bounds how often a database that keeps changing is written again.
	rewriteBytesPerSecond = 1 << 20
	// replayWait is how long after a start an image may be ahead of the store, which a crash sets back until the log is applied.
	replayWait = time.Minute
	// maxEvictedBytes bounds the evicted versions that stay in memory, beyond the budget, until their images are written.
	maxEvictedBytes = 128 << 20
)

// CacheOptions configure the Cache. The zero value turns it off.
type CacheOptions struct {
	// Dir is a directory that holds nothing else.
	Dir   string
	Files files.System
	// MinBytes is the storage size from which a database is cached; 0 = the default.
	MinBytes uint64
	// SpareBytes returns how much more disk space the cache may take. Below zero, it gives that much back. nil means no limit.
	SpareBytes func() int64
}

// Cache keeps images of large databases on this node's disk, from which they load much faster than from their records
// (docs/specs/compact-graph.md). An image is used only for exactly its version, and nothing depends on its existence.
type Cache struct {
	env     environment
	options CacheOptions
	dir     cachedir.Dir
	work    chan struct{}

	hits, misses atomic.Uint64
	diskBytes    atomic.Int64

	mu           sync.Mutex // acquired after apply
	arrived      []place    // in memory since the last Step; guarded by mu
	evicted      []evictedVersion
	evictedBytes uint64 // also of those being written; guarded by mu, as evicted is

	stepping sync.Mutex // held by Step and SaveAll, and guards what follows
	entries  map[place]*cacheEntry
	failing  bool
}

type evictedVersion struct {
	at    place
	graph *graph.Graph
	bytes uint64
}

// cacheEntry is a database that has an image, or is in memory and large enough for one.
type cacheEntry struct {
	file      string // "" for none
	fileBytes int64
	// seen is its version since the time unchanged. It is not written before the time due.
	seen           graph.Meta
	unchanged, due time.Time
	// awaitsLog is until when a file of the previous run stays although it is not of the applied version.
	awaitsLog time.Time
}

// CacheFigures are the loads of large databases from images and from records, and the size of the images.
type CacheFigures struct {
	Hits, Misses uint64
	DiskBytes    int64
}

// Figures returns the cache's figures since the machine was opened.
func (c *Cache) Figures() CacheFigures {
	return CacheFigures{c.hits.Load(), c.misses.Load(), c.diskBytes.Load()}
}

// Work returns a channel that is signalled when Step should be called, whatever it returned last.
func (c *Cache) Work() <-chan struct{} { return c.work }

func (c *Cache) signal() {
	select {
	case c.work <- struct{}{}:
	default:
	}
}

func (c *Cache) covers(meta graph.Meta) bool {
	return c.dir.Path != "" && meta.Bytes >= cmp.Or(c.options.MinBytes, defaultCacheMinBytes)
}

// track notes that a version of a database is in memory. The caller holds apply.
func (c *Cache) track(d *database, meta graph.Meta) {
	if d.tracked || !c.covers(meta) {
		return
	}
	d.tracked = true
	c.mu.Lock()
	defer c.mu.Unlock()
	c.arrived = append(c.arrived, d.place)
	c.signal()
}

// evict offers the version that a database had when it left memory. The caller holds apply.
func (c *Cache) evict(d *database, v *version) {
	d.tracked = false
	c.mu.Lock()
	defer c.mu.Unlock()
	if v.graph != nil && c.covers(v.meta) && c.evictedBytes+v.memoryBytes <= maxEvictedBytes {
		c.evicted, c.evictedBytes = append(c.evicted, evictedVersion{d.place, v.graph, v.memoryBytes}), c.evictedBytes+v.memoryBytes
		c.signal()
	}
}

// Step removes the images of versions that are gone, and writes those that are due. It reports whether it should be called again
// in about a second. It calls pause while it writes, and ends early if that fails. The machine must be loaded.
func (c *Cache) Step(now time.Time, pause func() error) (again bool) {
	return c.step(now, pause, func(e *cacheEntry) bool { return now.Sub(e.unchanged) >= cacheQuiet && !now.Before(e.due) })
}

// SaveAll is Step for a node that stops: all images are due.
func (c *Cache) SaveAll(pause func() error) {
	c.step(time.Time{}, pause, func(*cacheEntry) bool { return true })
}

func (c *Cache) step(now time.Time, pause func() error, due func(*cacheEntry) bool) (again bool) {
	if c.dir.Path == "" {
		return false
	}
	c.stepping.Lock()
	defer c.stepping.Unlock()
	if c.entries == nil {
		c.list(now)
	}
	c.saveEvicted(now, pause)
	spare := c.spareBytes()
	for at, e := range c.entries {
		v := c.current(at)
		if now.Before(e.awaitsLog) && (v == nil || v.graph == nil) && spare >= 0 {
			continue
		}
		if e.file != "" && (v == nil || v.meta != e.seen && e.file != imageName(at, v.meta) || spare < 0) {
			spare += c.forget(e)
		}
		if v == nil || v.graph == nil && e.file == "" {
			delete(c.entries, at)
			c.untrack(at)
			continue
		}
		if v.meta != e.seen {
			e.seen, e.unchanged = v.meta, now
		}
		if e.file == "" && c.covers(v.meta) && due(e) && pause() == nil {
			c.save(at, e, v.graph, now, pause)
		}
		c.saveEvicted(now, pause)
	}
	return len(c.entries) > 0
}

// current returns the applied version of a database, nil if it is gone or damaged.
func (c *Cache) current(at place) *version {
	if d := c.env.registry().find(at); d != nil && d.readError() == nil {
		return d.published.Load()
	}
	return nil
}

// untrack lets track report a database again.
func (c *Cache) untrack(at place) {
	c.env.apply.Lock()
	defer c.env.apply.Unlock()
	if d := c.env.registry().find(at); d != nil {
		d.tracked = false
		if v := c.current(at); v != nil && v.graph != nil { // it was loaded meanwhile
			c.track(d, v.meta)
		}
	}
}

// list takes over the files of the previous run.
func (c *Cache) list(now time.Time) {
	c.entries = map[place]*cacheEntry{}
	for _, file := range c.dir.List() {
		e := &cacheEntry{file: file.Name, fileBytes: file.Bytes, awaitsLog: now.Add(replayWait)}
		c.diskBytes.Add(e.fileBytes)
		if at, ok := placeOfImage(e.file); ok && c.entries[at] == nil {
			c.entries[at] = e
		} else {
			c.forget(e)
		}
	}
}

// saveEvicted takes in what track and evict have reported.
func (c *Cache) saveEvicted(now time.Time, pause func() error) {
	c.mu.Lock()
	arrived, evicted := c.arrived, c.evicted
	c.arrived, c.evicted = nil, nil
	c.mu.Unlock()
	for _, at := range arrived {
		if e := c.entry(at); e.file != "" && !c.dir.Has(e.file) { // the load found it damaged
			c.forget(e)
		}
	}
	for i, one := range evicted {
		e, v := c.entry(one.at), c.current(one.at)
		if v != nil && v.meta == one.graph.Meta() && e.file != imageName(one.at, v.meta) {
			c.forget(e)
			c.save(one.at, e, one.graph, now, pause)
		}
		evicted[i].graph = nil
		c.mu.Lock()
		c.evictedBytes -= one.bytes
		c.mu.Unlock()
	}
}

func (c *Cache) entry(at place) *cacheEntry {
	if c.entries[at] == nil {
		c.entries[at] = &cacheEntry{}
	}
	return c.entries[at]
}

func (c *Cache) spareBytes() int64 {
	if c.options.SpareBytes == nil {
		return 1 << 62
	}
	return c.options.SpareBytes()
}

func (c *Cache) save(at place, e *cacheEntry, g *graph.Graph, now time.Time, pause func() error) {
	most := g.MemoryBytes() // an image is smaller
	e.due = now.Add(time.Duration(most/rewriteBytesPerSecond) * time.Second)
	if c.spareBytes() < int64(most) {
		return
	}
	name := imageName(at, g.Meta())
	size, err := c.dir.Write(name, g.WriteImage, pause)
	if err == nil {
		e.file, e.fileBytes, e.seen = name, size, g.Meta()
		c.diskBytes.Add(size)
	} else if !c.failing && pause() == nil {
		c.env.logger.Warn("writing to the graph cache failed; databases load from their records, which is slower", "error", err)
	}
	c.failing = err != nil
}

// forget removes an entry's file, if it has one, and returns its size.
func (c *Cache) forget(e *cacheEntry) (freed int64) {
	if e.file == "" {
		return 0
	}
	if err := c.dir.Remove(e.file); err != nil {
		c.env.logger.Warn("removing a file of the graph cache failed", "error", err)
	}
	freed, e.file, e.fileBytes = e.fileBytes, "", 0
	c.diskBytes.Add(-freed)
	return freed
}
