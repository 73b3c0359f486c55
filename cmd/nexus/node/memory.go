package node

import (
	"cmp"
	"fmt"
	"log/slog"
	"math"
	"os"
	"runtime/debug"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/fsm"
)

const (
	// processOverhead is what the process may take beside its data and its queries.
	processOverhead = 512 << 20
	// goOverhead is the part of it in Go's heap: caches of the store, the log and plans, and versions that are being replaced. The
	// rest is mostly mapped files.
	goOverhead = 288 << 20
	// fallbackBudget is the budget if the machine's memory is unknown.
	fallbackBudget = 1 << 30
)

// memoryBudget returns memory.budget, or its default.
func memoryBudget(c *config.Config) uint64 {
	return uint64(cmp.Or(c.MemoryBudget, defaultBudget(machineMemory())))
}

// limitMemory sets Go's memory limit, so that the heap does not grow to twice the budget between two collections. A
// GOMEMLIMIT in the environment takes precedence.
func limitMemory(budget uint64, logger *slog.Logger) {
	limit := debug.SetMemoryLimit(-1)
	if limit == math.MaxInt64 {
		limit = int64(budget) + goOverhead
		debug.SetMemoryLimit(limit)
	}
	logger.Info("memory limits", "budget_bytes", budget, "go_limit_bytes", limit)
	if machine, bound := uint64(machineMemory()), processBound(budget); machine > 0 && bound > machine {
		logger.Warn("under full load the node may need more memory than it has: lower memory.budget", "needed_bytes", bound, "machine_bytes", machine)
	}
}

// defaultBudget returns half of the machine's memory, given in bytes; 0 means unknown.
func defaultBudget(machine int64) int64 {
	if machine == 0 {
		return fallbackBudget
	}
	return max(machine/2, config.MinMemoryBudget)
}

// MemoryFlags returns flags that divide the memory among nodes on the same machine, unless the environment sets it.
func MemoryFlags(nodes int) []string {
	if os.Getenv("NEXUS_MEMORY_BUDGET") != "" {
		return nil
	}
	share := max(defaultBudget(machineMemory())/int64(nodes), config.MinMemoryBudget)
	return []string{"--memory.budget", fmt.Sprint(share)}
}

// minQueryMemory is the memory for all running queries on the smallest node.
const minQueryMemory = 256 << 20

func queryMemory(budget uint64) uint64 { return max(minQueryMemory, budget/2) }

// processBound returns the memory that the process may take (docs/CLUSTER.md).
func processBound(budget uint64) uint64 { return budget + queryMemory(budget) + processOverhead }

// queryLimits gives all queries together the processors and half of the memory budget.
func queryLimits(budget uint64, processors int, slow *running.SlowLog) running.Config {
	return running.Config{
		Slow:        slow,
		Processors:  processors,
		MemoryBytes: int64(queryMemory(budget)),
	}
}

// sizedStore gives the store of a large machine more compactions and larger memtables, unless the options have their own. Memtables
// are not part of the memory budget, and are flushed into the disk's reserve, so each stays small beside both.
func sizedStore(o fsm.StoreOptions, processors int, budgetBytes, reserveBytes uint64) fsm.StoreOptions {
	const processorsPerStep, maxSteps, memTableStepBytes = 4, 8, 16 << 20
	steps := min(max(processors/processorsPerStep, 1), maxSteps)
	o.Compactions = cmp.Or(o.Compactions, steps)
	o.MemTableBytes = cmp.Or(o.MemTableBytes, max(memTableStepBytes, min(uint64(steps)*memTableStepBytes, budgetBytes/64, reserveBytes/4)))
	return o
}
