package api_test

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// In virtual time work takes no time, so all that these statements could be billed is their waiting.
func TestCompute_LeavesWaitsOut(t *testing.T) {
	withIsolation(t, apitest.Options{}, tenancy.ReadCommitted, map[string]func(locking){"ann": func(l locking) {
		const sleep = "CALL apoc.util.sleep(500) "
		h := l.hold(transaction.TxSpec{})
		for name, got := range map[string]*answer{
			"a read":                       must(l.T, l.at, l.key, sleep+"RETURN 1"),
			"a write":                      must(l.T, l.at, l.key, sleep+"CREATE ()"),
			"batches":                      must(l.T, l.at, l.key, sleep+"CALL () { CREATE () } IN TRANSACTIONS"),
			"a statement of a transaction": h.mustRun(sleep+raiseFirst, "[1]"),
		} {
			if got.summary.Compute != 0 {
				l.Errorf("%s is billed %v", name, got.summary.Compute)
			}
		}
		_, err := ask(l.at, l.key, statement.Request{Query: raiseFirst, Timeout: time.Second})
		wantCode(l.T, "a wait for a lock", err, apierror.QueryLimitExceeded)
		h.mustCommit()
		time.Sleep(time.Minute)
		usage, err := l.leader.Service.Components().Tenants.OwnUsage(l.Context(), apitest.Authenticate(l, l.leader, l.key))
		if err != nil || usage.Running().Totals.Writes == 0 || usage.Running().Totals.ComputeMs != 0 {
			l.Errorf("got %+v and error %v, want no compute time", usage, err)
		}
	}})
}

// In virtual time the whole bill is the price of storing.
func TestCompute_HasThePriceOfStoring(t *testing.T) {
	withIsolation(t, apitest.Options{}, tenancy.ReadCommitted, map[string]func(locking){"ann": func(l locking) {
		var before uint64
		wantBill := func(what string, least, most uint64) {
			time.Sleep(time.Minute)
			usage, err := l.leader.Service.Components().Tenants.OwnUsage(l.Context(), apitest.Authenticate(l, l.leader, l.key))
			if err != nil {
				l.Fatal(err)
			}
			total := usage.Running().Totals.ComputeMs
			if billed := total - before; billed < least || billed > most {
				l.Errorf("%s is billed %d ms, want %d to %d", what, billed, least, most)
			}
			before = total
		}
		const mebibyte = "apoc.text.rpad('', 1048500, 'x')"
		must(l.T, l.at, l.key, "CREATE ({text: "+mebibyte+"})")
		wantBill("a MiB", 5, 7)
		must(l.T, l.at, l.key, "UNWIND range(1, 10) AS i CREATE ({text: "+mebibyte+"})")
		wantBill("a write of ten MiB in parts", 59, 61)
		h := l.hold(transaction.TxSpec{})
		h.mustRun("CREATE ({text: "+mebibyte+"}) RETURN 1", "[1]")
		h.mustCommit()
		wantBill("a transaction of a MiB", 5, 7)
		must(l.T, l.at, l.key, "UNWIND range(1, 10000) AS i CREATE ()")
		wantBill("10 000 operations", 10, 11)
	}})
}
