package restore

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// testCluster is a machine to back up.
type testCluster struct {
	t       *testing.T
	machine *fsm.Offline
	now     time.Time
	entries []*fsm.Entry // that were applied
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newTestCluster(t *testing.T) *testCluster { return newTestClusterAhead(t, 0) }

// newTestClusterAhead founds a cluster under a clock that is ahead.
func newTestClusterAhead(t *testing.T, ahead time.Duration) *testCluster {
	machine, err := fsm.OpenOffline(fsm.Config{Dir: filepath.Join(t.TempDir(), "machine")})
	mustSucceed(t, err)
	t.Cleanup(func() { mustSucceed(t, machine.Close()) })
	c := &testCluster{t: t, machine: machine, now: time.UnixMilli(1_800_000_000_000).Add(ahead)}
	_, key, err := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
	mustSucceed(t, err)
	c.apply(&command.TermStart{Header: c.header(), NodeID: "n1"}, &command.ClusterInit{
		Header: c.header(), ClusterID: "6f1d8f3e-0000-4000-8000-000000000001", FeatureLevel: command.FeatureLevel,
		OperatorKey: tenancy.KeyRecord{ID: key.ID, SecretSHA256: key.SecretHash, Name: "operator", Role: tenancy.RoleOperator,
			Kind: tenancy.KeyOperator, AllowedFunctions: tenancy.EveryPermission(), AuthVersion: 1},
	})
	c.now = c.now.Add(-ahead)
	return c
}

func (c *testCluster) header() command.Header {
	return command.Header{Term: 1, TimeMs: c.now.UnixMilli()}
}

func (c *testCluster) apply(commands ...command.Command) {
	var encoded [][]byte
	for _, cmd := range commands {
		raw, err := command.Encode(cmd)
		mustSucceed(c.t, err)
		encoded = append(encoded, raw)
	}
	entry := &fsm.Entry{Index: c.machine.Applied() + 1, Term: 1, Data: command.Pack(encoded)}
	c.entries = append(c.entries, entry)
	mustSucceed(c.t, c.machine.Replay(entry))
}

func (c *testCluster) addTenants(count int) {
	plan, limits, err := tenancy.ResolveLimits("free", tenancy.Limits{})
	mustSucceed(c.t, err)
	var commands []command.Command
	for i := range count {
		commands = append(commands, &command.CreateTenant{Header: c.header(), Name: fmt.Sprint(c.machine.Applied(), "-", i), Plan: plan, Limits: limits})
	}
	c.apply(commands...)
}

// backUp adds a backup to a folder, an incremental one unless it is the first, and returns its path.
func (c *testCluster) backUp(folder string) string {
	c.now = c.now.Add(time.Second)
	var stream bytes.Buffer
	mustSucceed(c.t, backup.Write(&stream, c.machine.StateMachine, tenancy.ID{}, func() time.Time { return c.now }))
	r, err := backup.NewReader(&stream)
	mustSucceed(c.t, err)
	base, err := Vault{}.Base(folder)
	mustSucceed(c.t, err)
	path, err := Vault{}.Save(folder, r, base)
	mustSucceed(c.t, err)
	return path
}

func sourceAt(path string) Source { return Source{Path: path, Progress: func(_, _ uint64) {}} }
