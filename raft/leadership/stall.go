package leadership

import (
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/reserve"
)

// stallCheckEvery is the time between two looks at the watchdog.
const stallCheckEvery = 500 * time.Millisecond

// ResignWhenStalled gives up leadership whenever this node's disk is stalled and the others can do without it (R28). It runs until
// the node stops.
//
// A call that hangs may hold any lock of the log, the store or the state machine, and the node's own log file may be on the same
// disk. So this goroutine reads only atomic values and asks only other nodes, and it logs after it has acted.
func (t *Transferer) ResignWhenStalled() {
	for t.life.Pause(stallCheckEvery) {
		term, elected := t.engine.Elected()
		stalled := t.engine.DiskStall()
		if elected && stalled >= t.config.Factor.Scale(files.StallAfter) && t.othersCanElect() {
			t.engine.Resign(term)
			t.config.Logger.Warn("giving up leadership: this node's disk is stalled", "elapsed_ms", stalled.Milliseconds())
		}
	}
}

// othersCanElect reports whether the other voters that can write are a majority. If not, a stalled leader at least serves reads.
// Their acknowledgements do not matter, since the stall may keep this node from reading its log too.
func (t *Transferer) othersCanElect() bool {
	others := slices.DeleteFunc(slices.Clone(t.engine.Servers()), func(s hraft.Server) bool {
		return s.Suffrage != hraft.Voter || string(s.ID) == t.config.NodeID
	})
	able := 0
	for _, report := range t.monitor.AskAll(t.life.Context(), others) {
		if report != nil && report.DiskStall == 0 && report.Disk != reserve.Full {
			able++
		}
	}
	return able > (len(others)+1)/2
}
