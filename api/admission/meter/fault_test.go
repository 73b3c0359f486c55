package meter

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// rated returns a tenant with 100 requests per second and a burst of 200.
func rated(number uint64) *tenancy.Account {
	return planned(number, plan{100, 200})
}

// Without a leader, each node must still admit its minimum share of the rate limit. With a new leader, the full rate
// must be available again.
func TestMeter_RateLimitSurvivesLeaderLoss(t *testing.T) {
	for name, start := range map[string]func(*testing.T, int, ...*tenancy.Account) *rig{"standby": newLendingRig, "lent": newRigWithoutStandby, "shared": newRig} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { checkRateWithoutLeader(t, start(t, 3, rated(1))) })
		})
	}
}

func checkRateWithoutLeader(t *testing.T, r *rig) {
	defer r.close()
	id, n := tenancy.IDFromNumber(1), r.nodes[0]
	for range 100 {
		_ = n.request(id, false)
		time.Sleep(100 * time.Millisecond)
	}
	r.depose()
	for range 400 { // wait until the node's lease has expired and the node has noticed
		_ = n.request(id, false)
		time.Sleep(ledger.LeaseDuration / 200)
	}
	began, admitted := time.Now(), 0
	for time.Since(began) < 30*time.Second {
		switch err := n.request(id, false); {
		case err == nil:
			admitted++
		case !errors.Is(err, ErrRate):
			t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
	if minShare := 30 * 100 / (20 * 3); admitted < minShare/2 || admitted > 2*minShare+1 {
		t.Errorf("%d admitted without a leader, want about %d, the minimum share", admitted, minShare)
	}
	r.lead()
	time.Sleep(5 * time.Second)
	began, admitted = time.Now(), 0
	for time.Since(began) < 10*time.Second {
		if n.request(id, false) == nil {
			admitted++
		}
		time.Sleep(20 * time.Millisecond)
	}
	if admitted < 450 {
		t.Errorf("%d of 500 admitted under the new leader, want at least 450", admitted)
	}
}

// A node's rate share must expire together with its lease, even if the node's control path is stalled. Only the minimum
// share remains.
func TestMeter_ShareExpiresWithItsLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, rated(1))
		defer r.close()
		id, n := tenancy.IDFromNumber(1), r.nodes[0]
		admitted := func(span time.Duration) (count int) {
			for began := time.Now(); time.Since(began) < span; time.Sleep(10 * time.Millisecond) {
				if n.request(id, false) == nil {
					count++
				}
			}
			return count
		}
		admitted(10 * time.Second)
		n.kill()
		if got := admitted(ledger.LeaseDuration / 2); got < 400 {
			t.Errorf("%d of 500 admitted while the share is valid, want at least 400", got)
		}
		time.Sleep(ledger.LeaseDuration / 2)
		if got, minShare := admitted(30*time.Second), 30*100/(20*3); got < minShare/2 || got > 2*minShare+1 {
			t.Errorf("%d admitted after the lease, want about %d, the minimum share", got, minShare)
		}
	})
}

// Three nodes share a limit of one request per second. Excess requests must be rejected immediately, not after waiting
// for a second.
func TestMeter_RejectsImmediatelyIfTheWaitIsTooLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, planned(1, plan{1, 3}))
		defer r.close()
		id, admitted, atOnce := tenancy.IDFromNumber(1), 0, 0
		const seconds = 60
		for began := time.Now(); time.Since(began) < seconds*time.Second; time.Sleep(100 * time.Millisecond) {
			for _, n := range r.nodes {
				asked := time.Now()
				switch err := n.request(id, false); {
				case err == nil:
					admitted++
				case !errors.Is(err, ErrRate) || time.Since(asked) > shortWait:
					t.Fatalf("after %v: got %v, want ErrRate within a second", time.Since(asked), err)
				case time.Since(asked) == 0:
					atOnce++
				}
			}
		}
		if admitted < seconds/2 || admitted > seconds+3 || atOnce == 0 {
			t.Errorf("%d admitted in %d s and %d refused at once, want about one a second and some refusals", admitted, seconds, atOnce)
		}
	})
}

// A client that alternates between nodes must be admitted even if the tenant's burst is smaller than the number of
// nodes. This requires that burst does not move to another node before it has refilled.
func TestMeter_AdmitsAClientThatAlternatesBetweenNodes(t *testing.T) {
	for _, rate := range []uint64{1, 2} { // the burst equals the rate
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, 3, planned(1, plan{rate, rate}))
			defer r.close()
			admitted := uint64(0)
			for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(100 * time.Millisecond) {
				for _, n := range r.nodes {
					if n.request(tenancy.IDFromNumber(1), false) == nil {
						admitted++
					}
				}
			}
			if admitted < 10*rate || admitted > 65*rate {
				t.Errorf("%d admitted in a minute at %d a second, want 10 to 65 times the rate", admitted, rate)
			}
		})
	}
}

// A request that finds the token bucket being replaced must retry shortly instead of being rejected.
func TestLimiter_RetriesWhileItsBucketIsReplaced(t *testing.T) {
	p := &limiter{}
	p.bucket.Store(int64(ledger.BucketClosed))
	if wait := p.waitForToken(1); wait > askInterval {
		t.Errorf("a request waits for %v, want at most %v", wait, askInterval)
	}
}

// When a monthly limit is lowered, the nodes must return their unspent quota, so that the new limit holds for the
// cluster as a whole.
func TestMeter_LoweredLimitRecallsUnits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 3, monthly(1, 100_000))
		defer r.close()
		id, spent := tenancy.IDFromNumber(1), uint64(0)
		for _, n := range r.nodes {
			if err := n.request(id, false); err != nil {
				t.Fatal(err)
			}
			spent++
		}
		r.change(func(s *state) { s.accounts[0] = monthly(1, 100) })
		time.Sleep(2 * time.Second)
		for range 100 {
			for _, n := range r.nodes {
				if n.request(id, false) == nil {
					spent++
				}
			}
		}
		if spent != 100 {
			t.Errorf("%d admitted, want 100, the new limit", spent)
		}
	})
}

// The usage of more tenants than fit into one report must all be recorded, and Unreported must return it until then.
func TestMeter_MoreTenantsThanAReportHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tenants = ledger.MaxReportEntries + 100
		var accounts []*tenancy.Account
		for number := range uint64(tenants) {
			accounts = append(accounts, account(number+1, func(*tenancy.Limits) {}))
		}
		r := newRig(t, 1, accounts...)
		defer r.close()
		n := r.nodes[0]
		for _, a := range accounts {
			if err := n.request(a.ID, true); err != nil {
				t.Fatal(err)
			}
		}
		if got := n.Unreported(accounts[7].ID); got.Requests != 1 || got.Writes != 1 || n.Unsettled() != tenants {
			t.Errorf("before the reports: got %+v unreported and %d unsettled tenants, want 1 request, 1 write, and all tenants", got, n.Unsettled())
		}
		time.Sleep(5 * time.Second)
		for _, a := range accounts {
			if got, missing := r.used(a.ID), n.Unreported(a.ID); got.Requests != 1 || missing != (ledger.Totals{}) {
				t.Fatalf("tenant %s: got %+v settled and %+v unreported, want 1 request settled and nothing unreported", a.ID, got, missing)
			}
		}
		if got := n.Unreported(tenancy.IDFromNumber(1 << 40)); got != (ledger.Totals{}) {
			t.Errorf("unknown tenant: got %+v unreported, want nothing", got)
		}
	})
}

// On a full disk, tenants that have a slot in the spending file are still counted, in the old period, and new tenants
// are rejected. Once there is space, the new period starts, with no usage lost or counted twice.
func TestMeter_KeepsCountingOnAFullDisk(t *testing.T) {
	full, err := files.System{}.Open("/dev/full", os.O_RDWR)
	if err != nil {
		t.Skipf("needs the /dev/full of Linux: %v", err)
	}
	defer full.Close()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 1, account(1, func(*tenancy.Limits) {}), account(2, func(*tenancy.Limits) {}))
		defer r.close()
		id, n := tenancy.IDFromNumber(1), r.nodes[0]
		must := func() {
			t.Helper()
			if err := n.request(id, false); err != nil {
				t.Fatal(err)
			}
		}
		must()
		n.mu.Lock()
		free, disk := n.file.free, n.file.handle
		n.file.free, n.file.handle = nil, full
		n.mu.Unlock()
		if err := n.request(tenancy.IDFromNumber(2), false); err == nil {
			t.Error("a new tenant was accepted without a slot")
		}
		r.change(func(s *state) { s.timeMs = ledger.PeriodOf(testTimeMs).EndsAtMs() + 1 })
		time.Sleep(3 * time.Second)
		must()
		n.mu.Lock()
		n.file.free, n.file.handle = free, disk
		n.mu.Unlock()
		time.Sleep(3 * time.Second)
		must()
		time.Sleep(5 * time.Second)
		months := r.view().Book(id).Months
		if len(months) != 2 || months[0].Totals.Requests != 2 || months[1].Totals.Requests != 1 {
			t.Errorf("got months %+v, want 2 requests in the first and 1 in the second", months)
		}
	})
}

// No usage is lost while the log rejects ticks, because reports are cumulative and are sent again.
func TestMeter_RejectedTicksLoseNoUsage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 2, account(1, func(*tenancy.Limits) {}))
		defer r.close()
		id := tenancy.IDFromNumber(1)
		time.Sleep(2 * time.Second)
		r.rejectTicks(true)
		for i := range 50 {
			if err := r.nodes[i%2].request(id, true); err != nil {
				t.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
		}
		r.rejectTicks(false)
		time.Sleep(5 * time.Second)
		if got := r.used(id); got.Writes != 50 {
			t.Errorf("got %+v settled, want 50 writes", got)
		}
	})
}

// When too many requests of one tenant are waiting for quota, further ones must be rejected immediately.
func TestMeter_BoundsWaitersPerTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 1, monthly(1, 100_000))
		defer r.close()
		n := r.nodes[0]
		n.set(&n.cut, true)
		var mu sync.Mutex
		atOnce, waited := 0, 0
		began := time.Now()
		var group sync.WaitGroup
		for range 2 * maxWaiting {
			group.Go(func() {
				err := n.request(tenancy.IDFromNumber(1), false)
				if !errors.Is(err, ErrNoUnits) {
					t.Errorf("got %v, want ErrNoUnits", err)
				}
				mu.Lock()
				defer mu.Unlock()
				if time.Since(began) == 0 {
					atOnce++
				} else {
					waited++
				}
			})
		}
		group.Wait()
		if atOnce != maxWaiting || waited != maxWaiting {
			t.Errorf("%d refused at once and %d after waiting, want %d each", atOnce, waited, maxWaiting)
		}
	})
}

// The meter must free a tenant's slots if the tenant disappears from the ledger without first being marked as deleted.
func TestMeter_ReleasesSlotsOfAVanishedTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 1, monthly(1, 100))
		defer r.close()
		id, n := tenancy.IDFromNumber(1), r.nodes[0]
		if err := n.request(id, true); err != nil {
			t.Fatal(err)
		}
		handle, _ := n.Tenant(id)
		r.change(func(s *state) { s.timeMs = ledger.PeriodOf(testTimeMs).EndsAtMs() + 1 }) // start closing a billing period
		synctest.Wait()
		r.change(func(s *state) { s.accounts = nil; s.books.Clear() })
		time.Sleep(2 * time.Second)
		synctest.Wait()
		if len(n.file.free) != segmentSlots {
			t.Errorf("%d slots are free, want all %d", len(n.file.free), segmentSlots)
		}
		if err := handle.Spend(t.Context(), false); !errors.Is(err, ErrNoUnits) {
			t.Errorf("a request in progress: got %v, want ErrNoUnits", err)
		}
	})
}

// The entries of one tenant must stay in the same usage report, because the leader processes them together.
func TestReportLength_KeepsATenantsEntriesTogether(t *testing.T) {
	const most = ledger.MaxReportEntries
	// alone is the number of tenants with one report entry each. One more tenant owns all remaining entries.
	for _, alone := range []int{most - 3, most, most + 1} {
		entries := make([]ledger.Entry, most+2)
		for i := range entries {
			entries[i].Tenant = tenancy.IDFromNumber(uint64(1 + min(i, alone)))
		}
		if got := reportLength(entries); got != min(alone, most) {
			t.Errorf("got %d entries, want %d, the start of the next tenant", got, min(alone, most))
		}
	}
}

func TestOpen_RefusesUnusableDirectories(t *testing.T) {
	r := newRig(t, 1)
	defer r.close()
	for name, spoil := range map[string]func(dir string) error{
		"a file":                   func(dir string) error { return os.WriteFile(dir, nil, 0o600) },
		"a folder for a past file": func(dir string) error { return os.MkdirAll(filepath.Join(dir, filePrefix+"5"), 0o700) },
	} {
		n := &node{rig: r, id: name}
		if err := spoil(filepath.Join(r.dir, name)); err != nil {
			t.Fatal(err)
		}
		if err := n.reopen(); err == nil {
			t.Errorf("%s: the meter opened", name)
			_ = n.Close()
		}
	}
}

// If a new spending file cannot be written in full, create must remove it and return the error.
func TestFile_FailedCreateLeavesNoFile(t *testing.T) {
	var before unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_FSIZE, &before); err != nil {
		t.Fatal(err)
	}
	for _, space := range []uint64{headerBytes / 2, headerBytes + segmentBytes/2} {
		dir := t.TempDir()
		if err := unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: space, Max: before.Max}); err != nil {
			t.Fatal(err)
		}
		_, err := create(files.System{}, filepath.Join(dir, filePrefix+"7"), ownHeader())
		if err := unix.Setrlimit(unix.RLIMIT_FSIZE, &before); err != nil {
			t.Fatal(err)
		}
		left, _ := os.ReadDir(dir)
		if !errors.Is(err, unix.EFBIG) || len(left) != 0 {
			t.Errorf("with space for %d bytes: got %v and %d remaining files, want EFBIG and none", space, err, len(left))
		}
	}
}

func TestLeader_RejectsInvalidReports(t *testing.T) {
	leader := newLeader(LeaderConfig{})
	raw, err := ledger.EncodeReport(&ledger.Report{Node: "n1", Incarnation: 1, Seq: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := leader.Report("n1", raw); !errors.Is(err, ErrNotLeading) {
		t.Errorf("a report while not leading: got %v, want ErrNotLeading", err)
	}
	if err := leader.Report("n2", raw); err == nil || errors.Is(err, ErrNotLeading) {
		t.Errorf("a report in another node's name: got %v, want another error", err)
	}
	if err := leader.Report("n1", raw[:len(raw)-1]); !errors.Is(err, ledger.ErrFormat) {
		t.Errorf("a malformed report: got %v, want ErrFormat", err)
	}
}
