package views

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// MaxIdle is how long a view is kept without a use.
	MaxIdle = 5 * time.Minute
	// SweepEvery is how often the cache measures what its views keep in memory, while it has any.
	SweepEvery = 2 * time.Second
	// entryBytes is the memory of an entry besides its graph.
	entryBytes = 4 << 10
	// A view with attributes is small with up to smallEntities of its own. A database may always have smallViews of those.
	smallEntities, smallViews = 1000, 500
)

// size describes what a view has beyond that of its role. A role's own view has only bytes.
type size struct{ bytes, firstBytes, entities uint64 }

// bytes returns the memory that is accounted for an entry.
func (e *entry) bytes() uint64 {
	if e.current.view == nil {
		return 0
	}
	return entryBytes + e.size.bytes + e.columnBytes
}

// bytesBeyond is graph.Graph.BytesBeyond, which can take too little for indexes that only one of the two has filled.
func bytesBeyond(g, other *graph.Graph) uint64 {
	all := g.MemoryBytes()
	return min(all, max(g.BytesBeyond(other), all-min(all, other.MemoryBytes())))
}

func entitiesBeyond(view, other *graph.View) uint64 {
	own := view.Graph().Meta()
	others := other.Graph().Meta()
	return own.Nodes + own.Relationships - min(own.Nodes+own.Relationships, others.Nodes+others.Relationships)
}

// boundSmallViews evicts the least recently used small views of a database while all its views take more than the database itself.
// They are quick to make again, and each has search indexes of its own, so those of all users would take more than their data.
// The caller holds mu.
func (c *Cache) boundSmallViews(grown *entry) {
	if len(grown.database.entries) <= smallViews {
		return
	}
	var small []*entry
	var bytes uint64
	for _, e := range grown.database.entries {
		bytes += e.bytes()
		if e.ofRole != nil && e.size.entities <= smallEntities && e != grown && e.update == nil {
			small = append(small, e)
		}
	}
	most := grown.latest.MemoryBytes()
	if bytes <= most {
		return
	}
	slices.SortFunc(small, func(a, b *entry) int { return a.used.Compare(b.used) })
	for ; bytes > most && len(small) >= smallViews; small = small[1:] {
		bytes -= small[0].bytes()
		c.drop(small[0])
	}
}

// busy reports whether an update needs the entry.
func (e *entry) busy() bool {
	for dependant := range e.dependants {
		if dependant.update != nil {
			return true
		}
	}
	return e.update != nil
}

// startSweeping starts the goroutine that sweeps until the cache is empty, unless it runs. The caller holds mu.
func (c *Cache) startSweeping() {
	if c.sweeping {
		return
	}
	c.sweeping = true
	c.owned.Go(func() {
		for leader.Sleep(c.alive, SweepEvery) {
			kept := c.sweep()
			if len(kept) == 0 {
				return
			}
			for _, k := range kept {
				c.chargeOldVersions(k)
			}
			c.machine.Residency().Views().Reserve(0) // evicts what no longer fits
		}
	})
}

// keptVersions are the sources of a database's views.
type keptVersions struct {
	database *database
	sources  map[*graph.Graph]bool
	// copies is how often a changed page may be kept: in a source, and in the view of each role that has dependants.
	copies uint64
}

// sweep drops the views that are idle or whose database has left memory, and accounts for the columns of the others.
func (c *Cache) sweep() (kept []keptVersions) {
	c.mu.Lock()
	defer c.mu.Unlock()
	residency := c.machine.Residency()
	for place, d := range c.databases {
		k := keptVersions{d, map[*graph.Graph]bool{}, 1}
		resident := residency.Resident(place.Tenant, place.Database)
		for _, e := range d.entries {
			if !resident || time.Since(e.used) > MaxIdle && !e.busy() {
				c.drop(e)
			} else if view := e.current.view; view != nil {
				columnBytes := view.Graph().Columns().ColumnBytes()
				c.recount(d, e.columnBytes, columnBytes)
				e.columnBytes = columnBytes
				k.sources[view.Source()] = true
				k.copies += uint64(min(len(e.dependants), 1))
			}
		}
		kept = append(kept, k)
	}
	c.sweeping = len(kept) > 0
	return kept
}

// chargeOldVersions charges each source with what the next one does not share, so that no page counts twice.
func (c *Cache) chargeOldVersions(k keptVersions) {
	d := k.database
	measured := map[[2]*graph.Graph]uint64{}
	total := uint64(0)
	sources := slices.SortedFunc(maps.Keys(k.sources), func(a, b *graph.Graph) int {
		return cmp.Or(cmp.Compare(a.Stamp().Term, b.Stamp().Term), cmp.Compare(a.Stamp().Sequence, b.Stamp().Sequence))
	})
	for i, source := range sources {
		if i == len(sources)-1 {
			total += fsm.PinnedVersion{Machine: c.machine, Place: d.place, Graph: source}.Bytes()
			break
		}
		pair := [2]*graph.Graph{source, sources[i+1]}
		bytes, known := d.measured[pair] // only this goroutine uses it
		if !known {
			bytes = source.BytesBeyond(sources[i+1])
		}
		measured[pair] = bytes
		total += bytes
	}
	d.measured = measured
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.databases[d.place] == d {
		c.recount(d, d.oldBytes, total*k.copies)
		d.oldBytes = total * k.copies
	}
}

// Version returns what measures a graph from Pin for the query or the transaction that keeps it.
func (c *Cache) Version(p tenancy.Principal, place fsm.Place, g *graph.Graph) running.Version {
	if p.Restricted() {
		return pinnedView{c, place, p.Binding().Restriction(), g}
	}
	return fsm.PinnedVersion{Machine: c.machine, Place: place, Graph: g}
}

type pinnedView struct {
	cache  *Cache
	place  fsm.Place
	caller tenancy.Restriction
	graph  *graph.Graph
}

// Bytes implements running.Version: what the cache does not account for already.
func (v pinnedView) Bytes() uint64 {
	if cached := v.cache.nearest(v.place, v.caller); cached != nil {
		return v.graph.BytesBeyond(cached.Graph())
	}
	return v.graph.MemoryBytes()
}

// nearest returns the cached view of a caller, or else that of its role, or nil.
func (c *Cache) nearest(place fsm.Place, caller tenancy.Restriction) *graph.View {
	c.mu.Lock()
	defer c.mu.Unlock()
	ofRole := c.lookUp(place, caller.Only(nil))
	if ofRole == nil {
		return nil
	}
	if own := c.lookUp(place, caller.Only(ofRole.attributes)); own != nil && own.current.view != nil {
		return own.current.view
	}
	return ofRole.current.view
}

// Len returns the number of cached views.
func (c *Cache) Len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.recent.Len()
}
