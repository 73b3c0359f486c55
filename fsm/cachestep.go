package fsm

import (
	"errors"
	"time"

	"github.com/hivellm/nexus/fsm/internal/imagefiles"
	"github.com/hivellm/nexus/graph"
)

// A load replays a database's journal on its image. A long journal makes loads slow, but an image for each write would cost the size of
// the database every time. So Step estimates what the replay costs, and writes an image when that reaches half the cost of loading
// the present one (see doc.go).
//
// Invariants:
//
//   - Apply only queues. Files are written and removed here, outside its lock.
//   - The version of an image is taken between two batches of Apply, so each write is either in the image or queued for its journal.
//   - Any file may be removed at any time: the database then loads from its records.
//
// An example: an image has 4 MiB. After some 1 000 small operations, each priced at 2 KiB, the journal costs half of that. The database
// gets a new image when it has been quiet for two seconds, or after ten if it stays busy, and the journal begins again.

const (
	// A database that needs a new image gets it when it has been unchanged for cacheQuiet, or else after cacheBusy.
	cacheQuiet = 2 * time.Second
	cacheBusy  = 10 * time.Second
	// cacheSettled is how long a database must be unchanged before an image replaces files that the next erasure would remove.
	cacheSettled = 5 * time.Minute
	// rewriteBytesPerSecond bounds how often a database is written again while it is quiet, and also while it is busy.
	rewriteBytesPerSecond = 1 << 20
	// replayWait is how long after a start an image may be ahead of the store, which a crash sets back until the log is applied.
	replayWait = time.Minute

	// Replaying an operation takes about as long as loading operationCost bytes of an image, and a byte of the journal journalByteCost.
	operationCost, journalByteCost = 2048, 8
	// A journal is worth a new image at half the cost of its image. At hopelessReplay times that cost, records load faster.
	hopelessReplay = 16
	// blocksPerFlush is how much of an image is written between two flushes of the journals.
	blocksPerFlush = 32
)

func replayCost(s imagefiles.State) int64 {
	return int64(s.Operations)*operationCost + s.JournalBytes*journalByteCost
}

// Step appends to the journals, removes files that are of no use, and writes the images that are due. It reports whether it should
// be called again in about a second. It calls pause while it writes, and ends early if that fails. The machine must be loaded.
func (c *Cache) Step(now time.Time, pause func() error) (again bool) {
	return c.step(now, pause, func(e *cacheEntry, files imagefiles.State, v *version) bool { return e.due(now, files, v) })
}

// SaveAll is Step for a node that stops: first the images that are needed are due, then those that erasure would remove.
func (c *Cache) SaveAll(pause func() error) {
	c.erasing.Store(false)
	for _, all := range []bool{false, true} {
		c.step(time.Time{}, pause, func(e *cacheEntry, files imagefiles.State, v *version) bool {
			return v.graph != nil && (e.needsImage(files, v) || all && hasDeleted(files, v.meta))
		})
	}
}

func (c *Cache) step(now time.Time, pause func() error, due func(*cacheEntry, imagefiles.State, *version) bool) (again bool) {
	if c.dir.Path == "" {
		return false
	}
	c.stepping.Lock()
	defer c.stepping.Unlock()
	if c.started.IsZero() {
		c.started = now
		c.report(c.removeStrays())
	}
	c.flushChanged()
	c.saveEvicted(now, pause)
	entries := c.list()
	spare := c.spareBytes()
	for _, e := range entries {
		v := c.current(e.at) // before the flush, so that the journal has reached it
		files := c.flush(e)
		if files.ImageBytes > 0 && (spare < 0 || !c.useful(files, v, e.adopted && now.Sub(c.started) < replayWait)) {
			c.report(e.files.Remove())
			spare += files.ImageBytes + files.JournalBytes
			files = imagefiles.State{}
		}
		switch {
		case files.ImageBytes == 0 && (v == nil || v.graph == nil):
			c.forget(e)
		case v != nil && c.covers(v.meta) && due(e, files, v) && pause() == nil:
			c.save(e, nil, now, pause)
		}
		c.saveEvicted(now, pause)
	}
	return len(entries) > 0
}

// useful reports whether a version, which is nil for a database that is gone, can be loaded from files, or may be once the log is applied.
func (c *Cache) useful(files imagefiles.State, v *version, awaitsLog bool) bool {
	if v == nil || files.Image.Stamp.After(v.meta.Stamp) {
		return awaitsLog
	}
	return !v.meta.Stamp.After(files.Last) && replayCost(files)/hopelessReplay < max(files.ImageBytes, int64(v.meta.Bytes))
}

// needsImage reports whether a new image would load much faster than the files.
func (e *cacheEntry) needsImage(files imagefiles.State, v *version) bool {
	if files.ImageBytes == 0 || 2*replayCost(files) > files.ImageBytes {
		return true
	}
	return v.graph != nil && !v.graph.Schema().Unbuilt(graph.NeedAll) && (e.lacksIndexes.Load() || files.Image.SchemaVersion < v.meta.SchemaVersion)
}

// due notes the version that a step has found, and reports whether its image is to be written.
func (e *cacheEntry) due(now time.Time, files imagefiles.State, v *version) bool {
	if v.meta.Stamp != e.seen {
		e.seen = v.meta.Stamp
		e.unchanged = now
	}
	needed := e.needsImage(files, v)
	if !needed || e.needed.IsZero() {
		e.needed = now
	}
	notBefore := &e.nextQuiet
	switch quiet := now.Sub(e.unchanged); {
	case v.graph == nil && v.memoryBytes > maxEvictedBytes:
		return false
	case quiet >= cacheSettled && hasDeleted(files, v.meta):
	case needed && quiet >= cacheQuiet && (v.graph == nil || !v.graph.Schema().Unbuilt(graph.NeedAll)):
	case now.Sub(e.needed) >= cacheBusy:
		notBefore = &e.nextBusy
	default:
		return false
	}
	if now.Before(*notBefore) {
		return false
	}
	*notBefore = now.Add(time.Duration(v.memoryBytes/rewriteBytesPerSecond) * time.Second)
	return true
}

// saveEvicted writes the images that evicted versions need.
func (c *Cache) saveEvicted(now time.Time, pause func() error) {
	c.mu.Lock()
	evicted := c.evicted
	c.evicted = nil
	c.mu.Unlock()
	for i, one := range evicted {
		c.mu.Lock()
		e := c.entry(one.at)
		c.mu.Unlock()
		files := c.flush(e)
		if one.meta.Stamp.After(files.Last) {
			c.report(e.files.Remove())
			files = imagefiles.State{}
		}
		if e.needsImage(files, one.version) {
			c.save(e, one.graph, now, pause)
		}
		evicted[i].version = nil
		c.mu.Lock()
		c.evictedBytes -= one.memoryBytes
		c.mu.Unlock()
	}
}

var errErasing = errors.New("an erasure waits for the cache")

// save writes the image of a database's applied version: the one in memory, the evicted one, or the one that its files lead to.
func (c *Cache) save(e *cacheEntry, evicted *graph.Graph, now time.Time, pause func() error) {
	e.files.Expect()
	c.env.apply.Lock() // between two batches, so each write is either in the version or queued
	v := c.current(e.at)
	c.env.apply.Unlock()
	if v == nil || c.erasing.Load() || c.spareBytes() < int64(v.memoryBytes) { // an image is smaller
		return
	}
	g := v.graph
	if g == nil && evicted == nil {
		g = c.readCold(e, pause)
	} else if g == nil && evicted.Meta() == v.meta {
		g = evicted
	}
	if g == nil {
		return
	}
	blocks, stopped := 0, error(nil)
	err := e.files.Write(g, func() error {
		blocks++
		if blocks%blocksPerFlush == 1 {
			c.flushChanged()
		}
		stopped = pause()
		if c.erasing.Load() {
			stopped = errErasing
		}
		return stopped
	})
	if err == nil {
		e.needed = now
		e.lacksIndexes.Store(g.Schema().Unbuilt(graph.NeedAll))
		c.failing.Store(false)
	} else if stopped == nil {
		c.report(err)
	}
}
