package fsm

import (
	"cmp"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
)

// Apply is one goroutine, and most of its time on a follower goes into computing each write's next version. The leader's write queues do
// that side by side, so followers would limit the cluster. Before a batch is applied, the writes of different databases are therefore
// computed on several goroutines.
//
// That decides nothing. graph.Apply depends only on its input, and Apply takes a result only for the very command and the very version
// from which it was computed. Suppose that a batch has the writes A1, B1, A2, and that a quota refuses A1. A2 was computed on A1's
// result, which never becomes current, so both results are dropped. Errors and panics are dropped too, since Apply meets them again.

const (
	// minAheadBytes is the size of a batch's entries from which its writes are looked at.
	minAheadBytes = 2 << 10
	// minAheadOperations is the work for which one more goroutine is started.
	minAheadOperations = 64
)

// commandPosition is the place of a command in the log.
type commandPosition struct {
	index    uint64
	position int
}

// aheadWrite is a decoded write. If it was computed, out is its result on the version base.
type aheadWrite struct {
	command *command.GraphWrite
	base    *graph.Graph
	out     *graph.Output
}

// writeChain is a run of writes to one database, each made for the result of the one before.
type writeChain struct {
	base       *graph.Graph
	stamp      graph.VersionID // after the last write
	writes     []*aheadWrite
	operations int
}

// computeAhead returns the writes of some entries that it has decoded, and perhaps computed. The batch must not have applied anything.
func (b *batch) computeAhead(entries []*hraft.Log) map[commandPosition]*aheadWrite {
	size := 0
	for _, entry := range entries {
		size += len(entry.Data)
	}
	if size < minAheadBytes || !b.machine.offers.empty() { // a leader has the results already
		return nil
	}
	writes, chains := b.chainsOf(entries)
	computeChains(chains)
	return writes
}

// chainsOf decodes the writes of some entries, and chains those that Apply is likely to accept.
func (b *batch) chainsOf(entries []*hraft.Log) (writes map[commandPosition]*aheadWrite, chains []*writeChain) {
	defer dropPanic()
	writes = map[commandPosition]*aheadWrite{}
	byDatabase := map[*database]*writeChain{}
	for _, entry := range entries {
		if entry.Index <= b.entry || entry.Type != hraft.LogCommand || b.machine.config.skips(entry.Index) {
			continue
		}
		commands, _ := command.Unpack(entry.Data) // Apply reports what is malformed
		for i, raw := range commands {
			decoded, err := command.Decode(raw)
			c, isWrite := decoded.(*command.GraphWrite)
			if err != nil || !isWrite {
				continue
			}
			write := &aheadWrite{command: c}
			writes[commandPosition{entry.Index, i}] = write
			d := b.writes.residentTarget(c)
			if d == nil || c.Term != entry.Term {
				continue
			}
			chain := byDatabase[d]
			if chain == nil {
				chain = &writeChain{base: d.current().graph, stamp: d.current().meta.Stamp}
				byDatabase[d] = chain
				chains = append(chains, chain)
			}
			chain.extend(write)
		}
	}
	return writes, chains
}

// residentTarget returns the database of a whole write if that is in memory, and the write's stated size is within the quotas.
func (b *writeBatch) residentTarget(c *command.GraphWrite) *database {
	t, d, err := b.databases.find(c.Tenant, c.Database)
	if err != nil || c.Part != nil || d.lost || d.current().graph == nil || t.isRetained(d.Number) || b.checkStatedSize(t, d, c) != nil {
		return nil
	}
	return d
}

func (c *writeChain) extend(write *aheadWrite) {
	changes := &write.command.Changes
	if changes.Base == c.stamp {
		c.stamp = changes.Stamp
		c.writes = append(c.writes, write)
		c.operations += changes.Count
	}
}

// computeChains computes the longest chain itself, since Apply must wait for that in any case, and shares out the others. It does
// nothing if no further goroutine would pay.
func computeChains(chains []*writeChain) {
	if len(chains) < 2 {
		return
	}
	slices.SortFunc(chains, func(a, b *writeChain) int { return cmp.Compare(b.operations, a.operations) })
	shared := &chainQueue{chains: chains[1:]}
	operations := 0
	for _, chain := range shared.chains {
		operations += chain.operations
	}
	count := min(runtime.GOMAXPROCS(0)-1, len(shared.chains), operations/minAheadOperations)
	if count == 0 {
		return
	}
	var workers sync.WaitGroup
	for range count {
		workers.Go(shared.drain)
	}
	chains[0].compute()
	shared.drain()
	workers.Wait()
}

// chainQueue gives each chain to one goroutine.
type chainQueue struct {
	chains []*writeChain
	taken  atomic.Int64
}

func (q *chainQueue) drain() {
	for n := q.taken.Add(1); n <= int64(len(q.chains)); n = q.taken.Add(1) {
		q.chains[n-1].compute()
	}
}

func (c *writeChain) compute() {
	defer dropPanic()
	g := c.base
	limit := newPatience()
	for _, write := range c.writes {
		out, err := graph.Apply(graph.Input{Meta: g.Meta(), Graph: g, Changes: write.command.Changes, Pause: limit.renew()})
		if err != nil {
			return
		}
		write.base = g
		write.out = out
		g = out.Graph
	}
}

// dropPanic leaves a panic to Apply, which names the entry. It must be deferred.
func dropPanic() { _ = recover() }

// aheadWrites has the writes of a batch that were decoded ahead.
type aheadWrites struct {
	decoded map[commandPosition]*aheadWrite
	current *aheadWrite // of the command that is being applied, or nil
}

// decode returns the command at a position, and makes it the current one.
func (a *aheadWrites) decode(at commandPosition, raw []byte) (command.Command, error) {
	a.current = a.decoded[at]
	if a.current == nil {
		return command.Decode(raw)
	}
	return a.current.command, nil
}

// resultOn returns what was computed ahead for a command on a version, or nil. w may be nil.
func (w *aheadWrite) resultOn(c *command.GraphWrite, on writeBase) *graph.Output {
	if w == nil || w.command != c || w.base != on.graph {
		return nil
	}
	return w.out
}
