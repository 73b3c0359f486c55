package leadership

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/survey"
)

func TestClockWatch_KeepsItsVerdictBetweenMeasurements(t *testing.T) {
	var watch clockWatch
	for _, skew := range []time.Duration{survey.MaxClockSkew, survey.MaxClockSkew + 1, 0} {
		measured := 0
		for range clockCheckEvery {
			reason := watch.check(func() time.Duration { measured++; return skew })
			if unfit := reason != ""; unfit != (skew > survey.MaxClockSkew) {
				t.Errorf("skew %v: reason %q", skew, reason)
			}
		}
		if measured != 1 {
			t.Errorf("skew %v: measured %d times in %d checks, want once", skew, measured, clockCheckEvery)
		}
	}
}
