package node

import (
	"os"
	"testing"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/scripts/test/bubble"
	"github.com/hivellm/nexus/tenancy"
)

// A migration takes long enough for the periodic work of every component to run.
func TestReadStandalone_OutlastsPeriodicWork(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		err := ReadStandalone(t.Context(), dir, func(machine *fsm.Machine, tenant tenancy.ID) error {
			time.Sleep(15 * time.Minute)
			if databases := machine.Registry().Databases(tenant); len(databases) != 1 {
				t.Errorf("got the databases %v, want the default one", databases)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
			t.Errorf("the directory has %v (%v), want only its lock", files, err)
		}
	})
}
