package node

import (
	"os"
	"runtime"
	"sync"
)

// spareProcs is how many more goroutines run at once than there are processors. While evaluations hold all turns, these
// serve the network, the log and short queries: the kernel favours a thread that just woke up, whereas Go's scheduler would
// let each evaluation run for 10 ms.
const spareProcs = 2

// setProcs raises GOMAXPROCS by spareProcs, unless the environment sets it, and returns the number of available processors.
var setProcs = sync.OnceValue(func() (processors int) {
	processors = runtime.GOMAXPROCS(0)
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(processors + spareProcs)
	}
	return processors
})
