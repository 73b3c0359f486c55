package restore

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestBase_RefusesABrokenChain(t *testing.T) {
	c, folder := newTestCluster(t), t.TempDir()
	var chain []string
	for _, tenants := range []int{1000, 1000, 1} { // the last backup needs chunks of both others
		c.addTenants(tenants)
		chain = append(chain, c.backUp(folder))
	}
	for position, path := range chain {
		intact, err := os.ReadFile(path)
		mustSucceed(t, err)
		flipped := slices.Clone(intact)
		flipped[len(flipped)/2] ^= 1
		faults := map[string]func() error{
			"empty":            func() error { return os.WriteFile(path, nil, 0o600) },
			"cut in half":      func() error { return os.WriteFile(path, intact[:len(intact)/2], 0o600) },
			"a byte too short": func() error { return os.WriteFile(path, intact[:len(intact)-1], 0o600) },
			"damaged":          func() error { return os.WriteFile(path, flipped, 0o600) },
			"a dangling link":  func() error { return os.Symlink(filepath.Join(folder, "gone"), path) },
		}
		if position < len(chain)-1 { // without the last one the chain is only shorter
			faults["missing"] = func() error { return nil }
		}
		for name, fault := range faults {
			mustSucceed(t, os.RemoveAll(path))
			mustSucceed(t, fault())
			if _, err := (Vault{}).Base(folder); err == nil {
				t.Errorf("backup %d is %s, and the chain was accepted", position, name)
			}
		}
		mustSucceed(t, os.RemoveAll(path))
		mustSucceed(t, os.WriteFile(path, intact, 0o600))
	}
	mustSucceed(t, os.WriteFile(filepath.Join(folder, "20000101T000000.000Z-full"+suffix), nil, 0o600)) // older than the chain
	c.backUp(folder)
	image, err := Open(t.Context(), sourceAt(folder), t.TempDir())
	mustSucceed(t, err)
	if got := len(image.Registry().Tenants()); got != 2001 {
		t.Errorf("the intact chain holds %d tenants, want 2001", got)
	}
	mustSucceed(t, image.Close())
}

func TestOpen_TakesTheNewestBackupWhateverItsName(t *testing.T) {
	c, folder := newTestCluster(t), t.TempDir()
	c.addTenants(1)
	mustSucceed(t, os.Rename(c.backUp(folder), filepath.Join(folder, "monday"+suffix)))
	c.addTenants(1)
	c.backUp(folder)
	image, err := Open(t.Context(), sourceAt(folder), t.TempDir())
	mustSucceed(t, err)
	if got := len(image.Registry().Tenants()); got != 2 {
		t.Errorf("got %d tenants, want the 2 of the later backup", got)
	}
	mustSucceed(t, image.Close())
}
