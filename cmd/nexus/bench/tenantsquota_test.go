package bench

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

func TestQuota_ExplainsOnlyRefusalsBeyondALimit(t *testing.T) {
	limits := &tenancy.Limits{
		RequestsPerSecond: tenancy.LimitOf(10), Burst: tenancy.LimitOf(20), RequestsPerMonth: tenancy.NoLimit(),
		WritesPerMonth: tenancy.LimitOf(200), MaxNodes: tenancy.LimitOf(100),
	}
	var q quota
	now := time.Unix(0, 0)
	for _, step := range []struct {
		what     string
		requests int
		apart    time.Duration
		writes   bool
		code     apierror.Code
		want     bool
	}{
		{"at the rate", 1000, 100 * time.Millisecond, false, apierror.RateLimitExceeded, false},
		{"within the burst", 15, 0, false, apierror.RateLimitExceeded, false},
		{"beyond the burst", 50, 0, false, apierror.RateLimitExceeded, true},
		{"another code", 1, 0, false, apierror.Overloaded, false},
		{"the bucket is half full", 1, time.Second, false, apierror.RateLimitExceeded, true},
		{"the bucket is full", 1, 2 * time.Second, false, apierror.RateLimitExceeded, false},
		{"below the limit of nodes", 50, time.Second, true, apierror.StorageQuotaExceeded, false},
		{"beyond it", 50, time.Second, true, apierror.StorageQuotaExceeded, true},
		{"the month's last write", 100, time.Second, true, apierror.QuotaExceeded, false},
		{"one more", 1, time.Second, true, apierror.QuotaExceeded, true},
	} {
		for range step.requests {
			now = now.Add(step.apart)
			q.record(limits, now, step.writes)
		}
		if got := q.explains(limits, step.code); got != step.want {
			t.Errorf("%s: %s is explained: %t, want %t", step.what, step.code, got, step.want)
		}
	}
}
