package fsm

import (
	"slices"
	"testing"
)

func TestFormerClusters_FollowRestores(t *testing.T) {
	r := newRig(t)
	for _, id := range []string{"second", "second", "third"} { // a recovery keeps the id
		if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: id}); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := r.m.FormerClusters(); err != nil || !slices.Equal(got, []string{testCluster, "second"}) || r.m.Service() != testCluster {
		t.Errorf("got the former clusters %v (%v) of service %s", got, err, r.m.Service())
	}
}
