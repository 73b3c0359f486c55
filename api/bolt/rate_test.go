package bolt_test

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/bubble"
	"github.com/hivellm/nexus/tenancy"
)

const codeRate = "FAILURE Neo.TransientError.Request.RateLimitExceeded"

// inVirtualTime runs a test with a tenant on the plan free, whose connections go to a follower.
func inVirtualTime(t *testing.T, limits tenancy.Limits, test func(w *world, p tenancy.Principal)) {
	bubble.Test(t, func(t *testing.T) {
		network := &apitest.Network{Delay: func() time.Duration { return 100 * time.Microsecond }}
		w := newWorldWith(t, 3, apitest.Options{Network: network})
		w.network = network
		p := w.useTenant("paced", limits)
		<-time.After(5 * time.Second)
		test(w, p)
	})
}

func (c *rawClient) runWhole(text string) {
	c.t.Helper()
	c.run(text)
	c.send(tagPull, options("n", -1))
	c.expect("SUCCESS", "RECORD", "SUCCESS")
}

func TestRate_SlowsSessionsDown(t *testing.T) {
	const statements, rate, burst = 600, 10, 20
	for _, sessions := range []int{1, 20} {
		inVirtualTime(t, tenancy.Limits{}, func(w *world, _ tenancy.Principal) {
			began := time.Now()
			var all sync.WaitGroup
			for range sessions {
				c := w.login()
				all.Go(func() {
					for range statements / sessions {
						c.runWhole("RETURN 1")
					}
				})
			}
			all.Wait()
			if took := time.Since(began).Seconds(); took < (statements-burst)/rate || took > statements/(0.9*rate) {
				w.t.Errorf("%d sessions took %.2f s", sessions, took)
			}
		})
	}
}

var oneASecond = tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(1), Burst: tenancy.LimitOf(1)}

func TestRate_WaitEnds(t *testing.T) {
	inVirtualTime(t, oneASecond, func(w *world, p tenancy.Principal) {
		c := w.login()
		c.runWhole("RETURN 1")
		began := time.Now()
		c.run("RETURN 1", "tx_timeout", 100)
		c.expect(codeRate)
		c.send(tagReset)
		c.expect("SUCCESS")

		c.run("RETURN 1")
		<-time.After(100 * time.Millisecond)
		c.send(tagReset)
		c.expect("FAILURE Neo.ClientError.Transaction.Terminated", "SUCCESS")
		if took := time.Since(began); took > 300*time.Millisecond {
			w.t.Errorf("a time limit and a RESET took %v", took)
		}

		c.run("RETURN 1")
		<-time.After(100 * time.Millisecond)
		leader := w.cluster.Leader(w.t)
		if _, err := leader.Service.RevokeKey(w.context, w.cluster.Operator(w.t, leader), p.KeyID()); err != nil {
			w.t.Fatal(err)
		}
		c.expect("FAILURE revoked")
	})
}

func TestRate_BoundsItsQueueAndLetsWritersPass(t *testing.T) {
	const waiting, beyond = 256, 3
	inVirtualTime(t, oneASecond, func(w *world, _ tenancy.Principal) {
		writer, others := w.login(), make([]*rawClient, waiting+beyond)
		for i := range others {
			others[i] = w.login()
		}
		writer.send(tagBegin, options())
		writer.expect("SUCCESS")
		writer.runWhole("CREATE () RETURN 1")
		began := time.Now()
		for _, c := range others {
			c.run("RETURN 1")
			<-time.After(time.Millisecond)
			synctest.Wait()
		}
		for _, c := range others[waiting:] {
			c.expect(codeRate)
		}
		others[0].expect("SUCCESS")
		if took := time.Since(began); took > 1100*time.Millisecond {
			w.t.Errorf("the first of the queue and those beyond it were answered after %v", took)
		}
		began = time.Now()
		writer.run("RETURN 1")
		if answer := writer.receive(); !strings.HasPrefix(answer, "SUCCESS") || time.Since(began) > 1250*time.Millisecond {
			w.t.Errorf("a transaction with locks got %s after %v", answer, time.Since(began))
		}
	})
}

func TestBegin_CountsAgainstTheRateInPlaceOfTheFirstStatement(t *testing.T) {
	inVirtualTime(t, oneASecond, func(w *world, _ tenancy.Principal) {
		c, began := w.login(), time.Now()
		for i := range 11 {
			c.send(tagBegin, options())
			if c.expect("SUCCESS"); i%2 == 0 {
				c.runWhole("RETURN 1")
			}
			c.send(tagCommit)
			c.expect("SUCCESS")
		}
		if took := time.Since(began); took < 10*time.Second || took > 11*time.Second {
			w.t.Errorf("11 transactions took %v", took)
		}
	})
}
