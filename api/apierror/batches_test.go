package apierror_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
)

func TestAfterBatches_DoesNotDenyTheirEffect(t *testing.T) {
	got := apierror.New(apierror.NotReady, "%s", fsm.ErrTenantMoving).AfterBatches(3).Detail
	if strings.Contains(got, "no effect") || !strings.Contains(got, "another cell. Before that, 3 batches") {
		t.Errorf("got %q", got)
	}
}
