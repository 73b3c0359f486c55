package writequeue

import (
	"time"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
)

// A log entry, a flush and a compaction each serve many tenants, so their time cannot be measured for one write. Storing a write is
// therefore billed by its size. That also keeps a tenant's bill independent of the compactions that its neighbours cause.
//
// The prices are about the processor time that one node takes. TestStoring_IsBilled in scripts/test/bounds compares the two.
const (
	timePerWrittenMiB = 3 * time.Millisecond
	timePerOperation  = time.Microsecond
)

// billStoring bills the job's tenant for a command that is being proposed. The work of operators and of expiry is free.
func (q *writeQueue) billStoring(job *Job, encoded []byte, operations int, dryRun *fsm.DryRun) {
	if _, isQuery := job.Options.Pacer.(*running.Query); !isQuery && (job.Owner.Job == "" || job.Owner.Free) {
		return
	}
	logged := time.Duration(len(encoded))
	stored := max(logged, time.Duration(dryRun.RewrittenBytes())) // a small change rewrites its whole record
	q.set.config.Running.Bill(q.place.Tenant, (logged+stored)*timePerWrittenMiB/(1<<20)+time.Duration(operations)*timePerOperation)
}
