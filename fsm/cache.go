package fsm

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/fsm/internal/imagefiles"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/files"
)

const (
	// defaultCacheMinBytes is the storage size from which a database is cached. A smaller one loads from its records in about 10 ms.
	defaultCacheMinBytes = 512 << 10
	// flushQueuedBytes is how much may wait for the journals before Step is called early.
	flushQueuedBytes = 1 << 20
	// maxEvictedBytes bounds the evicted versions that stay in memory, beyond the budget, until their images are written.
	// It also bounds a cold database that is loaded only for a new image.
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

// Cache keeps images of large databases on this node's disk, each with a journal of the writes since. From those a database loads
// much faster than from its records (see doc.go). Nothing depends on their existence.
type Cache struct {
	env     environment
	options CacheOptions
	dir     imagefiles.Directory
	work    chan struct{}

	hits, misses atomic.Uint64
	// failing is set from a reported error until an image is written, and erasing while dropDeleted waits for stepping.
	failing, erasing atomic.Bool

	mu           sync.Mutex // acquired after apply; guards the next fields
	entries      map[place]*cacheEntry
	changed      map[*cacheEntry]bool // have queued writes, or if true were dropped
	evicted      []evictedVersion
	evictedBytes uint64 // also of those being written

	stepping sync.Mutex // held while images are written or erased
	started  time.Time  // the time of the first step; guarded by stepping
}

type evictedVersion struct {
	at place
	*version
}

// cacheEntry is a database that has an image, or is in memory and large enough for one.
type cacheEntry struct {
	at      place
	files   *imagefiles.Pair
	adopted bool // from the previous run
	// lacksIndexes says that an index was still being built when the image was written.
	lacksIndexes atomic.Bool

	// The remaining fields are guarded by Cache.stepping.

	// The database has had the stamp seen since the time unchanged, and has needed an image since the time needed.
	seen              graph.VersionID
	unchanged, needed time.Time
	// The earliest times for its next image, if it is quiet or busy then.
	nextQuiet, nextBusy time.Time
}

func newCache(env environment, o CacheOptions) *Cache {
	c := &Cache{env: env, options: o, work: make(chan struct{}, 1), changed: map[*cacheEntry]bool{}}
	c.dir.CacheDir = imagefiles.CacheDir{Path: o.Dir, Files: o.Files}
	c.adoptFiles()
	return c
}

// CacheFigures are the loads of large databases from images and from records, and the size of the files.
type CacheFigures struct {
	Hits, Misses uint64
	DiskBytes    int64
}

// Figures returns the cache's figures since the machine was opened.
func (c *Cache) Figures() CacheFigures {
	return CacheFigures{c.hits.Load(), c.misses.Load(), c.dir.DiskBytes.Load()}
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
	c.entry(d.place)
	c.signal()
}

// evict offers the version that a database had when it left memory. The caller holds apply.
func (c *Cache) evict(d *database, v *version) {
	d.tracked = false
	c.mu.Lock()
	defer c.mu.Unlock()
	if v.graph != nil && c.covers(v.meta) && c.evictedBytes+v.memoryBytes <= maxEvictedBytes {
		c.evicted = append(c.evicted, evictedVersion{d.place, v})
		c.evictedBytes += v.memoryBytes
		c.signal()
	}
}

// record queues a write for its database's journal. result is the version that it has made. The caller holds apply.
func (c *Cache) record(at place, result graph.Meta, changes graph.Changes) {
	if !c.covers(result) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[at]; e != nil && e.files.Queue(changes) {
		c.changed[e] = false
	}
	if c.dir.QueuedBytes.Load() >= flushQueuedBytes {
		c.signal()
	}
}

// drop has the files of a deleted database removed. The caller holds apply.
func (c *Cache) drop(at place) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[at]; e != nil {
		c.changed[e] = true
		c.signal()
	}
}

// flushChanged carries out what record and drop have noted.
func (c *Cache) flushChanged() {
	c.mu.Lock()
	changed := c.changed
	c.changed = map[*cacheEntry]bool{}
	c.mu.Unlock()
	for e, dropped := range changed {
		if dropped {
			c.report(e.files.Remove())
		} else {
			c.flush(e)
		}
	}
}

func (c *Cache) flush(e *cacheEntry) imagefiles.State {
	state, err := e.files.Flush()
	c.report(err)
	return state
}

// report logs the first of a series of errors.
func (c *Cache) report(err error) {
	if err != nil && !c.failing.Swap(true) {
		c.env.logger.Warn("a file of the graph cache cannot be used; its database loads from its records, which is slower", "error", err)
	}
}

// current returns the applied version of a database, nil if it is gone or damaged.
func (c *Cache) current(at place) *version {
	if d := c.env.registry().find(at); d != nil && d.readError() == nil {
		return d.published.Load()
	}
	return nil
}

// forget removes an entry without an image, and lets track report its database again.
func (c *Cache) forget(e *cacheEntry) {
	c.report(e.files.Remove()) // writes may be queued for an image that was never written
	c.env.apply.Lock()
	defer c.env.apply.Unlock()
	c.mu.Lock()
	delete(c.entries, e.at)
	delete(c.changed, e)
	c.mu.Unlock()
	if d := c.env.registry().find(e.at); d != nil {
		d.tracked = false
		if v := c.current(e.at); v != nil && v.graph != nil { // it was loaded meanwhile
			c.track(d, v.meta)
		}
	}
}

// entry returns a database's entry, which it creates if necessary. The caller holds mu.
func (c *Cache) entry(at place) *cacheEntry {
	if c.entries[at] == nil {
		c.entries[at] = &cacheEntry{at: at, files: c.dir.Pair(cacheName(at), false)}
	}
	return c.entries[at]
}

func (c *Cache) find(at place) *cacheEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries[at]
}

func (c *Cache) list() []*cacheEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Values(c.entries))
}

func (c *Cache) spareBytes() int64 {
	if c.options.SpareBytes == nil {
		return 1 << 62
	}
	return c.options.SpareBytes()
}
