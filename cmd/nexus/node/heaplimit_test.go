package node

import "testing"

func TestHeapLimits_FollowTheLiveHeapWithinTheBound(t *testing.T) {
	for name, c := range map[string]struct{ budget, machine, live, want uint64 }{ // in MiB
		"little data":              {2048, 4096, 100, 2048 + 288},
		"a full budget":            {2048, 4096, 2048, 3136},
		"queries beside it":        {2048, 4096, 2560, 2048 + 1024 + 288},
		"many idle tenants":        {16, 4096, 256, 448},
		"more than the bound":      {2048, 0, 9000, 2048 + 1024 + 288},
		"a small budget":           {64, 4096, 9000, 64 + 256 + 288},
		"a small machine":          {768, 1536, 9000, 1536 - 224},
		"less than the budget has": {512, 128, 9000, 512 + 288},
	} {
		if got := heapLimitsOf(c.budget<<20, c.machine<<20).at(c.live<<20) >> 20; got != c.want {
			t.Errorf("%s: got a limit of %d MiB, want %d", name, got, c.want)
		}
	}
}

// The manual and the chart rely on it.
func TestDefaultBudget_FitsFromTwoGibibytes(t *testing.T) {
	for _, machine := range []int64{2 << 30, 4 << 30, 1 << 40} {
		if bound := processBound(uint64(defaultBudget(machine))); bound > uint64(machine) {
			t.Errorf("the process may take %d of %d MiB", bound>>20, machine>>20)
		}
	}
}
