package bolt_test

import (
	"testing"
	"time"
)

func TestRelay_TransactionEndsWhenTheRelayIsSilent(t *testing.T) {
	for name, statement := range map[string]string{"idle": "", "running": longSleep, "waiting for PULL": "UNWIND range(1, 90000) AS i RETURN i"} {
		t.Run(name, func(t *testing.T) {
			onRoutes(t, []route{atRelay}, func(w *routed, _ route) {
				holder, waiter := w.login(), w.loginAt(w.owner.Nodes[0])
				holder.lockCounter()
				if statement != "" {
					holder.run(statement)
				}
				<-time.After(2500 * time.Millisecond)
				w.cluster.Links.Freeze(w.subject.Name)
				began := time.Now()
				waiter.runAndPull(increment)
				waiter.expect("SUCCESS", "SUCCESS")
				if took := time.Since(began); took > 6*time.Second {
					w.t.Errorf("the lock was released after %v", took)
				}
				w.wantCounter(1)
			})
		})
	}
}

// The relay has not seen the owner close the connection when its client commits.
func TestRelay_CommitOfALostTransactionIsRetryable(t *testing.T) {
	onRoutes(t, []route{atRelay}, func(w *routed, _ route) {
		c := w.login()
		c.lockCounter()
		w.cluster.Links.Freeze(w.subject.Name)
		<-time.After(3 * time.Second)
		c.send(tagCommit)
		c.expect(unavailable)
		w.wantCounter(0)
	})
}

func TestRelay_KeepsAHealthyTransaction(t *testing.T) {
	onRoutes(t, []route{atRelay}, func(w *routed, _ route) {
		c := w.login()
		c.lockCounter()
		<-time.After(20 * time.Second)
		c.runWhole("CALL apoc.util.sleep(12000) RETURN 1")
		c.run("UNWIND range(1, 90000) AS i RETURN i")
		c.expect("SUCCESS")
		<-time.After(12 * time.Second)
		c.send(tagDiscard, options("n", -1))
		c.expect("SUCCESS")
		<-time.After(12 * time.Second)
		c.send(tagCommit)
		c.expect("SUCCESS")

		<-time.After(20 * time.Second) // no heartbeats are due outside of a transaction
		c.lockCounter()
		c.send(tagCommit)
		c.send(tagLogoff)
		c.expect("SUCCESS", "SUCCESS")
		<-time.After(3 * time.Second) // nor may one reach a spare connection
		c.send(tagLogon, options("scheme", "bearer", "credentials", w.key))
		c.expect("SUCCESS")
		c.runWhole("RETURN 1")
		w.wantCounter(2)
	})
}

const incrementInBatches = "CALL apoc.periodic.iterate('RETURN 1 AS one', '" + increment + "', {}) YIELD batches RETURN batches"

func TestRelay_CommittedBatchesAreNotRetryable(t *testing.T) {
	onRoutes(t, []route{atRelay}, func(w *routed, _ route) {
		c := w.login()
		c.send(tagBegin, options())
		c.expect("SUCCESS")
		c.runWhole(incrementInBatches)
		w.cluster.Links.Freeze(w.subject.Name)
		<-time.After(3 * time.Second)
		c.send(tagCommit)
		c.expect("FAILURE Neo.DatabaseError.Transaction.TransactionCommitFailed")
		w.wantCounter(1)
	})
}

func TestStop_WaitsForTheCommitOfCommittedBatches(t *testing.T) {
	onRoutes(t, []route{atLeader, atRelay}, func(w *routed, _ route) {
		c := w.login()
		c.send(tagBegin, options())
		c.expect("SUCCESS")
		c.runWhole(incrementInBatches)
		defer w.terminate(w.subject)()
		<-time.After(2 * time.Second)
		c.send(tagCommit)
		c.expect("SUCCESS")
	})
}
