package statement

import (
	"github.com/hivellm/nexus/api/refusal"
)

// A query is billed for the time that it ran, without its waits. The summary of one that succeeds carries that time to the client's
// node. An error cannot, so the node that ran the query bills it.

// BillFailure bills a run that has ended at a limit. Other failures cost nothing.
func (r *Run) BillFailure(err error) {
	if err == nil || refusal.CodeOf(err) != refusal.QueryLimitExceeded {
		return
	}
	r.server.preparer.gate.CountWork(r.Input.Principal, 0, r.Running.Ran())
}
