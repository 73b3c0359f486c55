package api_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/transaction"
)

// These tests run in virtual time, because they take minutes.

// TestTransactions_TooOldToTell: after ten minutes the outcome of a commit without a record is unknown, not failed, because
// the record may have expired.
func TestTransactions_TooOldToTell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}, MaxStaleness: time.Hour})
		_, key := c.Tenant(t, "ann")
		n := c.Nodes[0]
		old := mustBegin(t, c, key, transaction.TxSpec{})
		old.mustRun(t, "CREATE (:Old)", "")
		time.Sleep(11 * time.Minute)
		young := mustBegin(t, c, key, transaction.TxSpec{})
		young.mustRun(t, "CREATE (:Young)", "")
		n.Stop(t)
		n.Restart(t)
		_, err := young.commit()
		wantSaid(t, "a young one of the term before", err, apierror.Conflict, "nothing was applied")
		_, err = old.commit()
		var refused *apierror.Error
		if !errors.As(err, &refused) || refused.Code != apierror.UnknownOutcome || refused.Hint != "" {
			t.Errorf("commit after its record may have expired: got %+v, want UNKNOWN_OUTCOME without a hint", err)
		}

		hangs := mustBegin(t, c, key, transaction.TxSpec{})
		hangs.mustRun(t, "CREATE (:Hangs)", "")
		release := n.Gate.Hold()
		defer release()
		_, err = commitWithin(n, key, hangs.id, time.Second)
		wantCode(t, "a commit that the machine does not apply", err, apierror.UnknownOutcome)
		time.Sleep(11 * time.Minute)
		_, err = commitWithin(n, key, hangs.id, time.Second)
		wantCode(t, "the same much later", err, apierror.UnknownOutcome)
		_, err = hangs.run("RETURN 1 AS x")
		wantCode(t, "a statement much later", err, apierror.UnknownOutcome)
		release()
		apitest.WaitFor(t, "the commit found", func() bool { done, err := hangs.commit(); return err == nil && done.Replayed })
		if got := must(t, n, key, "MATCH (n) RETURN labels(n) AS l").text(); got != `[["Hangs"]]` {
			t.Errorf("got labels %s, want only Hangs", got)
		}
	})
}

// TestUsage_OfAnIdleTenantInANewMonth: the new month is shown with nothing spent, and the old one is unchanged.
func TestUsage_OfAnIdleTenantInANewMonth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turn := time.Now().UTC().AddDate(0, 1, 0) // a synctest bubble starts at the beginning of a month
		time.Sleep(time.Until(turn) - time.Minute)
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		_, key := c.Tenant(t, "ann")
		_, other := c.Tenant(t, "bob")
		n := c.Nodes[0]
		must(t, n, key, "CREATE (:A)")
		time.Sleep(2 * time.Minute)
		must(t, n, other, "RETURN 1 AS x") // any spending tenant starts the new period
		var usage tenants.Usage
		apitest.WaitFor(t, "the next month", func() bool {
			var err error
			usage, err = n.Service.Components().Tenants.OwnUsage(t.Context(), apitest.Authenticate(t, n, key))
			return err == nil && len(usage.Months) == 2
		})
		old, running := usage.Months[0], usage.Running()
		if old.Used().Writes != 1 || old.ResetsAtMs != turn.UnixMilli() || running.Used().Requests != 0 || running.ResetsAtMs != turn.AddDate(0, 1, 0).UnixMilli() {
			t.Errorf("got old month %+v and current month %+v; want 1 write in the old one, none in the new one, and their ends a month apart", old, running)
		}
		if running.PeakBytes == 0 || running.PeakBytes != usage.Usage.Bytes {
			t.Errorf("%d bytes are stored, but the month's peak is %d", usage.Usage.Bytes, running.PeakBytes)
		}
	})
}
