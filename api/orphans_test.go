package api_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
)

func TestReadCommitted_LocksEndWithTheirNode(t *testing.T) {
	atLeader := func(l locking) locking {
		l.at = l.leader
		return l
	}
	atReadCommitted(t, map[string]func(locking){
		"it lives": func(l locking) {
			h := l.begin(raiseFirst, "[1]")
			time.Sleep(20 * time.Second)
			h.mustCommit()
		},
		"it is cut off": func(l locking) {
			h := l.begin(raiseFirst, "[1]")
			l.cluster.Links.Isolate(l.at.Name)
			inTime := l.within(7 * time.Second)
			atLeader(l).single(raiseFirst, "[1]")
			inTime()
			l.cluster.Links.Heal(l.at.Name)
			_, err := h.commit()
			wantCode(l.T, "the commit", err, apierror.Conflict)
			l.single(counters, "[1][0]")
		},
		"its client leaves while a commit waits": func(l locking) {
			holder, adder := l.begin(lockTag, ""), l.begin(attachTag, "")
			waiting := l.waitsAtCommit(adder)
			adder.held.Disown()
			wantCode(l.T, "the commit", waiting.ends(), apierror.Conflict)
			holder.mustCommit()
			l.single(tagUses, "[0]")
		},
		"its client rolls back while a commit waits": func(l locking) {
			holder, adder := l.begin(lockTag, ""), mustBegin(l.T, l.cluster, l.key, transaction.TxSpec{})
			adder.mustRun(l.T, attachTag, "")
			waiting := l.waits(func() (*answer, error) {
				_, err := adder.commit()
				return nil, err
			})
			defer l.within(time.Second)()
			wantCode(l.T, "the rollback", l.at.Service.Transactions().Rollback(l.Context(), apitest.Authenticate(l, l.at, l.key), adder.id), "")
			wantCode(l.T, "the commit", waiting.ends(), apierror.NotFound)
			holder.mustCommit()
			l.single(tagUses, "[0]")
		},
		"it is restarted at once": func(l locking) {
			l.begin(raiseFirst, "[1]")
			defer l.within(7 * time.Second)()
			l.cluster.Kill(l.T, l.at)
			l.at.Restart(l.T)
			atLeader(l).single(raiseFirst, "[1]")
		},
		"it stops with queued rollbacks": func(l locking) {
			var open []*heldTx
			for id := range 20 {
				open = append(open, l.begin(fmt.Sprintf("CREATE (:Counter {id: %d})", 10+id), ""))
			}
			for _, h := range open {
				wantCode(l.T, "a rollback", h.held.Rollback(l.Context()), "")
			}
			l.at.Terminate(l.T)
			atLeader(l).single("SHOW TRANSACTIONS YIELD activeLockCount RETURN sum(activeLockCount)", "[0]")
			l.at.Restart(l.T)
		},
		"it stops while a commit waits": func(l locking) {
			holder := atLeader(l).begin(lockTag, "")
			waiting := l.waitsAtCommit(l.begin(attachTag, ""))
			l.at.Service.Transactions().Disown()
			wantSaid(l.T, "the commit", waiting.ends(), apierror.Conflict, "stopping")
			holder.mustCommit()
			l.single(tagUses, "[0]")
			l.at.Terminate(l.T)
			l.at.Restart(l.T)
		},
	})
	atReadCommitted(t, map[string]func(locking){
		"it freezes while a single write waits": func(l locking) {
			holder := atLeader(l).begin(raiseFirst, "[1]")
			waiting := l.waitsAlone(statement.Request{Query: raiseFirst})
			l.cluster.Links.Freeze(l.at.Name) // for good, so this case has a cluster of its own
			time.Sleep(7 * time.Second)
			holder.mustCommit()
			atLeader(l).single(raiseFirst, "[2]")
			l.cluster.Links.Isolate(l.at.Name)
			<-waiting.done
		},
	})
}
