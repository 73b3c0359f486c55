package cells

import (
	"cmp"
	"context"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// diskFactor is how often a copy lies on a disk for a while: in the log, in the store, and in a compaction's output.
	diskFactor = 3
	// claimFor is how long room is kept for an attempt that has not begun to arrive.
	claimFor = 2 * retryFor
	// measureEvery is the amount of arriving data after which the disks of all nodes are measured again.
	measureEvery = 8 << 20
)

// askRoom asks a cell what it can take.
var askRoom = method[claim, offer]{name: "room"}

// claim is the size of a tenant. Epoch is that of the attempt for which the room is to be kept, or 0.
type claim struct {
	Tenant       tenancy.ID
	Epoch, Bytes uint64

	at time.Time
}

// space is what a node can take: on its disk, and of one tenant in memory.
type space struct{ DiskBytes, MemoryBytes uint64 }

var unlimited = space{math.MaxUint64, math.MaxUint64}

// offer is the room and the limits of a cell.
type offer struct {
	// Space is the least among the nodes that answer.
	Space space
	Level uint32
	// ClaimedBytes is the size of the other tenants that arrive.
	StoredBytes, ClaimedBytes, MaxDatabaseBytes uint64
}

// intake keeps arriving tenants within a target's room, on its leader. It is safe for concurrent use.
type intake struct {
	*Config
	nodes      *nodes
	unmeasured atomic.Int64

	mu     sync.Mutex
	claims map[tenancy.ID]claim // guarded by mu
}

func newIntake(c *Config, l *links, n *nodes) *intake {
	in := &intake{Config: c, nodes: n, claims: map[tenancy.ID]claim{}}
	askRoom.serve(l, func(ctx context.Context, _ tenancy.CellID, wanted claim) (offer, error) {
		if residence, _ := c.Machine.Registry().Residence(wanted.Tenant); residence.Phase == tenancy.PhaseDiverged {
			return offer{}, apierror.New(apierror.Conflict, `Cell %s keeps a diverged copy of tenant %s: export it if you need it, and delete it with "nexus cell discard %[1]s %[2]s"`,
				c.nameOf(c.cells().Self), wanted.Tenant)
		}
		return offer{
			ClaimedBytes: in.claim(wanted), Space: n.space(ctx), Level: c.Machine.FeatureLevel(), StoredBytes: c.Machine.DiskUsage(),
			MaxDatabaseBytes: c.maxDatabaseBytes(),
		}, nil
	})
	return in
}

func (c *Config) maxDatabaseBytes() uint64 {
	return cmp.Or(c.Machine.MaxDatabaseBytes(), fsm.DefaultMaxDatabaseBytes)
}

// claim notes a claim, forgets those whose attempts have ended, and returns the sum of the others.
func (in *intake) claim(wanted claim) (othersBytes uint64) {
	registry := in.Machine.Registry()
	in.mu.Lock()
	defer in.mu.Unlock()
	for id, c := range in.claims {
		residence, _ := registry.Residence(id)
		arrives := residence.Move == c.Epoch && residence.Phase == tenancy.PhaseArriving
		if awaited := residence.Move < c.Epoch && time.Since(c.at) < claimFor; !arrives && !awaited {
			delete(in.claims, id)
		} else if id != wanted.Tenant {
			othersBytes += c.Bytes
		}
	}
	wanted.at = time.Now()
	if wanted.Epoch != 0 {
		in.claims[wanted.Tenant] = wanted
	}
	return othersBytes
}

// checkPiece ends a copy before it makes a disk refuse the writes of other tenants. Data may have grown since the source's check.
// The error's code has the source give the move up.
func (in *intake) checkPiece(ctx context.Context, p *piece) error {
	sizeBytes := 0
	for _, changes := range p.Changes {
		sizeBytes += len(changes.Ops)
	}
	room := in.Node.DiskRoomBytes()
	if in.unmeasured.Add(int64(sizeBytes)) >= measureEvery {
		in.unmeasured.Store(0)
		room = in.nodes.space(ctx).DiskBytes
	}
	if diskFactor*uint64(sizeBytes) >= room {
		return apierror.New(apierror.BadRequest, "A disk of cell %s has no room for the rest of the tenant", in.nameOf(in.cells().Self))
	}
	return nil
}
