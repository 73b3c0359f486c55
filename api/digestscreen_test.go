package api_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
)

// TestDigest_MarksNameOnlyWhatDiffers: idle databases take no room in the log, and damage among them is still repaired.
func TestDigest_MarksNameOnlyWhatDiffers(t *testing.T) {
	t.Parallel()
	c := newInfirmary(t, 100*time.Millisecond)
	for i := range 20 {
		c.Tenant(t, fmt.Sprint("idle", i))
	}
	patient := c.Follower(t)
	since := c.Leader(t).Machine.Applied()
	apitest.WaitFor(t, "a mark that names no database", func() bool {
		for index := patient.Machine.Applied(); index > since; index-- {
			if votes, marked := patient.Machine.Integrity().Votes(index); marked && len(votes) == 0 {
				return true
			}
		}
		return false
	})
	c.harm(t, patient)
	c.named(t, patient)
	apitest.WaitFor(t, "the repair", func() bool {
		got, err := local(patient, c.key)
		return err == nil && got.text() == `["`+soundText+`"]`
	})
}
