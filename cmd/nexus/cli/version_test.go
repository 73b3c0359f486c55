package cli

import (
	"runtime/debug"
	"testing"
)

func TestVersion_ComesFromTheBuild(t *testing.T) {
	for _, c := range []struct{ module, checkout, version, revision string }{
		{"(devel)", "", sourceVersion, ""},
		{"v1.2.3", "", "1.2.3", ""},
		{"v1.2.3+dirty", "abc", "1.2.3+dirty", "abc"},
		{"v0.0.0-20260102030405-0123456789ab", "abc", sourceVersion, "abc"},
		{"v0.0.0-20260102030405-0123456789ab", "", "0.0.0-20260102030405-0123456789ab", "0123456789ab"},
	} {
		info := debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: c.checkout}}}
		if version, revision := versionOf(&info, true); version != c.version || revision != c.revision {
			t.Errorf("%+v: got %q and %q", c, version, revision)
		}
	}
}
